package scenarios_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

var (
	firstSeed = flag.String("gyre.seed", "1", "first seed of TestGeneratedScenariosFindNothingNew: decimal, 0x hex or a commit hash")
	seedCount = flag.Uint64("gyre.seeds", 1, "how many seeds TestGeneratedScenariosFindNothingNew runs")
)

// knownViolations lists the properties that generated scenarios violate in each release, as found by campaigns over
// thousands of seeds. Any other violation is new. docs/suspects.md explains those of today's release, and the corpus
// has a scenario for each.
func knownViolations() map[string][]string {
	words := strings.Fields
	first := words("no-spin stays-converged session-reads converges no-missing no-orphan no-duplicate agree linearizable " +
		"never-gives-up no-storm no-stuck reachable")
	return map[string][]string{
		"ziti-1.0.0":     first,
		"ziti-1.1.0":     first,
		"ziti-1.1.8":     first,
		"ziti-1.4.0-pre": words("converges no-missing no-orphan no-duplicate agree no-storm no-stuck reachable"),
		"ziti-1.4.0":     words("converges no-missing agree no-storm no-stuck reachable"),
		"ziti-1.8.0":     words("converges no-missing no-orphan agree no-storm no-stuck reachable"),
		"ziti-2.1.0":     words("converges no-missing no-orphan agree no-storm no-stuck reachable"),
		"reference":      nil,
	}
}

// TestGeneratedScenariosFindNothingNew runs generated scenarios with every release. No assertion may fail, no limit may
// be hit, no directive may be skipped, every property must get a verdict, a second run must be the same, and there may
// be no new violations. Use -gyre.seeds for more scenarios, and -gyre.seed to repeat one.
func TestGeneratedScenariosFindNothingNew(t *testing.T) {
	first, err := sim.ParseSeed(*firstSeed)
	if err != nil {
		t.Fatalf("-gyre.seed: %v", err)
	}
	d := &generate.Distribution{}
	for i := range *seedCount {
		seed := first + sim.Seed(i)
		p := generate.Plan(seed, generate.Config{})
		d.Add(p)
		for _, a := range p.Algorithms() {
			runSeed(t, p, a, i%4 == 0)
		}
	}
	t.Logf("\n%s", d)
}

// runSeed runs a generated scenario with one algorithm, and fails the test with a shrunk scenario if it hits a
// limit, skips a directive or violates a property that is not in knownViolations. With twice it also checks that a
// second run is the same.
func runSeed(t *testing.T, p *plan.Plan, a model.Algorithm, twice bool) {
	t.Helper()
	options := play.Options{Algorithm: a}
	o, err := play.Run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	repeat := fmt.Sprintf("go test ./scenarios -run 'TestGeneratedScenariosFindNothingNew$' -gyre.seed=%s -gyre.seeds=1", p.Seed)
	while := func(what func(o *play.Outcome) bool) string { // the smallest scenario for which that is still true
		if t.Failed() {
			return "repeat: " + repeat // which shrinks the scenario; here the first failure is enough
		}
		return shrinkAndReport(p, options, repeat, func(p *plan.Plan) bool {
			o, err := play.Run(p, options)
			return err == nil && what(o)
		})
	}
	limited := func(o *play.Outcome) bool { return o.Limit != nil || len(o.Skipped) > 0 }
	if limited(o) {
		t.Errorf("seed %s, %s: limit %v, skipped %v\n%s", p.Seed, a.Name, o.Limit, o.Skipped, while(limited))
	}
	for _, b := range play.Buckets(o) {
		if slices.Contains(knownViolations()[a.Name], b.Property) {
			continue
		}
		if t.Failed() {
			t.Errorf("seed %s: %s\n%s\nrepeat: %s", p.Seed, b, o.Why(b.Property), repeat)
			continue
		}
		small, _, err := shrink.Plan(p, shrink.Options{Options: options, Bucket: b, Budget: 300})
		if err != nil {
			small = p
		}
		t.Errorf("seed %s: %s\n%s\n%s", p.Seed, b, o.Why(b.Property), formatFailure(p, small, options, repeat))
	}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Unknown && !limited(o) {
			unknown := func(o *play.Outcome) bool { return o.Report.Verdict(v.Property).Status == verdict.Unknown }
			t.Errorf("seed %s, %s: %s is unknown: %s\n%s", p.Seed, a.Name, v.Property, v.Text, while(unknown))
		}
	}
	if !twice {
		return
	}
	if again, err := play.Run(p, options); err != nil || again.Digest != o.Digest || again.Events != o.Events {
		t.Errorf("seed %s, %s: digest %x after %d events, then %x after %d (%v)\n%s", p.Seed, a.Name, o.Digest, o.Events,
			again.Digest, again.Events, err, shrinkAndReport(p, options, repeat, func(p *plan.Plan) bool { return runsDiffer(p, options) }))
	}
}
