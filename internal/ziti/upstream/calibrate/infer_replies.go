package calibrate

import (
	"maps"
	"math"
	"slices"
	"strings"

	"gyre/sim"
)

// This file infers how requests were answered if a recording shows only the effects of the replies. A guess is accepted
// only if it explains every recorded event to the millisecond.

// searchReplies looks for the replies that make the model agree with a recording that shows only their effects. An
// interpretation is a set of guesses about what the recording leaves open; bestGuess is the one to start from, and run
// replays the timeline under a given one.
//
// The search is greedy. For one kind of request after another, it tries each plausible way of answering, and keeps the
// one with which the replay follows the recording longest. It returns the first result that agrees with the recording,
// or else the result of the starting interpretation.
func searchReplies(t *Timeline, run func(r interpretation) (Result, *replayer, error),
	bestGuess interpretation) (Result, error) {
	initial, replay, err := run(bestGuess)
	if err != nil || replay.scriptFailed() {
		return initial, err
	}
	bestResult := initial
	// Creates are tried twice, because the first difference may have been due to an earlier remove.
	for _, kind := range []string{toInspect, toCreate, toRemove, toCreate} {
		repliesKnown := t.has(kind+"-reply") || t.hasRules(kind)
		noneSent := kind != toInspect && len(replay.requests[kind]) == 0
		if repliesKnown || noneSent {
			continue
		}
		start := bestGuess // Each candidate is tried in the place of the previous one, and not on top of it.
		for _, rules := range t.candidatesToTry(kind, replay) {
			guess := start
			rules.applyTo(&guess, kind)
			r, _, err := run(guess)
			if err != nil || r.Verdict == Agreed {
				return r, err
			}
			if r.firstDifferenceMs() > bestResult.firstDifferenceMs() {
				bestResult, bestGuess = r, guess
			}
		}
	}
	return initial, nil
}

// candidatesToTry returns the plausible ways in which requests of a kind were answered. Unless the kind is toInspect,
// replay must have sent such a request.
func (t *Timeline) candidatesToTry(kind string, replay *replayer) []candidate {
	if kind == toInspect {
		return t.inspectCandidates()
	}
	candidates := t.replyCandidates(kind, replay.requests[kind][0].at)
	// If the real code's behavior varies, each candidate costs many seeds. Try only a few that consist of a single rule
	// and answer with success.
	if t.Determinism == varies {
		candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return len(c) > 1 || c[0].With != withOK })
		candidates = candidates[:min(len(candidates), variesCandidatesMax)]
	}
	return candidates
}

// variesCandidatesMax is how many answers are tried if a recording depends on chance.
const variesCandidatesMax = 4

// firstDifferenceMs returns when the model first differs from the recording, or infinity if it never does.
func (r *Result) firstDifferenceMs() float64 {
	if first, _ := r.FirstDifference(); first != nil {
		return first.Ms
	}
	return math.Inf(1)
}

// candidate is one way in which all requests of a kind may have been answered.
type candidate []Answer

// applyTo changes the guesses in r so that the simulated controllers answer requests of a kind by the rules in c.
//
// r may say that such a request succeeds whenever the recording shows its effect (successImplied). A single rule can
// complement that, as the answer to the remaining requests. In every other case c replaces what r says about the kind.
func (c candidate) applyTo(r *interpretation, kind string) {
	if r.successImplied[kind] && len(c) == 1 {
		r.setFallbackReply(kind, c[0])
	} else {
		r.replaceReplyRules(kind, c)
	}
}

// setFallbackReply sets the answer to those requests of a kind whose effect the recording does not show.
func (r *interpretation) setFallbackReply(kind string, reply Answer) {
	r.fallbackReply = maps.Clone(r.fallbackReply) // Copies of r share the map.
	r.fallbackReply[kind] = reply
}

// replaceReplyRules makes rules the only source of answers to requests of a kind. It clones maps and slices before a
// change, because copies of r share them.
func (r *interpretation) replaceReplyRules(kind string, rules []Answer) {
	if r.successImplied[kind] {
		r.successImplied, r.fallbackReply = maps.Clone(r.successImplied), maps.Clone(r.fallbackReply)
		delete(r.successImplied, kind)
		delete(r.fallbackReply, kind)
	}
	otherKinds := slices.DeleteFunc(slices.Clone(r.answers), func(a Answer) bool { return a.To == kind })
	r.answers = append(otherKinds, rules...)
	r.successAssumed = maps.Clone(r.successAssumed)
	delete(r.successAssumed, kind)
}

// inspectCandidates lists plausible ways in which the SDK answered the router's first inspect request, which asks
// whether the SDK still listens. Either it never answered, or it said yes at the time of one of the next three
// recorded events. The list is empty if no such request was recorded.
func (t *Timeline) inspectCandidates() (list []candidate) {
	const candidatesMax = 4 // no answer, and three times for a yes
	firstRequestMs := math.Inf(1)
	for i := range t.Events {
		e := &t.Events[i]
		switch {
		case e.isInspectRequest() && len(list) == 0:
			firstRequestMs = e.Ms
			list = append(list, candidate{{To: toInspect, With: withNothing}})
		case e.Ms > firstRequestMs && e.Event != action && len(list) < candidatesMax:
			list = append(list, candidate{{To: toInspect, With: withOK, RoundTrip: e.Ms - firstRequestMs}})
		}
	}
	return list
}

// longestQueue is how many requests a controller lets wait at most before it refuses others.
const longestQueue = 32

// replyCandidates lists plausible ways in which the recording's create or remove requests were answered: not at
// all, all alike, failing at first and then succeeding, or one at a time from a queue with or without a bound.
// Each way is combined with the round-trip times that guessRoundTrips proposes.
func (t *Timeline) replyCandidates(kind string, firstSentAt sim.Time) []candidate {
	list := []candidate{{{To: kind, With: withNothing}}}
	trips := t.guessRoundTrips(kind, firstSentAt)
	for i, tripMs := range trips {
		for _, with := range []string{withBusy, withFailed, withOK, withStartOver} {
			// "Start over" makes the router close the SDK's bind, so it is plausible only if that was recorded.
			if with != withStartOver || t.has("to-sdk", "StateClosed") {
				list = append(list, candidate{{To: kind, With: with, RoundTrip: tripMs}})
			}
		}
		// Busy until the rate limiter last shrank its window, and successful from then on.
		list = append(list, candidate{{To: kind, With: withOK, RoundTrip: tripMs},
			{To: kind, With: withBusy, RoundTrip: tripMs, Until: t.lastShrink()}})
		if i > 2 { // the many variants below are tried only with the three likeliest round trips
			continue
		}
		for _, first := range t.initialFailureRules(kind, tripMs) {
			list = append(list, candidate{{To: kind, With: withOK, RoundTrip: tripMs}, first})
		}
		queue := Answer{To: kind, With: withOK, RoundTrip: tripMs, Queue: true}
		list = append(list, candidate{queue})
		for n := range longestQueue {
			list = append(list, candidate{queue, {To: kind, With: withBusy, RoundTrip: tripMs, MinWaiting: n + 1}})
		}
	}
	return list
}

// tripMin is the shortest round trip, in milliseconds, that is tried.
const tripMin = 5

// lastShrink is when the limiter's window shrank last: until then, requests were refused.
func (t *Timeline) lastShrink() (ms float64) {
	for i := range t.Events {
		if t.Events[i].Event == "limiter-window" {
			ms = t.Events[i].Ms
		}
	}
	return ms
}

// windowStep is after how many refusals the limiter's window shrinks.
const windowStep = 10

// removesMax is how many failed removes are tried one by one.
const removesMax = 16

// shortestResend returns the shortest time, in milliseconds, between two recorded requests of a kind for the same
// terminators, or 0 if none was repeated. Some routers resend as soon as a request is refused, so this time is a
// good guess at the round trip.
func (t *Timeline) shortestResend(kind string) (shortest float64) {
	lastSentMs := map[string]float64{}
	for i := range t.Events {
		e := &t.Events[i]
		if e.Event != kind+"-sent" {
			continue
		}
		previousMs, isResend := lastSentMs[e.Term]
		gap := e.Ms - previousMs
		if isResend && (shortest == 0 || gap < shortest) {
			shortest = gap
		}
		lastSentMs[e.Term] = e.Ms
	}
	return shortest
}

// initialFailureRules returns candidate reply rules of the form "the first n requests fail". It estimates n from
// traces that failures leave in the recording: a failed remove is logged, an unanswered create makes a slot of the
// router's rate limiter expire, and every windowStep busy replies shrink the limiter's window.
func (t *Timeline) initialFailureRules(kind string, roundTripMs float64) (list []Answer) {
	// add proposes, for each of the answers, that the first n requests get it.
	add := func(n int, answers ...string) {
		for _, with := range answers {
			if n > 0 {
				list = append(list, Answer{To: kind, With: with, RoundTrip: roundTripMs, First: n})
			}
		}
	}
	if kind == toRemove {
		failed := t.count("remove-failed")
		add(failed, withBusy, withFailed, withNothing)
		// A failure is logged for each terminator, and one request may have several, so fewer requests may have failed.
		for n := range min(failed, removesMax) {
			add(n, withBusy, withFailed, withNothing)
		}
		return list
	}
	add(t.count("limiter-expired"), withNothing)
	if shrinks := t.count("limiter-window"); shrinks > 0 {
		// Up to windowStep-1 further busy replies would not have shrunk the window again.
		for n := range windowStep {
			add(shrinks*windowStep+n, withBusy)
		}
	}
	return list
}

// guessRoundTrips returns plausible round-trip times, in milliseconds, for requests of a kind whose replies were not
// recorded. The visible effects of replies tend to come at multiples of the round trip after the first request
// (firstSentAt). So the guesses are the greatest common divisor of the effects' delays, the delay of the first effect,
// and the shortest time until a request was sent again.
func (t *Timeline) guessRoundTrips(kind string, firstSentAt sim.Time) (trips []float64) {
	gcd, firstDelay := int64(0), int64(0)
	for i := range t.Events {
		e := &t.Events[i]
		if ms := int64(e.Ms) - firstSentAt.Milliseconds(); t.showsReply(e, kind) && ms > 0 {
			if firstDelay == 0 {
				firstDelay = ms
			}
			gcd = greatestCommonDivisor(gcd, ms)
		}
	}
	trips = []float64{float64(gcd), float64(firstDelay), t.shortestResend(kind)}
	// Perhaps only every nth reply has a visible effect. For example, it takes windowStep refusals to shrink the rate
	// limiter's window.
	for n := int64(2); n <= windowStep; n++ {
		if gcd%n == 0 {
			trips = append(trips, float64(gcd/n))
		}
	}
	trips = slices.DeleteFunc(trips, func(ms float64) bool { return ms < tripMin })
	if len(trips) == 0 {
		return []float64{defaultRoundTripMs}
	}
	return trips
}

func greatestCommonDivisor(a, b int64) int64 {
	for b > 0 {
		a, b = b, a%b
	}
	return a
}

// showsReply reports whether e may be the effect of a reply to a request of the given kind.
func (t *Timeline) showsReply(e *Event, kind string) bool {
	answersSDK := kind == toCreate && e.Event == "to-sdk" && !e.isInspectRequest()
	resizesWindow := e.Event == "limiter-window" && !t.hasAt(e.Ms, "limiter-expired", "")
	return e.succeededRequest() == kind || strings.HasPrefix(e.Event, kind) || answersSDK || resizesWindow
}
