package explanation

import (
	"maps"
	"testing"

	"gyre/internal/finding"
	"gyre/scenarios/plan"
)

func TestOnlyAnExperimentMakesFindingsOne(t *testing.T) {
	small, large := &plan.Plan{}, &plan.Plan{Steps: make([]plan.Directive, 3)}
	in := func(file string) *finding.Blame { return &finding.Blame{Hunks: []finding.Hunk{{File: file}}} }
	got := Repeats(map[string][]*Failure{
		"large":      {{Sign: "no-storm", Blame: in("timer.go"), Plan: large}},
		"small":      {{Sign: "no-orphan", Blame: in("timer.go"), Plan: small}},
		"elsewhere":  {{Sign: "no-storm", Blame: in("remove.go"), Plan: small}},
		"two causes": {{Sign: "agree", Blame: in("timer.go"), Plan: large}, {Sign: "agree", Blame: in("x.go"), Plan: large}},
		"spin":       {{Sign: "no-spin", Bug: "B01", Plan: small}},
		"its effect": {{Sign: "no-missing", Bug: "B01", Plan: small}},
		"alike":      {{Sign: "no-stuck", Run: "1", Plan: small}},
		"alike too":  {{Sign: "no-stuck", Run: "1", Plan: large}},
	})
	if want := map[string]string{"large": "small", "its effect": "spin"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
