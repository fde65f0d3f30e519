package play_test

import (
	"cmp"
	"maps"
	"slices"

	"gyre/checker"
	"gyre/internal/zitibase/attr"
	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A traceReader derives a history from the trace of a run. It shares no code with the checker: it keeps what the trace
// says, and works out everything else anew after each instant.
type traceReader struct {
	plan  *plan.Plan
	names *model.Names
	now   sim.Time
	stale bool // something that matters has happened at this instant

	up, paused map[sim.NodeID]bool
	cut, dead  map[link]bool // dead: its connections are stalled or half-open
	delay      map[link]sim.Duration
	channels   map[link]uint64 // from a router to a controller, with their epochs
	leader     sim.NodeID
	raftTerm   uint64

	applied   uint64
	bound     map[hosted]uint16
	allowed   map[hosted]bool
	listeners map[slot]bool // false if its program has crashed since
	programs  map[uint16]sim.NodeID
	inLog     map[model.TermID]slot
	gens      map[model.TermID]uint64
	rowValues map[model.TermID]attr.Values
	keys      map[uint16]uint32                    // of the programs that have changed theirs, by index
	shown     map[sim.NodeID]map[model.TermID]slot // by the gossip store of a controller
	live      map[sim.NodeID]map[model.TermID]bool // in the registry of a router
	serviceOf map[string]string                    // by terminator

	rows    map[model.TermID]slot
	lives   map[model.TermID]int // indexes of Terminators
	wanted  map[slot]int         // indexes of Wanted
	moments []moment
	peers   map[sim.ConnID]sim.NodeID
	pending map[sentKey][]int // indexes of Requests

	history checker.History
	sentTo  []string // for each of Requests
	// membersChange is set if controllers join or leave. The reader does not know whom clients ask then.
	membersChange bool
}

type (
	link   struct{ from, to sim.NodeID }
	hosted struct {
		host    sim.NodeID
		service model.ServiceID
	}
	slot struct {
		router  sim.NodeID
		service model.ServiceID
		index   uint16
	}
	sentKey struct {
		conn   sim.ConnID
		answer model.Kind
		id     uint64
		term   model.TermID
	}
	// A moment says how clients fare from some time on.
	moment struct {
		from    sim.Time
		serving []sim.NodeID
		needed  map[model.ServiceID]bool
		reached map[hosted]bool // through a controller
	}
)

func newTraceReader(p *plan.Plan) *traceReader {
	return &traceReader{
		plan: p, names: p.Names(), up: map[sim.NodeID]bool{}, paused: map[sim.NodeID]bool{}, cut: map[link]bool{},
		dead: map[link]bool{}, delay: map[link]sim.Duration{}, channels: map[link]uint64{}, bound: map[hosted]uint16{},
		allowed: map[hosted]bool{}, listeners: map[slot]bool{}, programs: map[uint16]sim.NodeID{},
		inLog: map[model.TermID]slot{}, gens: map[model.TermID]uint64{}, shown: map[sim.NodeID]map[model.TermID]slot{},
		live: map[sim.NodeID]map[model.TermID]bool{}, serviceOf: map[string]string{}, lives: map[model.TermID]int{},
		wanted: map[slot]int{}, peers: map[sim.ConnID]sim.NodeID{}, pending: map[sentKey][]int{},
		rowValues: map[model.TermID]attr.Values{}, keys: map[uint16]uint32{},
	}
}

func (r *traceReader) node(id sim.NodeID) string {
	if id == 0 {
		return ""
	}
	return r.names.Nodes[id]
}

func (r *traceReader) term(id model.TermID) string { return r.names.Name(model.ClassTerm, uint64(id)) }

// NewProcess implements play.ProcessObserver. The first configuration has the entries that precede the trace.
func (r *traceReader) NewProcess(_ sim.NodeID, cfg *model.Config) {
	if r.applied == 0 && r.now == 0 {
		r.history.Seed = cfg.Seed
		for i := range cfg.Genesis {
			r.applied++
			r.apply(&cfg.Genesis[i], model.OK)
		}
	}
}

func (r *traceReader) advance(at sim.Time) {
	if at > r.now && r.stale {
		r.endInstant()
	}
	r.now = at
}

func (r *traceReader) Event(at sim.Time, e sim.Outside) {
	r.advance(at)
	r.stale = true
	switch l := (link{e.Node, e.Peer}); e.Kind() {
	case sim.Crashed:
		r.stop(e.Node)
	case sim.Paused, sim.Resumed:
		r.paused[e.Node] = e.Kind() == sim.Paused
		r.updateRows("")
	case sim.LinkCut, sim.LinkMended:
		r.cut[l] = e.Kind() == sim.LinkCut
	case sim.LinkStalled, sim.HalfOpened, sim.LinkUnstalled:
		r.dead[l] = e.Kind() != sim.LinkUnstalled
	case sim.LinkSlowed:
		r.delay[l] = e.Span
	default:
	}
}

func (r *traceReader) stop(node sim.NodeID) {
	r.stale, r.up[node], r.paused[node] = true, false, false
	r.live[node], r.shown[node] = map[model.TermID]bool{}, map[model.TermID]slot{}
	maps.DeleteFunc(r.channels, func(l link, _ uint64) bool { return l.from == node })
	maps.DeleteFunc(r.keys, func(index uint16, _ uint32) bool { return r.programs[index] == node })
	for s := range r.listeners {
		r.listeners[s] = r.listeners[s] && r.programs[s.index] != node
	}
	if r.leader == node {
		r.setLeader(0)
	}
	r.updateWanted()
	r.updateRows("")
}

func (r *traceReader) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	r.advance(s.At)
	switch m := &in.Msg; {
	case in.Kind == sim.Boot:
		r.stop(s.Node)
		r.up[s.Node] = true
		r.updateRows("")
	case in.Kind == sim.Up:
		r.stale, r.dead[link{s.Node, in.From}], r.dead[link{in.From, s.Node}] = true, false, false
		if !r.plan.IsController(s.Node) {
			r.peers[in.Conn] = in.From
		}
	case in.Kind == sim.Command && m.Kind == model.OpMember:
		r.membersChange = true
	case in.Kind == sim.Deliver && (m.Kind == model.CreateReply || m.Kind == model.RemoveReply):
		for _, id := range termsOf(m) {
			r.answer(sentKey{in.Conn, m.Kind, m.Req, id}, in.From, m.Code)
		}
	case in.Kind == sim.Deliver && m.Kind == model.GossipStored:
		for _, e := range m.Body.(*gossip.Entries).List {
			r.answer(sentKey{in.Conn, m.Kind, e.Version, e.Term}, in.From, model.OK)
		}
	}
}

func termsOf(m *model.Msg) []model.TermID {
	if list, ok := m.Body.(*model.TermList); ok {
		return list.Terms
	}
	return []model.TermID{m.Term}
}

func (r *traceReader) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case e.Kind == sim.Exit:
		r.stop(s.Node)
	case e.Kind == sim.Note:
		r.note(s.Node, m)
	case e.Kind != sim.Send || r.plan.IsController(s.Node):
	case m.Kind == model.CreateRequest:
		r.request(s.Node, "create", sentKey{e.Conn, model.CreateReply, m.Req, m.Term})
	case m.Kind == model.RemoveRequest:
		for _, id := range termsOf(m) {
			r.request(s.Node, "delete", sentKey{e.Conn, model.RemoveReply, m.Req, id})
		}
	case m.Kind == model.GossipChange:
		for _, entry := range m.Body.(*gossip.Entries).List {
			if entry.Dead {
				r.request(s.Node, "delete", sentKey{conn: e.Conn, term: entry.Term})
			} else {
				r.request(s.Node, "create", sentKey{e.Conn, model.GossipStored, entry.Version, entry.Term})
			}
		}
	}
}

func (r *traceReader) request(router sim.NodeID, op string, key sentKey) {
	r.pending[key] = append(r.pending[key], len(r.history.Requests))
	r.sentTo = append(r.sentTo, r.node(r.peers[key.conn]))
	r.history.Requests = append(r.history.Requests, checker.Request{
		Op: op, Terminator: r.term(key.term), Service: r.serviceOf[r.term(key.term)], Router: r.node(router),
		Sent: r.now, Answered: sim.Never,
	})
}

func (r *traceReader) answer(key sentKey, from sim.NodeID, code model.Code) {
	if waiting := r.pending[key]; len(waiting) > 0 {
		x := &r.history.Requests[waiting[0]]
		x.Answered, x.Controller, x.Result, r.pending[key] = r.now, r.node(from), code.String(), waiting[1:]
	}
}

func (r *traceReader) note(node sim.NodeID, m *model.Msg) {
	isOn := m.Flags&model.On != 0
	switch m.Kind {
	case model.NoteApplied:
		e, ok := m.Body.(*model.Entry)
		if !ok || m.Index <= r.applied {
			return
		}
		r.applied = m.Index
		r.apply(e, m.Code)
	case model.NoteShown:
		r.shown[node][m.Term] = slot{m.Router, m.Service, m.N}
		r.updateRows("")
	case model.NoteHidden:
		delete(r.shown[node], m.Term)
		r.updateRows(deleters[m.Body.(*model.Entry).Origin])
	case model.NoteState:
		r.live[cmp.Or(m.Router, node)][m.Term] = m.State == model.Establishing || m.State == model.Established
		if m.Service != 0 {
			r.serviceOf[r.term(m.Term)] = r.names.Services[m.Service]
		}
	case model.NoteValues:
		r.keys[m.N] = attr.Of(m.Body).Key
	case model.NoteChannel:
		if l := (link{node, m.Peer}); isOn {
			r.channels[l] = m.Aux
		} else if m.Aux == 0 || m.Aux >= r.channels[l] {
			delete(r.channels, l)
		}
	case model.NoteListener:
		s := slot{m.Peer, m.Service, m.N}
		r.programs[m.N], r.listeners[s] = node, true
		if !isOn {
			delete(r.listeners, s)
		}
		r.updateWanted()
	case model.NoteLeader:
		if isOn && m.Index >= r.raftTerm {
			r.raftTerm = m.Index
			r.setLeader(node)
		} else if !isOn && r.leader == node {
			r.setLeader(0)
		}
	default:
		return
	}
	r.stale = true
}

var deleters = map[model.Origin]string{
	model.ByRouter: "router", model.ByValidation: "controller", model.ByAudit: "controller",
	model.ByOperator: "operator", model.ByCopy: "operator",
}

func (r *traceReader) setLeader(node sim.NodeID) {
	if node == r.leader {
		return
	}
	if r.leader != 0 {
		r.history.Leaders[len(r.history.Leaders)-1].To = r.now
	}
	if node != 0 {
		r.history.Leaders = append(r.history.Leaders, checker.Leadership{Controller: r.node(node), From: r.now})
	}
	r.leader = node
}

func (r *traceReader) apply(e *model.Entry, code model.Code) {
	if code == model.AccessDenied {
		return
	}
	switch h := (hosted{e.Router, e.Service}); e.Verb {
	case model.CreateTerm:
		if _, exists := r.inLog[e.Term]; code == model.OK && (!exists || e.Origin != model.ByAudit) {
			r.rowValues[e.Term] = e.Update.To
		}
		if code == model.OK {
			r.inLog[e.Term], r.gens[e.Term] = slot{e.Router, e.Service, e.N}, e.Gen
		}
	case model.UpdateTerm:
		if code == model.OK {
			r.rowValues[e.Term] = r.rowValues[e.Term].With(e.Update)
		}
	case model.DeleteTerm:
		delete(r.inLog, e.Term)
	case model.DeleteTerms:
		for i, id := range e.Terms {
			if i >= len(e.Gens) || e.Gens[i] >= r.gens[id] {
				delete(r.inLog, id)
			}
		}
	case model.Bind:
		r.bound[h] = max(e.N, 1)
	case model.Unbind:
		r.bound[h] = 0
	case model.Allow, model.Deny:
		r.allowed[h] = e.Verb == model.Allow
	default:
	}
	r.updateWanted()
	r.updateRows(deleters[e.Origin])
}

// members returns the controllers of the cluster, and those of them that clients ask.
func (r *traceReader) members() (all, serving []sim.NodeID) {
	for id := sim.NodeID(1); int(id) <= r.plan.Controllers; id++ {
		all = append(all, id)
		if r.up[id] && !r.paused[id] {
			serving = append(serving, id)
		}
	}
	return all, serving
}

// updateRows begins and ends the lives of terminators. One exists while the log has it, or a store shows it.
func (r *traceReader) updateRows(deletedBy string) {
	r.rows = maps.Clone(r.inLog)
	stores, serving := r.members()
	if serving != nil {
		stores = serving
	}
	for _, ctl := range stores {
		maps.Copy(r.rows, r.shown[ctl])
	}
	for id, i := range r.lives {
		if _, exists := r.rows[id]; !exists {
			r.history.Terminators[i].Deleted, r.history.Terminators[i].DeletedBy = r.now, deletedBy
			delete(r.lives, id)
		}
	}
	for id, s := range r.rows {
		if _, existed := r.lives[id]; !existed {
			r.lives[id], r.serviceOf[r.term(id)] = len(r.history.Terminators), r.names.Services[s.service]
			r.history.Terminators = append(r.history.Terminators, checker.Terminator{
				ID: r.term(id), Service: r.names.Services[s.service], Router: r.node(s.router),
				Program: r.node(r.programs[s.index]), Created: r.now, Deleted: sim.Never,
			})
		}
	}
}

func (r *traceReader) passes(a, b sim.NodeID) bool {
	to, from := link{a, b}, link{b, a}
	isBroken := r.cut[to] || r.cut[from] || r.dead[to] || r.dead[from] || r.delay[to]+r.delay[from] >= model.DialWait
	return !isBroken && !r.paused[a] && !r.paused[b]
}

// endInstant records what is wanted and what clients reach, now that nothing more happens at this time.
func (r *traceReader) endInstant() {
	r.stale = false
	m := moment{from: r.now, needed: r.updateWanted(), reached: map[hosted]bool{}}
	_, m.serving = r.members()
	for id, s := range r.rows {
		program := r.programs[s.index]
		if !r.live[s.router][id] || program != 0 && (!r.up[program] || !r.passes(program, s.router)) {
			continue
		}
		if r.rowValues[id].Key != r.keys[s.index] { // Clients encrypt for a key that the program no longer has.
			continue
		}
		for _, ctl := range m.serving {
			_, isInLog := r.inLog[id]
			_, isShown := r.shown[ctl][id]
			if _, isConnected := r.channels[link{s.router, ctl}]; isConnected && r.passes(s.router, ctl) {
				m.reached[hosted{ctl, s.service}] = m.reached[hosted{ctl, s.service}] || isInLog || isShown
			}
		}
	}
	r.moments = append(r.moments, m)
}

// updateWanted begins and ends the periods of Wanted, and returns the services that clients should reach.
func (r *traceReader) updateWanted() map[model.ServiceID]bool {
	wanted, needed := map[slot]bool{}, map[model.ServiceID]bool{}
	for h, count := range r.bound {
		for i := uint16(0); i < count && r.allowed[h] && !r.plan.IsSDK(h.host); i++ {
			wanted[slot{h.host, h.service, i}], needed[h.service] = true, true
		}
	}
	for s, isRunning := range r.listeners {
		if h := (hosted{r.programs[s.index], s.service}); r.bound[h] > 0 && r.allowed[h] {
			wanted[s], needed[s.service] = isRunning, true
		}
	}
	r.setWanted(wanted)
	return needed
}

func (r *traceReader) setWanted(wanted map[slot]bool) {
	for s, i := range r.wanted {
		if !wanted[s] {
			r.history.Wanted[i].To = r.now
			delete(r.wanted, s)
		}
	}
	for s, isWanted := range wanted {
		if _, was := r.wanted[s]; isWanted && !was {
			r.wanted[s] = len(r.history.Wanted)
			r.history.Wanted = append(r.history.Wanted, checker.Wanted{
				Service: r.names.Services[s.service], Router: r.node(s.router), Program: r.node(r.programs[s.index]),
				From: r.now,
			})
		}
	}
}

// finish returns the history of a run that has ended at a time.
func (r *traceReader) finish(end sim.Time) *checker.History {
	r.endInstant()
	r.now, r.history.End = end, end
	r.setLeader(0)
	r.setWanted(nil)
	r.history.Wanted = slices.DeleteFunc(r.history.Wanted, func(w checker.Wanted) bool { return w.From == w.To })
	r.moments = append(r.moments, moment{from: end})
	all, _ := r.members()
	for service := 1; service < len(r.names.Services); service++ {
		for _, ctl := range append(all, 0) {
			r.addOutages(model.ServiceID(service), ctl)
		}
	}
	for i := range r.plan.Steps {
		d := &r.plan.Steps[i]
		r.history.Steps = append(r.history.Steps, checker.Step{At: d.At, Verb: d.Verb, Text: plan.Text(d)})
	}
	return &r.history
}

// addOutages adds those of the clients of one controller, or with 0 those of all clients.
func (r *traceReader) addOutages(service model.ServiceID, ctl sim.NodeID) {
	var outage *checker.Outage
	isNew, othersHaveReached := true, false
	for _, m := range r.moments {
		anyReach := slices.ContainsFunc(m.serving, func(c sim.NodeID) bool { return m.reached[hosted{c, service}] })
		fails := !anyReach
		if slices.Contains(m.serving, ctl) {
			fails = !m.reached[hosted{ctl, service}]
		}
		// A controller that does not serve has no clients for whom an outage could begin.
		hasClients := ctl == 0 || slices.Contains(m.serving, ctl)
		switch isOut := m.needed[service] && fails; {
		case isOut && outage == nil && hasClients:
			outage = &checker.Outage{Service: r.names.Services[service], Controller: r.node(ctl), From: m.from, Initial: isNew}
			othersHaveReached = false
		case !isOut && outage != nil:
			outage.To = m.from
			if outage.To > outage.From && (ctl == 0 || othersHaveReached) {
				r.history.Outages = append(r.history.Outages, *outage)
			}
			outage = nil
		}
		othersHaveReached = othersHaveReached || anyReach
		isNew = !m.needed[service] || isNew && fails
	}
}
