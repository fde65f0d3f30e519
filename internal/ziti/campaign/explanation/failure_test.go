package explanation

import (
	"slices"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func TestEveryPropertyHasASymptom(t *testing.T) {
	for _, p := range checker.AllProperties() {
		if rankOf(p.Name) == len(symptoms) {
			t.Errorf("add a row for %s to symptoms: what would a user of the cluster notice?", p.Name)
		}
	}
}

func TestTitleOfASpinSaysWhatRepeats(t *testing.T) {
	for problem, want := range map[string]string{"": "is created and deleted over", "rewritten": "is written over"} {
		v := verdict.Verdict{Property: "no-spin", Status: verdict.Violated, Problem: problem}
		f := &Failure{Sign: "no-spin", Outcome: &play.Outcome{Report: checker.Report{Verdicts: []verdict.Verdict{v}}}}
		if got := (Cause{f}).Title(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

func TestFailuresAreGroupedByWhatIsKnownOfTheirCause(t *testing.T) {
	small, large := &plan.Plan{}, &plan.Plan{Steps: make([]plan.Directive, 3)}
	in := func(file string) *finding.Blame { return &finding.Blame{Hunks: []finding.Hunk{{File: file}}} }
	var got []string
	for _, c := range Group([]*Failure{
		{File: "storm", Sign: "no-storm", Blame: in("timer.go"), Plan: large},
		{File: "cost", Sign: "more-creates", Blame: in("timer.go"), Plan: small},
		{File: "late", Sign: "recovers-in-time", Blame: in("timer.go"), Plan: small},
		{File: "elsewhere", Sign: "no-storm", Blame: in("remove.go"), Plan: large},
		{File: "old-spin", Sign: "no-spin", Algorithm: "1.0", Run: "1", Plan: small},
		{File: "its-effect", Sign: "linearizable", Algorithm: "1.0", Run: "1", Plan: small},
		{File: "newer-spin", Sign: "no-spin", Algorithm: "1.1", Run: "2", Plan: large},
		{File: "bug", Sign: "no-spin", Bug: "B30", Algorithm: "1.0", Run: "1", Plan: large},
	}) {
		var files []string
		for _, f := range c {
			files = append(files, f.File)
		}
		got = append(got, strings.Join(files, " "))
	}
	if want := []string{"old-spin newer-spin its-effect", "bug", "late storm cost", "elsewhere"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailureIsDescribedInPlainWords(t *testing.T) {
	wantInOrder(t, reportOf(savedFailure(t, "ziti-2.1.0+B24-no-orphan-early-remove.trace"), 80),
		"new: A terminator that nobody hosts stays", "retire web on rtr1", "What happened to web on rtr1",
		"rtr1 asks to delete rtr1#1", "the delete of rtr1#1 has succeeded", "commits the create of rtr1#1",
		"reproduce gyre replay file")
}

func TestFailureToConvergeIsNamedByWhatIsWrong(t *testing.T) {
	e, err := corpus.Read("../../../../corpus/ziti-1.1.0-converges-late-policy.trace")
	if err != nil {
		t.Fatal(err)
	}
	const want = "A service stays without one of its terminators (converges in ziti-1.1.0)"
	if got := (Cause{OfEntry(e, "file", finding.New)}).Title(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSentenceKeepsTheCaseOfNames(t *testing.T) {
	for clause, want := range map[string]string{
		"web on rtr1: deleted":           "web on rtr1: deleted.",
		"web of sdk1 on rtr1 has no row": "web of sdk1 on rtr1 has no row.",
		"ctl1 answered":                  "ctl1 answered.",
		"calls on hold fail":             "Calls on hold fail.",
	} {
		if got := Sentence(clause); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
