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

// Command candidate makes any program a candidate for the leadership of a Lease: it runs a command while it leads, or tells
// a program beside it who does.
package main

import (
	"context"
	"os"

	"github.com/lease-coordinator/coordinator/internal/agent"
)

func main() {
	os.Exit(agent.Execute(context.Background(), os.Args[1:], agent.Streams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr}))
}
