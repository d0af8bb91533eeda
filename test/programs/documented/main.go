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

// Command documented is the program that docs/tasks/library.md begins with, for tests that run it as it is printed there. It shows
// nothing else: test/programs/worker is the one to test the library with.
package main

import (
	"context"
	"log"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

func main() {
	c, err := candidate.New(candidate.Config{
		RestConfig:    ctrl.GetConfigOrDie(), // what kubectl uses or, in a Pod, its service account
		Namespace:     "default",
		LeaseName:     "my-controller",
		BinaryVersion: "1.0.0", // your program's
		Lead:          work,
	})
	if err != nil {
		log.Fatal(err)
	}
	// Ends with SIGINT or SIGTERM.
	if err := c.Run(ctrl.SetupSignalHandler()); err != nil {
		log.Fatal(err)
	}
}

// work is called when this process leads. It returns soon after ctx is done, with everything that it has started.
func work(ctx context.Context) error {
	for {
		log.Print("leading")
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
	}
}
