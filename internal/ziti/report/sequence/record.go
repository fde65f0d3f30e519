package sequence

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// A step is a message, something that one node does, or a line of the scenario.
type step struct {
	at       sim.Time
	node, to sim.NodeID // to is set for a message, and neither is for a line of the scenario
	text     string     // with a %s for terms, if there are any
	terms    []model.TermID
	others   int  // the number of other terminators in the same message
	pending  bool // of a message: it has not arrived
}

// The texts of the steps from which the state of the cluster follows.
const (
	createRequest     = "create %s"
	elected           = "becomes the leader"
	created           = "commits the create of %s"
	deleted           = "commits the delete of %s"
	deletedByOperator = "commits the operator's delete of %s"
)

// A recorder is an observer that collects the steps which concern one service.
type recorder struct {
	names   *model.Names
	subject verdict.Subject // a zero Router or Service stands for all

	steps    []step
	services map[model.TermID]model.ServiceID
	peers    map[endpoint]sim.NodeID
	inFlight map[message]int // indexes into steps
	applied  uint64          // the highest index that any controller has applied

	now, reconnected sim.Time // the latter is when a router last gained or lost a control channel
}

// An endpoint is one end of a connection.
type endpoint struct {
	node sim.NodeID
	conn sim.ConnID
}

// A message is identified by the simulator's step that has sent it, its receiver and its content.
type message struct {
	sentIn uint64
	to     sim.NodeID
	kind   model.Kind
	req    uint64
	term   model.TermID
}

// Restart implements play.Restarter.
func (r *recorder) Restart() {
	*r = recorder{
		names: r.names, subject: r.subject,
		services: map[model.TermID]model.ServiceID{}, peers: map[endpoint]sim.NodeID{}, inFlight: map[message]int{},
	}
}

// isFull ends the recording of a storm, which has shown its pattern long before.
func (r *recorder) isFull() bool { return len(r.steps) >= 50_000 }

func (r *recorder) node(id sim.NodeID) string { return r.names.Name(sim.Nodes, uint64(id)) }

func (r *recorder) service(id model.ServiceID) string {
	return r.names.Name(model.ClassService, uint64(id))
}

// follows reports whether the diagram is about a service on a router. Zero matches any.
func (r *recorder) follows(router sim.NodeID, service model.ServiceID) bool {
	return (r.subject.Router == 0 || router == 0 || router == r.subject.Router) &&
		(r.subject.Service == 0 || service == 0 || service == r.subject.Service)
}

// add records a step. If it has terminators, it keeps those that the diagram is about, and drops the step if none is.
func (r *recorder) add(s step) (added bool) {
	if all := len(s.terms); all > 0 {
		s.terms = slices.DeleteFunc(slices.Clone(s.terms), func(id model.TermID) bool {
			service, known := r.services[id]
			return !known || !r.follows(id.Router(), service)
		})
		if len(s.terms) == 0 {
			return false
		}
		s.others = all - len(s.terms)
	}
	r.steps = append(r.steps, s)
	return true
}

// Event implements sim.Observer. The scenario's own lines stand for most faults, but may not name the node.
func (r *recorder) Event(at sim.Time, e sim.Outside) {
	switch kind := e.Kind(); {
	case kind == sim.Crashed:
		r.add(step{at: at, node: e.Node, text: "stops"})
	case at > 0 && (kind == sim.Started || kind == sim.Restarted):
		r.add(step{at: at, node: e.Node, text: "starts"})
	}
}

// Input implements sim.Observer.
func (r *recorder) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Kind == sim.Up || in.Kind == sim.Deliver {
		r.peers[endpoint{s.Node, in.Conn}] = in.From
	}
	if in.Kind != sim.Deliver {
		return
	}
	key := message{s.Cause, s.Node, in.Msg.Kind, in.Msg.Req, in.Msg.Term}
	if i, ok := r.inFlight[key]; ok {
		r.steps[i].pending = false
		delete(r.inFlight, key)
	}
}

// Effect implements sim.Observer.
func (r *recorder) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind != sim.Send && e.Kind != sim.Note {
		return
	}
	m := &e.Msg
	r.now = s.At
	if m.Term != 0 && m.Service != 0 {
		r.services[m.Term] = m.Service
	}
	if e.Kind == sim.Note {
		if text, terms := r.describeNote(s.Node, m); text != "" {
			r.add(step{at: s.At, node: s.Node, text: text, terms: terms})
		}
		return
	}
	to := r.peers[endpoint{s.Node, e.Conn}]
	text, terms := r.describeMessage(s.Node, to, m)
	if to != 0 && text != "" && r.add(step{at: s.At, node: s.Node, to: to, text: text, terms: terms, pending: true}) {
		r.inFlight[message{s.Step, to, m.Kind, m.Req, m.Term}] = len(r.steps) - 1
	}
}

// termsOf returns the terminators that a message is about. If it has none, the result is the zero id, which no diagram
// is about.
func termsOf(m *model.Msg) []model.TermID {
	terms := []model.TermID{m.Term}
	switch body := m.Body.(type) {
	case *model.TermList:
		terms = append(terms, body.Terms...)
	case *model.Entry:
		terms = append(append(terms, body.Term), body.Terms...)
	case *model.CheckList:
		for _, c := range body.Checks {
			terms = append(terms, c.Term)
		}
	}
	if named := slices.DeleteFunc(terms, func(id model.TermID) bool { return id == 0 }); len(named) > 0 {
		return named
	}
	return []model.TermID{0}
}

func words(c model.Code) string { return strings.ReplaceAll(c.String(), "-", " ") }

// describeMessage returns the label of a message, or "" if the diagram leaves it out.
func (r *recorder) describeMessage(from, to sim.NodeID, m *model.Msg) (text string, terms []model.TermID) {
	switch m.Kind {
	case model.CreateRequest:
		return createRequest, termsOf(m)
	case model.CreateReply:
		return "create %s: " + words(m.Code), termsOf(m)
	case model.RemoveRequest:
		return "remove %s", termsOf(m)
	case model.RemoveReply:
		return "remove %s: " + words(m.Code), termsOf(m)
	case model.ValidateRequest:
		return "validate %s", termsOf(m)
	case model.ValidateReply:
		return r.describeValidation(m)
	case model.TermDeleted:
		return "%s was deleted", termsOf(m)
	case model.ChangeSet:
		if (m.Service != 0 || m.Flags&model.Identity != 0) && r.follows(to, m.Service) {
			return "data model change", nil
		}
	case model.DataState: // The periodic renewals of a subscription are left out.
		if r.follows(to, 0) && r.now.Sub(r.reconnected) < longPause {
			return "full data model", nil
		}
	case model.SDKBind:
		if r.follows(to, m.Service) {
			return "bind " + r.service(m.Service), nil
		}
	case model.SDKClosed:
		if r.follows(from, m.Service) {
			return "bind closed (" + words(m.Code) + ")", nil
		}
	case model.SDKAnswer:
		return r.describeSession(m), nil
	}
	return "", nil
}

// describeValidation returns a router's denials, or if there are none, its confirmations.
func (r *recorder) describeValidation(m *model.Msg) (text string, terms []model.TermID) {
	if list, ok := m.Body.(*model.CheckList); ok {
		for _, c := range list.Checks {
			if !c.Valid && r.follows(c.Term.Router(), r.services[c.Term]) {
				terms = append(terms, c.Term)
			}
		}
	}
	if terms != nil {
		return "%s: unknown terminator", terms
	}
	return "%s: valid", termsOf(m)
}

// describeSession returns a controller's answer to a program, if it keeps the program from binding.
func (r *recorder) describeSession(m *model.Msg) string {
	list, hasRouters := m.Body.(*model.NodeList)
	switch {
	case !r.follows(0, m.Service):
	case m.Code != model.OK && m.Code != model.WhyDenied:
		return "no session (" + words(m.Code) + ")"
	case hasRouters && r.subject.Router != 0 && !slices.Contains(list.Nodes, r.subject.Router):
		return "session without " + r.node(r.subject.Router)
	}
	return ""
}

// describeNote returns what a node has done, or "" if the diagram leaves it out.
func (r *recorder) describeNote(node sim.NodeID, m *model.Msg) (text string, terms []model.TermID) {
	isOn := m.Flags&model.On != 0
	switch m.Kind {
	case model.NoteState:
		return r.describeState(m), termsOf(m)
	case model.NoteGaveUp:
		return "gives up %s", termsOf(m)
	case model.NoteWhy:
		return "%s: " + words(m.Code), termsOf(m)
	case model.NoteApplied:
		if entry, ok := m.Body.(*model.Entry); ok && m.Index > r.applied && m.Code == model.OK {
			r.applied = m.Index
			return describeCommit(entry), termsOf(m)
		}
	case model.NoteLeader:
		if isOn {
			return elected, nil
		}
	case model.NoteChannel:
		if !r.follows(node, 0) {
			break
		}
		r.reconnected = r.now
		if isOn {
			return "connected to " + r.node(m.Peer), nil
		}
		return "disconnected from " + r.node(m.Peer), nil
	case model.NoteListener:
		if m.Code != model.None && r.follows(0, m.Service) {
			return "closes its listener (" + words(m.Code) + ")", nil
		}
	}
	return "", nil
}

// describeState returns a change in a router's registry, or "" if a message already says it.
func (r *recorder) describeState(m *model.Msg) string {
	switch {
	case m.State == model.Establishing && m.From == model.Absent:
		return "hosts " + r.service(m.Service) + " as %s"
	case m.State == model.Establishing:
		return "%s is establishing again"
	case m.State == model.Established && m.Code == model.WhyValidated:
		return "takes %s for established"
	case m.State == model.Deleting:
		return fmt.Sprintf("stops hosting %%s (%s)", words(m.Code))
	}
	return ""
}

func describeCommit(entry *model.Entry) string {
	switch {
	case entry.Verb == model.CreateTerm:
		return created
	case entry.Verb == model.UpdateTerm:
		return "commits an update of %s to " + entry.Update.String()
	case entry.Verb == model.Drain:
		return ""
	case entry.Origin == model.ByOperator:
		return deletedByOperator
	}
	return deleted
}
