package program

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/harness"
)

// planWithVerbs returns a plan with a step for each verb, in which n1 stays down.
func planWithVerbs(verbs string) *Plan {
	p := &Plan{Without: []string{"n1"}}
	for verb := range strings.FieldsSeq(verbs) {
		p.Steps = append(p.Steps, harness.Directive{Verb: verb})
	}
	return p
}

func TestCauseHasTheKindsOfFaultsOnceShrunk(t *testing.T) {
	const shrunk = "p: lost [faults: crash, cut, stay-down]"
	for _, c := range []struct {
		stopped bool
		want    string
	}{{false, shrunk}, {true, "p: lost [not shrunk]"}} {
		f := &Finding{
			Outcome: &Outcome{Violation: &Violation{Property: "p", Text: "lost"}},
			Plan:    planWithVerbs("cut heal crash tell start cut"), Stopped: c.stopped,
		}
		if got := f.Cause(); got.String() != c.want {
			t.Errorf("%+v: got %#v", c, got)
		}
	}
}

func TestRestrictedPlanSimplifiesOrDropsOtherFaults(t *testing.T) {
	p := planWithVerbs("unplug slow pause heal tell")
	for kinds, want := range map[string]string{
		"": "heal tell", "crash pause": "crash pause heal tell", "crash unplug cut stay-down": "unplug cut heal tell n1",
	} {
		restricted := p.restrictedTo(strings.Fields(kinds))
		var got []string
		for _, d := range restricted.Steps {
			got = append(got, d.Verb)
		}
		if got = append(got, restricted.Without...); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("with only %q: got %q, want %s", kinds, got, want)
		}
	}
}

func TestSimplerFaultKeepsItsTimeAndPlace(t *testing.T) {
	oneWay, bothWays := []harness.Pair{{From: "a", To: "b"}}, []harness.Pair{{From: "a", To: "b", Both: true}}
	for verb, want := range map[string]harness.Directive{
		"half-open": {At: 1, Verb: "break", Pairs: bothWays, For: 2}, "slow": {At: 1, Verb: "cut", Pairs: oneWay, For: 2},
	} {
		got, ok := simplerFault(harness.Directive{At: 1, Verb: verb, Pairs: oneWay, For: 2, Span: 3})
		if !ok || !reflect.DeepEqual(got, want) || oneWay[0].Both {
			t.Errorf("%s: got %+v, %v, want %+v", verb, got, ok, want)
		}
	}
}

func TestStuckProgramIsIdentifiedByItsOutermostFunction(t *testing.T) {
	for _, c := range []struct {
		violation Violation
		want      string
	}{
		{Violation{Text: "text", Exit: &ExitReason{Status: "killed", OuterFunc: "run"}}, "killed, in run"},
		{Violation{Text: "text", Exit: &ExitReason{Status: "killed", OuterFunc: "run", Panic: "oh"}}, "text"},
		{Violation{Text: "text", Exit: &ExitReason{Status: "killed"}}, "text"},
		{Violation{Text: "text", Class: "class"}, "class"},
	} {
		if got := new(Plan).identifyingMessage(&c.violation); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.violation, got, c.want)
		}
	}
}
