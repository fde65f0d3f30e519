package controller

import (
	"slices"
	"testing"

	"gyre/model"
)

// newUpgradeRig returns a leader of ziti-gossip that has written gossip entries for n terminators of the old router
// rtr4.
func newUpgradeRig(t *testing.T, n uint32) *rig {
	r := newRig(t, model.ZitiGossip)
	r.cfg.Params.Design.Upgrade = model.UpgradeLeader
	r.lead()
	r.connect(rtr4)
	r.hello(model.Ziti210)
	for serial := range n {
		code := r.code(r.request(rtr4, createRequest(serial+1)), model.CreateReply)
		if code != model.OK || len(r.log.proposed) > 0 {
			t.Fatalf("create: reply %v after %d writes to the log", code, len(r.log.proposed))
		}
	}
	return r
}

// gossipTerms returns the terminators that the gossip store shows.
func (r *rig) gossipTerms() []model.TermID {
	var terms []model.TermID
	for _, e := range r.c.gossip.Shown(0, 0) {
		terms = append(terms, e.Term)
	}
	return terms
}

func TestOldRouterIsAskedAboutItsGossipEntries(t *testing.T) {
	for n := range uint32(3) {
		r := newUpgradeRig(t, n)
		other := createRequest(9)
		other.Term, other.Router = model.NewTermID(rtr5, 1, 1), rtr5
		r.call(func() { r.c.translateCreate(&other) })
		asked := r.sent(r.hello(model.Ziti210), rtr4, model.ValidateRequest)
		if (asked != nil) != (n > 0) {
			t.Fatalf("%d entries: validation request %v", n, asked)
		}
		if asked == nil {
			continue
		}
		checks := slices.Clone(asked.Body.(*model.CheckList).Checks)
		if len(checks) != int(n) {
			t.Fatalf("%d entries: asked about %v", n, checks)
		}
		var want []model.TermID
		for i := 1; i < len(checks); i++ { // the router denies the first
			checks[i].Valid = true
			want = append(want, checks[i].Term)
		}
		r.deliver(rtr4, model.Msg{Kind: model.ValidateReply, Req: asked.Req, Body: &model.CheckList{Checks: checks}})
		if got := r.gossipTerms(); !slices.Equal(got, append(want, other.Term)) {
			t.Errorf("%d entries: %v are left, want %v and that of rtr5", n, got, want)
		}
	}
}

func TestOldRouterRemovesGossipEntriesAndRows(t *testing.T) {
	r := newUpgradeRig(t, 2)
	r.apply(createEntry(term(3), ctl1))
	r.request(rtr4, model.Msg{Kind: model.RemoveRequest, Req: 5,
		Body: &model.TermList{Terms: []model.TermID{term(1), term(3)}}})
	if got := r.gossipTerms(); !slices.Equal(got, []model.TermID{term(2)}) {
		t.Errorf("the store shows %v", got)
	}
	if len(r.log.proposed) != 1 || !slices.Equal(r.log.proposed[0].Terms, []model.TermID{term(3)}) {
		t.Errorf("written to the log: %v, want a delete of the one row", r.log.proposed)
	}
}
