// Package repeats counts the needless work of a hosting registry: the requests that it repeats, and the terminators
// that it creates again.
package repeats

import (
	"maps"
	"slices"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// An Excess is a way in which a registry can do needless work for one terminator, and stop before any property notices.
type Excess int

const (
	confirmedCreates Excess = iota
	confirmedDeletes
	promptCreates
	promptDeletes
	recreations
	numExcesses
)

// Excesses describes them. A registry has one if its count is more than three times that of the release's own registry
// in the same scenario, plus the slack.
var Excesses = [numExcesses]struct {
	Property, Class string
	Text            string // takes the count
	Slack           int
}{
	confirmedCreates: {"no-storm", "repeats-confirmed-creates", "%d creates of one terminator were confirmed", 20},
	confirmedDeletes: {"no-storm", "repeats-confirmed-deletes", "%d deletes of one terminator were confirmed", 20},
	promptCreates:    {"no-storm", "repeats-creates-at-once", "one create was repeated %d times without a pause", 20},
	promptDeletes:    {"no-storm", "repeats-deletes-at-once", "one delete was repeated %d times without a pause", 20},
	recreations:      {"no-spin", "recreates-terminators", "one terminator was deleted %d times for no reason", 5},
}

// pause is the least time after a request or its answer from which a repetition is not prompt.
const pause = 500 * sim.Millisecond

// A Counter is an observer that counts each excess for each terminator of a hosting registry.
type Counter struct {
	most [numExcesses]int // over all terminators

	requests map[request]*history
	places   map[model.TermID]creation
	deletes  map[place]int
	changes  map[hosted]int // how often the router has learned of a change of the service

	closed            map[model.TermID]bool        // by the router, and not requested since; only with Watch
	states            map[model.TermID]model.State // in the registry
	deletesByOperator map[deletion]model.State     // with the terminator's state at the commit
	hasRow            map[model.TermID]bool        // the log has its create, and no delete
	cameBesideOldRow  map[model.TermID]bool
	wentAsOldRow      map[model.TermID]bool
	lives             map[sim.NodeID]uint32     // how often each host has started
	leaders           map[sim.NodeID]sim.NodeID // that each router follows

	// unnoticed has the rows that the operator has deleted since their registry last had a reason to have them confirmed.
	// It is nil without Watch.
	unnoticed map[model.TermID]bool
}

type hosted struct {
	router  sim.NodeID
	service model.ServiceID
}

// A creation is the latest create request for a terminator.
type creation struct {
	place
	changes   int    // of its service, until then
	life      uint32 // of its router
	isDeleted bool
}

type deletion struct {
	index uint64 // in the log
	term  model.TermID
}

type request struct {
	term     model.TermID
	isDelete bool
}

type place struct {
	hosted
	index uint16
}

type history struct {
	last              sim.Time // of the latest request or answer
	wasBusy           bool     // that was an answer which asks for a prompt retry
	confirmed, prompt int
	// unconfirmed has the requests since the last confirmation that was counted. A registry has to repeat a request until
	// it is confirmed, so the late answers to all its copies count as one.
	unconfirmed []uint64
}

// NewCounter returns a counter that has seen nothing.
func NewCounter() *Counter {
	return &Counter{
		requests: map[request]*history{}, places: map[model.TermID]creation{}, deletes: map[place]int{},
		changes: map[hosted]int{}, closed: map[model.TermID]bool{}, deletesByOperator: map[deletion]model.State{},
		lives: map[sim.NodeID]uint32{}, hasRow: map[model.TermID]bool{}, states: map[model.TermID]model.State{},
		cameBesideOldRow: map[model.TermID]bool{}, wentAsOldRow: map[model.TermID]bool{},
		leaders: map[sim.NodeID]sim.NodeID{},
	}
}

// Most returns the highest count of an excess for any terminator.
func (c *Counter) Most(kind Excess) int { return c.most[kind] }

// CameBesideOldRow reports whether a subject's row came, or was asked for, while one of an earlier process had its
// place. For such an earlier row, it reports whether its successor had been asked for when it went.
func (c *Counter) CameBesideOldRow(s verdict.Subject) bool { return c.isMarked(c.cameBesideOldRow, s) }

// WentAsOldRow reports whether a subject's row went after its router had restarted.
func (c *Counter) WentAsOldRow(s verdict.Subject) bool { return c.isMarked(c.wentAsOldRow, s) }

// isMarked reports whether the subject's terminator is marked. A lookup's count may concern no single terminator, and
// then any terminator of the service will do.
func (c *Counter) isMarked(marked map[model.TermID]bool, s verdict.Subject) bool {
	if s.Term != 0 {
		return marked[s.Term]
	}
	for id, isMarked := range marked {
		if isMarked && c.places[id].isOf(s) {
			return true
		}
	}
	return false
}

// Watch returns a registry that works like r, and tells the counter what its router asks of it.
func (c *Counter) Watch(r hosting.Registry, env hosting.Env) hosting.Registry {
	if c.unnoticed == nil {
		c.unnoticed = map[model.TermID]bool{}
	}
	return watcher{r, env, c}
}

type watcher struct {
	hosting.Registry
	env     hosting.Env
	counter *Counter
}

func (w watcher) Host(key hosting.Key) {
	w.counter.notice(func(h hosted) bool { return h == hosted{w.env.Self(), key.Service} })
	w.Registry.Host(key)
}

// CtrlEvent is a reason to have all rows confirmed, with the exception that the contract of a registry makes. It must
// not call Env.ModelController, which may draw a random number and so change the run.
func (w watcher) CtrlEvent(event hosting.Event, ctrl sim.NodeID) {
	if event == hosting.LeaderChanged || !w.env.LeaderConnected() || ctrl == w.counter.leaders[w.env.Self()] {
		w.counter.notice(func(h hosted) bool { return h.router == w.env.Self() })
	}
	w.Registry.CtrlEvent(event, ctrl)
}

// notice records that the registry has a reason to have the rows that match confirmed.
func (c *Counter) notice(matches func(hosted) bool) {
	maps.DeleteFunc(c.unnoticed, func(id model.TermID, _ bool) bool { return matches(c.places[id].hosted) })
}

func (w watcher) Close(key hosting.Key) {
	w.Entries(func(id model.TermID, k hosting.Key, _ model.State) {
		if k == key {
			w.counter.closed[id] = true
		}
	})
	w.Registry.Close(key)
}

// Restart implements play.Restarter.
func (c *Counter) Restart() { *c = *NewCounter() }

// Event implements sim.Observer.
func (*Counter) Event(sim.Time, sim.Outside) {}

// Input implements sim.Observer.
func (c *Counter) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	m := &in.Msg
	if in.Kind == sim.Boot {
		c.lives[s.Node] = in.Life
	}
	if in.Kind != sim.Deliver || m.Kind != model.CreateReply && m.Kind != model.RemoveReply {
		return
	}
	kind := confirmedCreates
	if m.Kind == model.RemoveReply {
		kind = confirmedDeletes
	}
	for _, id := range termsOf(m) {
		if h := c.requests[request{id, m.Kind == model.RemoveReply}]; h != nil {
			h.last, h.wasBusy = s.At, m.Code == model.Busy
			if m.Code == model.OK && slices.Contains(h.unconfirmed, m.Req) {
				h.unconfirmed = h.unconfirmed[:0]
				c.count(kind, &h.confirmed)
			}
		}
	}
}

// Effect implements sim.Observer.
func (c *Counter) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if e.Kind == sim.Note && m.Kind == model.NoteDesired {
		c.changes[hosted{s.Node, m.Service}]++
	}
	if e.Kind == sim.Note && m.Kind == model.NoteFollows {
		c.leaders[s.Node] = m.Peer
	}
	if e.Kind == sim.Note && m.Kind == model.NoteState {
		c.states[m.Term] = m.State
	}
	if e.Kind == sim.Note && m.Kind == model.NoteApplied {
		c.noteApplied(m)
	}
	if e.Kind != sim.Send || m.Kind != model.CreateRequest && m.Kind != model.RemoveRequest {
		return
	}
	isDelete, kind := m.Kind == model.RemoveRequest, promptCreates
	if isDelete {
		kind = promptDeletes
	}
	for _, id := range termsOf(m) {
		if id.SDK() { // Another registry has these.
			continue
		}
		if isDelete {
			c.noteDelete(id)
		} else {
			c.noteCreate(id, place{hosted{s.Node, m.Service}, m.N})
		}
		h := c.requests[request{id, isDelete}]
		switch {
		case h == nil:
			h = &history{}
			c.requests[request{id, isDelete}] = h
		case !h.wasBusy && s.At.Sub(h.last) < pause:
			c.count(kind, &h.prompt)
		}
		h.last, h.wasBusy, h.unconfirmed = s.At, false, append(h.unconfirmed, m.Req)
	}
}

// noteCreate starts the counts of an id again if its service has changed or the router has closed it, since a registry
// may use the same id each time that it hosts a service.
func (c *Counter) noteCreate(id model.TermID, p place) {
	last, ok := c.places[id]
	if !ok && c.lives[p.router] > 1 && c.hasOldRow(p.hosted) {
		c.cameBesideOldRow[id] = true
	}
	if ok && (last.changes != c.changes[p.hosted] || c.closed[id]) {
		delete(c.closed, id)
		delete(c.requests, request{id, false})
		delete(c.requests, request{id, true})
	}
	c.places[id] = creation{place: p, changes: c.changes[p.hosted], life: c.lives[p.router]}
}

// noteDelete counts the first delete after each create of a place, whose terminators may have different ids. A delete
// that follows a change of the service is a reaction to that, and does not count.
func (c *Counter) noteDelete(id model.TermID) {
	last, ok := c.places[id]
	wasClosed := c.closed[id]
	delete(c.closed, id)
	if !ok || last.isDeleted || last.changes != c.changes[last.hosted] {
		return
	}
	last.isDeleted = true
	c.places[id] = last
	if wasClosed {
		return
	}
	c.deletes[last.place]++
	c.most[recreations] = max(c.most[recreations], c.deletes[last.place])
}

// noteApplied records the rows that a log entry creates or deletes.
func (c *Counter) noteApplied(m *model.Msg) {
	e, _ := m.Body.(*model.Entry)
	if e == nil {
		return
	}
	if _, isKnown := c.hasRow[e.Term]; !isKnown { // Each controller applies the create, some of them late.
		p, ok := c.places[e.Term]
		if ok && c.lives[p.router] > 1 && !c.isOld(p) && c.hasOldRow(p.hosted) {
			c.cameBesideOldRow[e.Term] = true
		}
		c.hasRow[e.Term] = true
	}
	if e.Verb != model.DeleteTerms {
		return
	}
	for _, id := range e.Terms {
		if c.hasRow[id] && c.isOld(c.places[id]) {
			c.wentAsOldRow[id] = true
			c.cameBesideOldRow[id] = c.cameBesideOldRow[id] || c.hasPresentRequest(c.places[id].place)
		}
		c.hasRow[id] = false
		if _, isKnown := c.deletesByOperator[deletion{m.Index, id}]; !isKnown && e.Origin == model.ByOperator {
			c.deletesByOperator[deletion{m.Index, id}] = c.states[id]
			if c.unnoticed != nil {
				c.unnoticed[id] = true
			}
		}
	}
}

// isOld reports whether the router has restarted since a create request.
func (c *Counter) isOld(request creation) bool { return request.life < c.lives[request.router] }

// HasRowOfEarlierProcess reports whether a row remains whose router has restarted since it last asked for it.
func (c *Counter) HasRowOfEarlierProcess(s verdict.Subject) bool {
	return c.hasOldRow(hosted{s.Router, s.Service})
}

// hasPresentRequest reports whether the present process of a router has asked for a row in a place.
func (c *Counter) hasPresentRequest(p place) bool {
	for _, last := range c.places {
		if last.place == p && !c.isOld(last) {
			return true
		}
	}
	return false
}

func (c *Counter) hasOldRow(h hosted) bool {
	for id, last := range c.places {
		if last.hosted == h && c.hasRow[id] && c.isOld(last) {
			return true
		}
	}
	return false
}

// HasOrphanOfPresentProcess reports whether a row remains that the present process of its router has asked for, and no
// longer hosts.
func (c *Counter) HasOrphanOfPresentProcess() bool {
	for id, last := range c.places {
		state, ok := c.states[id]
		if c.hasRow[id] && !c.isOld(last) && ok && (state == model.Deleting || state == model.Absent) {
			return true
		}
	}
	return false
}

// OperatorDeletes returns how often the operator has deleted a row of a subject's service, on its router if it names
// one, and how often the registry had that row as established, so that it had no request under way for it.
func (c *Counter) OperatorDeletes(s verdict.Subject) (all, established int) {
	for d, state := range c.deletesByOperator {
		if p, ok := c.places[d.term]; ok && p.isOf(s) {
			all++
			if state == model.Established {
				established++
			}
		}
	}
	return all, established
}

// HasUnnoticedDelete reports whether the operator has deleted a row of a subject, and nothing has happened since that
// gives its registry a reason to have the row confirmed again. Only a counter with Watch can tell.
func (c *Counter) HasUnnoticedDelete(s verdict.Subject) bool {
	for id := range c.unnoticed {
		if p, ok := c.places[id]; ok && p.isOf(s) {
			return true
		}
	}
	return false
}

// isOf reports whether h has a subject's service, and its router if the subject names one.
func (h hosted) isOf(s verdict.Subject) bool {
	return h.service == s.Service && (s.Router == 0 || h.router == s.Router)
}

func (c *Counter) count(kind Excess, n *int) {
	*n++
	c.most[kind] = max(c.most[kind], *n)
}

func termsOf(m *model.Msg) []model.TermID {
	if list, ok := m.Body.(*model.TermList); ok {
		return list.Terms
	}
	return []model.TermID{m.Term}
}
