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

package observe

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
)

const (
	// patience is how long a leader waits for an answer: client-go gives each request half of the renew deadline.
	patience = 5 * time.Second
	// prompt is how soon an answer comes unless the machine is overloaded.
	prompt = time.Second
)

// Server is the node's own kube-apiserver.
type Server struct {
	client kubernetes.Interface
	// Leases are those whose holders are told, as "namespace/name".
	leases []string

	// answer is the version that answered last, "" while none does.
	answer  string
	asked   bool
	holders map[string]string
	told    map[string]compatibility.Outcome
}

// Connect returns the kube-apiserver at an address of this node, to be asked with an administrator's kubeconfig. That usually
// names the load balancer.
func Connect(kubeconfig, address string, leases ...string) (*Server, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", err)
	}
	config.Host = address
	// Every certificate that kubeadm makes for a kube-apiserver has this name.
	config.ServerName = "kubernetes"
	config.UserAgent = "observer"
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("connecting to the node's kube-apiserver: %w", err)
	}
	return ask(client, leases...), nil
}

func ask(client kubernetes.Interface, leases ...string) *Server {
	return &Server{client: client, leases: leases, holders: map[string]string{}, told: map[string]compatibility.Outcome{}}
}

// Ask asks for the version and the Leases, and returns what has changed since the last time. The Leases are read from etcd: a
// kube-apiserver without it is of no use to a leader.
func (s *Server) Ask(ctx context.Context) []Line {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	asked := time.Now()
	version, leases, err := s.read(ctx)
	now := time.Now()
	first := !s.asked
	s.asked = true
	if err != nil {
		if s.answer == "" && !first {
			return nil
		}
		s.answer = ""
		// It may have gone at any time since it was asked.
		return []Line{{Time: asked, Kind: Silent, Program: "kube-apiserver", Text: err.Error()}}
	}
	var lines []Line
	// The wait for an answer that ends a silence is part of that silence.
	if s.answer != "" && now.Sub(asked) > prompt {
		lines = append(lines, Line{Time: now, Kind: Late, Program: "kube-apiserver", Took: now.Sub(asked)})
	}
	if version != s.answer {
		s.answer = version
		lines = append(lines, Line{Time: now, Kind: Answers, Program: "kube-apiserver", Text: version})
	}
	for _, lease := range s.leases {
		l, ok := leases[lease]
		if !ok || l.Spec.HolderIdentity == nil {
			continue
		}
		if holder := *l.Spec.HolderIdentity; s.holders[lease] != holder {
			s.holders[lease] = holder
			lines = append(lines, Line{Time: now, Kind: Holds, Lease: lease, Text: holder})
		}
		told := compatibility.OutcomeOf(l)
		if told != "" && told != s.told[lease] {
			lines = append(lines, Line{Time: now, Kind: Tells, Lease: lease, Text: string(told)})
		}
		s.told[lease] = told
	}
	return lines
}

func (s *Server) read(ctx context.Context) (version string, leases map[string]*coordinationv1.Lease, err error) {
	list, err := s.client.CoordinationV1().Leases(metav1.NamespaceSystem).List(ctx, metav1.ListOptions{})
	if err != nil {
		return "", nil, fmt.Errorf("listing leases: %w", err)
	}
	leases = map[string]*coordinationv1.Lease{}
	for i, lease := range list.Items {
		leases[lease.Namespace+"/"+lease.Name] = &list.Items[i]
	}
	served, err := s.client.Discovery().ServerVersionWithContext(ctx)
	if err != nil {
		return "", nil, fmt.Errorf("asking for the version: %w", err)
	}
	return served.GitVersion, leases, nil
}
