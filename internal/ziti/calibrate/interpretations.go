package calibrate

import (
	"slices"

	"gyre/model"
)

// interpretation is one way to fill in what a timeline leaves open.
type interpretation struct {
	answers []Answer          // of the controllers, until the script says otherwise
	implied map[string]bool   // kinds of requests that succeed when a state shows it
	others  map[string]Answer // how those requests are answered that no state shows
	assumed map[string]bool   // kinds of requests that succeed because nothing says otherwise
	// The first worker of the pool starts when the script has queued all jobs of an instant. It then finds the others
	// in the queue, and starts a second worker. Otherwise it starts with the first job. Both happen, as the goroutines
	// are scheduled; it matters if jobs last long.
	lateWorker bool
	// What the script does comes after everything else that is due in the same millisecond, such as a tick. Otherwise it
	// comes first. The order within a millisecond was not recorded, so after the first seed chance decides for each
	// action.
	lateActions bool
	// Dials to a controller that is away fail at once. Otherwise they stay unanswered.
	refuses bool
	// There were terminators that the recording does not name, before some that it does. Otherwise the first that it
	// names is the first that there was.
	unnamed bool
	// Controllers that connect in one millisecond do so in order of their numbers, and not in that of the file.
	inTurn bool
}

// interpretations lists the ways in which the timeline can be understood, the most likely first. It starts with
// the replies that the recording implies, and doubles the list for each open question that applies.
func (t *Timeline) interpretations(s suite) []interpretation {
	first := interpretation{implied: map[string]bool{}, others: map[string]Answer{}, assumed: map[string]bool{},
		refuses: t.has("dial-failed")}
	for _, kind := range []string{toCreate, toRemove} {
		t.inferReplyPolicy(kind, s, &first)
	}
	first.answers = append(first.answers, t.inferInspectReplies()...)
	list := []interpretation{first}
	also := func(applies bool, change func(r *interpretation)) {
		if !applies {
			return
		}
		for _, r := range slices.Clone(list) {
			change(&r)
			list = append(list, r)
		}
	}
	also(!first.refuses && t.has(action, "regain", "answer-again"), func(r *interpretation) { r.refuses = true })
	also(s.created || t.Determinism == varies && t.has(removeSent), func(r *interpretation) { r.lateWorker = true })
	also(true, func(r *interpretation) { r.lateActions = true })
	also(!slices.Equal(t.eventOrder(false), t.eventOrder(true)), func(r *interpretation) { r.inTurn = true })
	also(len(t.terminatorNames(true)) > len(t.terminatorNames(false)), func(r *interpretation) { r.unnamed = true })
	return list
}

// inferReplyPolicy decides how r answers requests of a kind. Rules in the script take precedence. In a
// deterministic recording a request succeeds when a change of state shows it; in another one with requests, rules
// are learned from them. If nothing is known, all requests are assumed to succeed.
func (t *Timeline) inferReplyPolicy(kind string, s suite, r *interpretation) {
	succeeded := slices.ContainsFunc(t.Events, func(e Event) bool { return e.succeeded() == kind })
	told := t.has(kind+"-sent") || t.has(kind+"-reply")
	switch {
	case t.hasRules(kind):
	case s.created && kind == toRemove && t.Determinism == exact && !t.replies(): // no state shows how it went
	case t.Determinism == exact && (told || succeeded), t.Determinism == aggregate && succeeded && !t.has(kind+"-reply"):
		r.implied[kind] = true
		return
	case told:
		r.answers = append(r.answers, t.learnRules(kind)...)
		return
	}
	r.answers, r.assumed[kind] = append(r.answers, Answer{To: kind, With: withOK, RoundTrip: roundTrip}), true
}

// hasRules reports whether the script says how requests of a kind are answered.
func (t *Timeline) hasRules(kind string) bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool {
		return e.Answer != nil && (e.Answer.To == kind || e.Answer.To == "" && kind != toInspect)
	})
}

// inferInspectReplies returns the rule by which the SDK answered the question whether it listens. The answer is an
// immediate yes, unless the router deleted a terminator because the SDK said no, or said nothing.
func (t *Timeline) inferInspectReplies() []Answer {
	answer := Answer{To: toInspect, With: withOK}
	asked := -1.0 // when the newest bind was asked about first
	for i := range t.Events {
		e := &t.Events[i]
		switch {
		case e.Event == action && e.What == "bind":
			asked = -1
		case e.Event == "to-sdk" && e.What == "ConnInspectRequest" && asked < 0:
			asked = e.Ms
		case canonicalReason(e.Why, 0) == canonicalReason("", model.WhyNotListening) && asked >= 0:
			answer.With, answer.RoundTrip = withFailed, e.Ms-asked
			return []Answer{answer}
		case canonicalReason(e.Why, 0) == canonicalReason("", model.WhyNoAnswer):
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

// limiterLeast is the least window of OpenZiti's limiter by default. The configuration of routers sets it to 1
// (loadCtrlRateLimiterConfig in router/env/config.go, 804f55abb).
const limiterLeast = 5

// leastWindow returns the least window of the limiter that was recorded, 0 if no window was.
func (t *Timeline) leastWindow() (least int) {
	for i := range t.Events {
		if e := &t.Events[i]; e.Event == "limiter-window" && (least == 0 || e.Count < least) {
			least = e.Count
		}
	}
	return least
}
