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
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// checkSupported refuses what Kubelets would otherwise leave out silently.
func (c *scheduledContainer) checkSupported() error {
	if hooks := c.spec.Lifecycle; hooks != nil && (hooks.PostStart != nil || c.preStopSleep() == 0) {
		return errors.New("only a preStop hook that sleeps is supported")
	}
	for _, probe := range []*corev1.Probe{c.spec.StartupProbe, c.spec.LivenessProbe, c.spec.ReadinessProbe} {
		if probe == nil || probe.TCPSocket != nil {
			continue
		}
		if probe.HTTPGet == nil || probe.HTTPGet.Scheme == corev1.URISchemeHTTPS {
			return errors.New("only HTTP and TCP probes are supported")
		}
	}
	return nil
}

func (c *scheduledContainer) preStopSleep() time.Duration {
	if hooks := c.spec.Lifecycle; hooks != nil && hooks.PreStop != nil && hooks.PreStop.Sleep != nil {
		return time.Duration(hooks.PreStop.Sleep.Seconds) * time.Second
	}
	return 0
}

var variableReference = regexp.MustCompile(`\$\(\w+\)`)

// commandOf returns the command line of one of a Pod's containers, and its variables as NAME=VALUE. It adds to values, which has
// those from envFrom.
func (images Images) commandOf(pod *corev1.Pod, c corev1.Container, values map[string]string) (command, env []string, _ error) {
	expand := func(text string) string {
		return variableReference.ReplaceAllStringFunc(text, func(reference string) string {
			if value, defined := values[strings.Trim(reference, "$()")]; defined {
				return value
			}
			return reference
		})
	}
	for _, variable := range c.Env {
		value := expand(variable.Value)
		if from := variable.ValueFrom; from != nil {
			var known bool
			if value, known = fieldsOf(pod)[cmp.Or(from.FieldRef, &corev1.ObjectFieldSelector{}).FieldPath]; !known {
				return nil, nil, fmt.Errorf("the source of variable %s is not supported", variable.Name)
			}
		}
		values[variable.Name] = value
	}
	for name, value := range values {
		env = append(env, name+"="+value)
	}
	if len(c.Command) == 0 {
		name, _, _ := strings.Cut(path.Base(c.Image), ":")
		if images.Entrypoints[name] == "" {
			return nil, nil, fmt.Errorf("image %s has no entrypoint", c.Image)
		}
		command = []string{images.Entrypoints[name]}
	}
	for _, word := range slices.Concat(c.Command, c.Args) {
		command = append(command, cmp.Or(images.Files[word], expand(word)))
	}
	return command, env, nil
}

// fieldsOf returns the fields of the downward API, by their paths.
func fieldsOf(pod *corev1.Pod) map[string]string {
	fields := map[string]string{
		"metadata.name": pod.Name, "metadata.namespace": pod.Namespace, "metadata.uid": string(pod.UID),
		"spec.nodeName": pod.Spec.NodeName, "status.podIP": pod.Status.PodIP, "status.podIPs": pod.Status.PodIP,
	}
	for key, value := range pod.Labels {
		fields["metadata.labels['"+key+"']"] = value
	}
	return fields
}

// passes makes a probe of one of the Pod's containers.
func (s *podSandbox) passes(ctx context.Context, c corev1.Container, probe kubelet.Probe) bool {
	ctx, cancel := context.WithTimeout(ctx, probe.Timeout())
	defer cancel()
	if tcp := probe.Spec.TCPSocket; tcp != nil {
		conn, err := s.dial(ctx, portOf(c, tcp.Port))
		return err == nil && conn.Close() == nil
	}
	get := probe.Spec.HTTPGet
	port := portOf(c, get.Port)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("http://%s:%d%s", s.ip, port, get.Path), nil)
	if err != nil {
		return false
	}
	client := http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return s.dial(ctx, port) },
	}}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode >= http.StatusOK && response.StatusCode < http.StatusBadRequest
}

// portOf returns 0, where nothing listens, for a name that the container does not have.
func portOf(c corev1.Container, port intstr.IntOrString) uint16 {
	for _, named := range c.Ports {
		if port.Type == intstr.String && named.Name == port.StrVal {
			return uint16(named.ContainerPort)
		}
	}
	return uint16(port.IntVal)
}
