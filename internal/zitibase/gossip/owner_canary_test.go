package gossip

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestCanariesContinueFromAReportedNumberOnlyWithTheFix(t *testing.T) {
	for _, mends := range []model.Mends{0, model.MendRecount} {
		cfg := testConfig()
		cfg.Params.Design.Mends = mends
		r := newFakeRouter(cfg)
		r.create(1)
		r.advance(sim.Hour)
		r.sent.take(ctl1, model.Canary)
		own := r.owner.canaryNumber
		r.receive(ctl1, model.Msg{Kind: model.CanaryReport, Index: own})
		r.advance(sim.Hour)
		expect(t, "canaries after a report of its own number", len(r.sent.take(ctl1, model.Canary)), 0)

		r.receive(ctl1, model.Msg{Kind: model.CanaryReport, Index: own + 100})
		r.advance(sim.Hour)
		want := own
		if mends != 0 {
			want += 100 + canariesAfterEvent
		}
		expect(t, "newest canary with fixes "+mends.String(), r.owner.canaryNumber, want)
	}
}
