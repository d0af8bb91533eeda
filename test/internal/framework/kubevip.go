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

package framework

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// KubeVIPOptions describe a static Pod of test/programs/kubevip.
type KubeVIPOptions struct {
	// Pod is the mirror Pod. Its node's name is the holder identity. Required.
	Pod *corev1.Pod
	// Lease is the name of a Lease in the Pod's namespace. Required.
	Lease string
	// LeaseDuration, RenewDeadline and RetryPeriod default to 15, 10 and 2 s.
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
}

// KubeVIP is a static Pod of test/programs/kubevip, which holds an imaginary address while it leads.
type KubeVIP struct {
	*RunningPod
	addressLog string
}

// RunKubeVIP runs the Pod under the model of a kubelet. Both talk to the node's kube-apiserver, as an administrator.
func (n *Node) RunKubeVIP(ctx context.Context, opts KubeVIPOptions) (*KubeVIP, error) {
	binary, err := build(ctx, "test/programs/kubevip", false)
	if err != nil {
		return nil, err
	}
	kubeconfig, err := n.Kubeconfig(AdminUser)
	if err != nil {
		return nil, err
	}
	defaultDurations(&opts.LeaseDuration, &opts.RenewDeadline, &opts.RetryPeriod)
	v := &KubeVIP{addressLog: filepath.Join(n.cluster.dir, "logs", opts.Pod.Name+".address")}
	start := func(context.Context, *corev1.Pod) (*Process, error) {
		p := n.cluster.newProcess(ProcessInfo{Name: opts.Pod.Name, Kind: CandidateKind, Node: n.Name}, binary)
		p.args = []string{
			"--kubeconfig=" + kubeconfig,
			"--address-log=" + v.addressLog,
			"--node=" + opts.Pod.Spec.NodeName,
			"--namespace=" + opts.Pod.Namespace,
			"--lease=" + opts.Lease,
			"--lease-duration=" + opts.LeaseDuration.String(),
			"--renew-deadline=" + opts.RenewDeadline.String(),
			"--retry-period=" + opts.RetryPeriod.String(),
		}
		return p, p.Start()
	}
	v.RunningPod, err = n.RunPod(ctx, Manifest{Pod: opts.Pod, Start: start})
	return v, err
}

// HadAddress returns when the Pod's node had the address, in order. If it still has, the last interval ends at now.
func (v *KubeVIP) HadAddress(now time.Time) ([]Interval, error) {
	content, err := os.ReadFile(v.addressLog)
	if errors.Is(err, fs.ErrNotExist) {
		// The first process has not got that far.
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var intervals []Interval
	wasPresent := false
	for line := range strings.Lines(string(content)) {
		var nanoseconds int64
		var present bool
		if _, err := fmt.Sscan(line, &nanoseconds, &present); err != nil {
			return nil, fmt.Errorf("reading line %q of %s: %w", line, v.addressLog, err)
		}
		switch at := time.Unix(0, nanoseconds); {
		case present && !wasPresent:
			intervals = append(intervals, Interval{at, now})
		case wasPresent && !present:
			intervals[len(intervals)-1].End = at
		}
		wasPresent = present
	}
	return intervals, nil
}
