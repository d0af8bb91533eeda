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

package explain

import (
	"bytes"
	"fmt"
	"html"
	"iter"
	"net/http"
	"net/url"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// HandlerPath is the path at which, and below which, Handler is to be mounted.
const HandlerPath = "/debug/leases"

// Handler serves a coordinator's explanations: HandlerPath lists the leases, one per line, and
// HandlerPath/{namespace}/{name} explains one, as text, or with ?o=json or ?o=yaml. Mount it at HandlerPath and at
// HandlerPath+"/" on the metrics server, which authorizes requests. explanations yields those of all leases that have
// candidates, in order.
func Handler(explanations iter.Seq[*election.Explanation], pods PodLookup) http.Handler {
	mux := http.NewServeMux()
	list := func(w http.ResponseWriter, r *http.Request) {
		writeList(w, r, explanations, http.StatusOK)
	}
	mux.HandleFunc("GET "+HandlerPath, list)
	mux.HandleFunc("GET "+HandlerPath+"/{$}", list)
	mux.HandleFunc("GET "+HandlerPath+"/{namespace}/{name}", func(w http.ResponseWriter, r *http.Request) {
		format := console.Text
		if o := r.URL.Query().Get("o"); o != "" {
			var err error
			if format, err = console.ParseFormat(o); err != nil {
				http.Error(w, "o="+err.Error(), http.StatusBadRequest)
				return
			}
		}
		key := types.NamespacedName{Namespace: r.PathValue("namespace"), Name: r.PathValue("name")}
		for x := range explanations {
			if x.Key == key {
				writeOne(w, New(x, pods), format)
				return
			}
		}
		writeList(w, r, explanations, http.StatusNotFound)
	})
	mux.HandleFunc("GET "+HandlerPath+"/", func(w http.ResponseWriter, r *http.Request) {
		writeList(w, r, explanations, http.StatusNotFound)
	})
	return mux
}

var contentTypes = map[console.Format]string{
	console.Text: "text/plain; charset=utf-8",
	console.JSON: "application/json",
	console.YAML: "application/yaml",
}

func writeOne(w http.ResponseWriter, x *Explanation, format console.Format) {
	var b bytes.Buffer
	if err := Print(&b, format, x); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", contentTypes[format])
	write(w, http.StatusOK, b.Bytes())
}

// writeList writes a line for each lease: with links for browsers, otherwise as text.
func writeList(w http.ResponseWriter, r *http.Request, all iter.Seq[*election.Explanation], status int) {
	links := strings.Contains(r.Header.Get("Accept"), "text/html")
	var b bytes.Buffer
	put := func(line string) {
		b.WriteString(line)
		b.WriteByte('\n')
	}
	if links {
		put("<!DOCTYPE html><title>Leases</title><pre>")
	}
	if status == http.StatusNotFound {
		put("There is no such lease. Those with candidates are:")
	}
	for x := range all {
		path := HandlerPath + "/" + url.PathEscape(x.Key.Namespace) + "/" + url.PathEscape(x.Key.Name)
		sentence := console.Clean(x.Decision.Sentence())
		if links {
			put(fmt.Sprintf(`<a href="%s">%s</a>  %s`, html.EscapeString(path), html.EscapeString(x.Key.String()), html.EscapeString(sentence)))
		} else {
			put(path + "  " + sentence)
		}
	}
	w.Header().Set("Content-Type", contentTypes[console.Text])
	if links {
		put("</pre>")
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
	}
	write(w, status, b.Bytes())
}

// write sends a response. An error means that the client has gone.
func write(w http.ResponseWriter, status int, body []byte) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(body)
}
