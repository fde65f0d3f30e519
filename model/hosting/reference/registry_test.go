package reference

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// shared is what the scripted controllers of the reference have in common: rows and generations by id, as the log
// has them.
type shared struct {
	f     *hostingtest.Router
	index uint64
	rows  map[model.TermID]model.Row
	gens  map[model.TermID]uint64
	draw  sim.Stream
	rough bool // answers are late, lost and unwelcome
}

func newShared(without model.Switches, seed sim.Seed) *shared {
	f := hostingtest.New(func(env core.Env) core.Registry {
		env.(*hostingtest.Router).Off = without
		return New(env)
	}, seed, model.DefaultParams())
	s := &shared{f: f, rows: map[model.TermID]model.Row{}, gens: map[model.TermID]uint64{}, draw: seed.Stream("shared")}
	f.Answer = s.take
	return s
}

// take lets a request take effect and its answer arrive, both later, in any order with others.
func (s *shared) take(w hostingtest.Request) {
	there, back := 10*sim.Millisecond, 10*sim.Millisecond
	lost, busy := false, false
	if s.rough {
		there, back = s.draw.Between(sim.Millisecond, 8*sim.Second), s.draw.Between(sim.Millisecond, 3*sim.Second)
		lost, busy = s.draw.Chance(1, 6), s.draw.Chance(1, 6)
	}
	s.f.When(s.f.Now().Add(there), func() {
		answer := model.Msg{Req: w.Msg.Req, Term: w.Msg.Term, Code: model.OK, Body: w.Msg.Body}
		if busy {
			answer.Code = model.Busy
		} else {
			s.apply(&w.Msg, &answer)
		}
		if lost {
			return
		}
		s.f.When(s.f.Now().Add(back), func() { s.deliver(w, &answer) })
	})
}

// deliver passes reply m to the registry's handler for request w, unless the connection has been lost since.
func (s *shared) deliver(w hostingtest.Request, m *model.Msg) {
	if !s.f.Arrives(w) {
		return
	}
	switch w.Msg.Kind {
	case model.CreateRequest:
		s.f.Reg.CreateReply(w.Ctrl, m)
	case model.RemoveRequest:
		s.f.Reg.RemoveReply(w.Ctrl, m)
	case model.Audit:
		s.f.Reg.(core.Auditor).AuditReply(w.Ctrl, m)
	}
}

func (s *shared) pass(id model.TermID, gen uint64) bool {
	if gen < s.gens[id] {
		return false
	}
	s.gens[id] = gen
	return true
}

// apply executes request m on the fake cluster and fills in the answer. An audit lists the rows; a create or
// remove takes effect unless a newer generation has fenced it off.
func (s *shared) apply(m, answer *model.Msg) {
	if m.Kind == model.Audit {
		answer.Index, answer.Body = s.index, s.list()
		return
	}
	s.index++
	answer.Aux = s.index
	if m.Kind == model.CreateRequest {
		if !s.pass(m.Term, m.Index) {
			answer.Code, answer.Aux = model.Stale, s.gens[m.Term]
			return
		}
		s.rows[m.Term] = model.Row{Term: m.Term, Service: m.Service, N: m.N, Gen: m.Index}
		return
	}
	list := m.Body.(*model.TermList)
	for i, id := range list.Terms {
		gen := uint64(0)
		if i < len(list.Gens) {
			gen = list.Gens[i]
		}
		if s.pass(id, gen) {
			delete(s.rows, id)
		} else {
			answer.Code = model.Stale
		}
	}
}

func (s *shared) list() *model.RowList {
	list := &model.RowList{}
	for _, id := range slices.Sorted(maps.Keys(s.rows)) {
		list.Rows = append(list.Rows, s.rows[id])
	}
	return list
}

// checkWakeUps says what is wrong with the wake-ups: every entry that is not settled must be in a queue, under way or
// paused, and the timer that ends that must be armed.
func (r *registry) checkWakeUps() error {
	for _, t := range r.terms {
		under := t.decisionPending || t.queued
		for _, o := range r.inflight {
			under = under || o.req == t.req
		}
		switch {
		case t.state != model.Establishing && t.state != model.Deleting:
		case !under && t.retryAt == sim.Never:
			return fmt.Errorf("terminator %d is %s and nothing will wake it", t.id, t.state)
		case t.retryAt != sim.Never && (r.dueAt == sim.Never || r.dueAt > t.retryAt):
			return fmt.Errorf("terminator %d waits until %s and the timer is at %s", t.id, t.retryAt, r.dueAt)
		}
	}
	switch {
	case len(r.inflight) > 0 && (r.dueAt == sim.Never || r.dueAt > r.inflight[0].deadline):
		return fmt.Errorf("a request ends at %s and the timer is at %s", r.inflight[0].deadline, r.dueAt)
	case len(r.inflight) == 0 && r.creates.len()+r.removes.len()+len(r.decided) > 0 && r.flushAt == sim.Never:
		return fmt.Errorf("%d decisions, %d creates and %d removes wait for nothing", len(r.decided), r.creates.len(),
			r.removes.len())
	}
	return nil
}

// stressRegistry drives a registry with random actions for ten minutes while requests and answers are late, lost,
// refused and overtake each other, then with everything well for five. It says what is not as it should be.
func stressRegistry(without model.Switches, seed sim.Seed) error {
	s := newShared(without, seed)
	f, draw := s.f, seed.Stream("ordeal")
	f.Limit.Window = 1 + int(draw.Below(6))
	hosts, asleep := map[core.Key]bool{}, error(nil)
	f.Leader, s.rough = 1, true
	f.At(0, func() { f.Join(1) })
	for i := range 150 {
		f.At(float64(i)*4000+float64(draw.Below(4000)), func() {
			key := core.Key{Service: model.ServiceID(1 + draw.Below(4)), Index: uint16(draw.Below(2))}
			ctrl := sim.NodeID(1 + draw.Below(3))
			switch draw.Below(9) {
			case 0, 1, 2:
				f.Reg.Host(key)
				hosts[key] = true
			case 3, 4:
				f.Reg.Close(key)
				delete(hosts, key)
			case 5:
				f.Join(ctrl)
			case 6:
				f.Lose(ctrl)
				f.Reg.CtrlEvent(core.Disconnected, ctrl)
			case 7:
				for _, id := range slices.Sorted(maps.Keys(s.rows)) { // the operator deletes a row
					delete(s.rows, id)
					s.index++
					break
				}
			case 8: // an edit: closed and hosted in one instant
				f.Reg.Close(key)
				f.Reg.Host(key)
				hosts[key] = true
			}
		})
	}
	for ms := 0; ms < 900_000; ms += 250 {
		f.At(float64(ms)+0.5, func() {
			if err := f.Reg.(*registry).checkWakeUps(); err != nil && asleep == nil && !without.Has(model.Reliability) {
				asleep = fmt.Errorf("at %s: %w", f.Now(), err)
			}
		})
	}
	f.At(600_000, func() {
		s.rough = false
		f.Join(1)
	})
	f.Run(sim.Time(15 * sim.Minute))
	if asleep != nil {
		return asleep
	}
	established := 0
	for _, t := range f.Reg.(*registry).terms {
		if _, row := s.rows[t.id]; !hosts[t.key] || t.state != model.Established || !row {
			return fmt.Errorf("at rest %v is %s, wanted %v, row %v", t.key, t.state, hosts[t.key], row)
		}
		established++
	}
	if established != len(hosts) || len(s.rows) != len(hosts) {
		return fmt.Errorf("%d wanted, %d established, %d rows", len(hosts), established, len(s.rows))
	}
	return nil
}

// TestReferenceConvergesUnderLossAndReordering: whatever is late, lost or overtaken, the reference comes to what it
// should, and at every moment something is armed that will wake what is not settled.
func TestReferenceConvergesUnderLossAndReordering(t *testing.T) {
	for seed := range sim.Seed(50) {
		if err := stressRegistry(model.Switches{}, seed+1); err != nil {
			t.Fatalf("seed %d: %v", seed+1, err)
		}
	}
}

// TestEveryVariantConvergesOnceRepliesArrive: all corners audit, so all heal once every answer comes in time. They
// differ in how they get there.
func TestEveryVariantConvergesOnceRepliesArrive(t *testing.T) {
	cures := model.SwitchTable(model.MissingCure)
	for subset := 1; subset < 1<<len(cures); subset++ {
		var without model.Switches
		for i, row := range cures {
			if subset>>i&1 == 1 {
				without = without.With(row.Switch)
			}
		}
		for seed := range sim.Seed(2) {
			if err := stressRegistry(without, seed+1); err != nil {
				t.Errorf("without %v, seed %d: %v", without.List(), seed+1, err)
			}
		}
	}
}

// TestCloseAndHostInOneInstantIsOneCreate: to close and host in one instant is one create, and the terminator is never
// on its way out.
func TestCloseAndHostInOneInstantIsOneCreate(t *testing.T) {
	s := newShared(model.Switches{}, 1)
	f, key := s.f, core.Key{Service: 1}
	f.Leader = 1
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() { f.Reg.Host(key) })
	f.At(5000, func() {
		f.Reg.Close(key)
		f.Reg.Host(key)
	})
	f.Run(sim.Time(10 * sim.Second))
	if len(f.Creates) != 2 || len(f.Removes) != 0 || len(s.rows) != 1 || strings.Contains(f.Text(), "deleting") {
		t.Errorf("%d creates, %d removes, %d rows: %s", len(f.Creates), len(f.Removes), len(s.rows), f.Text())
	}
	if first, second := f.Creates[0].Msg, f.Creates[1].Msg; first.Term != second.Term || first.Index >= second.Index {
		t.Errorf("the second create is %v after %v: want the same id and a newer generation", second, first)
	}
}

// TestStaleAuditReplyIsIgnored: an audit answered from before what the router has seen is not acted on; one that is as
// new is.
func TestStaleAuditReplyIsIgnored(t *testing.T) {
	for _, c := range []struct {
		without model.Switches
		index   uint64 // of an answer that knows no rows; the row was created at 1
		creates int
	}{{model.Switches{}, 0, 1}, {model.Switches{}, 1, 2}, {model.SwitchesOf(model.Sync), 0, 2}} {
		s := newShared(c.without, 1)
		f := s.f
		f.Leader = 1
		f.At(0, func() { f.Join(1) })
		f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
		f.At(4000, func() {
			r := f.Reg.(*registry)
			r.startAudit()
			r.AuditReply(1, &model.Msg{Kind: model.AuditReply, Req: r.auditReq, Index: c.index, Body: &model.RowList{}})
		})
		f.Run(sim.Time(4500 * sim.Millisecond))
		if len(f.Creates) != c.creates {
			t.Errorf("without %v, an answer from index %d: %d creates, want %d", c.without.List(), c.index, len(f.Creates),
				c.creates)
		}
	}
}

// TestOnlyRepliesToNewestDecisionCount: an answer to a decision that was overruled changes nothing; one to the newest
// decision counts even after its request was given up.
func TestOnlyRepliesToNewestDecisionCount(t *testing.T) {
	s := newShared(model.Switches{}, 1)
	f, key := s.f, core.Key{Service: 1}
	f.Answer = nil
	f.Leader = 1
	state := func() string {
		text := ""
		f.Reg.Entries(func(_ model.TermID, _ core.Key, state model.State) { text += state.String() })
		return text
	}
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() { f.Reg.Host(key) })
	f.At(2000, func() { f.Reg.Close(key) })
	f.At(2500, func() { f.Reg.Host(key) })
	f.At(3000, func() { f.CreateReply(1, model.OK) })
	f.Run(sim.Time(3200 * sim.Millisecond))
	if state() != "establishing" {
		t.Errorf("after an answer that was overruled: %s", state())
	}
	f.At(3300, func() { f.Reg.Close(key) })
	f.At(4000, func() { // what is decided in the same instant counts before what arrives in it
		f.Reg.Host(key)
		f.RemoveReply(2, model.OK)
	})
	f.At(14000, func() { f.CreateReply(3, model.OK) }) // given up at 9 s, and asked again
	f.Run(sim.Time(15 * sim.Second))
	if state() != "established" || len(f.Creates) < 4 {
		t.Errorf("after a late answer: %s, %d creates", state(), len(f.Creates))
	}
}
