package check

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/golden"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

const recordings = "../../../../examples/logs/"

// changes returns an event log with one line of "SECONDS created|deleted AUTHOR ID" for each change of a terminator.
func changes(t *testing.T, script string) string {
	t.Helper()
	var log []byte
	for line := range strings.Lines(script) {
		w := strings.Fields(line)
		since, err := time.ParseDuration(w[0] + "s")
		if err != nil {
			t.Fatal(err)
		}
		log = (&eventlog.Event{
			Kind: map[string]eventlog.Kind{"created": eventlog.Created, "deleted": eventlog.Deleted}[w[1]],
			Time: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(since), Change: fmt.Sprint(len(log)), Controller: "c1",
			Author: eventlog.Author{Type: w[2]}, Entity: eventlog.Terminators, ID: w[3],
			Terminator: eventlog.Terminator{Service: w[3], Router: "r1", Host: "r1"},
		}).Append(log, true)
	}
	return string(log)
}

func TestReportsOfLogsInTextAndJSON(t *testing.T) {
	t.Setenv("COLUMNS", "100")
	quiet := changes(t, "0 created router web\n900 created router mail\n")
	var got strings.Builder
	for _, c := range []struct{ name, path, stdin string }{
		{"twins", recordings + "twins", ""},
		{"edits", recordings + "edits", ""},
		{"only a follower", recordings + "spin/events-ctrl2.log.gz", ""},
		{"quiet", "-", quiet},
		{"short", "-", changes(t, "0 created router web\n1 created router mail\n")},
		{"missing", "-", changes(t, "0 created router web\n60 deleted identity web\n900 created router mail\n")},
		{"damaged", "-", quiet[:len(quiet)/8] + "\n" + quiet + "nonsense\n"},
		{"empty", "-", ""},
	} {
		for _, o := range []Options{{}, {JSON: true}} {
			var out, errs strings.Builder
			err := Run(watched(t), o, []string{c.path}, strings.NewReader(c.stdin), &out, &errs)
			fmt.Fprintf(&got, "-- %s, JSON %t: %v --\n%s%s", c.name, o.JSON, err, &errs, &out)
		}
	}
	golden.Check(t, "reports", got.String())
}

func TestConflictingOptionsAreRejected(t *testing.T) {
	dir := t.TempDir()
	state := filepath.Join(dir, "state")
	if err := os.WriteFile(state, []byte("nonsense"), 0o666); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		Options
		path, want string
	}{
		{Options{HTML: state}, "-", "--reproduce and --html"},
		{Options{Reproduce: state, Follow: true, State: state}, dir, "--reproduce and --html"},
		{Options{Anonymous: true, Follow: true}, "-", "--anonymous cannot"},
		{Options{Listen: "127.0.0.1:0"}, "-", "--listen and --state"},
		{Options{State: state}, "-", "--listen and --state"},
		{Options{Names: state}, "-", "cannot read names from"},
		{Options{Names: state + "-missing"}, "-", "cannot read names from"},
		{Options{Names: state, Anonymous: true}, "-", "there is no event"},
		{Options{Follow: true, State: state}, "-", "cannot read " + state},
	} {
		err := Run(watched(t), c.Options, []string{c.path}, strings.NewReader(""), io.Discard, io.Discard)
		if !strings.HasPrefix(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v, want %s", c.Options, err, c.want)
		}
	}
}

func TestLongListsAreShortenedWithoutAll(t *testing.T) {
	var findings []oscillation.Finding
	add := func(router string, services int) {
		for i := range services {
			f := oscillation.Finding{Names: oscillation.Place{Service: fmt.Sprint("s", i), Router: router, Host: router}}
			f.Verdict.Property = oscillation.NoSpin
			findings = append(findings, f)
		}
	}
	add("a", servicesShown+1)
	add("b", servicesShown)
	for i := range findingsShown {
		add(fmt.Sprint("r", i), 1)
	}
	for all, want := range map[bool][3]string{
		false: {"s0, s1, s2, s3, s4, 1 more at a", "s0, s1, s2, s3, s4 at b", "and 2 more (--all shows them)"},
		true:  {"s0, s1, s2, s3, s4, s5 at a", "s0, s1, s2, s3, s4 at b", "s0 at r9"},
	} {
		var b strings.Builder
		(&command{Options: Options{All: all}}).writeFindings(&b, findings)
		var heads []string
		for line := range strings.Lines(b.String()) {
			head, _, _ := strings.Cut(strings.TrimRight(line, "\n"), ":")
			if head[0] != ' ' { // not the continuation of a line
				heads = append(heads, head)
			}
		}
		if got := [3]string{heads[0], heads[1], heads[len(heads)-1]}; got != want {
			t.Errorf("all %t: got %q, want %q", all, got, want)
		}
	}
}
