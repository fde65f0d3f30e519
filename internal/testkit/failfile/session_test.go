package failfile

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	finding "gyre/internal/finding/byline"
	"gyre/sim"
)

// messages is a Reporter that keeps what it is told.
type messages struct{ logs, errors string }

func (m *messages) Helper()           {}
func (m *messages) Log(args ...any)   { m.logs += fmt.Sprintln(args...) }
func (m *messages) Error(args ...any) { m.errors += fmt.Sprintln(args...) }

// script is a scenario with a fixed result, and another for its variants.
type script struct {
	own, variant Result
	runs         *int
}

func (s script) Run() Result               { *s.runs++; return s.own }
func (s script) Vary(*sim.Stream) Scenario { return script{own: s.variant, runs: s.runs} }

func passing(doubt string) Result { return Result{Doubt: func(string) string { return doubt }} }

func failing(cause string) Result {
	o, r := finding.Occurrence{Cause: cause}, passing("")
	r.Failures = []Failure{{o, func(shrink bool) Explanation {
		return Explanation{o, "scenario\n", fmt.Sprintf("details, shrunk: %t", shrink)}
	}}}
	return r
}

// withSavedFailure returns the options of a test that has saved a failure with the cause "lost".
func withSavedFailure(t *testing.T, accept string) Options {
	o := Options{Test: "TestX", Dir: t.TempDir(), Accept: accept}
	m := &messages{}
	s := Open(m, o)
	s.Record(failing("lost"), "")
	s.Record(failing("lost"), "")
	s.Close()
	file := filepath.Join(o.Dir, fileName("lost"))
	want := "details, shrunk: true\nsaved to " + file + "\nreproduce: " + o.replayCommand(file) + "\n"
	if strings.Count(m.logs+m.errors, want) != 1 || (m.errors == "") != (accept != "") {
		t.Errorf("got %+v, want %q once", m, want)
	}
	o.Accept = ""
	return o
}

func TestReplayDecidesTheStateOfASavedFailure(t *testing.T) {
	const variants = 3
	for name, c := range map[string]struct {
		accept       string
		own, variant Result
		unparsable   error
		want         finding.State
		runs         int
		fails        bool
	}{
		"fails again":   {own: failing("lost"), want: finding.StillFailing, runs: 1, fails: true},
		"accepted":      {accept: "harmless", own: failing("lost"), want: finding.Known, runs: 1},
		"variant fails": {own: passing(""), variant: failing("lost"), want: finding.StillFailing, runs: 2, fails: true},
		"all pass":      {own: passing(""), want: finding.Fixed, runs: 1 + variants},
		"inconclusive":  {own: passing("skipped"), want: finding.Stale, runs: 1 + variants},
		"search halts":  {own: passing(""), variant: Result{Halt: "hang"}, want: finding.Stale, runs: 2, fails: true},
		"does not fit":  {unparsable: errors.New("unknown node"), want: finding.Stale},
	} {
		m, runs := &messages{}, 0
		s := Open(m, withSavedFailure(t, c.accept))
		s.Replay(func(finding.Saved) (Scenario, error) { return script{c.own, c.variant, &runs}, c.unparsable }, variants)
		s.Close()
		if f, _ := s.ledger.Lookup("lost"); f.State != c.want || runs != c.runs || (m.errors != "") != c.fails {
			t.Errorf("%s: %s after %d runs, want %s after %d; errors: %s", name, f.State, runs, c.want, c.runs, m.errors)
		}
		if replayed := strings.Contains(m.logs+m.errors, "shrunk: false\nreplayed "); replayed != (name == "fails again") {
			t.Errorf("%s: got %+v", name, m)
		}
	}
}

func TestSingleSeedShowsASavedFailureWithoutSavingItAgain(t *testing.T) {
	for _, accept := range []string{"", "harmless"} {
		m, o := &messages{}, withSavedFailure(t, accept)
		o.OneSeed = true
		s := Open(m, o)
		s.Record(failing("lost"), "go test")
		want := "saved before in " + filepath.Join(o.Dir, fileName("lost")) + "\nreproduce: go test\n"
		if s.ToReplay != nil || !strings.Contains(m.logs+m.errors, want) || (m.errors == "") != (accept != "") {
			t.Errorf("accepted as %q: %d files to replay, %+v", accept, len(s.ToReplay), m)
		}
	}
}

func TestReplayOfOneFileDoesNotSearch(t *testing.T) {
	o := withSavedFailure(t, "")
	for file, want := range map[string]int{fileName("lost"): 1, "missing.txt": 0} {
		m := &messages{}
		s := Open(m, Options{Dir: t.TempDir(), ReplayOnly: filepath.Join(o.Dir, file)})
		if s.Searching() || len(s.ToReplay) != want || (m.errors == "") != (want == 1) {
			t.Errorf("%s: searching: %t, %d files, errors: %s", file, s.Searching(), len(s.ToReplay), m.errors)
		}
	}
}

func TestSearchEndsAfterMaxNewFindings(t *testing.T) {
	m := &messages{}
	s := Open(m, Options{Dir: t.TempDir()})
	for i := range MaxNew + 1 {
		if s.Searching() != (i < MaxNew) {
			t.Errorf("after %d findings, Searching is %t", i, s.Searching())
		}
		s.Record(failing(fmt.Sprint("cause ", i)), "")
	}
	s.Close()
	if n := len(s.ledger.Findings()); n != MaxNew || !strings.Contains(m.errors, "the search ended early") {
		t.Errorf("%d findings; errors: %s", n, m.errors)
	}
}
