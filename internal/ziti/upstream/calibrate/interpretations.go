package calibrate

import (
	"slices"

	"gyre/model"
)

// interpretation is one way to fill in what a timeline leaves open.
type interpretation struct {
	answers        []Answer          // the controllers' reply rules, until the script says otherwise
	successImplied map[string]bool   // kinds of requests that succeed when a state shows it
	fallbackReply  map[string]Answer // how those requests are answered that no state shows
	successAssumed map[string]bool   // kinds of requests that succeed because nothing says otherwise
	// The first worker of the pool starts when the script has queued all jobs of an instant. It then finds the others
	// in the queue, and starts a second worker. Otherwise it starts with the first job. Both happen, as the goroutines
	// are scheduled; it matters if jobs last long.
	lateWorker bool
	// What the script does comes after everything else that is due in the same millisecond, such as a tick. Otherwise it
	// comes first. The order within a millisecond was not recorded, so after the first seed chance decides for each
	// action.
	lateActions bool
	// Dials to a controller that is away fail at once. Otherwise they stay unanswered.
	dialsRefused bool
	// There were terminators that the recording does not name, before some that it does. Otherwise the first that it
	// names is the first that there was.
	unnamedTerminators bool
	// Controllers that connect in one millisecond do so in order of their numbers, and not in that of the file.
	connectInOrder bool
}

// interpretations lists the ways to fill in what the recording leaves open, such as unrecorded replies or the
// order within a millisecond, the most likely first. It starts with one interpretation, and for each yes-or-no
// question that matters to this timeline doubles the list with the other answer.
func (t *Timeline) interpretations(s suite) []interpretation {
	first := interpretation{successImplied: map[string]bool{}, fallbackReply: map[string]Answer{},
		successAssumed: map[string]bool{},
		dialsRefused:   t.has("dial-failed")}
	for _, kind := range []string{toCreate, toRemove} {
		t.inferReplyPolicy(kind, s, &first)
	}
	first.answers = append(first.answers, t.inferInspectReplies()...)
	list := []interpretation{first}
	addVariants := func(applies bool, change func(r *interpretation)) {
		if !applies {
			return
		}
		for _, r := range slices.Clone(list) {
			change(&r)
			list = append(list, r)
		}
	}
	// Did dials to an unreachable controller fail at once? That matters if the script makes one reachable again.
	addVariants(!first.dialsRefused && t.has(action, "regain", "answer-again"),
		func(r *interpretation) { r.dialsRefused = true })
	// Did the first worker start only after all jobs of its instant were queued?
	removesRace := t.Determinism == varies && t.has(removeSent)
	addVariants(s.legacy || removesRace, func(r *interpretation) { r.lateWorker = true })
	// Did an action come last in its millisecond?
	addVariants(true, func(r *interpretation) { r.lateActions = true })
	// Did controllers connect in the order of their numbers, rather than in the file's order?
	const inFileOrder, connectsFirst = false, true
	addVariants(!slices.Equal(t.eventOrder(inFileOrder), t.eventOrder(connectsFirst)),
		func(r *interpretation) { r.connectInOrder = true })
	// Were there terminators that the recording does not name?
	const onlyNamed, fillGaps = false, true
	addVariants(len(t.terminatorNames(fillGaps)) > len(t.terminatorNames(onlyNamed)),
		func(r *interpretation) { r.unnamedTerminators = true })
	return list
}

// inferReplyPolicy decides how the simulated controllers answer requests of a kind (create or remove) when the
// recording t is replayed, based on how much it shows of the real answers. It stores the decision in r, the set of
// guesses about what the recording leaves open. s describes the release that was recorded.
func (t *Timeline) inferReplyPolicy(kind string, s suite, r *interpretation) {
	stateShowsSuccess := slices.ContainsFunc(t.Events, func(e Event) bool { return e.succeededRequest() == kind })
	requestsRecorded := t.has(kind+"-sent") || t.has(kind+"-reply")
	// In legacy releases no state shows how a remove went.
	outcomeHidden := s.legacy && kind == toRemove && t.Determinism == exact && !t.hasReplies()

	// The recorded times of successes can be reused only if repeated runs of the real code have the same timing.
	timingRepeats := false
	switch t.Determinism {
	case exact: // All runs are identical.
		timingRepeats = requestsRecorded || stateShowsSuccess
	case aggregate: // All runs have the same number of events in each millisecond.
		timingRepeats = stateShowsSuccess && !t.has(kind+"-reply")
	}

	assumeSuccess := func() {
		r.answers = append(r.answers, Answer{To: kind, With: withOK, RoundTrip: defaultRoundTripMs})
		r.successAssumed[kind] = true
	}
	switch {
	case t.hasRules(kind): // The script's own rules will override the assumption.
		assumeSuccess()
	case outcomeHidden:
		assumeSuccess()
	case timingRepeats: // A request succeeds at the moment when a recorded state change shows it.
		r.successImplied[kind] = true
	case requestsRecorded: // The timing varies, so derive general rules from the recorded requests and replies.
		r.answers = append(r.answers, t.learnRules(kind)...)
	default: // The recording shows too little to time the answers or to derive rules.
		assumeSuccess()
	}
}

// hasRules reports whether the script says how requests of a kind are answered.
func (t *Timeline) hasRules(kind string) bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool {
		return e.Answer != nil && e.Answer.covers(kind)
	})
}

// inferInspectReplies returns the reply rule for the router's inspect requests, which ask an SDK whether it still
// listens. Those replies are not recorded, so it assumes an immediate yes, unless the router's logged reason for
// deleting a terminator shows that the SDK said no or did not answer.
func (t *Timeline) inferInspectReplies() []Answer {
	answer := Answer{To: toInspect, With: withOK}
	const notAsked = -1.0
	asked := notAsked // time of the first inspect request since the latest bind
	for i := range t.Events {
		e := &t.Events[i]
		switch {
		case e.Event == action && e.What == "bind":
			asked = notAsked
		case e.isInspectRequest() && asked == notAsked:
			asked = e.Ms
		case e.hasReason(model.WhyNotListening) && asked != notAsked:
			answer.With, answer.RoundTrip = withFailed, e.Ms-asked
			return []Answer{answer}
		case e.hasReason(model.WhyNoAnswer):
			answer.With = withNothing
			return []Answer{answer}
		}
	}
	return []Answer{answer}
}

// usesHeartbeats reports whether the router sent heartbeats. They were off in most scripts. A channel that was closed
// although no action closed it was closed for its silence.
func (t *Timeline) usesHeartbeats() bool {
	for i := range t.Events {
		e := &t.Events[i]
		if e.Event == "ctrl-event" && e.What == "closed" && !t.hasAt(e.Ms, action, "disconnect") {
			return true
		}
	}
	return t.has("heartbeat") || t.has("heartbeat-close") || t.has(action, "latency") || t.has(action, "ignore-heartbeats")
}

// limiterDefaultMinWindow is the least window of OpenZiti's limiter by default. The configuration of routers sets
// it to 1 (loadCtrlRateLimiterConfig in router/env/config.go, 804f55abb).
const limiterDefaultMinWindow = 5

// smallestWindow returns the least window of the limiter that was recorded, 0 if no window was.
func (t *Timeline) smallestWindow() (least int) {
	for i := range t.Events {
		if e := &t.Events[i]; e.Event == "limiter-window" && (least == 0 || e.Count < least) {
			least = e.Count
		}
	}
	return least
}
