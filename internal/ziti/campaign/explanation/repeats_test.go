package explanation

import (
	"maps"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
)

func TestOnlyAnExperimentMakesFindingsOne(t *testing.T) {
	small, large := &plan.Plan{}, &plan.Plan{Steps: make([]plan.Directive, 3)}
	in := func(file string) *finding.Blame { return &finding.Blame{Hunks: []finding.Hunk{{File: file}}} }
	got := Repeats(map[string][]*Failure{
		"large":      {{Sign: "no-storm", Blame: in("timer.go"), Plan: large}},
		"small":      {{Sign: "no-orphan", Blame: in("timer.go"), Plan: small}},
		"two hunks":  {{Sign: "agree", Blame: &finding.Blame{Hunks: []finding.Hunk{{File: "a.go"}, {File: "timer.go"}}}, Plan: large}},
		"elsewhere":  {{Sign: "no-storm", Blame: in("remove.go"), Plan: small}},
		"two causes": {{Sign: "agree", Blame: in("timer.go"), Plan: large}, {Sign: "agree", Blame: in("x.go"), Plan: large}},
		"spin":       {{Sign: "no-spin", Bug: "B01", Plan: small}},
		"its effect": {{Sign: "no-missing", Bug: "B01", Plan: small}},
		"alike":      {{Sign: "no-stuck", Run: "1", Plan: small}},
		"alike too":  {{Sign: "no-stuck", Run: "1", Plan: large}},
	})
	if want := map[string]string{"large": "small", "two hunks": "small", "its effect": "spin"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestScenarioWithoutAnotherBugStandsForAnEdit(t *testing.T) {
	const head = "cluster controllers=1 routers=1\nservice db on rtr1\n"
	failure := func(steps string) []*Failure {
		return []*Failure{{
			Sign: "no-orphan", Algorithm: "ziti-2.1.0", Blame: &finding.Blame{Hunks: []finding.Hunk{{File: "a.go"}}},
			Plan: plantest.Parse(t, head+steps+"settle 30m\n"),
		}}
	}
	got := Repeats(map[string][]*Failure{
		"with S33": failure("1m bind web on rtr1\n1m5s allow web on rtr1\n"),
		"longer":   failure("1m host a on rtr1\n2m host b on rtr1\n3m host c on rtr1\n"),
	})
	if want := map[string]string{"with S33": "longer"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
