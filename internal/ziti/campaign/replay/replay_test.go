package replay

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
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
		{[]string{Unknown, Drifted}, cli.Inconclusive},
		{[]string{Stale}, cli.Violated},
		{[]string{Unreadable, Unwritten}, cli.BadUsage},
		{[]string{Faulty}, cli.InternalError},
	} {
		for _, status := range c.statuses {
			var alone Summary
			for _, summary := range []*Summary{&alone, &s} {
				if p := (&File{Status: status, Text: []string{"why"}}).problem(); p != nil {
					summary.Verdict.Problems = append(summary.Verdict.Problems, *p)
				}
				if got := summary.Verdict.Outcome(); got != c.want {
					t.Errorf("%v: got %s, want %s", summary.Verdict.Problems, got, c.want)
				}
			}
		}
	}
}

func TestSummaryListsFilesThatNeedAttention(t *testing.T) {
	for _, c := range []struct {
		status          string
		verbose, listed bool
		color           string
	}{
		{AsRecorded, false, false, cli.Green}, {Known, false, false, cli.Green}, {AsRecorded, true, true, cli.Green},
		{Known, true, true, cli.Green}, {Updated, false, true, cli.Green}, {Drifted, false, true, cli.BoldRed},
	} {
		var s Summary
		var out strings.Builder
		s.Files = []*File{{Status: c.status, File: "a.trace"}}
		s.Print(&out, true, c.verbose)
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
	lost := &File{Status: Unknown, File: "a.trace", Text: []string{"one", "two"}}
	s.Files = []*File{lost, {Status: AsRecorded}, {Status: AsRecorded}}
	s.Print(&out, false, false)
	want := "\na.trace: unknown\n  one\n  two\n\n3 files: 2 as recorded, 1 unknown\n"
	if !strings.HasSuffix(out.String(), want) {
		t.Errorf("got %q, want it to end in %q", &out, want)
	}
}

func TestManyKnownFindingsAreOnlyCounted(t *testing.T) {
	for _, known := range []int{knownListMax - 1, knownListMax} {
		var s Summary
		s.Verdict.Findings = []finding.Finding{{Cause: "surprise", State: finding.New}}
		for i := range known {
			s.Verdict.Findings = append(s.Verdict.Findings, finding.Finding{Cause: fmt.Sprint("familiar ", i), State: finding.Known})
		}
		var out strings.Builder
		s.printFindings(&out, false)
		has := func(text string) bool { return strings.Contains(out.String(), text) }
		tooMany := known+1 > knownListMax
		if !has("surprise") || has("familiar") == tooMany || has("are not listed") != tooMany {
			t.Errorf("%d known findings:\n%s", known, &out)
		}
	}
}

const (
	spinFile  = "../../../../corpus/ziti-1.0.0-no-spin-reconnect.trace"
	spinCause = "ziti-1.0.0 no-spin closure learned>dropped>deleted"
)

// changed writes a copy of spinFile in which each old text is replaced by the new one that follows it.
func changed(t *testing.T, pairs ...string) string {
	t.Helper()
	text, err := corpus.Text(spinFile)
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("%s has no %q: %v", spinFile, pairs[i], err)
		}
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	path := filepath.Join(t.TempDir(), "a.trace")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestStateAndOutcomeOfAFile(t *testing.T) {
	longtest.BeforeMerge(t, "it searches the nearby seeds of several files")
	const top = "gyre corpus 1"
	accepted := []string{top, "accepted: harmless\n" + top}
	drifted := []string{"digest     ", "digest     0123456789abcdef\n# was "}
	otherClass := []string{"learned>dropped>deleted", "echo"}
	lost := []string{"10s      break", "1s       break", "settle 15s", "settle 5s"}
	nothing, spin := Options{Known: []string{t.TempDir()}}, Options{Known: []string{spinFile}}
	for name, c := range map[string]struct {
		changes []string
		options Options
		status  string
		state   finding.State
		outcome cli.Outcome
	}{
		"plain":                         {nil, Options{}, AsRecorded, finding.Known, cli.Holds},
		"no corpus has it":              {nil, nothing, New, finding.New, cli.Violated},
		"a corpus has it":               {nil, spin, Known, finding.Known, cli.Holds},
		"accepted":                      {accepted, nothing, Known, finding.Known, cli.Holds},
		"drifted":                       {drifted, Options{}, AsRecorded, finding.Known, cli.Holds},
		"drifted, and accepted":         {slices.Concat(drifted, accepted), nothing, Known, finding.Known, cli.Holds},
		"drifted, and a corpus has it":  {drifted, spin, Known, finding.Known, cli.Holds},
		"another class":                 {otherClass, Options{}, Drifted, finding.Known, cli.Inconclusive},
		"drifted, and no corpus has it": {drifted, nothing, New, finding.New, cli.Violated},
		"updated to another class":      {otherClass, Options{Update: true}, Updated, finding.Known, cli.Holds},
		"another class was accepted":    {append(otherClass, accepted...), nothing, New, finding.New, cli.Violated},
		"another cause was accepted": {
			[]string{top, "cause: ziti-1.0.0 B01\naccepted: harmless\n" + top}, nothing, New, finding.New, cli.Violated},
		"lost":                {lost, Options{}, Unknown, finding.Stale, cli.Inconclusive},
		"lost though known":   {lost, spin, Unknown, finding.Stale, cli.Inconclusive},
		"the checker lost it": {[]string{"violates   no-spin", "violates   own-delete"}, Options{}, Unknown, finding.Stale, cli.Inconclusive},
		"conflict in the notes": {
			[]string{top, "<<<<<<< HEAD\naccepted: harmless\n=======\n>>>>>>> other\n" + top}, nothing, Unreadable, "", cli.BadUsage},
		"conflict in the scenario": {[]string{"settle 15s", "=======\nsettle 15s"}, Options{}, Unreadable, "", cli.BadUsage},
	} {
		s, err := All(t.Context(), []string{changed(t, c.changes...)}, c.options)
		if err != nil {
			t.Fatal(err)
		}
		r := s.Files[0]
		if r.Status != c.status || r.State != c.state || s.Verdict.Outcome() != c.outcome ||
			r.State.Occurred() && r.State != "" && r.Status != Drifted && r.Cause != spinCause {
			t.Errorf("%s: %s, %s, %s, cause %q: %q", name, r.Status, r.State, s.Verdict.Outcome(), r.Cause, r.Text)
		}
		if name == "plain" && r.Reason != corpus.InCorpus {
			t.Errorf("the reason is %q", r.Reason)
		}
	}
}

func TestFileThatNowViolatesAnotherPropertyIsNotFixed(t *testing.T) {
	path := changed(t, "violates   no-spin", "violates   own-delete", "digest     ", "digest     0123456789abcdef\n# was ")
	s, err := All(t.Context(), []string{path}, Options{Known: []string{t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	r, spin := s.Files[0], s.Verdict.Lookup(spinCause)
	isSpin := func(u Unsaved) bool { return u.Finding.ID == spin.ID }
	if r.State != finding.Stale || !spin.Fails || len(r.Others) == 0 || !slices.ContainsFunc(s.Unsaved(), isSpin) {
		t.Errorf("it is %s, with the findings %+v", r.State, s.Verdict.Findings)
	}
}

func TestUpdateDoesNotMoveAnAcceptance(t *testing.T) {
	path := changed(t, "learned>dropped>deleted", "echo", "gyre corpus 1", "accepted: harmless\ngyre corpus 1")
	if r := Run(path, Options{Update: true}); r.Status != Updated {
		t.Fatal(r.Status, r.Text)
	}
	if r := Run(path, Options{Known: []string{t.TempDir()}}); r.State != finding.New {
		t.Errorf("it is %s: %s", r.State, r.Reason)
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

func TestUpdateNamesTheOtherViolationsOfItsRun(t *testing.T) {
	r := Run(changed(t, "digest     ", "digest     0123456789abcdef\n# was "), Options{Update: true})
	if text := strings.Join(r.Text, "\n"); r.Status != Updated || !strings.Contains(text, "; not checked: whether") {
		t.Errorf("%s: %s", r.Status, text)
	}
}

// The scenario of this file shows its bug with only some seeds.
func TestNearbySeedShowsTheBugOfARecording(t *testing.T) {
	e, err := corpus.Read("../../../../corpus/ziti-1.8.0-converges-dropped-delete.trace")
	check.Must(t, err)
	for tries := 0; ; tries++ {
		e.Plan.Seed++
		own, err := e.Replay(play.Options{Lean: true})
		if err != nil || tries == 100 {
			t.Fatalf("no seed passes: %v", err)
		}
		if !own.Violated {
			break
		}
	}
	e.Seed = e.Plan.Seed.String()
	path := filepath.Join(t.TempDir(), "a.trace")
	check.Must(t, os.WriteFile(path, []byte(e.String()), 0o666))
	r := Run(path, Options{})
	check.Equal(t, "the recording", r.Status, AsRecorded)
	check.Equal(t, "the update", Run(path, Options{Update: true}).Status, Updated)
	updated, err := corpus.Read(path)
	check.Must(t, err)
	if updated.Seed != r.Seed || updated.Seed == e.Seed {
		t.Errorf("seed %s shows the bug, and the file has changed from seed %s to %s", r.Seed, e.Seed, updated.Seed)
	}
}

func TestRegressionTestFailsWhileOnlyADistantSeedShowsItsBug(t *testing.T) {
	e, err := corpus.Read("../../../../corpus/ziti-2.1.0+B45-no-missing-no-goodbye.trace")
	check.Must(t, err)
	e.Version, e.Algorithm, e.Bugs = corpusfile.TestVersion, "ziti-2.1.0", ""
	path := filepath.Join(t.TempDir(), "a.trace")
	check.Must(t, os.WriteFile(path, []byte(e.String()), 0o666))
	r := Run(path, Options{Run: func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if p.Seed < e.Plan.Seed+40 {
			return play.Run(p, o)
		}
		o.NoDigest = false // Otherwise the explanation would repeat the run for its hash, without the bug.
		return plantest.WithHiddenBugs(model.BugsOf(model.B45))(p, o)
	}})
	if r.Failure == nil || !r.Finding.Fails {
		t.Errorf("%s: %q", r.Status, r.Text)
	}
}
