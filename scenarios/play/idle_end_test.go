package play_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestSkippingIdleEndKeepsVerdicts: a run without its quiet end has the verdicts of the whole run, and most runs have a
// long one.
func TestSkippingIdleEndKeepsVerdicts(t *testing.T) {
	releases := longtest.OrAtNight([]string{"ziti-2.1.0"},
		[]string{"ziti-2.1.0", "ziti-1.8.0", "ziti-1.4.0", "ziti-1.1.8", "reference"})
	whole, part := uint64(0), uint64(0)
	for seed := sim.Seed(39); seed < longtest.OrAtNight[sim.Seed](54, 500); seed++ { // in 39, 47 and 53 something happens late
		p := generate.Plan(seed, generate.Config{Controllers: 3, Routers: 3, Services: 3, Cards: 8, SDKs: seed%2 == 0})
		release := releases[uint64(seed)%uint64(len(releases))]
		if p.Plays(plantest.Algorithm(t, release)) == nil {
			all, played := compareWithIdleEndSkipped(t, p, release)
			if release != "ziti-1.1.8" { // none of its runs ends early, and its spins are a third of all events
				whole, part = whole+all, part+played
			}
		}
	}
	if part > longtest.OrAtNight(whole*2/3, whole/2) {
		t.Errorf("%d of %d events were run", part, whole)
	}
	// requests are refused for ever, and nobody notes it
	compareWithIdleEndSkipped(t, plantest.Builtin(t, "sdk-denied"), "ziti-1.8.0")
}

// compareWithIdleEndSkipped compares the verdicts, and returns the numbers of events.
func compareWithIdleEndSkipped(t *testing.T, p *plan.Plan, release string) (whole, part uint64) {
	all := plantest.Play(t, p, release, play.Options{NoDigest: true})
	rest := plantest.Play(t, p, release, play.Options{NoDigest: true, Hush: true})
	for i := range all.Report.Verdicts {
		want, v := all.Report.Verdicts[i], rest.Report.Verdicts[i]
		if want.Status == verdict.Holds {
			v.Text, v.Parts = want.Text, want.Parts // it may count the reads
		}
		if diff := cmp.Diff(want, v); diff != "" {
			t.Errorf("%s, %s, %s: %s", p.Name, release, want.Property, diff)
		}
	}
	return all.Events, rest.Events
}
