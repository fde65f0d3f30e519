package processlog

import (
	"strconv"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An observer records what the processes of the model would log.
type observer struct {
	scenario *plan.Plan
	names    *model.Names
	emit     func(record)

	step    sim.Stamp
	arrived sim.ConnID // the connection of a router that the current step is about, until the controller answers
	// written has the creates that a controller has written and not yet answered.
	written map[row]bool
	faults  []sim.Time // when faults began and ended
}

// A row is a terminator in the database of one controller.
type row struct {
	controller sim.NodeID
	terminator model.TermID
}

// observe runs the scenario with a seed, and passes its records to emit. It returns when faults began and ended.
func observe(scenario *plan.Plan, a model.Algorithm, seed sim.Seed, emit func(record)) ([]sim.Time, error) {
	o := &observer{scenario: scenario, names: scenario.Names(), emit: emit, written: map[row]bool{}}
	out, err := play.Run(scenario, play.Options{
		Algorithm: a, Seed: &seed, NoChecks: true, NoDigest: true, Lean: true, Observers: []sim.Observer[model.Msg]{o},
	})
	switch {
	case err != nil:
		return nil, err
	case out.Fault != nil:
		return nil, *out.Fault
	case out.Limit != nil:
		return nil, out.Limit
	}
	return o.faults, nil
}

// add emits a record of the process that is taking a step.
func (o *observer) add(k kind, peer sim.NodeID, r record) {
	r.at, r.kind, r.process, r.peer = o.step.At, k, o.names.Nodes[o.step.Node], o.names.Nodes[peer]
	o.emit(r)
}

// addFor emits r for each terminator that m is about, unless a program hosts it.
func (o *observer) addFor(m *model.Msg, k kind, peer sim.NodeID, r record) {
	add := func(id model.TermID) {
		if !id.SDK() {
			r.terminator = strconv.FormatUint(uint64(id), 36)
			o.add(k, peer, r)
		}
	}
	switch body := m.Body.(type) {
	case *model.TermList:
		for _, id := range body.Terms {
			add(id)
		}
	case *model.CheckList:
		for i := range body.Checks {
			add(body.Checks[i].Term)
		}
	default:
		add(m.Term)
	}
}

// NewProcess implements play.ProcessObserver.
func (o *observer) NewProcess(_ sim.NodeID, cfg *model.Config) { cfg.Log = o.routerLog }

// routerLog is model.Config.Log.
func (o *observer) routerLog(m model.Msg) {
	switch m.Kind {
	case model.NoteChannel:
		if m.Flags&model.On != 0 {
			o.add(connects, m.Peer, record{})
		} else {
			o.add(closes, m.Peer, record{})
		}
	case model.CtrlAddresses:
		if isList(&m) {
			o.add(getsList, m.Peer, record{index: m.Index, claimsLead: m.Flags&model.IsLeader != 0, taken: m.Code == model.OK})
		}
	case model.CreateRequest:
		o.addFor(&m, sendsCreate, m.Peer, record{service: o.names.Services[m.Service]})
	}
}

// isList reports whether a CtrlAddresses is more than the end of the handshake.
func isList(m *model.Msg) bool { return m.Index != 0 }

// Input implements sim.Observer.
func (o *observer) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	o.step, o.arrived = s, 0
	switch m := &in.Msg; {
	case o.scenario.IsSDK(s.Node):
	case in.Kind == sim.Boot && o.scenario.IsController(s.Node):
		o.add(controllerStarts, 0, record{})
	case in.Kind == sim.Boot:
		o.add(routerStarts, 0, record{})
	case in.Kind == sim.Up && o.scenario.IsController(s.Node) && !o.scenario.IsController(in.From):
		o.arrived = in.Conn
	case in.Kind != sim.Deliver:
	case m.Kind == model.Subscribe:
		o.add(subscribed, 0, record{})
	case m.Kind == model.ValidateRequest:
		o.addFor(m, validates, in.From, record{})
	case m.Kind == model.RemoveReply && m.Code == model.OK:
		o.addFor(m, removed, in.From, record{})
	case m.Kind == model.RemoveReply:
		o.addFor(m, removeFails, 0, record{})
	}
}

// Effect implements sim.Observer.
func (o *observer) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch {
	case o.scenario.IsController(s.Node):
		o.controllerEffect(e)
	case e.Kind == sim.Note && !o.scenario.IsSDK(s.Node):
		o.routerNote(&e.Msg)
	}
}

func (o *observer) routerNote(m *model.Msg) {
	switch {
	case m.Kind == model.NoteFollows:
		o.add(follows, m.Peer, record{})
	case m.Kind != model.NoteState || m.Term.SDK():
	case m.From == model.Absent:
		o.add(hosts, 0, record{service: o.names.Services[m.Service]})
	case m.State == model.Absent:
		o.addFor(m, forgets, 0, record{})
	default:
		o.addFor(m, changesState, 0, record{detail: stateDetail(m.State, m.Code.String())})
	}
}

func (o *observer) controllerEffect(e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if e.Kind == sim.Close && e.Conn == o.arrived {
		o.add(refusesRouter, 0, record{})
	}
	if e.Kind != sim.Send && e.Kind != sim.Refused && e.Kind != sim.Note {
		return
	}
	switch m.Kind {
	case model.NoteLeader:
		if m.Flags&model.On != 0 {
			o.add(leads, 0, record{})
		}
	case model.CtrlAddresses:
		// A list that follows a change of the members is logged with another message.
		if e.Conn == o.arrived && isList(m) {
			o.add(announcesList, 0, record{index: m.Index})
		}
		o.arrived = 0
	case model.LeaderIs:
		o.add(announcesLead, 0, record{})
	case model.NoteApplied:
		entry, ok := m.Body.(*model.Entry)
		if ok && entry.Verb == model.CreateTerm && entry.Source == o.step.Node && m.Code == model.OK {
			o.written[row{o.step.Node, entry.Term}] = true
		}
	case model.CreateReply:
		o.createReply(m)
	case model.RemoveReply:
		if m.Code == model.OK {
			o.addFor(m, removes, 0, record{})
		}
	case model.ValidateRequest:
		o.addFor(m, asks, 0, record{})
	case model.NoteValidation:
		o.addFor(m, denied, 0, record{})
	}
}

// createReply records whether a controller that confirms a create has written the terminator or found it.
func (o *observer) createReply(m *model.Msg) {
	r := row{o.step.Node, m.Term}
	switch {
	case m.Code != model.OK:
	case o.written[r]:
		o.addFor(m, creates, 0, record{})
	default:
		o.addFor(m, findsRow, 0, record{})
	}
	delete(o.written, r)
}

// Event implements sim.Observer.
func (o *observer) Event(at sim.Time, e sim.Outside) {
	if e.Kind() != sim.Commanded && e.Kind() != sim.Invoked {
		o.faults = append(o.faults, at)
	}
}
