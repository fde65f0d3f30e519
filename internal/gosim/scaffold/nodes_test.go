package scaffold

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/testkit/check"
)

func TestEachNodeGetsAHost(t *testing.T) {
	for services, want := range map[string]string{
		`{kv_a: {build: ., image: kv, environment: {PORT: 81, PEER: "kv_b:82"}},
		kv_b: {image: kv, environment: {PORT: 82, PEER: "kv_a:81"}}}`: `host kv-a: PEER=kv-b:82 PORT=81 bin/gyre/service
host kv-b: PEER=kv-a:81 PORT=82 bin/gyre/service
client c1,c2: http://kv-a:81,http://kv-b:82
replicas http://kv-a:81,http://kv-b:82`,

		`{kv: {build: ., deploy: {replicas: 2}}, spare: {build: ., profiles: [x]}}`: `host kv-1,kv-2: bin/gyre/service
client c1,c2: http://kv-1:80,http://kv-2:80
replicas http://kv-1:80,http://kv-2:80`,

		`{a: {build: ., hostname: one, command: "-peers 2=two:7"},
		b: {build: ., container_name: two, command: "-peers 1=one:7"}}`: `host one: bin/gyre/service -peers 2=two:7
host two: bin/gyre/service -peers 1=one:7
client c1,c2: http://one:80,http://two:80
replicas http://one:80,http://two:80`,

		`{api: {build: ., command: serve, expose: [80]},
		worker: {build: ., command: work}}`: `host api: bin/gyre/service serve
host worker: bin/gyre/service work
client c1,c2: http://api:80`,
	} {
		got, _, _ := strings.Cut(describeService(t, writeProject(t, map[string]string{
			"main.go": mainWith("", `http.ListenAndServe(":80", nil)`), "Dockerfile": "FROM x\nENTRYPOINT [\"/shop\"]\n",
			"compose.yaml": "services: " + strings.Join(strings.Fields(services), " "),
		})), "\nGET")
		check.Equal(t, services, got, want)
	}
}

func TestScenarioStatesThePromises(t *testing.T) {
	for replicas, want := range map[string]string{
		"1": "", "2": "", "13": "",
		"3": "within 45s while 2 of kv-1,kv-2,kv-3",
		"4": "within 45s while 3 of kv-1,kv-2,kv-3,kv-4",
	} {
		dir := writeProject(t, map[string]string{
			"main.go": mainWith("", `http.ListenAndServe(":80", nil)`), "Dockerfile": "FROM x\nENTRYPOINT [\"/shop\"]\n",
			"compose.yaml": "services: {kv: {build: ., deploy: {replicas: " + replicas + "}}}",
		})
		p, err := Propose(dir, io.Discard)
		check.Must(t, err)
		_, progress, _ := strings.Cut(p.Files[0].Text, "\nexpect progress ")
		progress, _, _ = strings.Cut(progress, "\n")
		check.Equal(t, "progress of "+replicas, progress, want)
		check.Equal(t, "has no quota", strings.Contains(p.Files[0].Text, "\nquota none\n"), true)
		describeService(t, dir) // It checks that the scenario parses.
	}
}

func TestNamesakesAreToldApart(t *testing.T) {
	const register = `; func (H) Add(r R) { r.Get(base, f) }; type H struct{}`
	for address, want := range map[string]string{
		`":" + b.Port`: "http://svc:82", "b.Address": "http://svc:82", "config.Port": "# TODO: the source does not show",
	} {
		p, err := Propose(writeProject(t, map[string]string{
			"a/a.go": `package a; const base, Port = "/a", "81"; var Address = ":81"` + register,
			"b/b.go": `package b; const base, Port = "/b", "82"; var Address = ":82"` + register,
			"main.go": `package main; import ("net/http"; "example.com/shop/a"; "example.com/shop/b")
func main() { a.H{}.Add(r.Group("/x")); b.H{}.Add(r.Group("/y")); http.ListenAndServe(` + address + `, r) }`,
		}), io.Discard)
		check.Must(t, err)
		for _, want := range []string{want, "route GET /x/a", "route GET /y/b"} {
			if text := p.Files[0].Text + p.Files[1].Text; !strings.Contains(text, want) {
				t.Errorf("%s: %s is missing:\n%s", address, want, text)
			}
		}
	}
}

func TestRedirectAcknowledgesNoDraftedChange(t *testing.T) {
	p, err := Propose(writeProject(t, map[string]string{"main.go": mainWith("", `http.HandleFunc("PUT /notes/{id}", f)
http.HandleFunc("GET /notes/{id}", f); http.HandleFunc("DELETE /notes/{id}", f); http.ListenAndServe(":80", nil)`),
	}), io.Discard)
	check.Must(t, err)
	file, err := hurl.Parse("f", p.Files[1].Text)
	check.Must(t, err)
	check.Equal(t, "has a delete", file.Has(hurl.Delete), true)
	for _, e := range file.Entries {
		for _, status := range []int{200, 204, 301, 302, 303, 307, 308} {
			if e.Role.Writes() && e.Expects(status) != (status < 300) {
				t.Errorf("%s is wrong about the status %d", e.Route(), status)
			}
		}
	}
}

func TestRedirectBackToADraftedFormIsNoSuccess(t *testing.T) {
	p, err := Propose(writeProject(t, map[string]string{"main.go": mainWith("", `http.HandleFunc("POST /signup", f)
http.HandleFunc("POST /session", f); http.HandleFunc("GET /login", f); http.ListenAndServe(":80", nil)`),
	}), io.Discard)
	check.Must(t, err)
	file, err := hurl.Parse("f", p.Files[1].Text)
	check.Must(t, err)
	for _, c := range []struct {
		status          int
		location        string
		signsUp, logsIn bool
	}{
		{200, "", true, true},
		{303, "/home", true, true},
		{302, "/home?from=/login", true, true},
		{302, "/login/done", true, true},
		{302, "/login", true, false},
		{303, "login?error=1", true, false},
		{302, "http://n1:80/session", true, false},
		{301, "/session/", true, false},
		{302, "http://n1:80/signup", false, true},
		{307, "/home", false, false},
	} {
		response := &hurl.Response{Response: &http.Response{StatusCode: c.status, Header: http.Header{}}}
		if c.location != "" {
			response.Header.Set("Location", c.location)
		}
		for i, want := range []bool{c.signsUp, c.logsIn} {
			if e := file.Entries[i]; (e.Check(response, nil).Mismatch == "") != want {
				t.Errorf("%s is wrong about %d %s", e.Route(), c.status, c.location)
			}
		}
	}
}
