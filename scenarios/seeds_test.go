package scenarios_test

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

var (
	firstSeed = flag.String("gyre.seed", "1", "first seed of TestSeeds: decimal, 0x hex or a commit hash")
	seedCount = flag.Uint64("gyre.seeds", 0, "how many seeds TestSeeds runs with every release (0: a sample)")
)

// TestSeeds runs generated scenarios with every release. No assertion may fail, no limit may be hit, no directive may
// be skipped, every property must get a verdict, and a second run must be the same. As in a campaign with --known, the
// newest release and the reference may have no new finding; TestReleasesAreFrozen guards the older releases. Use
// -gyre.seeds for more scenarios, and -gyre.seed to reproduce one.
func TestSeeds(t *testing.T) {
	first, err := sim.ParseSeed(*firstSeed)
	if err != nil {
		t.Fatalf("-gyre.seed: %v", err)
	}
	known := loadCorpus(t)
	d := &generate.Distribution{}
	for i := range cmp.Or(*seedCount, longtest.Or[uint64](4, 40)) {
		p := generate.Plan(first+sim.Seed(i), generate.Config{})
		d.Add(p)
		for _, a := range p.Algorithms() {
			// The sample runs the older releases with one seed only.
			if *seedCount > 0 || i == 0 || attribution.Covers(a) {
				runSeed(t, p, a, known, i%4 == 0)
			}
		}
	}
	t.Logf("\n%s", d)
}

func loadCorpus(t *testing.T) *corpus.Index {
	t.Helper()
	files, err := corpus.ReadAll([]string{"../" + corpus.Dir})
	if err != nil {
		t.Fatal(err)
	}
	known := &corpus.Index{}
	for _, f := range files {
		known.Add(f)
	}
	return known
}

// newViolations returns the violations of a run that would fail a campaign.
func newViolations(o *play.Outcome, known *corpus.Index) []attribution.Violation {
	if o.Fault == nil && !attribution.Covers(o.Algorithm) {
		return nil
	}
	_, violations := attribution.Violations(o, o.Violated(), play.Run)
	return slices.DeleteFunc(violations, func(v attribution.Violation) bool {
		_, isKnown := known.Lookup(v)
		return isKnown
	})
}

// runSeed runs a generated scenario with one algorithm, and fails the test with a shrunk scenario if it hits a
// limit, skips a directive or has a new finding. With twice it also checks that a second run is the same.
func runSeed(t *testing.T, p *plan.Plan, a model.Algorithm, known *corpus.Index, twice bool) {
	t.Helper()
	options := play.Options{Algorithm: a}
	o, err := play.Run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	repeat := fmt.Sprintf("go test ./scenarios -run TestSeeds -gyre.seed=%s -gyre.seeds=1", p.Seed)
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
	for _, v := range newViolations(o, known) {
		b := v.Bucket
		if t.Failed() {
			t.Errorf("seed %s: %s\n%s\nrepeat: %s", p.Seed, b, o.Why(b.Property), repeat)
			continue
		}
		small, _, err := shrink.Plan(p, shrink.Options{
			Options: options, Bucket: b, Budget: 300, Keep: attribution.SameCause(b.Property, play.Run),
		})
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
