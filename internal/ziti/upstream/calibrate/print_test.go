package calibrate

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/golden"
)

func TestPrinterShowsResultsInEveryFormat(t *testing.T) {
	t.Setenv("COLUMNS", "200")
	results := []Result{
		{Name: "same", Verdict: Agreed, Determinism: exact, Script: "a<b", Kinds: []Kind{
			{Event: state, Recorded: 3, Agreed: 2, Unchecked: 1, Why: []string{"too late"}, How: "by count"},
		}},
		{Name: "assumed", Verdict: Agreed, Determinism: varies, Assumptions: []string{"one", "two"}},
		{Name: "other", Verdict: Differed, Assumptions: []string{"in vain"}, Kinds: []Kind{
			{Event: state, Recorded: 2, Differed: 2, First: &Difference{9, "later", "nothing", 0}},
			{Event: createSent, Recorded: 1, Differed: 1, First: &Difference{5, "this", "that", 12}},
		}},
		{Name: "extra", Verdict: Differed, Kinds: []Kind{{Event: state, Differed: 1, First: &Difference{1, "a", "b", 0}}}},
		Result{Name: "skipped"}.markUnchecked(&Timeline{Events: []Event{{Event: state}, {Event: state}}}, "unknown"),
	}
	fates := []Fate{
		{Router: "r1", Services: 2, Verdict: Agreed, Recorded: Counts{Created: 1}},
		{Router: "r2", Services: 3, Verdict: Differed, Model: Counts{Created: 9},
			Recorded: Counts{Created: 4, ByRouter: 2, ByController: 1, Absent: 7}},
	}
	var got strings.Builder
	file := &File{Name: "file"}
	for _, p := range []Printer{{}, {Verbose: true}, {Brief: true}, {JSON: true}, {JSON: true, Brief: true}} {
		fmt.Fprintf(&got, "-- %+v --\n", p)
		if same, err := p.Timelines(&got, file, results); same || err != nil {
			t.Errorf("%+v: timelines: %t, %v", p, same, err)
		}
		if same, err := p.Fates(&got, fates); same || err != nil {
			t.Errorf("%+v: fates: %t, %v", p, same, err)
		}
		file.Meta.Head = "abc"
	}
	golden.Check(t, "printed", got.String())
	timelines, _ := new(Printer).Timelines(&got, file, results[:2])
	if services, _ := new(Printer).Fates(&got, fates[:1]); !timelines || !services {
		t.Errorf("without differences: timelines %t, fates %t", timelines, services)
	}
}

func TestEventsAreDescribedInWords(t *testing.T) {
	for want, e := range map[string]Event{
		"sends create 2 of T1 to c3 at 1.5 ms":   {Event: createSent, Request: 2, Term: "T1", Controller: 3, Ms: 1.5},
		"sends remove 2 at 0 ms":                 {Event: removeSent, Request: 2},
		"changes T1 from a to b (why) at 0 ms":   {Event: state, Term: "T1", What: "a->b", Why: "why"},
		"notes that c1 reconnected at 0 ms":      {Event: "ctrl-event", Controller: 1, What: "reconnected"},
		"sets the limiter's window to 5 at 0 ms": {Event: "limiter-window", Count: 5},
	} {
		if got := e.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
