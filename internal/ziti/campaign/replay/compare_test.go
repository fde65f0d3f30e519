package replay

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

// recorded returns the entry and the replay of a short run that violates nothing, with the trace that it has today.
func recorded(t *testing.T) (*corpusfile.Entry, *corpusfile.Replayed) {
	p := plantest.Parse(t, "# short\ncluster controllers=1 routers=1\nservice web on rtr1\nsettle 1s\n")
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
	e := &corpusfile.Entry{Property: "no-spin", Algorithm: "ziti-2.1.0", Plan: p, Digest: o.Digest}
	var err error
	if e.Trace, _, err = corpus.Trace(o, e.Property, play.Options{}); err != nil || len(e.Trace) == 0 {
		t.Fatalf("%d lines, %v", len(e.Trace), err)
	}
	return e, &corpusfile.Replayed{Outcome: o}
}

func TestOnlyEventsOfOneRunAreQuotedAsTheDifference(t *testing.T) {
	e, replayed := recorded(t)
	lines, n := e.Trace, len(e.Trace)
	squeeze := func(line string) string { return strings.Join(strings.Fields(line), " ") }
	middle := n / 2
	edited, was, now := lines[middle]+" twice", "  recorded: "+squeeze(lines[middle])+" twice", "  now:      "+squeeze(lines[middle])
	const heading = "the first difference among the recorded events:"
	for name, c := range map[string]struct{ trace, want []string }{
		"the same":         {lines, nil},
		"it begins later":  {lines[3:], nil},
		"it ends sooner":   {lines[:n-3], nil},
		"an event differs": {slices.Concat(lines[3:middle], []string{edited}, lines[middle+1:]), []string{heading, was, now}},
		"one is new":       {slices.Concat(lines[:middle], lines[middle+1:]), []string{heading, now}},
		"one is gone":      {slices.Concat(lines[:middle], []string{edited}, lines[middle:]), []string{heading, was}},
	} {
		var r File
		e.Trace = c.trace
		r.reportFirstDifference(e, replayed)
		if !slices.Equal(r.Text, c.want) {
			t.Errorf("%s: got %q, want %q", name, r.Text, c.want)
		}
	}
}

func TestDifferenceIsWordedAsInATrace(t *testing.T) {
	d := corpus.Difference{Now: "   34.021s  rtr1  > hang up                 to ctl1"}
	if got, want := d.Lines(), []string{"now:      34.021s rtr1 > closes the connection to ctl1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRecordedViolationMayEndInAFaultOrALimit(t *testing.T) {
	for property, outcome := range map[string]*play.Outcome{
		verdict.Fault: {Fault: &sim.Fault{}}, "no-spin": {Limit: &sim.Limit{}},
	} {
		var r File
		r.compareWithRecording(&corpusfile.Entry{Property: property}, &corpusfile.Replayed{Outcome: outcome, Violated: true,
			Now: verdict.Bucket{Property: property}})
		if r.Status != AsRecorded {
			t.Errorf("%s: %s", property, r.Status)
		}
	}
}

func TestFileThatCannotBeUpdatedSaysSo(t *testing.T) {
	e, replayed := recorded(t)
	replayed.Violated = true
	r := File{File: filepath.Join(os.DevNull, "a.trace"), Status: Drifted, Text: []string{"difference"}}
	r.updateFile(e, replayed)
	if r.Status != Unwritten || len(r.Text) != 2 || !strings.HasPrefix(r.Text[1], "--update: ") {
		t.Errorf("%s: %q", r.Status, r.Text)
	}
}

func TestStaleFileSaysWhatItsValidPartShows(t *testing.T) {
	valid, _ := recorded(t)
	for e, want := range map[*corpusfile.Entry]string{
		{}:                                   "EOF|no part of the scenario can be run",
		valid:                                "EOF|1 of 2 directives still apply, those before it|their result is: no-spin ",
		{Plan: valid.Plan, Algorithm: "old"}: "EOF|1 of 2 directives still apply, those before it|they cannot be run: ",
	} {
		var r File
		r.replayStale(&corpusfile.StaleError{Err: io.EOF, Entry: e, Applied: 1, Of: 2})
		if got := strings.Join(r.Text, "|"); r.Status != Stale || r.Entry != e || !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", r.Status, got, want)
		}
	}
}
