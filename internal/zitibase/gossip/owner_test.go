package gossip

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// fakeRouter runs an Owner that subscribes to ctl1 and can use every controller.
type fakeRouter struct {
	owner   *Owner
	now     sim.Time
	timers  map[uint32]sim.Time
	sent    mailbox
	answers []model.Msg
	busy    bool // every send queue is full
	mixed   bool
}

func newFakeRouter(cfg *model.Config) *fakeRouter {
	r := &fakeRouter{timers: map[uint32]sim.Time{}, sent: mailbox{}}
	r.owner = NewOwner(cfg, rtr4, 0, cfg.Seed.Stream("owner"), r)
	return r
}

func (r *fakeRouter) Subscription() sim.NodeID             { return ctl1 }
func (r *fakeRouter) Usable(sim.NodeID) bool               { return true }
func (r *fakeRouter) Mixed() bool                          { return r.mixed }
func (r *fakeRouter) Arm(timer uint32, after sim.Duration) { r.timers[timer] = r.now.Add(after) }
func (r *fakeRouter) Answer(m model.Msg)                   { r.answers = append(r.answers, m) }

func (r *fakeRouter) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	if r.busy {
		return model.TooBusy
	}
	r.sent[ctrl] = append(r.sent[ctrl], m)
	return model.OK
}

// advance lets time pass, and fires the timers in order.
func (r *fakeRouter) advance(d sim.Duration) {
	end := r.now.Add(d)
	for {
		next, at := OwnerTimers, end+1
		for timer := range OwnerTimers {
			if due, armed := r.timers[timer]; armed && due < at {
				next, at = timer, due
			}
		}
		if next == OwnerTimers {
			r.now = end
			return
		}
		r.now = at
		delete(r.timers, next)
		r.owner.Expire(next)
	}
}

// moment is long enough to send a change, and shorter than any retry.
const moment = 10 * sim.Millisecond

func (r *fakeRouter) setState(id model.TermID, state model.State) {
	r.owner.Noted(&model.Msg{Kind: model.NoteState, Term: id, Service: web, State: state})
}

// create does what a registry does to host a terminator. It reports whether gossip has taken the request.
func (r *fakeRouter) create(id model.TermID) bool {
	r.setState(id, model.Establishing)
	return r.owner.Request(&model.Msg{Kind: model.CreateRequest, Req: 100 + uint64(id), Term: id})
}

func (r *fakeRouter) receive(from sim.NodeID, m model.Msg) { r.owner.Take(from, &m) }

func TestOwnerSendsEachChangeOnceToOneController(t *testing.T) {
	r := newFakeRouter(testConfig())
	r.create(1)
	r.create(2)
	r.advance(moment)
	r.setState(1, model.Established)
	r.setState(2, model.Deleting)
	r.advance(sim.Minute)
	expect(t, "to ctl1", r.sent.entries(ctl1, model.GossipChange), "[1@1 2@2][-2@3]")
	expect(t, "to ctl2", r.sent.entries(ctl2, model.GossipChange), "")
}

func TestOwnerRetriesChangeThatWasNotSent(t *testing.T) {
	r := newFakeRouter(testConfig())
	r.busy = true
	r.create(1)
	r.advance(moment)
	expect(t, "answers before the send", len(r.answers), 0)
	r.busy = false
	r.advance(retryAfter + moment)
	expect(t, "sent", r.sent.entries(ctl1, model.GossipChange), "[1@2]")
	expect(t, "answers", len(r.answers), 1)
}

func TestCreateIsAcknowledgedWhenDesignSays(t *testing.T) {
	for told, want := range map[model.Choice]int{
		model.ToldLocal: 0, model.ToldSent: 1, model.ToldStored: 2, model.ToldAll: 4,
	} {
		cfg := testConfig()
		cfg.Params.Design.Told = told
		r := newFakeRouter(cfg)
		r.create(1)
		stored := entriesMsg(model.GossipStored, []Entry{live(1, 1)})
		for i, step := range []func(){
			func() {},
			func() { r.advance(moment) },
			func() { r.receive(ctl1, stored) },
			func() { r.receive(ctl2, stored) },
			func() { r.receive(ctl3, stored) },
		} {
			step()
			r.advance(0)
			if got := len(r.answers) == 1; got != (i >= want) {
				t.Errorf("%s: %d answers after step %d, want one from step %d on", told, len(r.answers), i, want)
			}
		}
	}
}

func TestOwnerAnswersDigestWithDifferences(t *testing.T) {
	for mends, want := range map[model.Mends]string{
		0:                "[2@2 3@3 -5@21]",
		model.MendOutbid: "[2@2 3@3 4@21 -5@22]",
	} {
		cfg := testConfig()
		cfg.Params.Design.Mends = mends
		r := newFakeRouter(cfg)
		for id := range model.TermID(4) {
			r.create(id + 1)
		}
		r.advance(moment)
		// 1 is current, 2 outdated, 3 missing, 4 superseded, 5 not hosted, and 6 already deleted.
		r.receive(ctl2, entriesMsg(model.Digest, []Entry{live(1, 1), live(2, 1), live(4, 20), live(5, 7), dead(6, 8)}))
		expect(t, "fixes "+mends.String(), r.sent.entries(ctl2, model.GossipChange), want)
	}
}

func TestAnswerToDigestWaitsForRoomAtMostFiveSeconds(t *testing.T) {
	for busyFor, want := range map[sim.Duration]string{4 * sim.Second: "[-1@2]", 6 * sim.Second: ""} {
		r := newFakeRouter(testConfig())
		r.busy = true
		r.receive(ctl2, entriesMsg(model.Digest, []Entry{live(1, 1)}))
		r.advance(busyFor)
		r.busy = false
		r.advance(sim.Second)
		expect(t, "full for "+busyFor.String(), r.sent.entries(ctl2, model.GossipChange), want)
	}
}

func TestStaleControllerGetsChangesDirectly(t *testing.T) {
	r := newFakeRouter(testConfig())
	for ctrl, number := range map[sim.NodeID]uint64{ctl1: 100, ctl2: 100 - staleCanaryLag, ctl3: 101 - staleCanaryLag} {
		r.receive(ctrl, model.Msg{Kind: model.CanaryReport, Index: number})
	}
	r.advance(3 * refreshEvery)
	expect(t, "digest requests to the stale one", len(r.sent.take(ctl2, model.DigestRequest)), 1)
	r.create(1)
	r.advance(moment)
	expect(t, "to the stale one", r.sent.entries(ctl2, model.GossipChange), "[1@1]")
	expect(t, "to the other", r.sent.entries(ctl3, model.GossipChange), "")
}

func TestCanariesSummarizeEntriesAndPauseWhenIdle(t *testing.T) {
	r, e := newFakeRouter(testConfig()), live(1, 1)
	r.create(1)
	r.advance(sim.Hour)
	sent := r.sent.take(ctl1, model.Canary)
	if len(sent) != canariesAfterEvent {
		t.Fatalf("%d canaries, want %d", len(sent), canariesAfterEvent)
	}
	expect(t, "summary", body[*canaries](&sent[0]).list[0].summary, summary{1, e.hashValue(), 1})
	r.receive(ctl1, model.Msg{Kind: model.CanaryReport, Flags: model.On})
	r.advance(sim.Hour)
	expect(t, "canaries after a controller has asked", len(r.sent.take(ctl1, model.Canary)), canariesAfterEvent)
}

func TestMixedClusterUsesRaftLog(t *testing.T) {
	r := newFakeRouter(testConfig())
	r.mixed = true
	expect(t, "create taken while mixed", r.create(1), false)
	r.advance(moment)
	expect(t, "sent while mixed", r.sent.entries(ctl1, model.GossipChange), "")
	r.mixed = false
	expect(t, "create taken afterwards", r.create(2), true)
	expect(t, "remove of the first taken", r.owner.Request(&model.Msg{Kind: model.RemoveRequest, Term: 1}), false)
	expect(t, "remove of the second taken", r.owner.Request(&model.Msg{Kind: model.RemoveRequest, Term: 2}), true)
}

func TestBackoffDelaysRefusedRemove(t *testing.T) {
	cfg, refusal := testConfig(), model.Msg{Kind: model.RemoveReply, Code: model.Failed, Req: 5}
	r := newFakeRouter(cfg)
	expect(t, "withheld without the fix", r.owner.Withholds(&refusal), false)
	cfg.Params.Design.Mends = model.MendBackoff
	expect(t, "success withheld", r.owner.Withholds(&model.Msg{Kind: model.RemoveReply, Code: model.OK}), false)
	expect(t, "withheld", r.owner.Withholds(&refusal), true)
	r.advance(retryAfter - 1)
	expect(t, "answers before the delay", len(r.answers), 0)
	r.advance(1)
	if len(r.answers) != 1 || r.answers[0] != refusal {
		t.Errorf("answers after the delay: %v", r.answers)
	}
}
