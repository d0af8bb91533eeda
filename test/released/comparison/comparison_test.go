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

// Package comparison checks that today's plugin gives the last release's answers about the same clusters. explain and plan run the rules of
// the election, so this compares the coordinator's decisions too. It does not compare texts for people.
package comparison

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/generated"
)

var (
	from = flag.String("from", "", "compare with this commit instead of the last release, and print intended differences too")
	to   = flag.String("to", "", "compare this commit instead of the working tree")
)

func TestMain(m *testing.M) {
	ctrllog.SetLogger(logr.Discard())
	os.Exit(framework.Main(m))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// leaseDuration is long enough that no leader looks late, however slowly its cluster is stored.
const leaseDuration = 4 * time.Minute

func TestSameAnswersAsTheLastRelease(t *testing.T) {
	released, today := pluginAt(t, *from), plugin(workingTree)
	if *to != "" {
		today = pluginAt(t, *to)
	}
	meant := intended{}
	if *from == "" {
		meant = readIntended(t)
	}
	cluster := framework.New(t, framework.Options{NoAudit: true})
	server, err := generated.Install(t.Context(), cluster, generated.All()...)
	must(t, err)

	compared := 0
	// One at a time, since an administrator sees all namespaces and the one lock.
	for _, c := range generated.All() {
		t.Run(c.String(), func(t *testing.T) {
			objects, lock := store(t, server, c)
			// By then, no replica has just appeared.
			now := time.Now().Add(time.Minute).Truncate(time.Second)
			live := []string{"--kubeconfig=" + stoppedAt(t, cluster.Nodes[0].Config(), now), "--namespace=" + c.Namespace()}
			admin := user{saved: save(t, server, append(objects, lock)), live: live, now: now}
			users := map[string][]question{"admin": admin.questions(c)}
			if c.HasTenant() {
				ofTenant := slices.DeleteFunc(slices.Clone(objects), func(o client.Object) bool { return o.GetNamespace() == "" })
				tenant := user{isTenant: true, saved: save(t, server, ofTenant), live: append(live, "--as="+generated.Tenant), now: now}
				users["tenant"] = tenant.questions(c)
			}
			unexplained := slices.DeleteFunc(compare(t, c, users, released, today), meant.explains)
			if len(unexplained) > 0 {
				t.Errorf("mend these differences from the release, or explain them in the changelog and list them in %s:\n%s", intendedFile, strings.Join(unexplained, "\n"))
			}
			compared++
		})
	}
	if unused := meant.unused(); compared == len(generated.All()) && len(unused) > 0 {
		t.Errorf("%s lists differences that do not exist:\n%s", intendedFile, strings.Join(unused, "\n"))
	}
}

// compare asks both plugins each user's questions, and returns a line for each difference, in order.
func compare(t *testing.T, c generated.Cluster, users map[string][]question, released, today plugin) (lines []string) {
	var mu sync.Mutex
	var errs []error
	var asking sync.WaitGroup
	for user, questions := range users {
		asking.Go(func() {
			for _, q := range questions {
				found, err := q.compare(t.Context(), released, today)
				mu.Lock()
				errs = append(errs, err)
				for _, difference := range found {
					lines = append(lines, fmt.Sprintf("%s %s %s: %s", c, user, q.name, difference))
				}
				mu.Unlock()
			}
		})
	}
	asking.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Error(err)
	}
	slices.Sort(lines)
	return lines
}

// store stores a cluster for the length of the test.
func store(t *testing.T, server *generated.Server, c generated.Cluster) (objects []client.Object, lock client.Object) {
	ctx := context.WithoutCancel(t.Context())
	objects, err := server.Store(ctx, c, leaseDuration)
	must(t, err)
	lock, err = c.Lock(time.Now(), leaseDuration)
	must(t, err)
	must(t, server.Create(ctx, lock))
	t.Cleanup(func() { must(t, errors.Join(server.Remove(ctx, c), server.API.Delete(ctx, lock))) })
	return objects, lock
}

// save writes the objects to a file, and returns the flag that reads it.
func save(t *testing.T, server *generated.Server, objects []client.Object) []string {
	var dump bytes.Buffer
	for _, object := range objects {
		kind, err := server.API.GroupVersionKindFor(object)
		must(t, err)
		object.GetObjectKind().SetGroupVersionKind(kind)
		// kubectl leaves them out too.
		object.SetManagedFields(nil)
		// Ages break ties, and which objects were stored within the same second is chance.
		object.SetCreationTimestamp(objects[0].GetCreationTimestamp())
		must(t, json.NewEncoder(&dump).Encode(object))
	}
	file := filepath.Join(t.TempDir(), "objects.json")
	must(t, os.WriteFile(file, dump.Bytes(), 0o600))
	return []string{"--filename=" + file}
}

// stoppedAt returns an administrator's kubeconfig for the API server, through a proxy whose responses all have the same date. doctor goes by
// that date, so both plugins examine the same moment.
func stoppedAt(t *testing.T, config *rest.Config, now time.Time) string {
	target, err := url.Parse(config.Host)
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(config)
	must(t, err)
	proxy.ModifyResponse = func(response *http.Response) error {
		response.Header.Set("Date", now.UTC().Format(http.TimeFormat))
		// Nothing changes in that moment, so a watch ends at once. adopt --all would wait for renewals.
		if response.Request.URL.Query().Has("watch") && response.StatusCode == http.StatusOK {
			events := response.Body
			response.Body = http.NoBody
			return events.Close()
		}
		return nil
	}
	// client-go reads a kubeconfig's user, and --as, only for a server with TLS.
	server := httptest.NewUnstartedServer(proxy)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"stopped": {Server: server.URL, InsecureSkipTLSVerify: true}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"admin": {Token: config.BearerToken}},
		Contexts:       map[string]*clientcmdapi.Context{"stopped": {Cluster: "stopped", AuthInfo: "admin"}},
		CurrentContext: "stopped",
	}, file))
	return file
}
