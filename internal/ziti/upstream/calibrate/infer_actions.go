package calibrate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// This file adds the actions that a script omits but its events imply. For example, if a terminator changed its state
// because a service was hosted, the script must have hosted that service.

// normalize prepares a parsed timeline (a recording of OpenZiti's router) for replay. In format version 0 events are
// free text, which it parses into fields. It then inserts the actions that the recorded script omits but its events
// imply, such as the loss of a connection before a disconnect event.
func (t *Timeline) normalize(version int) {
	for i := range t.Events {
		if version == 0 {
			t.Events[i].parseDetail()
		}
	}

	inferrer := actionInferrer{
		timeline: t, scriptHosts: t.has(action, "host"), scriptCloses: t.has(action, "close", "close-each"),
		unmatchedActions: map[string]int{}, liveTerminators: map[string]bool{}, unreachable: map[int]bool{},
		closed: map[int]bool{}, lastHeartbeat: map[int]float64{},
	}
	// Count the actions that the script does have, so that they are not added again.
	for i := range t.Events {
		e := &t.Events[i]
		if e.Event == action {
			inferrer.unmatchedActions[actionKey(e.Ms, e.What, e.Controller)] += max(1, e.Count)
		}
	}
	for i := range t.Events {
		inferrer.inferFromEvent(&t.Events[i])
	}
	inferrer.inferSilence()
	inferrer.inferInitialState()

	// The sort is stable, so an added action comes before the recorded events of its instant.
	t.Events = append(inferrer.added, t.Events...)
	slices.SortStableFunc(t.Events, func(a, b Event) int { return cmp.Compare(a.Ms, b.Ms) })
}

// actionInferrer walks a timeline and collects the actions that its events imply but its script lacks.
type actionInferrer struct {
	timeline         *Timeline
	unmatchedActions map[string]int  // by actionKey: the script's actions that no event has accounted for yet
	unreachable      map[int]bool    // controllers that were lost or silent
	scriptHosts      bool            // the script says what was hosted
	scriptCloses     bool            // the script says what was closed
	liveTerminators  map[string]bool // terminators that were created and not removed
	closed           map[int]bool    // controllers whose channel was closed for good
	hadLeader        bool            // some controller has been the leader
	lastHeartbeat    map[int]float64 // when each controller received its last heartbeat
	failuresInRow    int             // consecutive creates that failed
	added            []Event
}

func actionKey(ms float64, what string, controller int) string {
	return fmt.Sprint(ms, " ", what, " ", controller)
}

// requireAction accounts for event e with one of the given actions at the same instant. If the script has none
// left, it adds the first.
func (u *actionInferrer) requireAction(e Event, actions ...string) {
	for _, what := range actions {
		if k := actionKey(e.Ms, what, e.Controller); u.unmatchedActions[k] > 0 {
			u.unmatchedActions[k]--
			return
		}
	}
	e.What = actions[0]
	u.add(e)
}

func (u *actionInferrer) add(e Event) {
	e.Event, e.inferred = action, true
	u.added = append(u.added, e)
}

// inferFromEvent updates what is known of controllers and terminators from the next event, and adds the action
// that must have caused it if the script lacks that. For example, a disconnect event implies that the connection
// was lost.
func (u *actionInferrer) inferFromEvent(e *Event) {
	switch e.Event {
	case action:
		u.noteScriptedAction(e)
	case "create-reply":
		u.inferStartOver(e)
	case createSent, "create-attempt":
		u.inferLegacyHost(e)
	case removeSent:
		u.inferLegacyClose(e)
	case "heartbeat":
		u.lastHeartbeat[e.Controller] = e.Ms
	case state:
		u.inferFromStateChange(e)
	case "reestablish-begin":
		u.inferLeaderChange(e)
	case "heartbeat-close":
		u.inferFromHeartbeatTimeout(e)
	case "ctrl-event":
		u.inferFromConnectionEvent(e)
	}
	// Some recordings also log requests that never reach their controller.
	if isRequest := e.Event == createSent || e.Event == removeSent; isRequest && u.unreachable[e.Controller] {
		u.timeline.logsSendsToSilent = true
	}
	u.inferLatencies(e)
}

// noteScriptedAction records what an action that the script does have means for its controller.
func (u *actionInferrer) noteScriptedAction(e *Event) {
	switch e.What {
	case "disconnect": // Its heartbeats end here, which must not be taken for silence.
		delete(u.lastHeartbeat, e.Controller)
	case "lose", "silence", "ignore-heartbeats":
		u.unreachable[e.Controller] = true
	case "regain", "answer-again", "connect":
		u.unreachable[e.Controller] = false
	}
}

// inferStartOver corrects the recorded reply e to a create from "failed" to "start over" if the router closed the SDK's
// bind at once, after only one or two failures in a row. It keeps count of these failures.
func (u *actionInferrer) inferStartOver(e *Event) {
	closedBindEarly := u.failuresInRow < 2 && u.timeline.hasAt(e.Ms, "to-sdk", "StateClosed")
	if e.What == withFailed && closedBindEarly {
		e.What = withStartOver
	}
	u.failuresInRow++
	if e.What == withOK {
		u.failuresInRow = 0
	}
}

// inferLegacyHost adds the host action behind the create request e. A legacy release sends the first create for a
// terminator as soon as the service is hosted.
func (u *actionInferrer) inferLegacyHost(e *Event) {
	if u.timeline.legacy() && !u.liveTerminators[e.Term] {
		u.liveTerminators[e.Term] = true
		if !u.scriptHosts {
			u.requireAction(Event{Ms: e.Ms, Term: e.Term, Service: e.Term}, "host")
		}
	}
}

// inferLegacyClose adds the close action behind the remove request e. A legacy release sends a remove as soon as the
// service is closed.
func (u *actionInferrer) inferLegacyClose(e *Event) {
	if u.timeline.legacy() && !u.scriptCloses && u.liveTerminators[e.Term] {
		u.liveTerminators[e.Term] = false
		u.requireAction(Event{Ms: e.Ms, Term: e.Term, Service: e.Term}, "close")
	}
}

// inferFromHeartbeatTimeout handles the close of a connection whose controller last answered e.IntervalMs milliseconds
// ago. Unless it is known to be unreachable, it must have fallen silent just after that answer.
func (u *actionInferrer) inferFromHeartbeatTimeout(e *Event) {
	if !u.unreachable[e.Controller] && e.IntervalMs > 0 {
		u.add(Event{Ms: max(0, e.Ms-e.IntervalMs+1), What: "silence", Controller: e.Controller})
	}
	u.unreachable[e.Controller] = true
}

// inferFromConnectionEvent adds the action behind a recorded change of the connection to a controller, unless what is
// known of the controller explains the change.
func (u *actionInferrer) inferFromConnectionEvent(e *Event) {
	ctrl := e.Controller
	u.closed[ctrl] = e.What == "closed"
	switch {
	case e.What == "disconnected" && !u.unreachable[ctrl]:
		u.add(Event{Ms: e.Ms, What: "lose", Controller: ctrl})
		u.unreachable[ctrl] = true
	case e.What == "reconnected" && u.unreachable[ctrl]:
		u.add(Event{Ms: e.Ms, What: "regain", Controller: ctrl})
		u.unreachable[ctrl] = false
	case e.What == "closed" && !u.unreachable[ctrl]:
		u.requireAction(Event{Ms: e.Ms, Controller: ctrl}, "disconnect")
	}
}

// inferLatencies adds an initial latency action for each recorded internal value such as c1.latency=5ms.
func (u *actionInferrer) inferLatencies(e *Event) {
	for name, value := range e.Internals {
		if of, ok := strings.CutSuffix(name, ".latency"); ok {
			c, idErr := strconv.Atoi(strings.TrimPrefix(of, "c"))
			ms, msErr := strconv.ParseFloat(strings.TrimSuffix(fmt.Sprint(value), "ms"), 64)
			if idErr == nil && msErr == nil {
				u.add(Event{What: "latency", Controller: c, IntervalMs: ms})
			}
		}
	}
}

// inferLeaderChange explains e, the event with which the router begins to re-create its terminators. A router does that
// when a controller becomes the leader or connects again, so this adds such an action to the script if it lacks one.
func (u *actionInferrer) inferLeaderChange(e *Event) {
	leaderKnown := u.hadLeader || u.timeline.has(action, "lead")
	// Go through the events in order of time. The first that points to a cause decides.
	for i := range u.timeline.Events {
		other := &u.timeline.Events[i]
		simultaneous := other.Ms == e.Ms
		isRecordedCause := simultaneous && (other.Event == action || other.Event == "ctrl-event")
		isLaterCreate := other.Ms > e.Ms && other.Event == createSent && other.Controller > 0
		switch {
		case simultaneous && other.What == "connect" && !leaderKnown: // That controller is the first leader.
			u.hadLeader = true
			u.add(Event{Ms: e.Ms, What: "lead", Controller: other.Controller})
			return
		case isRecordedCause || e.Ms == 0: // Nothing is missing. At time 0, the cause is the router's start.
			return
		case isLaterCreate: // It goes to the controller that has become the leader, or is back after a close.
			what := "lead"
			if u.closed[other.Controller] {
				what = "connect"
			}
			u.add(Event{Ms: e.Ms, What: what, Controller: other.Controller})
			return
		}
	}
}

// heartbeatIntervalMs is how far apart two heartbeats to a controller are, in milliseconds.
const heartbeatIntervalMs = 11_000

// inferSilence adds to the script an action that silences a controller, for each one whose recorded heartbeats stopped
// while others still got theirs. The action is placed halfway between its last heartbeat and the next one that was due.
func (u *actionInferrer) inferSilence() {
	latest := 0.0
	for _, lastMs := range u.lastHeartbeat {
		latest = max(latest, lastMs)
	}
	for ctrl := range ctrlMax + 1 {
		lastMs, hadHeartbeats := u.lastHeartbeat[ctrl]
		stoppedEarly := hadHeartbeats && latest-lastMs >= heartbeatIntervalMs
		if stoppedEarly && !u.unreachable[ctrl] {
			u.add(Event{Ms: lastMs + heartbeatIntervalMs/2, What: "silence", Controller: ctrl})
		}
	}
}

// inferFromStateChange makes sure that the script contains the action that caused the recorded state change e, and
// adds it if it is missing. The reason that OpenZiti logged (e.Why) identifies the action: "host called" implies a
// host action, for example.
func (u *actionInferrer) inferFromStateChange(e *Event) {
	cause := Event{Ms: e.Ms, Term: e.Term}
	switch e.Why {
	case "host called":
		cause.Service = e.Term
		u.requireAction(cause, "host")
	case "bind":
		cause.Service, cause.Listener = e.Term, e.Term
		u.requireAction(cause, "bind")
	case "replacing existing terminator":
		// A bind has replaced this terminator. If the new one's change is recorded too, the case above adds that bind.
		isSimultaneousBind := func(o Event) bool { return o.Ms == e.Ms && o.Why == "bind" }
		if !slices.ContainsFunc(u.timeline.Events, isSimultaneousBind) {
			cause.Service, cause.Listener, cause.Replaces = e.Term, e.Term, true
			u.requireAction(cause, "bind")
		}
	case "close called":
		u.requireAction(cause, "close", "close-each")
	case "unbind successful":
		cause.Service = e.Term
		u.requireAction(cause, "unbind")
	case "channel closed":
		// One closed channel changes the state of many terminators, so one action accounts for all changes of this instant.
		// Unlike the others, it stays available after use.
		key := actionKey(e.Ms, "close-sdk", 0)
		if hasAction := u.unmatchedActions[key] != 0; !hasAction {
			u.requireAction(cause, "close-sdk")
			u.unmatchedActions[key]++
		}
	}
}

// hostedAt is when services were hosted if nothing says it, in milliseconds.
const hostedAt = 10_000

// inferInitialState adds the actions that set up what the recording takes for granted: connections to controllers, a
// leader among them, and hosted services. They come before all other inferred actions.
func (u *actionInferrer) inferInitialState() {
	t := u.timeline
	var setup []Event
	connected := t.initialControllers()
	for _, c := range connected {
		setup = append(setup, Event{Event: action, What: "connect", Controller: c, inferred: true})
	}
	// The first of them leads, unless the script says who does. Legacy routers have no notion of a leader.
	if len(connected) > 0 && !t.legacy() && !t.has(action, "lead") {
		setup = append(setup, Event{Event: action, What: "lead", Controller: connected[0], inferred: true})
	}
	if n := t.initialServices(); n > 0 {
		setup = append(setup, Event{Ms: hostedAt, Event: action, What: "host", Count: n, inferred: true})
	}
	u.added = append(setup, u.added...)
}

// initialControllers returns the controllers that must have been connected when the recording began: those that are
// first mentioned by something other than a connect action. If none is mentioned at all, it is controller 1.
func (t *Timeline) initialControllers() (connected []int) {
	mentioned := map[int]bool{}
	for i := range t.Events {
		e := &t.Events[i]
		if c := e.Controller; c > 0 && !mentioned[c] {
			mentioned[c] = true
			if connects := e.Event == action && e.What == "connect"; !connects {
				connected = append(connected, c)
			}
		}
	}
	if len(mentioned) == 0 {
		return []int{1}
	}
	return connected
}

// initialServices returns how many services must have been hosted when the recording began. That is as many as the
// script closes, or 0 if the script hosts services itself.
func (t *Timeline) initialServices() (closed int) {
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Event != action:
		case e.What == "host" || e.What == "bind":
			return 0
		case strings.HasPrefix(e.What, "close"):
			closed += e.Count
		}
	}
	return closed
}
