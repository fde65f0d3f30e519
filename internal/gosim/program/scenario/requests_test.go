package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestClientsSendAFileOfRequests(t *testing.T) {
	dir := t.TempDir()
	write := func(text string) { check.Must(t, os.WriteFile(filepath.Join(dir, "a b.hurl"), []byte(text), 0o666)) }
	parse := func(line string) (*Plan, error) {
		return Parse(filepath.Join(dir, "s.txt"), "host svc runs ./svc\n"+line+"\nseed 1\n\n1s      crash svc\nsettle 5s\n")
	}
	write("GET {{service}}/")
	const lines = "client c1,c2 at 1s sends a b.hurl to http://svc:80 with a='1 2' b={{unique}}\nrounds 2"
	p, err := parse(lines)
	check.Must(t, err)
	check.Equal(t, "text", p.String(), "host svc runs ./svc\n"+lines+"\nseed 1\n\n1s      crash svc\nsettle 5s\n")
	check.Equal(t, "variables", p.Groups[1].Requests.Source.Variables, map[string]string{"a": "1 2", "b": "{{unique}}"})
	check.Equal(t, "programs", p.ProgramNames(), []string{"./svc"})
	check.Equal(t, "dry run", p.DryRun().Timeline(), "omit c2\nrounds 2\nseed 1\n\nsettle 5s\n")

	write("GET {{service}}/other")
	changed, err := parse(lines)
	check.Must(t, err)
	if changed.Fingerprint() == p.Fingerprint() {
		t.Error("the fingerprint ignores the requests")
	}

	write("GET {{service}}/\n[Other]")
	for line, want := range map[string]string{
		"client c sends a b.hurl to http://svc":               "s.txt:2: a b.hurl:2: [Other] is not supported",
		"client c sends other.hurl to http://svc":             "s.txt:2: client: other.hurl: ",
		"client c sends a b.hurl to svc:80":                   `s.txt:2: client: bad URL "svc:80"`,
		"client c every 1s sends a b.hurl to http://svc":      "s.txt:2: client: write " + sendsUsage,
		"client c sends a b.hurl to http://svc with a":        "s.txt:2: client: write the variables",
		"client c sends a b.hurl to http://svc with unique=1": "s.txt:2: client: a variable cannot have",
		"client c sends a b.hurl to http://svc with a={{b}}":  "s.txt:2: client: the value of a can use only",
		"rounds 0": "s.txt:2: rounds: write a number",
	} {
		if _, err := parse(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}

func TestClientsKnowSeveralNodes(t *testing.T) {
	dir := t.TempDir()
	check.Must(t, os.WriteFile(filepath.Join(dir, "r.hurl"), []byte("GET {{service}}/"), 0o666))
	for lines, want := range map[string]string{
		"http://n1..n2:80/v1,http://b/":                          "[http://n1:80/v1 http://n2:80/v1 http://b] [] stale=false",
		"http://n1..n2\nclient-model 3":                          "stale=true",
		"http://n1..n2\nreplicas none":                           "stale=false",
		"http://n1\nseen-replicas http://n1..n2":                 "stale=false",
		"http://a/x,y":                                           "[http://a/x,y] [] stale=false",
		"http://n1\nreplicas http://n1..n2":                      "[http://n1] [[http://n1 http://n2]] stale=true",
		"http://n1\nreplicas http://n1..n2\nexpect linearizable": "stale=false",
		"http://n1..n2\nclient-model 2":                          "stale=false",
		"http://n1\nreplicas http://m1..m2":                      "one of them as in an earlier client line",
		"http://a,b":                                             "bad URL",
		"http://n3..n1":                                          "bad URL",
		"http://n1..n99999999999999999999":                       "at most 32 nodes",
	} {
		p, err := Parse(filepath.Join(dir, "s.txt"), "host a runs ./a\nclient c sends r.hurl to "+lines+"\nsettle 1s")
		got := fmt.Sprint(err)
		if err == nil {
			p, err = Parse(p.File, p.String())
			check.Must(t, err)
			r := p.Groups[1].Requests
			got = fmt.Sprint(r.Nodes, p.Traits.Replicas, " stale=", p.AllowsStaleReads(r.File))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", lines, got, want)
		}
	}
}

func TestFindingsKeepTheModelOfTheirClients(t *testing.T) {
	dir := t.TempDir()
	check.Must(t, os.WriteFile(filepath.Join(dir, "r.hurl"), []byte("GET {{service}}/"), 0o666))
	const lines = "host svc runs ./svc\nclient c sends r.hurl to http://svc\nseed 1\n1s crash svc\nsettle 5s\n"
	parse := func(text string) *Plan {
		p, err := Parse(filepath.Join(dir, "s.txt"), text)
		check.Must(t, err)
		return p
	}
	const header = "s: 1s c: it fails"
	current, old := parse(lines), parse("# "+header+"\n"+lines)
	refitted, _, _ := current.Refit(old)
	for name, p := range map[string]*Plan{
		"old": old, "old, refitted": refitted, "old, saved again": parse(old.TextAt(old.File, []string{header})),
		"new": current, "new, saved": parse(current.TextAt(current.File, []string{header})),
	} {
		check.Equal(t, name+" waits for writes", p.PatienceForWrites() > 0, strings.HasPrefix(name, "new"))
	}
}

func TestFilesOfRequestsAreReadWithinLimits(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) { check.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666)) }
	write("half", strings.Repeat("x", maxRequestsSize/2))
	const put = "PUT {{service}}\n"
	for text, want := range map[string]string{
		put + "file,half;\n" + put + "file,half;":                "",
		put + "file,half;\n" + put + "file,./half;":              "r.hurl:4: ./half: the requests and their files",
		put + "file,../half;":                                    "is not below the directory",
		strings.Repeat("#", maxRequestsSize+1):                   "r.hurl: is over the limit of 512 KiB",
		"#\u00a0gyre:\u200b claim 3\r\nPUT\u00a0{{service}}\r\n": "r.hurl:2: the claim needs the status",
	} {
		write("r.hurl", text)
		_, err := Parse(filepath.Join(dir, "s.txt"), "host a runs ./a\nclient c sends r.hurl to http://a\nsettle 1s")
		if want == "" && err != nil || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.60q: got %v, want %q", text, err, want)
		}
	}
}

func TestFindingFollowsThePromiseOfItsScenario(t *testing.T) {
	dir := t.TempDir()
	check.Must(t, os.WriteFile(filepath.Join(dir, "r.hurl"), []byte("GET {{service}}/"), 0o666))
	parse := func(lines string) *Plan {
		p, err := Parse(filepath.Join(dir, "s.txt"), "host a runs ./a\nclient c sends r.hurl to http://n1\n"+lines+"settle 1s")
		check.Must(t, err)
		return p
	}
	const stated = "replicas http://n1..n2\n"
	for _, c := range []struct {
		finding, scenario string
		stale, fits       bool
	}{
		{"seen-" + stated, "", false, true},
		{"seen-" + stated, stated, true, false},
		{stated, stated, true, true},
		{stated, "", false, false},
		{stated + "client-model 3\n", "", true, true},
	} {
		p, misfit, _ := parse(c.scenario).Refit(parse(c.finding))
		check.Equal(t, fmt.Sprint(c), []bool{p.AllowsStaleReads(p.RequestFiles()[0]), misfit == ""}, []bool{c.stale, c.fits})
	}
}
