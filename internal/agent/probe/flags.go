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

package probe

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/internal/agent/health"
)

const defaultStartupLimit = time.Minute

// noRelease is the value of --release that turns trials off.
const noRelease = "none"

// Flags holds the command-line flags that configure the probe server and the checks of the wrapped command.
type Flags struct {
	address, liveness, readiness string
	startupLimit                 time.Duration
	release                      string
	// flagSet is kept to find out which flags the user has set.
	flagSet *pflag.FlagSet
}

// AddFlags adds the flags, with their defaults.
func (f *Flags) AddFlags(flags *pflag.FlagSet) {
	f.flagSet = flags
	flags.StringVar(&f.address, "http", "", "The `address` on which to answer the kubelet's probes, such as :4040. Use /healthz for liveness, and /readyz for readiness. Default: do not listen.")
	flags.StringVar(&f.liveness, "liveness-check", "", "The `check` that /healthz runs while this replica leads: an http:// or https:// URL that must return a status from 200 to 399, tcp://HOST:PORT, or exec:SHELL-COMMAND.")
	flags.StringVar(&f.readiness, "readiness-check", "", "The `check` that /readyz runs while this replica leads, written like --liveness-check.")
	flags.DurationVar(&f.startupLimit, "startup-limit", defaultStartupLimit, "How long the command may take to pass --liveness-check for the first time, after each start. Until then, /healthz succeeds. Use this instead of a startup probe or initialDelaySeconds. With --release, also how long a new release may take to pass its trial.")
	flags.StringVar(&f.release, "release", "", "The `name` of this replica's release, such as the Pod's label pod-template-hash. One replica of a new release asks the coordinator for the lease, whatever its version, and tries the command. /readyz fails on all replicas of the release until the command has passed --readiness-check, and again if it fails in the next two minutes, so a broken release stops its rollout. With none, a standby is ready without a trial, so a broken release can replace every replica. Required with --http, unless you pass --once.")
}

// Probes validates the flags, and returns the Probes that they configure. The error lists every invalid flag.
func (f *Flags) Probes(log logr.Logger, runsOnce bool) (*Probes, error) {
	var errs []error
	release := f.release
	if release == noRelease {
		release = ""
	}
	checkFromFlag := func(flag, value string) *check {
		if value == "" {
			return nil
		}
		run, err := f.parseCheck(value)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s=%s: %w", flag, value, err))
		}
		return newCheck(run, log.WithValues("check", flag))
	}
	p := &Probes{
		address: f.address, startupLimit: f.startupLimit, release: release, log: log,
		liveness: checkFromFlag("--liveness-check", f.liveness), readiness: checkFromFlag("--readiness-check", f.readiness),
	}
	if _, _, err := net.SplitHostPort(f.address); f.address != "" && err != nil {
		errs = append(errs, fmt.Errorf("--http=%s: must be an address such as :4040", f.address))
	}
	startupLimitApplies := f.liveness != "" || release != "" && f.readiness != ""
	switch {
	case f.startupLimit < 0:
		errs = append(errs, fmt.Errorf("--startup-limit=%s: must not be negative", f.startupLimit))
	case f.startupLimit != defaultStartupLimit && !startupLimitApplies:
		errs = append(errs, fmt.Errorf("--startup-limit=%s: needs --liveness-check, or --release and --readiness-check", f.startupLimit))
	}
	return p, errors.Join(append(errs, f.validateRelease(runsOnce))...)
}

func (f *Flags) validateRelease(runsOnce bool) error {
	violations := validation.IsValidLabelValue(f.release)
	switch {
	case !f.flagSet.Changed("release") && f.address != "" && !runsOnce:
		return fmt.Errorf("--http=%s: needs --release, since a standby does not run the command; pass --release=$(RELEASE) to try each release "+
			"before its standbys are ready, or --release=none to let them be ready untried; see docs/tasks/any-program.md#stop-a-broken-release", f.address)
	case !f.flagSet.Changed("release"), f.release == noRelease:
		return nil
	case runsOnce:
		return errors.New("--release and --once: use only one of these flags")
	case f.release == "":
		return errors.New("--release: must not be empty; the Pods of a Deployment have the label pod-template-hash, and those of a StatefulSet or DaemonSet controller-revision-hash")
	case len(violations) > 0:
		return fmt.Errorf("--release=%s: %s", f.release, strings.Join(violations, "; "))
	case f.address == "":
		return fmt.Errorf("--release=%s: needs --http, the address on which to answer probes", f.release)
	case f.startupLimit <= minRunWithCheck:
		return fmt.Errorf("--release=%s: needs a --startup-limit of more than %s", f.release, minRunWithCheck)
	}
	return nil
}

func (f *Flags) parseCheck(value string) (health.Check, error) {
	if f.address == "" {
		return nil, errors.New("needs --http, the address on which to answer probes")
	}
	if commandLine, ok := strings.CutPrefix(value, "exec:"); ok {
		if strings.TrimSpace(commandLine) == "" {
			return nil, errors.New("needs a command after exec")
		}
		if err := health.FindShell(); err != nil {
			return nil, fmt.Errorf("needs a shell in this image, or use a URL: %w", err)
		}
		return health.Command(commandLine), nil
	}
	if f.usesProbePort(value) {
		return nil, fmt.Errorf("has the same port as --http=%s; give --http a port that the command does not use", f.address)
	}
	run, err := health.URL(value)
	if err != nil {
		return nil, fmt.Errorf("%w, or exec:SHELL-COMMAND", err)
	}
	return run, nil
}

// usesProbePort reports whether the URL has the port of the probe server. The command could not listen on that port, so the check would
// never reach the command.
func (f *Flags) usesProbePort(checkURL string) bool {
	parsed, err := url.Parse(checkURL)
	return err == nil && strings.HasSuffix(f.address, ":"+cmp.Or(parsed.Port(), defaultPorts[parsed.Scheme]))
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}
