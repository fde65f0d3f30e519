package scenario

import (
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
	const lines = "client c1,c2 at 1s sends a b.hurl to http://svc:80\nrounds 2"
	p, err := parse(lines)
	check.Must(t, err)
	check.Equal(t, "text", p.String(), "host svc runs ./svc\n"+lines+"\nseed 1\n\n1s      crash svc\nsettle 5s\n")
	check.Equal(t, "programs", p.ProgramNames(), []string{"./svc"})
	check.Equal(t, "dry run", p.DryRun().Timeline(), "omit c2\nrounds 2\nseed 1\n\nsettle 5s\n")

	write("GET {{service}}/other")
	changed, err := parse(lines)
	check.Must(t, err)
	if changed.Fingerprint() == p.Fingerprint() {
		t.Error("the fingerprint ignores the requests")
	}

	write("GET {{service}}/\n[Options]")
	for line, want := range map[string]string{
		"client c sends a b.hurl to http://svc":          "s.txt:2: a b.hurl:2: [Options] is not supported",
		"client c sends other.hurl to http://svc":        "s.txt:2: client: other.hurl: ",
		"client c sends a b.hurl to svc:80":              `s.txt:2: client: bad URL "svc:80"`,
		"client c every 1s sends a b.hurl to http://svc": "s.txt:2: client: write " + sendsUsage,
		"rounds 0": "s.txt:2: rounds: write a number",
	} {
		if _, err := parse(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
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
