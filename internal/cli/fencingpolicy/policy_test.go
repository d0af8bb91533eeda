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

package fencingpolicy

import (
	"bytes"
	"maps"
	"math/big"
	"regexp"
	"strings"
	"testing"

	celgo "github.com/google/cel-go/cel"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/cel/environment"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// policy is one that was written, with its expressions compiled as kube-apiserver does.
type policy struct {
	admissionregistrationv1.ValidatingAdmissionPolicy
	programs map[string]celgo.Program
}

func written(t *testing.T, name string) *policy {
	t.Helper()
	var out bytes.Buffer
	if err := Write(&out, Application{
		Lease: types.NamespacedName{Namespace: "shop", Name: "importer"}, Account: types.NamespacedName{Namespace: "shop", Name: "importer"},
		Resources: []schema.GroupResource{{Group: "shop.example.com", Resource: "orders"}}, ByToken: true, ByPod: true,
	}); err != nil {
		t.Fatal(err)
	}
	env, err := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Env(environment.NewExpressions)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range []string{"object", "oldObject", "params", "request", "variables"} {
		if env, err = env.Extend(celgo.Variable(v, celgo.DynType)); err != nil {
			t.Fatal(err)
		}
	}
	for document := range strings.SplitSeq(out.String(), "\n---\n") {
		p := &policy{programs: map[string]celgo.Program{}}
		if err := yaml.Unmarshal([]byte(document), &p.ValidatingAdmissionPolicy); err != nil {
			t.Fatalf("%v in:\n%s", err, document)
		}
		if p.Kind != "ValidatingAdmissionPolicy" || !strings.HasPrefix(p.Name, name+".shop.importer.") {
			continue
		}
		var expressions []string
		for _, v := range p.Spec.Validations {
			expressions = append(expressions, v.Expression, v.MessageExpression)
		}
		for _, c := range p.Spec.MatchConditions {
			expressions = append(expressions, c.Expression)
		}
		for _, v := range p.Spec.Variables {
			expressions = append(expressions, v.Expression)
		}
		for _, e := range expressions {
			ast, issues := env.Compile(e)
			if issues.Err() != nil {
				t.Fatal(issues.Err())
			}
			if p.programs[e], err = env.Program(ast); err != nil {
				t.Fatal(err)
			}
		}
		return p
	}
	t.Fatalf("there is no policy %s in:\n%s", name, &out)
	return nil
}

// object is one of Kubernetes', or a part of it.
type object = map[string]any

func annotated(key, value string) object {
	if value == "" {
		return object{"metadata": object{}}
	}
	return object{"metadata": object{"annotations": object{key: value}}}
}

// refusal returns the message with which a request is refused; "" if it is not.
func (p *policy) refusal(t interface{ Fatalf(string, ...any) }, request object) string {
	variables := object{}
	input := object{"variables": variables, "object": nil, "oldObject": nil, "params": nil}
	maps.Copy(input, request)
	evaluate := func(expression string) any {
		value, _, err := p.programs[expression].Eval(input)
		if err != nil {
			t.Fatalf("%s: %v", expression, err)
		}
		return value.Value()
	}
	for _, c := range p.Spec.MatchConditions {
		if evaluate(c.Expression) != true {
			return ""
		}
	}
	for _, v := range p.Spec.Variables {
		variables[v.Name] = evaluate(v.Expression)
	}
	for _, v := range p.Spec.Validations {
		if evaluate(v.Expression) != true {
			return evaluate(v.MessageExpression).(string)
		}
	}
	return ""
}

func by(user string) object {
	return object{"operation": "CREATE", "userInfo": object{"username": user}}
}

const application = "system:serviceaccount:shop:importer"

// Tokens are compared as the numbers that they are.
func TestTokens(t *testing.T) {
	token := v1alpha1.FencingTokenAnnotation
	marks, tokens := written(t, "fencing-marks"), written(t, "fencing-tokens")
	unheld := func(value string) object {
		return object{"metadata": annotated(token, value)["metadata"], "spec": object{}}
	}
	rapid.Check(t, func(t *rapid.T) {
		digits := rapid.StringMatching(`[1-9][0-9]{0,38}`)
		before, now := digits.Draw(t, "before"), digits.Draw(t, "now")
		if rapid.Bool().Draw(t, "of one length") {
			now = (now + before)[:len(before)]
		}
		m, _ := new(big.Int).SetString(before, 10)
		n, _ := new(big.Int).SetString(now, 10)
		allowed := n.Cmp(m) >= 0
		if got := marks.refusal(t, object{"oldObject": annotated(token, before), "object": annotated(token, now)}); (got == "") != allowed {
			t.Errorf("%s after %s: %q", now, before, got)
		}
		if got := tokens.refusal(t, object{"request": by(application), "params": unheld(before), "object": annotated(token, now)}); (got == "") != allowed {
			t.Errorf("%s while the lease has %s: %q", now, before, got)
		}
	})
	for _, test := range []struct{ before, now, marks, tokens string }{
		{"10", "", `the object has been written with fencing token "10", and would be left with ""`, `lease "shop/importer" is led with fencing token "10", and the object would be left with ""`},
		{"10", "9", `the object has been written with fencing token "10", and would be left with "9"`, `lease "shop/importer" is led with fencing token "10", and the object would be left with "9"`},
		{"10", "99x", `the object has been written with fencing token "10", and would be left with "99x"`, `lease "shop/importer" is led with fencing token "10", and the object would be left with "99x"`},
		{"10", "010", `the object has been written with fencing token "10", and would be left with "010"`, `lease "shop/importer" is led with fencing token "10", and the object would be left with "010"`},
		// What is no token is no mark. But a leader whose Lease has none cannot be told from a former one.
		{"x", "9", "", `lease "shop/importer" is led with fencing token "x", and the object would be left with "9"`},
		{"", "", "", `lease "shop/importer" is led with fencing token "", and the object would be left with ""`},
	} {
		if got := marks.refusal(t, object{"oldObject": annotated(token, test.before), "object": annotated(token, test.now)}); got != test.marks {
			t.Errorf("%q after %q: %q", test.now, test.before, got)
		}
		if got := tokens.refusal(t, object{"request": by(application), "params": unheld(test.before), "object": annotated(token, test.now)}); got != test.tokens {
			t.Errorf("%q while the lease has %q: %q", test.now, test.before, got)
		}
	}
	if got := tokens.refusal(t, object{"request": by("jane"), "params": annotated(token, "10"), "object": annotated(token, "")}); got != "" {
		t.Errorf("somebody else: %q", got)
	}
}

func TestRequestsThatShowNoToken(t *testing.T) {
	tokens := written(t, "fencing-tokens")
	marked := func(token, write string) object {
		return object{"metadata": object{"annotations": object{v1alpha1.FencingTokenAnnotation: token, WriteAnnotation: write}}}
	}
	lease := object{
		"metadata": object{"annotations": object{v1alpha1.FencingTokenAnnotation: "10", v1alpha1.HolderPodAnnotation: "a p1 u1"}},
		"spec":     object{"holderIdentity": "a", "acquireTime": "1", "renewTime": "2"},
	}
	for name, test := range map[string]struct {
		uid, operation, subresource string
		before, after               object
		passes                      bool
	}{
		"the first write of a term":           {"", "UPDATE", "", marked("9", ""), marked("10", ""), true},
		"the holder writes again":             {"u1", "UPDATE", "", marked("10", ""), marked("10", ""), true},
		"a former leader's patch":             {"u2", "UPDATE", "", marked("10", "10-1"), marked("10", "10-1"), false},
		"the same, while the Lease lags":      {"u1", "UPDATE", "", marked("11", ""), marked("11", ""), false},
		"a leader outside a Pod writes again": {"", "UPDATE", "", marked("10", "10-1"), marked("10", "10-2"), true},
		"a former one does":                   {"", "UPDATE", "", marked("10", "10-1"), marked("10", "1-2"), false},
		"the holder deletes":                  {"u1", "DELETE", "", marked("9", ""), nil, true},
		"it deletes an object without one":    {"u1", "DELETE", "", marked("", ""), nil, true},
		"a former leader deletes":             {"u2", "DELETE", "", marked("10", ""), nil, false},
		"it deletes while the Lease lags":     {"u1", "DELETE", "", marked("11", ""), nil, false},
		"the holder's status":                 {"u1", "UPDATE", "status", marked("9", ""), marked("9", ""), true},
		"a former leader's status":            {"u2", "UPDATE", "status", marked("9", ""), marked("10", ""), false},
	} {
		request := object{"operation": test.operation, "subResource": test.subresource, "userInfo": object{
			"username": application, "extra": object{"authentication.kubernetes.io/pod-uid": []string{test.uid}},
		}}
		if got := tokens.refusal(t, object{"request": request, "params": lease, "oldObject": test.before, "object": test.after}); (got == "") != test.passes {
			t.Errorf("%s: refusal %q, want to pass: %t", name, got, test.passes)
		}
	}
}

func TestAnotherCommandReplacesNoPolicy(t *testing.T) {
	configMaps, account := []schema.GroupResource{{Resource: "configmaps"}}, types.NamespacedName{Namespace: "shop", Name: "a"}
	seen := map[string]bool{}
	for _, a := range []Application{
		{Account: account, Resources: configMaps},
		{Account: account, Resources: []schema.GroupResource{{Resource: "secrets"}}},
		{Account: account, Resources: configMaps, Namespaces: []string{"stock"}},
		{Account: types.NamespacedName{Namespace: "shop", Name: "b"}, Resources: configMaps},
	} {
		a.ByPod, a.ByToken = true, true
		var out bytes.Buffer
		if err := Write(&out, a); err != nil {
			t.Fatal(err)
		}
		for _, object := range regexp.MustCompile(`kind: \w+\nmetadata:\n  name: .*\..*`).FindAllString(out.String(), -1) {
			if seen[object] {
				t.Errorf("%+v replaces %s", a, object)
			}
			seen[object] = true
		}
	}
	if len(seen) != 4*8 {
		t.Errorf("%d policies and bindings, want 32", len(seen))
	}
}

func TestPods(t *testing.T) {
	pods := written(t, "fencing-pods")
	const elsewhere = `lease "shop/importer" is held in the Pod with UID "u1", which this does not come from`
	const nowhere = `lease "shop/importer" is held in no known Pod`
	for name, test := range map[string]struct {
		user, uid, said, holder string
		acquired, renewed       string
		want                    string
	}{
		"the holder":                           {application, "u1", "a p1 u1 app", "a", "1", "2", ""},
		"the holder, without a container":      {application, "u1", "a p1 u1", "a", "1", "2", ""},
		"another Pod":                          {application, "u2", "a p1 u1 app", "a", "1", "2", elsewhere},
		"no Pod":                               {application, "", "a p1 u1 app", "a", "1", "2", elsewhere},
		"what an earlier holder said":          {application, "u1", "a p1 u1 app", "b", "1", "2", nowhere},
		"what an earlier one of the name said": {application, "u1", "a p1 u1 app", "a", "2", "2", nowhere},
		"the same, and appointed in-tree":      {application, "u1", "a p1 u1 app", "a", "", "2", nowhere},
		"more than a Pod":                      {application, "u1", "a p1 u1 app u2", "a", "1", "2", nowhere},
		"nobody holds it":                      {application, "u1", "a p1 u1 app", "", "1", "2", nowhere},
		"a holder that says nothing":           {application, "u1", "", "a", "1", "2", nowhere},
		"a holder without a UID":               {application, "", "a p1 ", "a", "1", "2", nowhere},
		"somebody else":                        {"system:serviceaccount:shop2:importer", "u2", "a p1 u1 app", "a", "1", "2", ""},
	} {
		t.Run(name, func(t *testing.T) {
			lease, request := object{}, by(test.user)
			// The Lease of registered candidates has a token.
			lease["metadata"] = object{"annotations": object{v1alpha1.HolderPodAnnotation: test.said, v1alpha1.FencingTokenAnnotation: "7"}}
			spec := object{}
			for field, value := range map[string]string{"holderIdentity": test.holder, "acquireTime": test.acquired, "renewTime": test.renewed} {
				if value != "" {
					spec[field] = value
				}
			}
			lease["spec"] = spec
			if test.uid != "" {
				request["userInfo"].(object)["extra"] = object{"authentication.kubernetes.io/pod-uid": []string{test.uid}}
			}
			if got := pods.refusal(t, object{"request": request, "params": lease}); got != test.want {
				t.Errorf("%q, want %q", got, test.want)
			}
		})
	}
}
