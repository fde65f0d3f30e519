package linear

import (
	"fmt"
	"testing"

	"gyre/checker/internal/scope"
	"gyre/internal/testkit/check"
	"gyre/model"
	"gyre/sim"
)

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
		j.WatchFaultsOf(func(_, _ sim.NodeID) bool { return c.hasFault }, nil)
		j.bindMessageSent(0, 0, &model.Msg{Kind: model.SDKBind, Service: 1})
		j.bindMessageArrived(2, &sim.Input[model.Msg]{Msg: model.Msg{Kind: model.SDKBind}})
		if c.isConfirmed {
			j.bindMessageArrived(1, &sim.Input[model.Msg]{Msg: model.Msg{Kind: model.SDKBindSuccess}})
		}
		unbind := model.Msg{Kind: model.SDKUnbind}
		j.at = sim.Time(c.waited)
		j.bindMessageSent(0, 0, &unbind)
		j.bindMessageArrived(2, &sim.Input[model.Msg]{Msg: unbind})
		check.Equal(t, name, j.causes.lastDisturbed(scope.Scope{Service: 1}) > 0, c.isCause)
	}
}

// enter lets rtr1 note that a terminator has entered a state.
func (s *script) enter(id model.TermID, state model.State) {
	s.j.Pass(s.stamp(rtr1))
	s.does(rtr1, sim.Effect[model.Msg]{Kind: sim.Note, Msg: model.Msg{Kind: model.NoteState, Term: id, State: state}})
}

// host lets rtr1 host web.
func (s *script) host() {
	s.enter(term1, model.Establishing)
	s.create(term1)
}

// cycle lets rtr1 delete the row of web, and create it again.
func (s *script) cycle() {
	s.enter(term1, model.Deleting)
	s.remove(term1)
	s.host()
}

// hostingScript returns a script in which rtr1 hosts web, and has replaced it once, as its policy permits.
func hostingScript(cfg *model.Config) *script {
	s := scriptFor(cfg)
	s.j.Record()
	s.want(1)
	s.deliver(model.ChangeSet)
	s.host()
	s.cycle()
	return s
}

// deliver tells rtr1 of the newest log entry.
func (s *script) deliver(kind model.Kind) { s.tell(ctl1, model.Msg{Kind: kind, Index: s.index}) }

func (s *script) touch() { s.commit(policy(model.Touch, 0)) }

func (s *script) fault() {
	s.j.Event(sim.Time(s.now), sim.Outside{Name: string(sim.LinkBroken), Node: rtr1, Peer: ctl1})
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
		s := hostingScript(cfg)
		c.event(s)
		s.cycle()
		check.Equal(t, name, s.j.LifeCycles().Count == 0, c.explains)
		s.cycle()
		check.Equal(t, name+", and a further delete", s.j.LifeCycles().Count > 0, true)
	}
}

func TestOperatorsDeleteExplainsItself(t *testing.T) {
	s := hostingScript(config(2, 2))
	for range 3 {
		s.commit(model.Entry{Verb: model.DeleteTerm, Term: term1, Origin: model.ByOperator})
		s.create(term1)
	}
	check.Equal(t, "result", s.j.LifeCycles().Text,
		"changes and faults explain every delete: 3 after the operator's write for rtr1, 1 after bind rtr1")
}

// Each history is legal except for its last delete. Both checks have to say so.
func TestCauseExplainsOneReplacementWhileItLasts(t *testing.T) {
	steps := map[rune]func(*script){
		'-': (*script).cycle, 'e': (*script).touch, 'f': (*script).fault,
		'd': func(s *script) { s.commit(policy(model.Deny, 0)) },
		'c': func(s *script) { s.deliver(model.ChangeSet) },
		'l': func(s *script) { s.deliver(model.ServiceList) },
		'p': func(s *script) { s.ask(ctl1, model.ListServices, 0) },
		'.': func(s *script) { s.at(s.now/int64(sim.Second) + 120) },
		'r': func(s *script) {
			s.does(rtr1, sim.Effect[model.Msg]{Kind: sim.Note, Msg: model.Msg{Kind: model.NoteChannel}})
		},
	}
	for name, history := range map[string]string{
		"no cause":                                 "-",
		"a fault":                                  "f--",
		"causes are not saved up":                  "ffff---",
		"a fault expires":                          "f.-f.-",
		"a fault and its repair expire":            "f.-ff.-",
		"an expired fault adds nothing":            "f.f--",
		"a fault lasts until the router is back":   "f.-f.r--",
		"a revoked policy does not expire":         "f.-d..--",
		"an edit":                                  "ec--",
		"an edit in transit":                       "e-c-",
		"an edit lasts until it arrives":           "f.-e..c--",
		"an edit expires after it has arrived":     "ec.-ec.-",
		"copies of an edit":                        "ec-ccl-",
		"edits in transit":                         "eeeeeee--------",
		"edits in one message":                     "eeel--",
		"a router that polls ignores single edits": "f.-pec..l--",
		"a router that polls gets edits at once":   "peee-eel-",
	} {
		s := hostingScript(config(2, 2))
		for i, letter := range history {
			steps[letter](s)
			want := i == len(history)-1
			check.Equal(t, name+": "+history[:i+1]+" is illegal", s.j.LifeCycles().Count > 0, want)
			check.Equal(t, name+": porcupine rejects "+history[:i+1], s.j.record.VerifyLifeCycles() != nil, want)
		}
	}
}

// Each history is legal except for its last delete. A cut lasts until h heals it, and s is a cycle of a spin.
func TestLastingFaultExplainsOneFurtherDelete(t *testing.T) {
	for name, history := range map[string]string{
		"after a later cause":        "cf----",
		"alone":                      "c--",
		"after many later causes":    "cf--f-f---",
		"once it has ended":          "chf---",
		"the faults of one step":     "Cf----",
		"in a spin":                  "cfsss",
		"a spin does not use it up":  "cfss--",
		"a later cause adds no more": "cf---f--",
	} {
		s, isCut, isSpin := hostingScript(config(2, 2)), false, false
		s.j.WatchLastingFaults(func(kind sim.OutsideKind, _, _ sim.NodeID) bool { return isCut && kind == sim.LinkCut },
			func(model.TermID) bool { return isSpin })
		cut := func(peer sim.NodeID) {
			isCut = true
			s.j.Event(sim.Time(s.now), sim.Outside{Name: string(sim.LinkCut), Node: rtr1, Peer: peer})
		}
		steps := map[rune]func(){
			'-': s.cycle, 's': s.cycle, 'f': s.fault, 'h': func() { isCut = false },
			'c': func() { cut(ctl1) }, 'C': func() { cut(ctl1); cut(ctl2) },
		}
		for i, letter := range history {
			isSpin = letter == 's'
			s.at(s.now/int64(sim.Second) + 1)
			steps[letter]()
			want := i == len(history)-1
			check.Equal(t, name+": "+history[:i+1]+" is illegal", s.j.LifeCycles().Count > 0, want)
			check.Equal(t, name+": porcupine rejects "+history[:i+1], s.j.record.VerifyLifeCycles() != nil, want)
		}
	}
}

// The controllers are so slow that the router has replaced its terminator three times before the first row exists.
func TestSlowWritesDoNotLetACauseExplainMore(t *testing.T) {
	for name, c := range map[string]struct {
		inOneStep bool
		illegal   uint64
	}{"one after another": {false, 2}, "a backlog of changes": {true, 0}} {
		s := hostingScript(config(2, 2))
		s.fault()
		stamp, ids := s.stamp(rtr1), []model.TermID{term2, term2 + 1, term2 + 2}
		for _, id := range ids {
			for _, state := range []model.State{model.Establishing, model.Deleting} {
				if !c.inOneStep {
					stamp = s.stamp(rtr1)
				}
				s.j.Pass(stamp)
				s.j.Effect(stamp, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: model.Msg{Kind: model.NoteState, Term: id, State: state}})
			}
		}
		for _, verb := range []model.Verb{model.CreateTerm, model.DeleteTerm} {
			for _, id := range ids {
				s.commit(write(verb, id, ctl1))
			}
		}
		check.Equal(t, name, s.j.LifeCycles().Count, c.illegal)
		check.Equal(t, name+": porcupine rejects it", s.j.record.VerifyLifeCycles() != nil, c.illegal > 0)
	}
}

func TestOrphanMayBeDeletedLongAfterItsCause(t *testing.T) {
	s := hostingScript(config(2, 2))
	for hour := range int64(3) {
		s.fault()
		s.enter(term1, model.Deleting)
		s.at(3600 * (hour + 1)).remove(term1)
		s.host()
	}
	check.Equal(t, "illegal deletes", s.j.LifeCycles().Count, 0)
}

func TestLateDeleteSaysThatItsCauseWasOver(t *testing.T) {
	s := hostingScript(config(2, 2))
	s.fault()
	s.at(90).cycle()
	s.at(120).fault()
	s.at(300).cycle()
	check.Equal(t, "text", s.j.LifeCycles().Text, "web on rtr1 was deleted at 5m00.000s, too long after its last change "+
		"or fault (break rtr1 ctl1 at 2m00.000s) to be a reaction to it")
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
		s := hostingScript(config(2, 2))
		for round := range rounds {
			s.touch()
			s.deliver(model.ChangeSet)
			s.cycle()
			if round == illegalAt {
				s.cycle()
			}
		}
		h := s.j.record.VerifyLifeCycles()
		check.Equal(t, "illegal", h != nil, illegalAt < rounds)
		check.Equal(t, "bounded", len(s.j.record.lifeCycles[0].Ops) <= segmentLength+3, true)
		if h != nil {
			check.Equal(t, "the cause, two deletes and the create between", len(h.Contradiction().Ops), 4)
		}
	}
}

// All these creates overlap, so that porcupine would never finish if it tried each subset of them.
func TestPorcupineRejectsALifeCycleWithManyOverlappingCreates(t *testing.T) {
	const creates = 100
	s := hostingScript(config(2, 2))
	for n := range uint32(creates) {
		s.enter(model.NewTermID(rtr1, 2, n), model.Establishing)
		s.touch()
	}
	for n := range uint32(creates) {
		s.create(model.NewTermID(rtr1, 2, creates-1-n))
	}
	s.deliver(model.DataState)
	for range 3 {
		s.cycle()
	}
	check.Equal(t, "ruling", s.j.record.lifeCycles[0].Check(Ordered, Steps), Illegal)
}

// recordLifeCycles records that each of 50 services on each router is edited and replaced a number of times.
func recordLifeCycles(routers, times int) *script {
	s := scriptFor(config(2, routers))
	s.j.Record()
	for i := range routers * 50 * times {
		router, service := rtr1+sim.NodeID(i/50%routers), model.ServiceID(1+i%50)
		e := model.Entry{Verb: model.CreateTerm, Term: model.NewTermID(router, 1, uint32(service)), Service: service,
			Router: router, Origin: model.ByRouter}
		s.commit(e)
		s.commit(model.Entry{Verb: model.Touch, Service: service, Router: router})
		e.Verb = model.DeleteTerm
		s.commit(e)
	}
	return s
}

func TestPorcupineChecksTheLastOfManyLifeCycles(t *testing.T) {
	s := recordLifeCycles(50, 1)
	check.Equal(t, "illegal", s.j.record.VerifyLifeCycles() != nil, false)
	e := model.Entry{Verb: model.CreateTerm, Term: term2, Service: 51, Router: rtr1, Origin: model.ByRouter}
	s.commit(e)
	e.Verb = model.DeleteTerm
	s.commit(e)
	_, ruling := s.j.record.Verify(0)
	check.Equal(t, "with an unexplained delete", ruling, Illegal)
}

// BenchmarkLifeCycles reports the time of both checks for each operation, in wide and in long runs.
func BenchmarkLifeCycles(b *testing.B) {
	for _, c := range []struct{ routers, times int }{{10, 2}, {100, 2}, {1000, 2}, {1, 36}, {1, 360}, {1, 3600}} {
		b.Run(fmt.Sprintf("terminators=%d/replaced=%d", 50*c.routers, c.times), func(b *testing.B) {
			for b.Loop() {
				if recordLifeCycles(c.routers, c.times).j.record.VerifyLifeCycles() != nil {
					b.Fatal("a life cycle is illegal")
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*150*c.routers*c.times), "ns/operation")
		})
	}
}
