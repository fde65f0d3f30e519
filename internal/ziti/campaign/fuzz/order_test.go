package fuzz

import (
	"iter"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/small"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// generatedScenarios returns the scenarios that a search with --for generates, in their order.
func (c *Config) generatedScenarios() iter.Seq[*plan.Plan] {
	c.extras = true
	return func(yield func(*plan.Plan) bool) {
		for seed := c.First; ; seed++ {
			var all []*plan.Plan
			if strategy, _ := c.strategyOf(seed); strategy != "stories" {
				all = append(all, c.planFor(seed, nil))
			}
			for _, n, end := c.exhaustiveShare(seed); n < end; n++ {
				all = append(all, small.Nth(c.First, n))
			}
			for _, p := range slices.Concat(all, shortScenarios(seed)) {
				if p != nil && !yield(p) {
					return
				}
			}
		}
	}
}

func TestEveryVerbLineAndSettingIsGenerated(t *testing.T) {
	longtest.BeforeMerge(t, "it generates thousands of scenarios")
	// The line model is for saved runs, expect says what is checked, and reachable-within is a limit of the checks.
	missing := map[string]bool{}
	for _, line := range plan.Directives() {
		missing[line.Verb] = line.Verb != "model" && line.Verb != "expect"
	}
	for _, knob := range new(model.DefaultParams()).Knobs() {
		missing["set "+knob.Name] = knob.Name != "reachable-within"
	}
	c := &Config{Algorithms: []model.Algorithm{model.Newest()}, Strategy: "uniform"}
	check.Must(t, c.validate())
	for seed := range sim.Seed(4000) {
		p := c.planFor(seed, nil)
		for _, step := range generate.Choose(p, seed).Steps { // Only ziti-gossip has the verb drain.
			missing[step.Verb] = false
		}
		for _, s := range p.Settings {
			check.Equal(t, "a limit of the checks is varied", s.Name == "reachable-within", false)
			missing["set "+s.Name] = false
		}
		for line := range strings.Lines(p.String()) {
			first, _, _ := strings.Cut(strings.TrimSpace(line), " ")
			missing[first] = false
		}
	}
	for what, isMissing := range missing {
		if isMissing {
			t.Errorf("no scenario has %q", what)
		}
	}
}

// The canary tries the default strategy.
func TestEveryStrategyFindsTheSpin(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for _, s := range Strategies()[1:] {
		c := config(t, "ziti-1.0.0", 40)
		c.Strategy = s[0]
		if s[0] == "small" {
			c.Count, c.Generate = 4, generate.Config{}
		}
		isSpin := func(f *Finding) bool { return f.Property == "no-spin" }
		check.Equal(t, s[0]+" finds it", slices.ContainsFunc(run(t, c).Findings, isSpin), true)
	}
}
