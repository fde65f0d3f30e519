package checker_test

import (
	"reflect"
	"strings"
	"testing"

	"gyre/checker"
	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// until sets the time since the start. From then on steps take no time.
func (b *tale) until(d sim.Duration) *tale {
	b.at, b.hop = sim.Time(d), 0
	return b
}

// deadline returns the time since the start by which the cluster must have converged.
func (b *tale) deadline() sim.Duration {
	r := b.finish(0)
	return sim.Duration(r.Quiet) + r.Bound.Length
}

// says checks the present status of a property and the beginning of its text.
func (b *tale) says(t *testing.T, property string, status Status, prefix string) Verdict {
	t.Helper()
	r := b.finish(0)
	v := r.Verdict(property)
	if v.Status != status || !strings.HasPrefix(v.Text, prefix) {
		t.Errorf("%s at %s:\n got %v: %s\nwant %v: %s...", property, b.at, v.Status, v.Text, status, prefix)
	}
	return v
}

// exactTale is a tale at 1 s whose steps take no time.
func exactTale() *tale { return newTale().until(sim.Second) }

func TestProblemIsAViolationFromTheDeadlineOn(t *testing.T) {
	term := id(rtr1, 1)
	wanted := func(b *tale) { b.bind(rtr1, web, 1) }
	dropped := func(b *tale) { b.up(); b.entry(rtr1, term, web, 0, model.Absent) }
	unwanted := func(b *tale) { dropped(b); b.unbind(rtr1, web) }
	twice := func(b *tale) { b.up(); b.row(b.step, id(rtr1, 2), web, 0) }
	gaveUp := func(b *tale) { wanted(b); b.giveUp(b.step, term, web, 0) }
	for _, c := range []struct {
		property, problem, finding string
		history                    func(b *tale)
	}{
		{"converges", "no-row", "web on rtr1 has no row", wanted},
		{"converges", "gave-up", "web on rtr1 has no row (the router gave up)", gaveUp},
		{"converges", "unhosted-row", "web on rtr1 has a row that its router does not host", dropped},
		{"converges", "unwanted-row", "web on rtr1 has a row that nobody wants", unwanted},
		{"converges", "unwanted-row", "web on rtr1 has 2 rows that nobody wants",
			func(b *tale) { twice(b); b.unbind(rtr1, web) }},
		{"converges", "several-rows", "web on rtr1 has 2 rows", twice},
		{"no-missing", "no-row", "web on rtr1, web/1 on rtr1, web/2 on rtr1", func(b *tale) { b.bind(rtr1, web, 3) }},
		{"no-missing", "no-row", "web/2 on rtr1 and 1 more", func(b *tale) { b.bind(rtr1, web, 4) }},
		{"no-orphan", "unhosted-row", "web on rtr1 (id rtr1#1)", dropped},
		{"no-orphan", "unwanted-row", "web on rtr1 (id rtr1#1)", unwanted},
		{"no-duplicate", "several-rows", "2 rows for web on rtr1", twice},
		{"no-stuck", "establishing", "web on rtr1 (id rtr1#1) is still marked as establishing",
			func(b *tale) { wanted(b); b.host(b.step, term, web, 0) }},
		{"no-stuck", "establishing", "rtr1 (id rtr1#1) is still marked as establishing", func(b *tale) { wanted(b); b.host(b.step, term, 0, 0) }},
		{"no-stuck", "queued", "web on rtr1 (id rtr1#2) is still queued for deletion by ctl2", func(b *tale) {
			twice(b)
			b.note(ctl2, model.Msg{Kind: model.NoteValidation, Term: id(rtr1, 2)})
			b.note(ctl1, model.Msg{Kind: model.NoteValidation, Term: id(rtr1, 2)})
		}},
		{"agree", "has no row", "web on rtr1 (id rtr1#1) is still established at its router, but has no row",
			func(b *tale) { b.up(); b.remove(b.step, term, model.ByRouter) }},
		{"replicated", "", "ctl2", func(b *tale) { b.up(); b.alone(model.Entry{Verb: model.Nothing}) }},
	} {
		b := exactTale()
		c.history(b)
		b.event("break", rtr2)
		b.settle()
		deadline := b.deadline()
		early := b.until(deadline-1).says(t, c.property, Unknown, "")
		late := b.until(deadline).says(t, c.property, Violated, "")
		for _, v := range []Verdict{early, late} {
			if what := v.Sentence().What; !strings.Contains(what, c.finding) {
				t.Errorf("%s: %q lacks %q", c.property, what, c.finding)
			}
		}
		equal(t, c.finding, []any{late.At, late.Problem}, []any{sim.Time(deadline), c.problem})
	}
}

func TestConvergingAtTheDeadlineIsInTime(t *testing.T) {
	for late, want := range []Status{Holds, Violated} {
		b := exactTale()
		b.bind(rtr1, web, 1)
		b.settle()
		deadline := b.deadline()
		b.until(deadline+sim.Duration(late)).create(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
		b.says(t, "converges", want, [...]string{"all terminators were right ", "the terminators were right only "}[late])
		r := b.finish(0)
		took, converged := r.Took()
		equal(t, "took", []any{took, converged}, []any{r.Bound.Length + sim.Duration(late), true})
	}
}

func TestRelapseIsAViolationOnceItHasLastedForTheBound(t *testing.T) {
	b := exactTale()
	b.up()
	b.settle()
	bound := b.finish(0).Bound.Length
	b.until(sim.Minute).remove(b.step, id(rtr1, 1), model.ByRouter)
	b.until(sim.Minute+bound-1).says(t, "converges", Holds, "the last change or fault, at 1.000s, left all")
	v := b.until(sim.Minute+bound).says(t, "converges", Violated, "the terminators were right 0s after the last change "+
		"or fault, but went wrong at 1m00.000s: web on rtr1 has no row; a repair should take at most ")
	equal(t, "time and subject", []any{v.At, v.Subject},
		[]any{b.at, Subject{Router: rtr1, Service: web, Term: id(rtr1, 1)}})
}

func TestLackOfALeaderIsNoExcuseForItself(t *testing.T) {
	b := exactTale()
	b.up()
	b.note(ctl1, model.Msg{Kind: model.NoteLeader, Index: 1, Flags: model.On})
	b.note(ctl1, model.Msg{Kind: model.NoteLeader, Index: 1})
	b.settle()
	b.until(10*sim.Minute).says(t, "converges", Unknown, "the cluster has no leader")
	equal(t, "problem", b.until(sim.Hour).says(t, "converges", Violated, "").Problem, "no-leader")
	b.event("crash", ctl2)
	b.until(2*sim.Hour).says(t, "converges", Violated, "at ")
}

func TestReportCountsWorkAndItsCauses(t *testing.T) {
	b := exactTale()
	answer := b.up() // two commands
	b.cycle(answer, id(rtr1, 1), web, 0)
	b.bind(rtr2, db, 3) // two more
	for serial := range uint32(3) {
		b.row(b.step, id(rtr2, serial+1), db, 0)
	}
	b.remove(b.step, id(rtr1, 9), model.ByRouter)
	b.request(b.step, id(rtr1, 1), web, 0)
	b.event("crash", rtr2)
	b.start(rtr2) // Unlike the first start, this one is a cause.
	r := b.finish(0)
	equal(t, "creates, deletes, no-ops, needed, causes and requests",
		[]uint64{r.Creates, r.Deletes, r.NoOps, r.Needed, r.Causes, r.Requests}, []uint64{5, 1, 1, 4, 6, 2})
	equal(t, "churn and waste", []uint64{r.Churn, r.Waste}, []uint64{1000, 333})
	equal(t, "the first of the busiest", []any{r.Worst, r.WorstOps},
		[]any{Subject{Router: rtr1, Service: web, Term: id(rtr1, 1)}, uint64(3)})
	equal(t, "exempt", r.Exempt, []sim.NodeID{rtr2})
	equal(t, "dark", r.Dark, []model.ServiceID{web, db})
}

func TestWhatRestartsTheQuietPhase(t *testing.T) {
	event := func(kind sim.OutsideKind) func(*tale) { return func(b *tale) { b.event(string(kind), rtr2) } }
	applies := func(e model.Entry) func(*tale) { return func(b *tale) { b.apply(b.step, e, model.OK) } }
	listens := func(flags model.Flags) func(*tale) {
		return func(b *tale) {
			b.note(sdk1, model.Msg{Kind: model.NoteListener, Peer: rtr1, Service: db, N: model.SDKIndex, Flags: flags})
		}
	}
	for _, c := range []struct {
		name     string
		what     func(b *tale)
		restarts bool
	}{
		{"fault", event(sim.LinkBroken), true},
		{"restart after an exit", event(sim.Restarted), false},
		{"command that has not arrived", event(sim.Commanded), false},
		{"operation of a client", event(sim.Invoked), false},
		{"change of policy", applies(model.Entry{Verb: model.Deny, Router: rtr1, Service: web}), true},
		{"the same policy", applies(model.Entry{Verb: model.Allow, Router: rtr1, Service: web}), false},
		{"policy of a stranger", applies(model.Entry{Verb: model.Allow, Router: 99, Service: web}), false},
		{"operator's delete", func(b *tale) { b.remove(b.step, id(rtr1, 1), model.ByOperator) }, true},
		{"router's delete", func(b *tale) { b.remove(b.step, id(rtr1, 1), model.ByRouter) }, false},
		{"listener closes", listens(0), true},
		{"listener stays open", listens(model.On), false},
	} {
		b := exactTale()
		b.up()
		b.bind(sdk1, db, 1)
		listens(model.On)(b)
		c.what(b.until(sim.Minute))
		equal(t, c.name, b.finish(0).Quiet == b.at, c.restarts)
	}
}

func TestSystemIsAtRestAfterItsLongestTimeout(t *testing.T) {
	atRest := func(b *tale, d sim.Duration) bool {
		b.until(d).got(ctl1, b.step, model.Msg{Kind: model.Heartbeat})
		return b.c.AtRest()
	}
	const limit = model.APISessionTimeout // The tale has a program, and no timeout is longer.
	b := exactTale()
	b.up()
	equal(t, "while faults may come", atRest(b, 2*limit), false)
	b.settle()
	equal(t, "settled", b.c.AtRest(), true)
	b.note(rtr1, model.Msg{Kind: model.NoteSession})
	equal(t, "at the limit", atRest(b, 3*limit), false)
	equal(t, "beyond the limit", atRest(b, 3*limit+1), true)

	b = newGossipTale()
	b.settle()
	b.until(2*limit).store(ctl1, model.Msg{Kind: model.NoteStore, Index: 1})
	equal(t, "with a tombstone", b.c.AtRest(), false)
	b.store(ctl1, model.Msg{Kind: model.NoteStore})
	equal(t, "without it", b.c.AtRest(), true)
	b.show(ctl1)
	equal(t, "while stores differ", atRest(b, 4*limit), false)

	cfg := taleConfig()
	cfg.Params.RaftHeartbeat = 15 * sim.Millisecond
	b = begin(&tale{c: checker.New(cfg)})
	b.settle()
	equal(t, "with a raft that may lose its leader by chance", atRest(b, 100*limit), false)
}
