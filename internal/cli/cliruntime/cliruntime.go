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

// Package cliruntime provides kubectl's connection flags and template printers to the kubectl plugin. It is separate from package cli so
// that the coordinator binary does not link k8s.io/cli-runtime.
package cliruntime

import (
	"io"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericclioptions"
)

// Kubectl implements cli.Cluster.
type Kubectl struct{ *genericclioptions.ConfigFlags }

// New returns a new set of connection flags, for use by one command.
func New() Kubectl {
	flags := genericclioptions.NewConfigFlags(false)
	// Omit the --cache-dir flag, because the plugin caches nothing.
	flags.CacheDir = nil
	return Kubectl{flags}
}

// Printer returns the printer for -o jsonpath=..., go-template=... and their variants. It returns nil for any other format.
func (Kubectl) Printer(output string) (func(runtime.Object, io.Writer) error, error) {
	printer, err := genericclioptions.NewKubeTemplatePrintFlags().ToPrinter(output)
	if genericclioptions.IsNoCompatiblePrinterError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return printer.PrintObj, nil
}
