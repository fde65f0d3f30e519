package expect

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
)

// sendsLine returns the line of a scenario with which the client c sends a file of requests to the host a.
func sendsLine(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "requests.hurl")
	check.Must(t, os.WriteFile(file, []byte("GET {{service}}/\n"), 0o666))
	return "client c sends " + file + " to http://a\n"
}

func TestPanicIsExcusedOnlyAsAWayToWaitForAPeer(t *testing.T) {
	const restarted, refused = "host a every 2s runs ./a\n", "panic: dial tcp 10.0.0.9:5432: connect: connection refused"
	sends := sendsLine(t)
	for _, c := range []struct {
		hosts, line      string
		listens, excused bool
	}{
		{restarted + sends, refused, true, true},
		{restarted + sends, "panic: pq: the database system is starting up", true, true},
		{restarted + sends, "panic: cannot open the store", false, true},
		{restarted + sends, "panic: cannot open the store", true, false},
		{restarted + sends, "panic: runtime error: invalid memory address or nil pointer dereference", false, false},
		{restarted + sends, "fatal error: concurrent map writes", false, false},
		{"host a runs ./a\n" + sends, refused, false, false}, // Nothing starts it again.
		{restarted, refused, false, false},                   // No request checks that it recovers.
	} {
		w := newStubWorld(t, c.hosts+"settle 5s")
		if c.listens {
			w.host("a").Listens()
		}
		w.script("1s a | " + c.line + "; 1s a exit status 1")
		w.advance("1s")
		if v := w.Outcome.Violation; (v == nil) != c.excused || v != nil && v.Property != scenario.Failed {
			t.Errorf("%+v: the violation is %v", c, v)
		}
	}
}

func TestLastWordsHaveNoColors(t *testing.T) {
	w := newStubWorld(t, "host a,b every 2s runs ./a\n"+sendsLine(t)+"settle 5s")
	w.script("1s a | \x1b[31mFTL\x1b[0m no config; 1s a exit status 1; 1s b | \x1b[1mwaiting\x1b[0m")
	w.advance("1s")
	check.Equal(t, "last words", strings.Join(w.lastWords(), "\n"),
		"a: exit status 1; last output: FTL no config\nb: last output: waiting")
}

func TestReplicasThatTakeNoWritesMayBeBehind(t *testing.T) {
	file := filepath.Join(t.TempDir(), "requests.hurl")
	const text = "# gyre: write k\nPUT {{service}}\nHTTP 200\n# gyre: read k\nGET {{service}}\nHTTP 200"
	check.Must(t, os.WriteFile(file, []byte(text), 0o666))
	for last, want := range map[string]string{"done": requests.WritesStay, "refused 2 gets 400": requests.Recovers} {
		w := newStubWorld(t, "host a,b runs ./a\nclient c sends "+file+" to http://a,http://b\n"+
			"replicas http://a,http://b\nsettle 5s")
		w.script("1s c | call write k u1r1x line=2; 2s c | return ok; 3s c | call read k u1r1x line=5; " +
			"4s c | return everywhere missing; 4s c | " + last)
		w.advance("4s")
		w.EndFaults()
		w.checkRequests()
		check.Equal(t, last, w.Outcome.Violations[0].Property, want)
	}
}

func TestStaleReadNamesTheLineThatAllowsIt(t *testing.T) {
	file := filepath.Join(t.TempDir(), "requests.hurl")
	const text = "# gyre: write k\nPUT {{service}}\nHTTP 200\n# gyre: read k\nGET {{service}}\nHTTP 200"
	check.Must(t, os.WriteFile(file, []byte(text), 0o666))
	violations := func(line string) []*Violation {
		w := newStubWorld(t, "host a,b runs ./a\nclient c sends "+file+" to http://a\nclient d sends "+file+
			" to http://b\n"+line+"\nsettle 5s")
		w.script("1s c | call write k u1r1x line=2; 2s c | return ok; 3s c | call read k u1r1x line=5; " +
			"4s c | return missing; 4s c | done")
		w.advance("4s")
		w.EndFaults()
		w.checkRequests()
		return w.Outcome.Violations
	}
	_, advice, _ := strings.Cut(violations("seen-replicas http://a,http://b")[0].Text, "add the line ")
	check.Equal(t, "violations with "+advice, len(violations(strings.Trim(advice, `"`))), 0)
}
