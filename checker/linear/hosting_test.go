package linear

import (
	"strings"
	"testing"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// In each history one terminator is wanted from index 2 on, and exists from index 3 on.
func TestLookupsThatOnlyStrictLinearizabilityForbidsAreCounted(t *testing.T) {
	const (
		stale   = "ctl2 answered 0 at 1.000s from index 2, older than what a client had read before"
		unlike  = "ctl2 answered 0 at 1.000s, where 1 was written"
		remarks = "1 lookups fit only because changes take time, the first: "
	)
	writeTo := func(service model.ServiceID) model.Msg {
		return model.Msg{Kind: model.OpEntry, Body: &model.Entry{Service: service}}
	}
	for _, c := range []struct {
		name, want string
		history    func(s *script)
	}{
		{"the same state twice", "", func(s *script) { s.lookup(ctl1, 3, 1); s.lookup(ctl2, 3, 1) }},
		{"older than an earlier lookup", stale, func(s *script) { s.lookup(ctl1, 3, 1); s.lookup(ctl2, 2, 0) }},
		{"older than the write", unlike, func(s *script) { s.lookup(ctl2, 2, 0) }},
		{"older than a lookup that overlaps it", unlike, func(s *script) {
			op := s.invoke(ctl2, lookupWeb, 0)
			s.lookup(ctl1, 3, 1)
			s.complete(ctl2, op, 2, 0)
		}},
		{"delayed on its way to the controller", unlike, func(s *script) {
			s.lookup(ctl1, 3, 1)
			s.complete(ctl2, s.invoke(ctl2, lookupWeb, sim.Second), 2, 0)
		}},
		{"during a write", "", func(s *script) { s.invoke(ctl1, writeTo(web), 0); s.lookup(ctl2, 2, 0) }},
		{"during a write to another service", unlike, func(s *script) {
			s.invoke(ctl1, writeTo(web+1), 0)
			s.lookup(ctl2, 2, 0)
		}},
		{"after a write", unlike, func(s *script) {
			s.complete(ctl1, s.invoke(ctl1, writeTo(web), 0), 0, 0)
			s.lookup(ctl2, 2, 0)
		}},
		{"of a terminator that is only tolerated", "", func(s *script) {
			s.commit(policy(model.Deny, 0))
			s.lookup(ctl1, 4, 1)
		}},
	} {
		s := newScript()
		s.want(1)
		s.create(term1)
		c.history(s.at(1))
		f, count := s.answers(), uint64(0)
		if c.want != "" {
			c.want, count = remarks+c.want, 1
		}
		expect(t, c.name, f.Parts.More, c.want)
		expect(t, c.name+": violations and stale lookups", [...]uint64{f.Count, f.Stale}, [...]uint64{0, count})
	}
}

// A program may listen at several routers, and stop and listen again, without any change of policy.
func TestTerminatorsOfProgramsMayComeAndGo(t *testing.T) {
	first, second := model.NewSDKTermID(rtr1, 1, 1), model.NewSDKTermID(rtr1, 1, 2)
	s := newScript()
	s.want(1)
	s.create(term1)
	s.create(first)
	s.create(second)
	s.at(1).lookup(ctl1, 5, 3)
	s.remove(first)
	s.at(2).lookup(ctl1, 6, 2)
	expect(t, "violations", s.answers().Count, 0)

	// They excuse nothing that happens to a router's own terminator.
	s.remove(term1)
	s.at(3).lookup(ctl1, 7, 1)
	expect(t, "violations after a delete without a reason", s.answers().Count, 1)
}

func TestLookupThatThePoliciesDoNotExplainIsDescribed(t *testing.T) {
	for _, c := range []struct {
		want    string
		about   About
		history func(s *script)
	}{
		{"web: ctl1 answered 2 at 1.000s, from index 2, where the log has 0", About{Service: web},
			func(s *script) { s.at(1).lookup(ctl1, 2, 2) }},
		{"web: ctl1 listed 1 terminator at 1.000s (log index 3); ctl2 listed 0 terminators at 2.000s (log index 4), and " +
			"no change by the operator explains it: the row of rtr1#1 was deleted at index 4",
			About{Router: rtr1, Service: web, Term: term1},
			func(s *script) {
				s.create(term1)
				s.at(1).lookup(ctl1, 3, 1)
				s.remove(term1)
				s.at(2).lookup(ctl2, 4, 0)
				s.at(3).lookup(ctl1, 4, 0) // Only the first read of a state is quoted.
			}},
		{"web: ctl1 listed 2 terminators at 1.000s (log index 4), and no change by the operator explains it: the row " +
			"of rtr1#2 was created at index 4", About{Router: rtr1, Service: web, Index: 1, Term: term2},
			func(s *script) {
				s.create(term1)
				second := write(model.CreateTerm, term2, ctl1)
				second.N = 1
				s.commit(second)
				s.at(1).lookup(ctl1, 4, 2)
				s.commit(policy(model.Deny, 0))
				s.lookup(ctl1, 5, 2) // The same surplus is no second violation.
			}},
	} {
		s := newScript()
		s.want(1)
		c.history(s)
		f := s.answers()
		expect(t, "text", f.Text, c.want)
		expect(t, "subject", f.About, c.about)
		if f.LogStep == 0 || f.Step <= f.LogStep {
			t.Errorf("%s: the log changed in step %d, and the answer came in step %d", c.want, f.LogStep, f.Step)
		}
	}
}

func TestOperatorsDeleteAllowsOneDownAndOneUp(t *testing.T) {
	s := newScript()
	recorder := s.j.Record()
	s.want(1)
	s.create(term1)
	s.lookup(ctl1, s.index, 1)
	s.commit(model.Entry{Verb: model.DeleteTerm, Term: term1, Origin: model.ByOperator, Source: ctl1})
	s.lookup(ctl1, s.index, 0)
	s.create(term1)
	s.lookup(ctl1, s.index, 1)
	expect(t, "porcupine", recorder.Confirm(About{Service: web}, Steps), Legal)
	expect(t, "violations", s.answers().Count, 0)
	s.remove(term1)
	s.lookup(ctl1, s.index, 0)
	expect(t, "violations after a second down", s.answers().Count, 1)
}

func TestChangeOfWantAllowsUpsAndDowns(t *testing.T) {
	const unwanted, tolerated, wanted = ledger.Unwanted, ledger.Tolerated, ledger.Wanted
	for _, c := range []struct {
		from, to ledger.Want
		want     register
	}{
		{wanted, wanted, register{}},
		{unwanted, tolerated, register{tolerated: 1}},
		{unwanted, wanted, register{wanted: 1, credit: credit{ups: 1}}},
		{tolerated, wanted, register{wanted: 1, tolerated: -1, credit: credit{ups: 1}}},
		{tolerated, unwanted, register{tolerated: -1, credit: credit{downs: 1}}},
		{wanted, tolerated, register{wanted: -1, tolerated: 1, credit: credit{downs: 1}}},
		{wanted, unwanted, register{wanted: -1, credit: credit{downs: 1}}},
	} {
		var r register
		r.changeWant(c.from, c.to)
		expect(t, "change", r, c.want)
	}
}

// spin creates and deletes a row in turn, starting from none. It exists after an odd number of changes.
func (s *script) spin(changes int) {
	for i := range changes {
		s.commit(write([...]model.Verb{model.CreateTerm, model.DeleteTerm}[i%2], term1, ctl1))
	}
}

func TestLookupsAreCheckedWithinTheWindow(t *testing.T) {
	for _, changes := range []int{2 * windowMax, 3 * windowMax} {
		s := newScript()
		s.spin(changes)
		s.lookup(ctl1, s.index-windowMax, 0)
		s.lookup(ctl2, s.index-2*windowMax, 9)
		f := s.answers()
		expect(t, "checked and wrong", [...]uint64{f.Judged, f.Count}, [...]uint64{1, 0})
		expect(t, "remark", f.Parts.More, "1 lookups came from an index too old to judge")
	}
}

func TestViolationSurvivesTheWindow(t *testing.T) {
	s := newScript()
	s.create(term2)
	s.lookup(ctl1, 1, 1)
	s.spin(4 * windowMax)
	expect(t, "violations", s.answers().Count, 1)
}

func TestOperationThatLostItsSlotIsIgnored(t *testing.T) {
	s := newScript()
	old := s.invoke(ctl1, lookupWeb, 0)
	for range callsMax {
		s.invoke(ctl1, lookupWeb, 0)
	}
	s.j.Input(s.stamp(ctl1), &sim.Input[model.Msg]{Kind: sim.Command, Op: old, Msg: model.Msg{Kind: model.OpEntry}})
	s.complete(ctl1, old, 0, 9)
	s.complete(ctl1, s.op, 0, 0)
	s.complete(ctl1, s.op, 0, 9) // It has ended already.
	expect(t, "text", s.answers().Text, "0 answers about terminators and 1 lookups fit the order of the log")
}

func TestLookupAfterTheDeadlineMustSeeWhatIsWanted(t *testing.T) {
	create := func(s *script) { s.create(term1) }
	then := func(verb model.Verb) func(*script) {
		return func(s *script) { s.create(term1); s.commit(policy(verb, 0)) }
	}
	for _, c := range []struct {
		name    string
		history func(s *script)
		count   uint16
		late    sim.Duration // how long after the deadline the lookup is called
		want    string
	}{
		{"missing, just in time", func(*script) {}, 0, -1, ""},
		{"missing", func(*script) {}, 0, 0, "web: a lookup still lists 0 terminators at 9.000s"},
		{"hosted", create, 1, 0, ""},
		{"tolerated", then(model.Deny), 1, 0, ""},
		{"unwanted", then(model.Unbind), 1, 0, "web: a lookup still lists 1 terminator at 9.000s"},
	} {
		s := newScript()
		recorder := s.j.Record()
		s.want(1)
		c.history(s)
		s.at(9).lookup(ctl1, s.index, c.count)
		called := sim.Time(9*sim.Second) + 1
		f, _ := s.j.Finish(called.Add(-c.late))
		ruling := recorder.Confirm(About{Service: web}, Steps)
		if violated := c.want != ""; f.Violated() != violated || (ruling == Illegal) != violated ||
			!strings.HasPrefix(f.Text, c.want) {
			t.Errorf("%s: %q, and porcupine says %v; want %q", c.name, f.Text, ruling, c.want)
		}
	}
}
