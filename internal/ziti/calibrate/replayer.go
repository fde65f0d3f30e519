package calibrate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// player plays one timeline on a bench: the actions at their times, the controllers as scripted.
type player struct {
	*bench
	t       *Timeline
	suite   suite
	how     reading
	sdk     sdkSide
	black   map[sim.NodeID]bool // it is silent
	mute    map[sim.NodeID]bool // it does not answer heartbeats
	latency map[sim.NodeID]sim.Duration
	handles []*handle // in order of hosting
	closes  *handle   // it is being closed

	isLate    func() bool
	overtaken func() bool // a request, by the next of the same instant
	answers   []Answer    // the newest last
	asked     map[string]int
	waiting   int      // requests that wait for their turn
	free      sim.Time // when controllers that answer one at a time take the next request
	requests  map[string][]*request
	numbers   map[string]map[int]bool    // of recorded requests that were found
	replied   map[string]map[int]bool    // requests whose replies come when the file says
	ended     map[model.ServiceID]uint32 // so many edge sessions

	states   map[model.TermID]model.State
	names    map[model.TermID]string // T1, T2 as they were recorded
	left     []string                // names not given yet
	seen     []Event                 // what the model did
	looks    map[int][]look          // what was seen inside the router, by index of the event
	outcomes map[int]outcome         // of what is judged event by event, by index
	stuck    int                     // index of the first action that could not be replayed, or -1
	why      string                  // it could not
	checked  map[uint64]*model.CheckList
	passing  bool
	taken    int64 // slots held before the step
}

// controllerLatency is the round trip of heartbeats unless the script says another.
const controllerLatency = 2 * sim.Millisecond

func newPlayer(t *Timeline, s suite, params model.Params, seed sim.Seed, how reading) *player {
	if !t.beats() {
		params.HeartbeatEvery = 0
	}
	if t.leastWindow() == limiterLeast { // made without a router's configuration
		params.WindowMin = limiterLeast
	}
	p := &player{
		t: t, suite: s, how: how, black: map[sim.NodeID]bool{}, mute: map[sim.NodeID]bool{},
		latency: map[sim.NodeID]sim.Duration{}, states: map[model.TermID]model.State{}, names: map[model.TermID]string{},
		outcomes: map[int]outcome{}, looks: map[int][]look{}, asked: map[string]int{}, requests: map[string][]*request{},
		checked: map[uint64]*model.CheckList{}, stuck: -1, ended: map[model.ServiceID]uint32{}, left: t.terms(how.unnamed),
		answers: slices.Clone(how.answers), replied: map[string]map[int]bool{}, numbers: map[string]map[int]bool{},
	}
	order := seed.Stream("order")
	p.overtaken = func() bool { return t.Determinism != exact && seed != 0 && order.Chance(1, 2) }
	p.isLate = func() bool { return how.lateActions && (seed == 0 || order.Chance(1, 2)) }
	p.bench = newBench(config(s, params, seed), p.sdkMaker())
	p.onSend, p.onNote, p.starting, p.after = p.sent, p.noted, p.starts, p.stepped
	p.onRefusal = func(ctrl sim.NodeID) { p.see(0, Event{Event: "dial-failed", Controller: int(ctrl)}) }
	if t.Determinism == varies {
		p.writer = newWriter(seed.Stream("writer"))
	}
	// When a queue is full depends on how its goroutine is scheduled. If all runs were the same, it was never full, or the
	// goroutine never ran in between.
	if t.Determinism != varies && !t.has("create-not-sent") {
		p.room = 1 << 30
	}
	p.refuses = how.refuses
	p.boot()
	p.reg.see, p.reg.event = p.see, p.ctrlEvent
	p.reg.lateWorker = func() bool { return how.lateWorker && (t.Determinism != varies || order.Chance(1, 2)) }
	if s.created {
		p.reg.ended, p.reg.unreachable = p.attemptsEnded, p.unreachable
	}
	return p
}

// play runs the timeline to its end.
func (p *player) play() {
	for _, i := range p.t.order(p.how.inTurn) {
		p.schedule(i, &p.t.Events[i])
	}
	p.run(at(p.t.Events[len(p.t.Events)-1].Ms).Add(sim.Millisecond - 1))
}

// at converts recorded milliseconds.
func at(ms float64) sim.Time { return sim.Time(ms * 1000) }

// late lets an action come after all that is due at the same instant, and after what follows from that, if the timeline
// is understood so.
func (p *player) late(do func()) func() {
	if p.isLate() {
		return func() { p.atLast(do) }
	}
	return do
}

// lookLate is how far into its millisecond a look is taken: everything else of that millisecond is done by then. What
// is seen inside the router is looked at in the place it has in the recording, too: where in its millisecond it was
// taken is not known, so it agrees if it is true at either.
const lookLate = sim.Millisecond - 1

func (p *player) schedule(i int, e *Event) {
	when := at(e.Ms)
	judge := func(look func() outcome) func() {
		return func() {
			if p.stuck < 0 && p.outcomes[i].verdict != Agreed {
				p.outcomes[i] = look()
			}
		}
	}
	switch e.Event {
	case action:
		p.at(when, p.late(judge(func() outcome {
			p.why = p.act(e)
			if p.why != "" {
				p.stuck = i
			}
			return agreed
		})))
	case "create-reply", "remove-reply":
		kind, _, _ := strings.Cut(e.Event, "-")
		if e.odd == "" && p.t.Determinism == exact {
			if p.replied[kind] == nil {
				p.replied[kind] = map[int]bool{}
			}
			p.replied[kind][e.Request] = true
			p.at(when, judge(func() outcome { return p.recordedReply(kind, e) }))
		}
	case state:
		if kind := p.how.implied[e.succeeded()]; kind {
			p.at(when, func() { p.atLast(func() { p.succeeded(e.succeeded(), e.Term) }) })
		}
	case "validate-sent":
		p.at(when, judge(func() outcome { return p.validate(i) }))
	case "validate-reply":
		p.at(when.Add(lookLate), judge(func() outcome { return p.validated(i) }))
	case "inspect", "sample", "summary", "note":
		p.at(when, judge(func() outcome { return p.look(i) }))
		p.at(when.Add(lookLate), judge(func() outcome { return p.look(i) }))
	}
}

// see writes down what the model does, in the fields of the timelines.
func (p *player) see(term model.TermID, e Event) {
	e.Ms = float64(p.now) / 1000
	if term != 0 {
		e.Term = p.name(term)
	}
	p.seen = append(p.seen, e)
}

// terms returns the names of all terminators, in order: those that the recording names or, with unnamed, also T1 if it
// names only T2.
func (t *Timeline) terms(unnamed bool) (names []string) {
	for i := range t.Events {
		names = append(names, terms(t.Events[i].Term)...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "T") })
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	names = slices.Compact(names)
	for n := 0; unnamed && n < len(names) && n < crowdMax; n++ {
		if name := fmt.Sprint("T", n+1); names[n] != name {
			names = slices.Insert(names, n, name)
		}
	}
	return names
}

// name returns what the recording calls a terminator. The k-th that the model makes is the k-th recorded.
func (p *player) name(term model.TermID) string {
	if p.names[term] == "" {
		if len(p.left) > 0 {
			p.names[term], p.left = p.left[0], p.left[1:]
		} else {
			p.names[term] = fmt.Sprintf("another%d", len(p.names)+1)
		}
	}
	return p.names[term]
}

// term returns the terminator of a recorded name, 0 if the model has made none of it.
func (p *player) term(name string) (found model.TermID) {
	for id, have := range p.names {
		if _, there := p.states[id]; have == name && (found == 0 || there) {
			found = id
		}
	}
	return found
}

// sent takes what the router sends: it does what the scripted controllers do by themselves.
func (p *player) sent(to sim.NodeID, m model.Msg) {
	if p.black[to] && (!p.t.hears || m.Kind == model.Heartbeat) {
		return
	}
	switch m.Kind {
	case model.Heartbeat:
		p.see(0, Event{Event: "heartbeat", Controller: int(to)})
		wait, ok := p.latency[to]
		if !ok {
			wait = controllerLatency
		}
		p.at(p.now.Add(wait), func() {
			if !p.black[to] && !p.mute[to] {
				p.deliver(to, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
			}
		})
	case model.CreateRequest:
		p.request(toCreate, to, m)
	case model.RemoveRequest:
		p.request(toRemove, to, m)
	case model.ValidateReply:
		if list, ok := m.Body.(*model.CheckList); ok {
			p.checked[m.Req] = list
		}
	}
}

// ctrlEvent takes what the registry is told of a control channel.
func (p *player) ctrlEvent(ev hosting.Event, ctrl sim.NodeID) {
	what := "reconnected"
	switch {
	case ev == hosting.Disconnected && p.r.Control(ctrl).Registered:
		what = "disconnected"
	case ev == hosting.Disconnected:
		what = "closed"
		if !p.shut[ctrl] {
			p.see(0, Event{Event: "heartbeat-close", Controller: int(ctrl)})
			p.reach[ctrl] = false
		}
		p.shut[ctrl] = false
	case ev != hosting.Reconnected:
		return
	}
	p.see(0, Event{Event: "ctrl-event", Controller: int(ctrl), What: what})
}

// attemptsEnded notes that ziti-1.1.8 stops its attempts to create a terminator that was closed meanwhile. It logs that
// in the words with which it gives up.
func (p *player) attemptsEnded(job model.Msg) {
	if l, found := p.seenOf(job.Term); found && l.Closed && !l.Created && p.reg.tried[job.Req] {
		p.see(job.Term, Event{Event: "give-up"})
	}
}

// unreachable notes that ziti-1.1.8 could not remove a terminator because there was no controller.
func (p *player) unreachable() {
	if p.closes != nil {
		p.see(p.closes.term, Event{Event: "remove-failed"})
	}
}
