package checker_test

import (
	"slices"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// Faults of a program that hosts nothing come between the steps of each canary, and until its end. They change no
// verdict, except that they can leave too little quiet time for a pass.
func TestUnrelatedFaultsChangeNoVerdict(t *testing.T) {
	const bystander = sdk1 + 1
	for _, c := range slices.Concat(canaries, moreCanaries, busyCanaries) {
		cfg := taleConfig()
		cfg.SDKs, cfg.Names.Nodes = append(cfg.SDKs, bystander), append(cfg.Names.Nodes, "sdk2")
		b := begin(&tale{c: checker.New(cfg)})
		var next sim.Time
		b.noise = func() {
			if b.at >= next {
				b.event("pause", bystander)
				next = b.at.Add(sim.Millisecond)
			}
		}
		report := c.tell(b)
		if v := report.Verdict(c.property); (v.Status == verdict.Violated) != (c.status == verdict.Violated) {
			t.Errorf("%s/%s: %v beside unrelated faults, but %v alone: %s", c.property, c.name, v.Status, c.status, v.Text)
		}
	}
}

func (b *tale) touch(service model.ServiceID) {
	b.command(model.Entry{Verb: model.Touch, Service: service})
}

func (b *tale) order(kind model.Kind) {
	b.input(ctl1, 0, sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: kind, Service: web}})
}

// spinWith returns a history of ten rounds. In each, web undoes itself some times, and then something happens. That is
// given the step of the last answer to a create, and returns the newest such step.
func spinWith(cycles int, happen func(b *tale, answer uint64) uint64) func(*tale) checker.Report {
	return func(b *tale) checker.Report {
		answer := b.up()
		for range 10 {
			for range cycles {
				answer = b.cycle(answer, id(rtr1, 1), web, 0)
			}
			answer = happen(b, answer)
		}
		b.settle()
		return b.finish(long)
	}
}

// tellOf sends a version of a service to rtr1.
func (b *tale) tellOf(service model.ServiceID, version uint64) {
	list := &model.DesiredList{Wanted: []model.Wanted{{Service: service, N: 1, Version: version}}}
	b.got(rtr1, b.step, model.Msg{Kind: model.ChangeSet, Service: service, N: 1, Index: version, Body: list})
}

// editedDuringCreates returns a history in which rtr1 replaces web ten times, each time when it gets the answer to the
// create. Something happens while it waits for that.
func editedDuringCreates(happen func(*tale)) func(*tale) checker.Report {
	return func(b *tale) checker.Report {
		b.bind(rtr1, web, 1)
		for n := range uint32(10) {
			term := id(rtr1, 1+n)
			begun := b.host(b.step, term, web, 0)
			happen(b)
			answer := b.create(begun, term, web, 0)
			b.entry(rtr1, term, web, 0, model.Deleting)
			b.undo(answer, term)
			b.entry(rtr1, term, web, 0, model.Absent)
		}
		b.create(b.host(b.step, id(rtr1, 11), web, 0), id(rtr1, 11), web, 0)
		b.settle()
		return b.finish(long)
	}
}

// undoneBeforeFault returns a history in which web is created at some time, and undoes itself once. A fault follows.
func undoneBeforeFault(start sim.Duration) func(*tale) checker.Report {
	return func(b *tale) checker.Report {
		b.pass(start)
		b.cycle(b.up(), id(rtr1, 1), web, 0)
		b.order(model.OpTransfer)
		b.settle()
		return b.finish(long)
	}
}

// denied returns a history in which a router asks a program about a new terminator, and replaces it after the answer.
func denied(gaveUp bool) func(*tale) checker.Report {
	return func(b *tale) checker.Report {
		answer := b.up()
		b.settle()
		if gaveUp {
			b.tick(sdk1, 1)
			b.sends(sdk1, model.Msg{Kind: model.SDKUnbind, Req: 7})
		}
		asked := b.got(sdk1, answer, model.Msg{Kind: model.SDKInspect, Req: 7})
		b.sends(sdk1, model.Msg{Kind: model.SDKInspected, Req: 7})
		b.cycle(asked, id(rtr1, 1), web, 0)
		return b.finish(long)
	}
}

// outageWith returns a history in which web has no row for some time, while something happens every ten seconds.
func outageWith(length sim.Duration, happen func(*tale)) func(*tale) checker.Report {
	return func(b *tale) checker.Report {
		b.up()
		b.remove(b.step, id(rtr1, 1), model.ByOperator)
		for range length / (10 * sim.Second) {
			b.pass(10 * sim.Second)
			happen(b)
		}
		b.row(b.step, id(rtr1, 1), web, 0)
		b.settle()
		return b.finish(long)
	}
}

// confirmEvery returns a history in which rtr1 keeps asking for the row that it has, long after the last event.
func confirmEvery(period sim.Duration, before func(*tale)) func(*tale) checker.Report {
	return func(b *tale) checker.Report {
		b.up()
		b.settle()
		b.pass(long)
		for range 10 {
			b.pass(period)
			b.tick(rtr1, b.step)
			before(b)
			b.request(b.step, id(rtr1, 1), web, 0)
		}
		return b.finish(sim.Second)
	}
}

// busyCanaries are histories with repeated events, each of which explains only a bounded amount.
var busyCanaries = []canary{
	{"no-spin", "a call in each cycle", verdict.Violated, verdict.Closure,
		spinWith(1, func(b *tale, a uint64) uint64 { b.order(model.OpCall); return a })},
	{"no-spin", "an edit of another service in each cycle", verdict.Violated, verdict.Closure,
		spinWith(1, func(b *tale, a uint64) uint64 { b.touch(db); return a })},
	{"no-spin", "a change of leader in each cycle", verdict.Violated, verdict.Closure,
		spinWith(1, func(b *tale, a uint64) uint64 { b.order(model.OpTransfer); return a })},
	{"no-spin", "the operator tries to delete the row in each cycle", verdict.Violated, verdict.Closure,
		spinWith(1, func(b *tale, a uint64) uint64 {
			b.command(model.Entry{Verb: model.DeleteTerms, Service: web, Router: rtr1})
			return a
		})},
	{"no-spin", "an edit of the service in each cycle, which has not reached the router", verdict.Violated, verdict.Closure,
		spinWith(1, func(b *tale, a uint64) uint64 { b.touch(web); return a })},
	{"no-spin", "the router waits for each answer before it carries out an edit", verdict.Holds, verdict.None,
		editedDuringCreates(func(b *tale) { b.touch(web); b.tellOf(web, b.index) })},
	{"no-spin", "another service's edit reaches the router during each create", verdict.Violated, verdict.Closure,
		editedDuringCreates(func(b *tale) { b.touch(db); b.tellOf(db, b.index) })},
	{"no-spin", "a copy of one edit reaches the router during each create", verdict.Violated, verdict.Closure,
		editedDuringCreates(func(b *tale) { b.touch(web); b.tellOf(web, 1) })},
	{"no-spin", "a router that polls ignores the edit during each create", verdict.Violated, verdict.Closure,
		editedDuringCreates(func(b *tale) {
			b.sends(rtr1, model.Msg{Kind: model.ListServices})
			b.touch(web)
			b.tellOf(web, b.index)
		})},
	{"no-spin", "an edit replaces every third row", verdict.Violated, verdict.Closure,
		spinWith(2, func(b *tale, _ uint64) uint64 { b.touch(web); return b.cycle(b.step, id(rtr1, 1), web, 0) })},
	{"no-spin", "after two cycles a row lasts until the next fault", verdict.Violated, verdict.Closure,
		spinWith(2, lastUntilFault)},
	{"no-spin", "after each cycle a row lasts until the next fault", verdict.Holds, verdict.None,
		spinWith(1, lastUntilFault)},

	{"stays-converged", "undone once, before a fault", verdict.Violated, verdict.Closure, undoneBeforeFault(sim.Minute)},
	{"stays-converged", "undone once at the start, before a fault", verdict.Holds, verdict.None, undoneBeforeFault(0)},
	{"stays-converged", "a program denies what it has asked for", verdict.Violated, verdict.Closure, denied(false)},
	{"stays-converged", "a program has given up just before it is asked", verdict.Holds, verdict.None, denied(true)},

	{"reachable", "edits of another service", verdict.Violated, verdict.Deadline,
		outageWith(70*sim.Second, func(b *tale) { b.touch(db) })},
	{"reachable", "a few minutes of edits of the service", verdict.Holds, verdict.None,
		outageWith(350*sim.Second, func(b *tale) { b.touch(web) })},
	{"reachable", "edits of the service without end", verdict.Violated, verdict.Deadline,
		outageWith(370*sim.Second, func(b *tale) { b.touch(web) })},
	{"reachable", "changes of leader without end", verdict.Violated, verdict.Deadline,
		outageWith(370*sim.Second, func(b *tale) { b.order(model.OpTransfer) })},
	{"reachable", "the only other host is paused", verdict.Violated, verdict.Deadline,
		outageWith(70*sim.Second, func(b *tale) { b.bind(rtr2, web, 1); b.event("pause", rtr2) })},
	{"reachable", "never hosted since the start of the cluster", verdict.Violated, verdict.Deadline,
		func(b *tale) checker.Report { b.bind(rtr1, web, 1); b.settle(); return b.finish(7 * sim.Minute) }},
	{"converges", "repaired too late, while clients call", verdict.Violated, verdict.Deadline,
		outageWith(sim.Hour, func(b *tale) { b.order(model.OpCall) })},

	{"no-storm", "a confirmation every five minutes", verdict.Holds, verdict.None,
		confirmEvery(5*sim.Minute, func(*tale) {})},
	{"no-storm", "a confirmation every second", verdict.Violated, verdict.Deadline,
		confirmEvery(sim.Second, func(*tale) {})},
	{"no-storm", "a confirmation whenever a channel flaps", verdict.Violated, verdict.Deadline,
		confirmEvery(5*sim.Minute, func(b *tale) { b.channel(rtr1, ctl2, true) })},
	{"no-storm", "a slow retry of a create that has succeeded", verdict.Violated, verdict.Deadline,
		func(b *tale) checker.Report {
			b.bind(rtr1, web, 1)
			b.row(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
			b.settle()
			b.pass(long)
			b.request(b.step, id(rtr1, 1), web, 0)
			return b.finish(sim.Second)
		}},
}

func TestPassSaysWhatExplainsItsDeletes(t *testing.T) {
	b := newTale()
	b.cycle(b.up(), id(rtr1, 1), web, 0)
	b.touch(web)
	b.cycle(b.step, id(rtr1, 1), web, 0)
	b.row(b.remove(b.step, id(rtr1, 1), model.ByOperator), id(rtr1, 1), web, 0)
	b.unbind(rtr1, web)
	b.undo(b.step, id(rtr1, 1))
	b.settle()
	b.says(t, "no-spin", verdict.Holds, "nothing spins in 4 creates and 4 deletes: 1 by the operator; "+
		"1 of a terminator that was no longer wanted; 1 after a change or a fault that concerned the terminator; "+
		"1 caused by the preceding create, but too few in a row for a spin")
}

// lastUntilFault is for spinWith. It lets a row last for a while, and then a fault causes its delete.
func lastUntilFault(b *tale, _ uint64) uint64 {
	b.pass(10 * sim.Second)
	b.order(model.OpTransfer)
	return b.cycle(b.step, id(rtr1, 1), web, 0)
}
