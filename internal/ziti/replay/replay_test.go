package replay

import (
	"fmt"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	finding "gyre/internal/finding/byline"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestExitReportsTheWorstResult(t *testing.T) {
	var s Summary
	for _, c := range []struct {
		statuses []string
		want     cli.Outcome
	}{
		{[]string{AsRecorded, Updated, Known}, cli.Holds},
		{[]string{Unknown}, cli.Inconclusive},
		{[]string{Drifted, Lost, Stale, New}, cli.Violated},
		{[]string{Unreadable, Unwritten}, cli.BadUsage},
		{[]string{Faulty}, cli.InternalError},
	} {
		for _, status := range c.statuses {
			var alone Summary
			for _, summary := range []*Summary{&alone, &s} {
				summary.Add(File{Status: status}, false)
				if got, _ := cli.OutcomeOf(summary.Exit()); got != c.want {
					t.Errorf("%v: got %s, want %s", summary.counts, got, c.want)
				}
			}
		}
	}
}

func TestSummaryListsFilesThatNeedAttention(t *testing.T) {
	for _, c := range []struct {
		status          string
		listAll, listed bool
		color           string
	}{
		{AsRecorded, false, false, cli.Green}, {Known, false, false, cli.Green}, {AsRecorded, true, true, cli.Green},
		{Known, true, true, cli.Green}, {Updated, false, true, cli.Green}, {Drifted, false, true, cli.BoldRed},
	} {
		var s Summary
		var out strings.Builder
		s.Add(File{Status: c.status, File: "a.trace"}, c.listAll)
		s.Print(&out, true)
		got, total := out.String(), "1 file: 1 "+c.status+"\n"
		inTable := strings.Contains(got, cli.Paint(true, c.color, c.status)) && strings.Contains(got, " a.trace\n")
		if c.listed && !inTable || !c.listed && got != total || !strings.HasSuffix(got, total) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestSummaryExplainsAndCountsFiles(t *testing.T) {
	var s Summary
	var out strings.Builder
	s.Add(File{Status: Lost, File: "a.trace", Text: []string{"one", "two"}}, false)
	s.Add(File{Status: AsRecorded}, false)
	s.Add(File{Status: AsRecorded}, false)
	s.Print(&out, false)
	want := "\na.trace: holds now\n  one\n  two\n\n3 files: 2 as recorded, 1 holds now\n"
	if !strings.HasSuffix(out.String(), want) {
		t.Errorf("got %q, want it to end in %q", &out, want)
	}
}

func TestManyKnownFindingsAreOnlyCounted(t *testing.T) {
	for _, known := range []int{knownListMax - 1, knownListMax} {
		var s Summary
		s.ledger.Observe(finding.Occurrence{Cause: "surprise"})
		for i := range known {
			cause := fmt.Sprint("familiar ", i)
			s.ledger.Register(finding.Saved{Record: finding.Record{Cause: cause, Accepted: "harmless"}})
			s.ledger.Observe(finding.Occurrence{Cause: cause})
		}
		var out strings.Builder
		s.printFindings(&out)
		has := func(text string) bool { return strings.Contains(out.String(), text) }
		tooMany := known+1 > knownListMax
		if !has("surprise") || has("familiar") == tooMany || has("are not listed") != tooMany {
			t.Errorf("%d known findings:\n%s", known, &out)
		}
	}
}

func TestCaseFollowsTheComparisonWithTheRecording(t *testing.T) {
	for status, want := range map[string]ci.Status{
		AsRecorded: ci.Recorded, Updated: ci.Recorded, Drifted: ci.Changed, Lost: ci.Changed, Stale: ci.Changed,
		Faulty: ci.Bad, Unreadable: ci.Bad, Unwritten: ci.Bad, Unknown: ci.Bad,
	} {
		r := File{Status: status, Property: "no-spin", Seed: "7", Text: []string{"one", "two"}}
		c := r.Case()
		if c.Status != want || c.Detail != status || c.Text != "one two" || c.Seed != "7" || c.Finding != nil ||
			c.Bucket != (verdict.Bucket{Property: "no-spin"}) {
			t.Errorf("%s: got %+v", status, c)
		}
	}
	r := File{Status: Stale, State: finding.Stale, finding: finding.Finding{State: finding.Stale}}
	if c := r.Case(); c.Detail != "" || c.Finding == nil {
		t.Errorf("the finding must say that it is stale, and nothing else: %+v", c)
	}
}

func TestClassifyDerivesTheStateOfTheFinding(t *testing.T) {
	for _, c := range []struct {
		status     string
		known      *corpus.Known
		violated   bool
		search     finding.Replay
		want       finding.State
		wantStatus string
	}{
		{AsRecorded, nil, true, finding.Diverged, finding.Known, AsRecorded},
		{AsRecorded, &corpus.Known{}, true, finding.Diverged, finding.New, New},
		{Drifted, &corpus.Known{}, true, finding.Diverged, finding.New, New},
		{Lost, &corpus.Known{}, false, finding.Passed, finding.Fixed, Lost},
		{Lost, nil, false, finding.Diverged, finding.Stale, Lost},
	} {
		r := File{File: "a.trace", Status: c.status, searchResult: c.search}
		r.copyHeader(&corpusfile.Entry{Algorithm: "reference", Property: "no-spin", Rung: "lasso"})
		if c.violated {
			r.violation = &attribution.Violation{Bucket: r.bucket()}
		}
		err := r.Classify(Options{Known: c.known})
		if err != nil || r.State != c.want || r.Status != c.wantStatus || r.Cause != "reference no-spin lasso" ||
			(r.Reason == corpus.InCorpus) != (c.want == finding.Known) {
			t.Errorf("%+v: got %+v, %v", c, r, err)
		}
	}
}

func TestRunThatWasCutShortIsNotCalledLost(t *testing.T) {
	for want, outcome := range map[string]*play.Outcome{
		Faulty: {Fault: &sim.Fault{Text: "broken"}}, Unknown: {Limit: &sim.Limit{}},
	} {
		var r File
		r.compareWithRecording(&corpusfile.Entry{Property: "no-spin"}, &corpusfile.Replayed{Outcome: outcome})
		if r.Status != want || len(r.Text) != 1 {
			t.Errorf("got %s with %q, want %s with one line", r.Status, r.Text, want)
		}
	}
}

func TestDigestTellsWhyAViolationWasLost(t *testing.T) {
	for digest, want := range map[uint64]string{1: "the run is the same", 2: "the run has changed"} {
		now := &corpusfile.Replayed{Outcome: &play.Outcome{Digest: digest}}
		if got := explainLostViolation(&corpusfile.Entry{Digest: 1}, now); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
