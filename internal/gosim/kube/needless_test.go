package kube

import (
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

func TestRequestsThatChangeNothingAreCountedForEachPass(t *testing.T) {
	s := newScript(t, nil, Ignore{Resource: "secrets"})
	s.order("user", 1, "")
	request := func(verb, name string, code int) {
		s.now = s.now.Add(sim.Millisecond)
		s.Request(s.now, &protocol.Request{Object: objectNamed(name), Verb: verb, Writer: "op1", Code: code})
	}
	for pass := range minNoOps {
		s.BeginPass(s.now)
		request("update", "services/a", 200)
		request("update", "services/a", 200)
		request("update", "services/b", 200)
		request("create", "pods/a", 409)
		request("delete", "ingresses/a", 404)

		s.put("op1", "configmaps/a", `{'data': {'pass': '%d'}}`, pass)
		request("patch", "configmaps/a", 200) // It has changed something.
		request("update", "orders/a", 409)
		request("get", "orders/a", 200)
		request("create", "tokenreviews/", 201)
		request("update", "secrets/a", 200)
		if pass == 0 {
			request("create", "jobs/a", 409)
		}
		s.wait()
	}
	s.BeginPass(s.now)
	got := strings.Join(s.NeedlessWork(func(_ sim.Time, r *protocol.Request) string {
		return map[string]string{"update": "main.go:7", "create": "main.go:9"}[r.Verb]
	}).Notes(), "\n")
	const want = `1 request in each pass changes nothing: delete ingresses
3 requests in each pass change nothing: update services at main.go:7
1 request in each pass changes nothing: create pods at main.go:9`
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
