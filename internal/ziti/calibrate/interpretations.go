package calibrate

import (
	"slices"

	"gyre/model"
)

// reading is how a timeline is understood where it leaves something open.
type reading struct {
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

// readings lists how a timeline may be understood, the most likely first.
func (t *Timeline) readings(s suite) []reading {
	first := reading{implied: map[string]bool{}, others: map[string]Answer{}, assumed: map[string]bool{},
		refuses: t.has("dial-failed")}
	for _, kind := range []string{toCreate, toRemove} {
		t.answered(kind, s, &first)
	}
	first.answers = append(first.answers, t.inspected()...)
	list := []reading{first}
	also := func(if_ bool, change func(r *reading)) {
		if !if_ {
			return
		}
		for _, r := range slices.Clone(list) {
			change(&r)
			list = append(list, r)
		}
	}
	also(!first.refuses && t.has(action, "regain", "answer-again"), func(r *reading) { r.refuses = true })
	also(s.created || t.Determinism == varies && t.has(removeSent), func(r *reading) { r.lateWorker = true })
	also(true, func(r *reading) { r.lateActions = true })
	also(!slices.Equal(t.order(false), t.order(true)), func(r *reading) { r.inTurn = true })
	also(len(t.terms(true)) > len(t.terms(false)), func(r *reading) { r.unnamed = true })
	return list
}

// answered finds out how requests of a kind were answered. If a recording has some, or shows that they succeeded, those
// without a reply got none. Otherwise all succeed.
func (t *Timeline) answered(kind string, s suite, r *reading) {
	succeeded := slices.ContainsFunc(t.Events, func(e Event) bool { return e.succeeded() == kind })
	told := t.has(kind+"-sent") || t.has(kind+"-reply")
	switch {
	case t.rules(kind):
	case s.created && kind == toRemove && t.Determinism == exact && !t.replies(): // no state shows how it went
	case t.Determinism == exact && (told || succeeded), t.Determinism == aggregate && succeeded && !t.has(kind+"-reply"):
		r.implied[kind] = true
		return
	case told:
		r.answers = append(r.answers, t.learned(kind)...)
		return
	}
	r.answers, r.assumed[kind] = append(r.answers, Answer{To: kind, With: withOK, RoundTrip: roundTrip}), true
}

// rules reports whether the script says how requests of a kind are answered.
func (t *Timeline) rules(kind string) bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool {
		return e.Answer != nil && (e.Answer.To == kind || e.Answer.To == "" && kind != toInspect)
	})
}

// inspected returns how the SDK answers the question whether it listens, as far as the recording shows it: the router
// has noted an answer that it does not, or has asked again.
func (t *Timeline) inspected() []Answer {
	answer := Answer{To: toInspect, With: withOK}
	asked := -1.0 // when the newest bind was asked about first
	for i := range t.Events {
		e := &t.Events[i]
		switch {
		case e.Event == action && e.What == "bind":
			asked = -1
		case e.Event == "to-sdk" && e.What == "ConnInspectRequest" && asked < 0:
			asked = e.Ms
		case reason(e.Why, 0) == reason("", model.WhyNotListening) && asked >= 0:
			answer.With, answer.RoundTrip = withFailed, e.Ms-asked
			return []Answer{answer}
		case reason(e.Why, 0) == reason("", model.WhyNoAnswer):
			answer.With = withNothing
			return []Answer{answer}
		}
	}
	return []Answer{answer}
}

// beats reports whether the router sent heartbeats. They were off in most scripts. A channel that was closed although
// no action closed it was closed for its silence.
func (t *Timeline) beats() bool {
	for i := range t.Events {
		e := &t.Events[i]
		if e.Event == "ctrl-event" && e.What == "closed" && !t.at(e.Ms, action, "disconnect") {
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
