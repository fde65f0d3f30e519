package corpus

import (
	"errors"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestWitnessStoresDigestOfFullRun: what was found with short cuts is stored with the digest of the whole run, and only if that agrees.
func TestWitnessStoresDigestOfFullRun(t *testing.T) {
	p := plantest.Parse(t, "# gone: an operator deletes a terminator.\n\ncluster controllers=1 routers=1\n"+
		"service web on rtr1\nseed 1\n\n1m delete web on rtr1\nsettle 32m\n")
	whole := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
	found := plantest.Play(t, p, "ziti-2.1.0", play.Options{NoDigest: true, Lean: true, Hush: true}).Explain()
	if found.Events >= whole.Events || len(found.Buckets) < 2 {
		t.Fatalf("%d of %d events, %d violations: this test needs another plan", found.Events, whole.Events,
			len(found.Buckets))
	}
	w := NewWitness(found.Outcome)
	for _, b := range found.Buckets {
		if e, err := w.Finding(b, "a test"); err != nil || e.Digest != whole.Digest || len(e.Trace) == 0 {
			t.Errorf("%s: %v, %+v", b, err, e)
		}
	}

	for i := range found.Report.Verdicts {
		if v := &found.Report.Verdicts[i]; v.Property == "no-spin" {
			v.Status = verdict.Violated // as if a short cut were wrong
		}
	}
	if _, err := Finding(found.Outcome, found.Buckets[0], "a test"); !errors.As(err, new(sim.Fault)) {
		t.Errorf("a finding that the whole run does not have: %v", err)
	}
}
