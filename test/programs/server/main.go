// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

// Command server answers every request on port 8080, and knows nothing of elections. With --sidecar, it listens only while its Pod leads.
// If the variable FAULT is "exits" or "hangs", it is a broken release, and does that at its start. With --check, it only exits, with
// code 1 if it is broken.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

var port = flag.String("port", "8080", "port to listen on")

func main() {
	sidecar := flag.String("sidecar", "", "address of `candidate sidecar`")
	faultFile := flag.String("fault-file", "", "file to read at the start, instead of the variable FAULT")
	check := flag.Bool("check", false, "say whether the server would start, and exit")
	startTime := flag.Duration("start-time", 0, "how long to wait before listening")
	flag.Parse()
	fault := os.Getenv("FAULT")
	if *faultFile != "" {
		content, err := os.ReadFile(*faultFile)
		if err != nil {
			log.Fatal(err)
		}
		fault = string(content)
	}
	if *check {
		if fault != "" {
			log.Fatal("this release ", fault)
		}
		return
	}
	switch fault {
	case "exits":
		log.Fatal("this release is broken")
	case "hangs":
		<-time.After(24 * time.Hour)
	}
	<-time.After(*startTime)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if *sidecar == "" {
		if err := serve(ctx); err != nil {
			log.Fatal(err)
		}
		return
	}
	for ctx.Err() == nil {
		if err := serveOneTerm(ctx, *sidecar); err != nil {
			log.Print(err)
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
	}
}

// serve answers until the context ends.
func serve(ctx context.Context) error {
	server := &http.Server{Addr: ":" + *port, ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// serveOneTerm waits until the Pod leads, and answers until the term or the context ends.
func serveOneTerm(ctx context.Context, sidecar string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+sidecar+"/lead", nil)
	if err != nil {
		return err
	}
	term, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer term.Body.Close()
	if term.StatusCode != http.StatusOK {
		return fmt.Errorf("the sidecar answers %s", term.Status)
	}
	leading, end := context.WithCancel(ctx)
	lines := bufio.NewScanner(term.Body)
	go func() {
		defer end()
		for lines.Scan() {
			if lines.Text() == "event: end" {
				return
			}
		}
	}()
	return serve(leading)
}
