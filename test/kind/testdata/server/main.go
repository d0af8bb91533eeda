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

// Command server knows nothing of elections, and takes longer to start than the manual's liveness probe would wait. The variable FAULT
// breaks it: with "exits" it exits at its start, and with "hangs" it does not come to listen.
package main

import (
	"log"
	"net/http"
	"os"
	"time"
)

func main() {
	switch os.Getenv("FAULT") {
	case "exits":
		log.Fatal("unknown setting in the configuration file")
	case "hangs":
		<-time.After(24 * time.Hour)
	}
	<-time.After(20 * time.Second)
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
