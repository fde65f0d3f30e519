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

// replayer replays one timeline on a bench. It performs the recorded actions at their times, acts as the scripted
// controllers, and logs what the model's router does.
type replayer struct {
	*bench
	timeline *Timeline
	suite    suite
	interp   interpretation
	sdk      sdkSide
	silent   map[sim.NodeID]bool // silent holds the controllers whose link drops everything.
	// ignoresHeartbeats holds the controllers that answer everything but heartbeats.
	ignoresHeartbeats map[sim.NodeID]bool
	latency           map[sim.NodeID]sim.Duration
	handles           []*handle // in order of hosting
	closing           *handle   // closing is the handle that is being closed, if any.

	isLate func() bool
	// deferRequest decides at random whether a request is handled after the next one of the same instant.
	deferRequest     func() bool
	answers          []Answer // the newest last
	requestCount     map[string]int
	waiting          int      // requests that wait for their turn
	controllerFreeAt sim.Time // when controllers that answer one at a time take the next request
	requests         map[string][]*request
	matchedRequests  map[string]map[int]bool    // of recorded requests that were found
	replyRecorded    map[string]map[int]bool    // requests whose replies come when the file says
	endedSessions    map[model.ServiceID]uint32 // endedSessions counts the edge sessions that have ended, by service.

	states map[model.TermID]model.State
	names  map[model.TermID]string // T1, T2 as they were recorded
	// unusedNames holds the recorded terminator names that are not assigned yet.
	unusedNames       []string
	modelEvents       []Event               // modelEvents logs what the model did.
	observations      map[int][]observation // what was seen inside the router, by index of the event
	outcomes          map[int]outcome       // of what is checked event by event, by index
	failedAction      int                   // index of the first action that could not be replayed, or noAction
	failure           string                // failure says why that action could not be replayed.
	validationReplies map[uint64]*model.CheckList
	reestablishing    bool
	slotsBefore       int64 // slots held before the step
}

const (
	noAction                  = -1 // for replayer.failedAction
	noTerminator model.TermID = 0  // for events that concern none
)

// controllerLatency is the round trip of heartbeats unless the script says another.
const controllerLatency = 2 * sim.Millisecond

// newReplayer boots a router of the model for replaying the recording t with one seed. interp is a set of guesses about
// what the recording leaves open, and s describes the recorded release. It matches the router's parameters to the
// recording (heartbeats, limiter window, send queue) and installs the hooks that observe the router.
func newReplayer(t *Timeline, s suite, params model.Params, seed sim.Seed, interp interpretation) *replayer {
	if !t.usesHeartbeats() {
		params.HeartbeatEvery = 0
	}
	// A configured router lets its rate limiter's window shrink below the limiter's default minimum. If the recorded
	// window stopped at that default, the router had no such configuration.
	if t.smallestWindow() == limiterDefaultMinWindow {
		params.WindowMin = limiterDefaultMinWindow
	}
	p := &replayer{
		timeline: t, suite: s, interp: interp, silent: map[sim.NodeID]bool{}, ignoresHeartbeats: map[sim.NodeID]bool{},
		latency: map[sim.NodeID]sim.Duration{}, states: map[model.TermID]model.State{}, names: map[model.TermID]string{},
		outcomes: map[int]outcome{}, observations: map[int][]observation{}, requestCount: map[string]int{},
		requests: map[string][]*request{}, validationReplies: map[uint64]*model.CheckList{}, failedAction: noAction,
		endedSessions: map[model.ServiceID]uint32{}, unusedNames: t.terminatorNames(interp.unnamedTerminators),
		answers: slices.Clone(interp.answers), replyRecorded: map[string]map[int]bool{},
		matchedRequests: map[string]map[int]bool{},
	}

	// A recording does not show the order of events within an instant, so the replay varies it by tossing coins. Seed 0
	// tries the plain order: it defers no request and, if the interpretation has late actions, delays all of them.
	order := seed.Stream("order")
	toss := func() bool { return order.Chance(1, 2) }
	realOrderVaried := t.Determinism != exact
	p.deferRequest = func() bool { return realOrderVaried && seed != 0 && toss() }
	p.isLate = func() bool { return interp.lateActions && (seed == 0 || toss()) }

	p.bench = newBench(routerConfig(s, params, seed), p.sdkMaker())
	p.onSend, p.onNote = p.handleSend, p.handleNote
	p.beforeStep, p.afterStep = p.prepareStep, p.observeStep
	p.onRefusal = func(ctrl sim.NodeID) { p.logEvent(noTerminator, Event{Event: "dial-failed", Controller: int(ctrl)}) }
	p.setUpSendQueue(seed)
	p.refusesDials = interp.dialsRefused

	p.boot() // This creates p.registry, so its hooks come afterwards.
	p.registry.logEvent, p.registry.onCtrlEvent = p.logEvent, p.logCtrlEvent
	p.registry.lateWorker = func() bool { return interp.lateWorker && (t.Determinism != varies || toss()) }
	// Old releases have another registry, for which these hooks log the events that their recordings have.
	if s.legacy {
		p.registry.onJobEnd, p.registry.onNoController = p.logGiveUpIfClosed, p.logRemoveWithoutController
	}
	return p
}

// setUpSendQueue makes the router's send queue behave as in the recording. Whether it fills up depends on scheduling.
func (p *replayer) setUpSendQueue(seed sim.Seed) {
	const unbounded = 1 << 30
	switch {
	case p.timeline.Determinism == varies: // The real runs depended on scheduling, so simulate how fast it drains.
		p.writer = newWriter(seed.Stream("writer"))
	case !p.timeline.has("create-not-sent"): // No send was refused, so it never filled up.
		p.queueCapacity = unbounded
	}
}

// replayToEnd schedules all events of the timeline and runs to the end of the last one's millisecond.
func (p *replayer) replayToEnd() {
	for _, i := range p.timeline.eventOrder(p.interp.connectInOrder) {
		p.scheduleEvent(i, &p.timeline.Events[i])
	}
	p.runUntil(msToTime(p.timeline.Events[len(p.timeline.Events)-1].Ms).Add(sim.Millisecond - 1))
}

// msToTime converts recorded milliseconds.
func msToTime(ms float64) sim.Time { return sim.Time(ms * 1000) }

func msToDuration(ms float64) sim.Duration { return sim.Duration(ms * 1000) }

func (p *replayer) nowMs() float64 { return float64(p.now) / 1000 }

// scriptFailed reports whether an action could not be replayed. Nothing after that action is checked.
func (p *replayer) scriptFailed() bool { return p.failedAction != noAction }

// maybeDelay lets an action come after all that is due at the same instant, and after what follows from that, if the
// timeline is understood so.
func (p *replayer) maybeDelay(do func()) func() {
	if p.isLate() {
		return func() { p.runAtEndOfInstant(do) }
	}
	return do
}

// endOfMs is the offset of the last instant of a millisecond. A recording does not say when in its millisecond an
// internal value was read, so the value is compared at both ends, and agrees if it matches at either.
const endOfMs = sim.Millisecond - 1

// scheduleEvent schedules what the replay must do at the time of e, which is recorded event i. An input of the router,
// such as an action of the script or a reply, is passed to the model. An observation of the router's state is compared
// with the model. Other events, such as the requests that the router sent, are compared only after the replay.
func (p *replayer) scheduleEvent(i int, e *Event) {
	when := msToTime(e.Ms)
	// checkAt runs check at the given time, and stores its result as the outcome of e.
	checkAt := func(at sim.Time, check func() outcome) { p.runAt(at, func() { p.checkEvent(i, check) }) }
	switch e.Event {
	case action:
		perform := func() { p.checkEvent(i, func() outcome { return p.replayAction(i, e) }) }
		p.runAt(when, p.maybeDelay(perform))
	case "create-reply", "remove-reply":
		kind, _, _ := strings.Cut(e.Event, "-") // of the request: create or remove
		// A reply can be delivered at its recorded time only if the requests are sent at repeatable times.
		if e.notUnderstood == "" && p.timeline.Determinism == exact {
			p.markReplyRecorded(kind, e.Request)
			checkAt(when, func() outcome { return p.recordedReply(kind, e) })
		}
	case state:
		// If replies were not recorded, a terminator's change of state shows when its request succeeded.
		if p.interp.successImplied[e.succeededRequest()] {
			deliver := func() { p.deliverImpliedSuccess(e.succeededRequest(), e.Term) }
			p.runAt(when, func() { p.runAtEndOfInstant(deliver) })
		}
	case "validate-sent":
		checkAt(when, func() outcome { return p.sendValidation(i) })
	case "validate-reply":
		checkAt(when.Add(endOfMs), func() outcome { return p.compareValidationReply(i) })
	case "inspect", "sample", "summary", "note":
		// The recorded time is imprecise, so compare at both ends of its millisecond. One agreement is enough.
		compare := func() outcome { return p.compareInternals(i) }
		checkAt(when, compare)
		checkAt(when.Add(endOfMs), compare)
	}
}

// replayAction performs the action e, which is recorded event i. If that is impossible, it marks the script as failed
// from there on. An action is an input, with nothing to compare, so its own outcome is always agreed.
func (p *replayer) replayAction(i int, e *Event) outcome {
	p.failure = p.performAction(e)
	if p.failure != "" {
		p.failedAction = i
	}
	return agreed
}

// checkEvent runs check and stores its result as the outcome of event i. It does nothing if an action has failed, or if
// an earlier check of this event has agreed.
func (p *replayer) checkEvent(i int, check func() outcome) {
	if !p.scriptFailed() && p.outcomes[i].verdict != Agreed {
		p.outcomes[i] = check()
	}
}

// markReplyRecorded notes that the request of this kind and number gets its reply at the time that the recording gives.
func (p *replayer) markReplyRecorded(kind string, number int) {
	if p.replyRecorded[kind] == nil {
		p.replyRecorded[kind] = map[int]bool{}
	}
	p.replyRecorded[kind][number] = true
}

// logEvent writes down what the model does, in the fields of the timelines.
func (p *replayer) logEvent(term model.TermID, e Event) {
	e.Ms = p.nowMs()
	if term != noTerminator {
		e.Term = p.recordedName(term)
	}
	p.modelEvents = append(p.modelEvents, e)
}

// terminatorNames returns the terminator names of the recording (T1, T2, ...) in numerical order. If fillGaps is
// set, it also adds the skipped numbers, such as T1 if only T2 is named.
func (t *Timeline) terminatorNames(fillGaps bool) (names []string) {
	for i := range t.Events {
		names = append(names, splitNames(t.Events[i].Term)...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "T") })
	// Shorter names first, so that T2 comes before T10.
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	names = slices.Compact(names)
	for n := 0; fillGaps && n < len(names) && n < servicesMax; n++ {
		if name := fmt.Sprint("T", n+1); names[n] != name {
			names = slices.Insert(names, n, name)
		}
	}
	return names
}

// recordedName returns what the recording calls a terminator. The k-th that the model makes is the k-th recorded.
func (p *replayer) recordedName(term model.TermID) string {
	if p.names[term] == "" {
		if len(p.unusedNames) > 0 {
			p.names[term], p.unusedNames = p.unusedNames[0], p.unusedNames[1:]
		} else {
			p.names[term] = fmt.Sprintf("another%d", len(p.names)+1)
		}
	}
	return p.names[term]
}

// terminatorID returns the terminator of a recorded name, 0 if the model has made none of it.
func (p *replayer) terminatorID(name string) (found model.TermID) {
	for id, have := range p.names {
		if _, there := p.states[id]; have == name && (found == 0 || there) {
			found = id
		}
	}
	return found
}

// handleSend plays the part of the controller to, when the model's router sends it the message m. It answers a
// heartbeat, hands a create or remove request to handleRequest, and stores a reply to a validation for comparison.
//
// A controller that the script has silenced gets nothing. But some recordings log even the requests to such a
// controller. These are then handled too, so that the model's log can match.
func (p *replayer) handleSend(to sim.NodeID, m model.Msg) {
	loggedAnyway := p.timeline.logsSendsToSilent && m.Kind != model.Heartbeat
	if p.silent[to] && !loggedAnyway {
		return
	}
	switch m.Kind {
	case model.Heartbeat:
		p.answerHeartbeat(to, m)
	case model.CreateRequest:
		p.handleRequest(toCreate, to, m)
	case model.RemoveRequest:
		p.handleRequest(toRemove, to, m)
	case model.ValidateReply:
		if list, ok := m.Body.(*model.CheckList); ok {
			p.validationReplies[m.Req] = list
		}
	}
}

// answerHeartbeat logs the router's heartbeat m to a controller, and schedules the reply after that controller's
// latency. There is no reply if the controller is silent or ignores heartbeats by then.
func (p *replayer) answerHeartbeat(ctrl sim.NodeID, m model.Msg) {
	p.logEvent(noTerminator, Event{Event: "heartbeat", Controller: int(ctrl)})
	wait, ok := p.latency[ctrl]
	if !ok {
		wait = controllerLatency
	}
	p.runAt(p.now.Add(wait), func() {
		if !p.silent[ctrl] && !p.ignoresHeartbeats[ctrl] {
			p.deliver(ctrl, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
		}
	})
}

// logCtrlEvent adds a change of the router's connection to a controller to the model's events, in the words that
// recordings use: reconnected, disconnected if the router will dial again, or closed if it will not.
func (p *replayer) logCtrlEvent(ev hosting.Event, ctrl sim.NodeID) {
	logAs := func(what string) {
		p.logEvent(noTerminator, Event{Event: "ctrl-event", Controller: int(ctrl), What: what})
	}
	switch {
	case ev == hosting.Reconnected:
		logAs("reconnected")
	case ev == hosting.Disconnected && p.router.Control(ctrl).Registered:
		logAs("disconnected")
	case ev == hosting.Disconnected:
		// Unless the script asked for this, the router has closed the channel for missing heartbeats. The controller then
		// counts as unreachable.
		if !p.closedByScript[ctrl] {
			p.logEvent(noTerminator, Event{Event: "heartbeat-close", Controller: int(ctrl)})
			p.acceptsDials[ctrl] = false
		}
		p.closedByScript[ctrl] = false // The mark is good for one close.
		logAs("closed")
	}
}

// logGiveUpIfClosed is called when a job ends. ziti-1.1.8 stops its attempts to create a terminator that was closed
// meanwhile, and logs that in the words with which it gives up.
func (p *replayer) logGiveUpIfClosed(job model.Msg) {
	term, found := p.inspectTerminator(job.Term)
	closedBeforeCreated := found && term.Closed && !term.Created
	if closedBeforeCreated && p.registry.jobSoughtController[job.Req] {
		p.logEvent(job.Term, Event{Event: "give-up"})
	}
}

// logRemoveWithoutController logs that ziti-1.1.8 could not remove a terminator because there was no controller.
func (p *replayer) logRemoveWithoutController() {
	if p.closing != nil {
		p.logEvent(p.closing.terminator, Event{Event: "remove-failed"})
	}
}
