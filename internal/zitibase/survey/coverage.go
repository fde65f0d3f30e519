package survey

import (
	"math/bits"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Coverage is a set of transitions between abstract states of a terminator. Such a state has five parts: the
// terminator's entry in the router's registry, its row in the log, whether it is wanted, the router's connections, and
// which leader the router follows. Covering such states finds more bugs than covering lines of code (ModelFuzz, OOPSLA
// 2025).
type Coverage struct {
	words [transitions / 64]uint64
	count int
}

// The parts of an abstract state, each a small number.
const (
	entryStates   = 4 // model.State
	rowStates     = 4 // none, the entry's own, another one, several
	wantStates    = 2
	channelStates = 4 // none, followers only, the leader's among them, all
	leaderStates  = 3 // nobody, the wrong one, the right one
	states        = entryStates * rowStates * wantStates * channelStates * leaderStates
	transitions   = (states*states + 63) / 64 * 64
)

// noLeader is the leader of a cluster that has none.
const noLeader sim.NodeID = 0

// Transitions is the number of possible transitions. Most of them never happen.
const Transitions = states * states

// Add puts a transition into the set and reports whether it is new.
func (c *Coverage) Add(transition int) bool {
	word, bit := transition/64, uint64(1)<<(transition%64)
	if c.words[word]&bit != 0 {
		return false
	}
	c.words[word] |= bit
	c.count++
	return true
}

// Count returns how many transitions are in the set.
func (c *Coverage) Count() int { return c.count }

// Each visits the transitions in order.
func (c *Coverage) Each(visit func(transition int)) {
	for i, w := range c.words {
		for ; w != 0; w &= w - 1 {
			visit(i*64 + bits.TrailingZeros64(w))
		}
	}
}

// Scout is an observer that measures coverage: it tracks the abstract state of every terminator in a run and
// records the transitions in Seen.
type Scout struct {
	Seen Coverage

	plan        *plan.Plan
	controllers int // spares included
	routers     []routerState
	byTerm      map[model.TermID]*terminatorState
	log         *ledger.Ledger
	leader      sim.NodeID
	term        uint64
}

// routerState is what a Scout knows about one router.
type routerState struct {
	channels       uint16 // controllers, a bit each
	believedLeader sim.NodeID
	bound          map[model.ServiceID]uint16
	byKey          map[uint64]*terminatorState
	terminators    []*terminatorState
}

// terminatorState is what a Scout knows about one terminator, identified by router, service and index.
type terminatorState struct {
	router   sim.NodeID
	service  model.ServiceID
	index    uint16
	entry    model.TermID
	state    model.State
	rows     []model.TermID
	wanted   bool
	abstract int // abstract is the current result of abstractState.
}

// NewScout returns an observer that measures the state coverage of a run of p: which transitions between abstract
// states its terminators make. It starts out knowing how many terminators of each service the scenario's header binds
// to each router.
func NewScout(p *plan.Plan) *Scout {
	s := &Scout{plan: p, controllers: p.Controllers + p.Spares, byTerm: map[model.TermID]*terminatorState{},
		log: ledger.New()}
	s.routers = make([]routerState, p.Routers)
	for i := range s.routers {
		s.routers[i].byKey = map[uint64]*terminatorState{}
		s.routers[i].bound = map[model.ServiceID]uint16{}
	}
	ids := map[string]model.ServiceID{}
	for id, name := range p.Names().Services {
		ids[name] = model.ServiceID(id)
	}
	p.EachHosted(func(service string, router sim.NodeID, count int) {
		s.router(router).bound[ids[service]] = uint16(count)
	})
	return s
}

// Restart forgets all that the scout has seen.
func (s *Scout) Restart() { *s = *NewScout(s.plan) }

// Interest returns what a scout looks at.
func (s *Scout) Interest() sim.Interest {
	return sim.Interest{Inputs: []sim.InputKind{sim.Boot}, Effects: []sim.EffectKind{sim.Note}}
}

// Input resets the coverage state of a node when its process starts (see sim.Observer). A controller is no longer the
// leader. A router has no control channels and an empty registry, which is a transition for each of its terminators.
func (s *Scout) Input(stamp sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Kind != sim.Boot {
		return
	}
	r := s.router(stamp.Node)
	if r == nil {
		if s.leader == stamp.Node {
			s.setLeader(noLeader, s.term)
		}
		return
	}
	r.channels, r.believedLeader = 0, 0
	for _, term := range r.terminators {
		term.entry, term.state = 0, model.Absent
		s.recordTransition(r, term)
	}
}

// Event implements sim.Observer.
func (s *Scout) Event(sim.Time, sim.Outside) {}

// Effect updates the state from which coverage is computed (see sim.Observer). It follows the notes with which nodes
// report applied log entries, changes of leader, and the state of a router.
func (s *Scout) Effect(stamp sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind != sim.Note {
		return
	}
	m := &e.Msg
	switch m.Kind {
	case model.NoteApplied:
		s.handleApplied(m)
	case model.NoteLeader:
		elected, term := m.Flags&model.On != 0, m.Index
		if elected && term >= s.term {
			s.setLeader(stamp.Node, term)
		} else if !elected && s.leader == stamp.Node {
			s.setLeader(noLeader, s.term)
		}
	case model.NoteState, model.NoteFollows, model.NoteChannel:
		if r := s.router(stamp.Node); r != nil {
			s.handleRouterNote(r, stamp.Node, m)
		}
	}
}

func (s *Scout) router(id sim.NodeID) *routerState {
	if i := int(id) - s.controllers - 1; i >= 0 && i < len(s.routers) {
		return &s.routers[i]
	}
	return nil
}

// handleRouterNote updates the coverage state of a router from a note, its report of a state change, and records the
// resulting transitions. A change in its registry affects one terminator. A change of the leader that it believes in,
// or of a connection to a controller, affects all of its terminators.
func (s *Scout) handleRouterNote(r *routerState, id sim.NodeID, note *model.Msg) {
	switch note.Kind {
	case model.NoteState:
		term := s.terminator(r, id, note.Service, note.N)
		// Ignore the removal of an id that a newer one has replaced.
		if note.State != model.Absent || term.entry == note.Term {
			term.entry, term.state = note.Term, note.State
		}
		s.recordTransition(r, term)
		return
	case model.NoteFollows:
		r.believedLeader = note.Peer
	case model.NoteChannel: // r.channels has one bit for each controller.
		if up := note.Flags&model.On != 0; up {
			r.channels |= 1 << note.Peer
		} else {
			r.channels &^= 1 << note.Peer
		}
	}
	s.recordTransitions(r)
}

func (s *Scout) setLeader(id sim.NodeID, term uint64) {
	s.leader, s.term = id, term
	for i := range s.routers {
		s.recordTransitions(&s.routers[i])
	}
}

// handleApplied updates the terminators' database rows and policies from a log entry, the first time that any
// controller applies it, and records the resulting transitions for coverage. A terminator is the record that a router
// hosts a service.
func (s *Scout) handleApplied(m *model.Msg) {
	// The result is nil if the entry brings nothing new.
	if s.log.Apply(m) == nil {
		return
	}
	// Facts lists what the entry changed.
	for _, fact := range s.log.Facts() {
		r := s.router(fact.Row.Router)
		if r == nil {
			continue
		}
		switch fact.Kind {
		case ledger.Created:
			term := s.terminator(r, fact.Row.Router, fact.Row.Service, fact.Row.Index)
			term.rows = append(term.rows, fact.Row.Term)
			s.byTerm[fact.Row.Term] = term
			s.recordTransition(r, term)
		case ledger.Deleted:
			s.removeRow(fact.Row.Term)
		// A policy set how many terminators the router should have.
		case ledger.Ruled:
			s.setBound(r, fact.Row.Service, fact.Now.Count)
		}
	}
}

// setBound handles a change in how many terminators of a service are bound to a router.
func (s *Scout) setBound(r *routerState, service model.ServiceID, count uint16) {
	r.bound[service] = count
	for _, k := range r.terminators {
		if k.service == service {
			k.wanted = k.index < count
			s.recordTransition(r, k)
		}
	}
}

// removeRow handles the deletion of a terminator's row from the database.
func (s *Scout) removeRow(term model.TermID) {
	owner := s.byTerm[term]
	if owner == nil {
		return
	}
	delete(s.byTerm, term)
	if i := slices.Index(owner.rows, term); i >= 0 {
		owner.rows = slices.Delete(owner.rows, i, i+1)
	}
	s.recordTransition(s.router(owner.router), owner)
}

// terminator returns the state of a router's terminator, creating it on first use.
func (s *Scout) terminator(r *routerState, router sim.NodeID, service model.ServiceID, index uint16) *terminatorState {
	code := uint64(service)<<16 | uint64(index)
	k := r.byKey[code]
	if k == nil {
		k = &terminatorState{router: router, service: service, index: index, wanted: index < r.bound[service]}
		k.abstract = s.abstractState(r, k)
		r.byKey[code] = k
		r.terminators = append(r.terminators, k)
	}
	return k
}

func (s *Scout) recordTransitions(r *routerState) {
	for _, k := range r.terminators {
		s.recordTransition(r, k)
	}
}

// recordTransition records a transition if the state of a terminator has changed.
func (s *Scout) recordTransition(r *routerState, k *terminatorState) {
	now := s.abstractState(r, k)
	if now == k.abstract {
		return
	}
	s.Seen.Add(k.abstract*states + now)
	k.abstract = now
}

// abstractState encodes a terminator's situation as one small number, for measuring coverage. The number is
// mixed-radix, and its digits are: the state in the router's registry, the database rows, whether a policy asks for the
// terminator, the router's connections to controllers, and the leader that the router believes in.
func (s *Scout) abstractState(r *routerState, term *terminatorState) int {
	wanted := 0
	if term.wanted {
		wanted = 1
	}
	n := int(term.state) % entryStates
	n = n*rowStates + term.rowState()
	n = n*wantStates + wanted
	n = n*channelStates + s.channelState(r)
	return n*leaderStates + s.leaderState(r)
}

// rowState classifies the database rows that exist for a terminator: none, one with the id that the router has in its
// registry (t.entry), one with another id, or several. The result is below rowStates, and is one part of the abstract
// state by which coverage is measured.
func (t *terminatorState) rowState() int {
	const none, own, otherID, several = 0, 1, 2, 3
	switch {
	case len(t.rows) == 0:
		return none
	case len(t.rows) > 1:
		return several
	case t.rows[0] != t.entry:
		return otherID
	}
	return own
}

// channelState classifies the controllers that a router is connected to, as a number below channelStates.
func (s *Scout) channelState(r *routerState) int {
	const none, followersOnly, withLeader, all = 0, 1, 2, 3
	switch {
	case r.channels == 0:
		return none
	case bits.OnesCount16(r.channels) >= s.controllers:
		return all
	case s.leader != noLeader && r.channels&(1<<s.leader) != 0:
		return withLeader
	}
	return followersOnly
}

// leaderState classifies the leader that a router believes in, as a number below leaderStates.
func (s *Scout) leaderState(r *routerState) int {
	const none, wrong, right = 0, 1, 2
	switch r.believedLeader {
	case noLeader:
		return none
	case s.leader:
		return right
	}
	return wrong
}
