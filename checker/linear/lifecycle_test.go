package linear

import (
	"fmt"
	"testing"

	"gyre/checker/internal/scope"
	"gyre/checker/ledger"
	"gyre/internal/testkit/check"
	"gyre/model"
	"gyre/sim"
)

func TestLifeCycleSpecification(t *testing.T) {
	ops := map[rune]Op{'!': {Act: Cause}, '+': {Act: Create}, 'u': {Act: Create, wasUnderWay: true}, '-': {Act: Remove}}
	// Only the last delete of each history is illegal.
	for _, history := range []string{"+-", "!+-+-", "+!-+-+-", "++!--+-+-", "!u-+-+-", "!!!!+-+-", "+!-!+-+-"} {
		var s state
		for i, letter := range history {
			var isLegal bool
			isLegal, s = lifeCycleStep(s, new(ops[letter]), Ordered)
			check.Equal(t, history[:i+1], isLegal, i < len(history)-1)
		}
	}
}

func TestOnlyALongWaitDuringAFaultIsACause(t *testing.T) {
	for name, c := range map[string]struct {
		waited                         sim.Duration
		hasFault, isConfirmed, isCause bool
	}{
		"timeout":   {waited: 61 * sim.Second, hasFault: true, isCause: true},
		"impatient": {waited: 59 * sim.Second, hasFault: true},
		"no fault":  {waited: 61 * sim.Second},
		"confirmed": {waited: 61 * sim.Second, hasFault: true, isConfirmed: true},
	} {
		j := New(config(2, 2))
		j.WatchFaultsOf(func(_, _ sim.NodeID) bool { return c.hasFault })
		j.bindMessageSent(0, 0, &model.Msg{Kind: model.SDKBind, Service: 1})
		j.bindMessageArrived(2, &sim.Input[model.Msg]{Msg: model.Msg{Kind: model.SDKBind}})
		if c.isConfirmed {
			j.bindMessageArrived(1, &sim.Input[model.Msg]{Msg: model.Msg{Kind: model.SDKBindSuccess}})
		}
		unbind := model.Msg{Kind: model.SDKUnbind}
		j.at = sim.Time(c.waited)
		j.bindMessageSent(0, 0, &unbind)
		j.bindMessageArrived(2, &sim.Input[model.Msg]{Msg: unbind})
		check.Equal(t, name, j.causes.latest(scope.Scope{Service: 1}).At > 0, c.isCause)
	}
}

// cycle creates and deletes web on rtr1.
func (s *script) cycle() {
	s.create(term1)
	s.remove(term1)
}

func TestOnlyAnEventThatReachesATerminatorExplainsItsDelete(t *testing.T) {
	const otherRouter, program, otherService = rtr1 + 1, rtr1 + 2, web + 1
	fault := func(node, peer sim.NodeID) func(*script) {
		return func(s *script) { s.j.Event(0, sim.Outside{Name: string(sim.LinkBroken), Node: node, Peer: peer}) }
	}
	command := func(node sim.NodeID, kind model.Kind) func(*script) {
		return func(s *script) { s.invoke(node, model.Msg{Kind: kind, Service: web}, 0) }
	}
	edit := func(verb model.Verb, service model.ServiceID, router sim.NodeID) func(*script) {
		return func(s *script) {
			s.commit(model.Entry{Verb: verb, Service: service, Router: router, Origin: model.ByOperator})
			s.tell(ctl1, model.Msg{Kind: model.ChangeSet, Index: s.index})
		}
	}
	for name, c := range map[string]struct {
		event    func(*script)
		explains bool
	}{
		"its router":                  {fault(rtr1, 0), true},
		"its link":                    {fault(ctl1, rtr1), true},
		"a controller":                {fault(ctl2, 0), true},
		"an election":                 {command(ctl2, model.OpElect), true},
		"a command to its router":     {command(rtr1, model.OpDisconnect), true},
		"its service":                 {edit(model.Touch, web, 0), true},
		"its identity":                {edit(model.TouchIdentity, 0, rtr1), true},
		"another router":              {fault(otherRouter, 0), false},
		"another link":                {fault(ctl1, otherRouter), false},
		"a program on its router":     {fault(program, rtr1), false},
		"a command to another router": {command(otherRouter, model.OpDisconnect), false},
		"a call":                      {command(rtr1, model.OpCall), false},
		"a lookup":                    {command(ctl1, model.OpLookup), false},
		"a write that is not applied": {command(ctl1, model.OpEntry), false},
		"another service":             {edit(model.Touch, otherService, 0), false},
		"another router's policy":     {edit(model.Allow, web, otherRouter), false},
		"a program's policy":          {edit(model.Allow, web, program), false},
	} {
		cfg := config(2, 2)
		cfg.SDKs = []sim.NodeID{program}
		s := scriptFor(cfg)
		s.want(1)
		s.cycle()
		c.event(s)
		s.cycle()
		check.Equal(t, name, s.j.LifeCycles().Count == 0, c.explains)
		s.cycle()
		check.Equal(t, name+", and a further delete", s.j.LifeCycles().Count > 0, true)
	}
}

func TestOperatorsDeleteExplainsItself(t *testing.T) {
	s := newScript()
	s.want(1)
	s.cycle()
	for range 3 {
		s.create(term1)
		s.commit(model.Entry{Verb: model.DeleteTerm, Term: term1, Origin: model.ByOperator})
	}
	check.Equal(t, "result", s.j.LifeCycles().Text,
		"changes and faults explain every delete: 3 after the operator's write for rtr1, 1 after bind rtr1")
}

func TestChangeExplainsADeleteWhenItFirstArrives(t *testing.T) {
	for _, change := range []model.Entry{policy(model.Allow, 0), {Verb: model.Touch, Service: web}} {
		s := newScript()
		s.commit(change)
		s.cycle()
		s.tell(ctl1, model.Msg{Kind: model.ServiceList})
		s.cycle()
		check.Equal(t, "illegal deletes after the first list", s.j.LifeCycles().Count, 0)
		s.tell(ctl1, model.Msg{Kind: model.ServiceList})
		s.cycle()
		check.Equal(t, "after the second", s.j.LifeCycles().Count, 1)
	}
}

func TestEachServiceHasItsOwnDeadline(t *testing.T) {
	for name, c := range map[string]struct {
		crashed, exempt sim.NodeID
		overdue         uint64
	}{
		"another router": {rtr1 + 1, rtr1 + 1, 1}, "its router": {rtr1, 0, 0}, "exempt": {rtr1 + 1, rtr1, 0},
	} {
		s := newScript()
		s.want(1)
		s.j.Event(sim.Time(90*sim.Second), sim.Outside{Name: string(sim.Crashed), Node: c.crashed})
		s.at(100).lookup(ctl1, s.index, 0)
		s.j.ExpectConvergence(sim.Minute, []sim.NodeID{c.exempt})
		check.Equal(t, name, s.answers().Count, c.overdue)
	}
}

func TestPorcupineFindsAnIllegalDeleteAnywhereInALongLifeCycle(t *testing.T) {
	const rounds = segmentLength
	for illegalAt := range rounds + 1 { // The last history is legal.
		s := newScript()
		r := s.j.Record()
		for round := range rounds {
			s.commit(policy(model.Touch, 0))
			s.cycle()
			if round == illegalAt {
				s.cycle()
			}
		}
		h := r.VerifyLifeCycles()
		check.Equal(t, "illegal", h != nil, illegalAt < rounds)
		check.Equal(t, "bounded", len(r.lifeCycles[0].Ops) <= segmentLength, true)
		if h != nil {
			check.Equal(t, "the cause and two cycles", len(h.Contradiction().Ops), 5)
		}
	}
}

// recordLifeCycles records that each of 50 services on each router is replaced a number of times.
func recordLifeCycles(routers, times int) *Recorder {
	r, clock := New(config(1, 1)).Record(), int64(0)
	for i := range routers * 50 * times {
		place := ledger.Place{Router: sim.NodeID(i / 50 % routers), Service: model.ServiceID(i % 50)}
		for _, act := range []Act{Cause, Create, Remove} {
			clock++
			r.addToLifeCycle(place, state{}, &Op{Act: act, Known: true, Call: clock, Return: clock})
		}
	}
	return r
}

func TestPorcupineChecksTheLastOfManyLifeCycles(t *testing.T) {
	r := recordLifeCycles(50, 1)
	_, ruling := r.Verify(0)
	check.Equal(t, "ruling", ruling, Legal)
	r.addToLifeCycle(ledger.Place{Router: 50}, state{count: 1}, &Op{Act: Remove, Known: true})
	_, ruling = r.Verify(0)
	check.Equal(t, "with an unexplained delete", ruling, Illegal)
}

// BenchmarkLifeCycles reports porcupine's time for each operation, in wide and in long runs.
func BenchmarkLifeCycles(b *testing.B) {
	for _, c := range []struct{ routers, times int }{{10, 2}, {100, 2}, {1000, 2}, {1, 36}, {1, 360}, {1, 3600}} {
		b.Run(fmt.Sprintf("terminators=%d/replaced=%d", 50*c.routers, c.times), func(b *testing.B) {
			for b.Loop() {
				if recordLifeCycles(c.routers, c.times).VerifyLifeCycles() != nil {
					b.Fatal("a life cycle is illegal")
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*150*c.routers*c.times), "ns/operation")
		})
	}
}
