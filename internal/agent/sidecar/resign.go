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

package sidecar

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// Exit codes, apart from that for invalid flags: something has failed, and the command has waited for too long.
const (
	exitFailed = 125
	exitLate   = 124
)

// NewResignCommand returns the command that makes a sidecar give up the lease.
func NewResignCommand() *cobra.Command {
	var address, socket string
	var wait, pause time.Duration
	command := &cobra.Command{
		Use:   "resign",
		Short: "Release the lease through this Pod's sidecar",
		Long: `Make this Pod's sidecar give up the lease, and wait until it has done so.

Use this command as the sidecar's preStop hook. As soon as the Pod is deleted, the sidecar then tells the programs that
called its endpoint POST /lead to stop. The next leader does not have to wait for all of the Pod's containers to exit.

If your program only polls the sidecar and is slow to stop, do not use this command as a preStop hook. The lease then
moves to another Pod only after your program has exited.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeoutCause(command.Context(), wait, errLate)
			defer cancel()
			err := resign(ctx, address, socket, pause)
			if errors.Is(context.Cause(ctx), errLate) {
				return console.Ended{Code: exitLate, Err: fmt.Errorf("the lease has not moved within %s; it will once the work has stopped", wait)}
			} else if err != nil {
				return console.Ended{Code: exitFailed, Err: err}
			}
			return nil
		},
	}
	fs := command.Flags()
	fs.StringVar(&address, "http", defaultAddress, "The `address` of the sidecar.")
	fs.StringVar(&socket, "socket", "", "The `path` of the sidecar's Unix socket, to use instead of its address.")
	fs.DurationVar(&wait, "wait-timeout", 30*time.Second, "How long to wait for the lease to move. The command then exits with 124, but the sidecar still gives up the lease.")
	fs.DurationVar(&pause, "for", standAside, "How long the Pod stays out of the election. Choose a time that is longer than the Pod's shutdown.")
	return command
}

var errLate = errors.New("waited for too long")

func resign(ctx context.Context, address, socket string, pause time.Duration) error {
	network, to := "tcp", address
	if socket != "" {
		network, to = "unix", socket
	}
	var dialer net.Dialer
	transport := &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dialer.DialContext(ctx, network, to) },
	}
	defer transport.CloseIdleConnections()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://localhost/resign?for="+url.QueryEscape(pause.String()), nil)
	if err != nil {
		return err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return fmt.Errorf("asking the sidecar to resign: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		said, _ := io.ReadAll(io.LimitReader(response.Body, 1<<10))
		return fmt.Errorf("asking the sidecar to resign: %s", cmp.Or(strings.TrimSpace(string(said)), response.Status))
	}
	return nil
}
