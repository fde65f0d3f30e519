package checker_test

import (
	"testing"

	"gyre/checker"
	. "gyre/checker/verdict"
	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/sim"
)

// newGossipTale begins with two stores, and with rtr1#1 established by rtr1 at 1 s and shown by no controller. Its
// steps take no time.
func newGossipTale() *tale {
	cfg := taleConfig()
	cfg.Release = model.ZitiGossip
	b := begin(&tale{c: checker.New(cfg)})
	b.note(ctl1, model.Msg{Kind: model.NoteStore})
	b.note(ctl2, model.Msg{Kind: model.NoteStore})
	b.channel(rtr1, ctl2, true)
	b.until(sim.Second).bind(rtr1, web, 1)
	b.entry(rtr1, id(rtr1, 1), web, 0, model.Established)
	return b
}

// store adds a step in which a controller reports something about rtr1#1.
func (b *tale) store(ctl sim.NodeID, m model.Msg) {
	b.work(ctl, b.step)
	m.Term, m.Router, m.Service = id(rtr1, 1), rtr1, web
	b.note(ctl, m)
}

func (b *tale) show(ctls ...sim.NodeID) {
	for _, ctl := range ctls {
		b.store(ctl, model.Msg{Kind: model.NoteShown})
	}
}

func TestControllersMayDifferForTenMinutes(t *testing.T) {
	const limit = sim.Second + 10*sim.Minute
	const differed, allowed = "controllers differed for 10m0s", "; the limit is 10m0s"
	const still = ", and still do: web on rtr1 (id rtr1#1) is missing at ctl2"
	apart := func() *tale {
		b := newGossipTale()
		b.show(ctl1)
		b.settle()
		return b
	}
	b := apart()
	b.until(limit).says(t, "same-view", Unknown, differed+still+allowed)
	v := b.until(limit+1).says(t, "same-view", Violated, differed+still+allowed)
	equal(t, "still apart", []any{v.Rung, v.At, v.Problem, v.Over, v.Subject.Term},
		[]any{Deadline, sim.Time(limit), "differs", false, id(rtr1, 1)})

	b.show(ctl2)
	v = b.says(t, "same-view", Violated, differed+allowed)
	equal(t, "agreed too late", []any{v.Problem, v.Over}, []any{"late", true})
	b.event("break", rtr2)
	b.says(t, "same-view", Violated, differed+allowed)
	b.event("break", rtr1)
	b.says(t, "same-view", Violated, differed+allowed)
	b.event("crash", ctl2)
	b.says(t, "same-view", Violated, differed+allowed)

	b = apart()
	b.until(limit).event("break", rtr1)
	b.until(2*limit - sim.Second).show(ctl2)
	b.says(t, "same-view", Holds, "controllers differed for 20m0s"+allowed)

	b = apart()
	b.until(limit).show(ctl2)
	b.until(sim.Hour).says(t, "same-view", Holds, differed+allowed)

	for _, fault := range []sim.Outside{{Name: "crash", Node: ctl2}, {Name: "cut", Node: ctl1, Peer: ctl2}} {
		b = apart()
		b.c.Event(b.at, fault)
		b.until(sim.Hour).says(t, "same-view", NotJudged, "it takes several controllers")
	}
	newGossipTale().says(t, "same-view", Unknown, "the run had no quiet phase")
}

func TestStoresMustRestAfterTwentyMinutes(t *testing.T) {
	const limit = sim.Second + 20*sim.Minute
	accepts := func(b *tale, entries, tombstones uint64) {
		b.store(ctl2, model.Msg{Kind: model.NoteStore, Aux: entries, Index: tombstones})
	}
	b := newGossipTale()
	b.says(t, "store-rests", NotJudged, "no store ever took an entry")
	accepts(b.until(limit), 1, 2)
	b.says(t, "store-rests", Unknown, "the run had no quiet phase")
	b.settle()
	b.says(t, "store-rests", Unknown, "settle too short: ctl2 has 2 tombstones 20m0s after the last change")
	v := b.until(limit+sim.Hour).says(t, "store-rests", Violated, "ctl2 has 2 tombstones 1h20m0s after the last change")
	equal(t, "tombstones", []any{v.At, v.Problem, v.Over}, []any{sim.Time(limit), "restless", false})
	accepts(b, 0, 0)
	b.says(t, "store-rests", Violated, "no tombstone is left")

	b = newGossipTale()
	accepts(b.until(limit), 1, 0)
	b.settle()
	b.until(limit+sim.Hour).says(t, "store-rests", Holds, "no tombstone is left, and a controller last stored an entry at 20m01.000s")

	accepts(b, 1, 0)
	b.pass(gossip.ReapEvery)
	equal(t, "over, before the reaper has run", b.says(t, "store-rests", Violated, "no tombstone").Over, false)
	b.pass(1)
	equal(t, "over, afterwards", b.says(t, "store-rests", Violated, "no tombstone").Over, true)

	b = newGossipTale()
	b.until(sim.Hour).entry(rtr1, id(rtr1, 1), web, 0, model.Deleting)
	accepts(b, 1, 0)
	b.settle()
	b.says(t, "store-rests", Holds, "no tombstone")
}

func TestDrainedTerminatorMustStayDrainedWhereItIsShown(t *testing.T) {
	drained := func(b *tale, ctl sim.NodeID, flags model.Flags) {
		b.store(ctl, model.Msg{Kind: model.NoteDrained, Flags: flags})
	}
	for name, c := range map[string]struct {
		then func(b *tale)
		want Status
	}{
		"nothing":          {func(*tale) {}, Holds},
		"cleared":          {func(b *tale) { drained(b, ctl2, 0) }, Violated},
		"shown anew":       {func(b *tale) { b.store(ctl2, model.Msg{Kind: model.NoteShown, Flags: model.On}) }, Violated},
		"drained again":    {func(b *tale) { b.show(ctl2); drained(b, ctl2, model.On) }, Holds},
		"hidden at one":    {func(b *tale) { b.store(ctl2, model.Msg{Kind: model.NoteHidden}) }, Holds},
		"no longer hosted": {func(b *tale) { b.show(ctl2); b.entry(rtr1, id(rtr1, 1), web, 0, model.Absent) }, NotJudged},
		"disconnected": {func(b *tale) {
			b.bind(rtr2, db, 1)
			b.channel(rtr1, ctl1, false)
			b.channel(rtr1, ctl2, false)
		}, NotJudged},
	} {
		b := newGossipTale()
		b.show(ctl1, ctl2)
		b.says(t, "keeps-cost", NotJudged, "no terminator that an operator drained is hosted")
		drained(b, ctl1, model.On)
		drained(b, ctl2, model.On)
		c.then(b)
		b.settle()
		v := b.until(24*sim.Hour).says(t, "keeps-cost", c.want, "")
		equal(t, name+": evidence", v.Evidence, Evidence{})
	}
}

func TestDigestsAndChangesMustEndByTheDeadline(t *testing.T) {
	b := newGossipTale()
	arrives := func(from sim.NodeID, kind model.Kind) {
		b.input(ctl1, b.step, sim.Input[model.Msg]{Kind: sim.Deliver, From: from, Msg: model.Msg{Kind: kind}})
	}
	arrives(ctl2, model.GossipChange)
	b.says(t, "no-storm", NotJudged, "no router ever sent a request")
	arrives(rtr1, model.Digest)
	b.says(t, "no-storm", Unknown, "the run had no quiet phase")
	b.settle()
	b.until(sim.Minute).says(t, "no-storm", Holds, "the last digest or change came at 1.000s")

	deadline := b.deadline()
	b.until(deadline)
	arrives(rtr1, model.Digest)
	b.until(deadline+sim.Minute-1).says(t, "no-storm", Unknown, "digests or changes were still being sent")
	b.until(deadline+sim.Minute).says(t, "no-storm", Holds, "the last digest")

	b.entry(rtr1, id(rtr1, 1), web, 0, model.Deleting)
	b.pass(10 * sim.Second)
	arrives(rtr1, model.GossipChange) // The change of the registry explains it, but not a digest.
	b.says(t, "no-storm", Holds, "the last digest")
	arrives(rtr1, model.Digest)
	b.pass(1)
	arrives(rtr1, model.GossipChange)
	v := b.says(t, "no-storm", Violated, "digests and changes do not end: 2 came more than")
	equal(t, "the first late message", v.Problem, model.Digest.String())
	b.event("break", rtr2)
	b.says(t, "no-storm", Violated, "digests and changes do not end")
}

func TestDelayOfGossipIsMeasuredFromWhenBothHadTheChance(t *testing.T) {
	const text = "gossip gives this up"
	b := newGossipTale()
	equal(t, "no delay", b.says(t, "linearizable", NotJudged, "").Text, text)
	b.until(4 * sim.Second).show(ctl1)
	b.until(sim.Minute).start(ctl2)
	b.until(sim.Minute + sim.Second).show(ctl2)
	b.entry(rtr1, id(rtr1, 1), web, 0, model.Establishing)
	b.until(sim.Hour).show(ctl2)
	b.says(t, "session-reads", NotJudged, text+": a controller showed a terminator 3s after")
}

func TestOutageIsBlamedOnGossipIfTheTerminatorWasOverdue(t *testing.T) {
	const shownAt = 5 * sim.Minute
	for early, problem := range map[sim.Duration]string{10 * sim.Second: "", 10*sim.Second + 1: "unshown"} {
		b := newGossipTale()
		b.show(ctl1, ctl2)
		b.until(sim.Minute).store(ctl2, model.Msg{Kind: model.NoteHidden})
		b.until(shownAt-early).entry(rtr1, id(rtr1, 1), web, 0, model.Established)
		b.until(shownAt).show(ctl2)
		v := b.until(sim.Hour).says(t, "reachable", Violated, "clients that ask ctl2 could not reach web for 4m0s, from "+
			"1m00.000s, although no fault prevented it")
		equal(t, "problem", v.Problem, problem)
	}
}

func TestTerminatorIsCreatedByTheFirstStoreAndDeletedByTheLast(t *testing.T) {
	b := newGossipTale()
	tombstone := model.Msg{Kind: model.NoteHidden, Body: &model.Entry{Origin: model.ByValidation, Source: ctl2}}
	b.show(ctl1, ctl2)
	b.store(ctl1, tombstone)
	r := b.finish(0)
	equal(t, "creates and deletes", []uint64{r.Creates, r.Deletes}, []uint64{1, 0})
	b.store(ctl2, tombstone)
	b.says(t, "valid-delete", Violated, "web on rtr1: at 1.000s a tombstone that ctl2 had made ended rtr1#1")
}

func TestGossipHasItsOwnProperties(t *testing.T) {
	has := func(release model.Release) map[string]bool {
		names := map[string]bool{}
		for _, p := range checker.PropertiesOf(release) {
			names[p.Name] = true
		}
		return names
	}
	for name, gossips := range map[string]bool{"same-view": true, "linearizable": false, "session-reads": false} {
		equal(t, name+" with gossip", has(model.ZitiGossip)[name], gossips)
		equal(t, name+" without gossip", has(model.Ziti210)[name], !gossips)
	}
}

func TestLaterFaultDoesNotExcuseARestlessStore(t *testing.T) {
	b := newGossipTale()
	b.until(sim.Hour).store(ctl2, model.Msg{Kind: model.NoteStore, Aux: 1})
	b.event("break", rtr1)
	b.settle()
	b.says(t, "store-rests", Violated, "no tombstone")
}
