package calibrate

import (
	"maps"
	"math"
	"slices"
	"strings"

	"gyre/sim"
)

// This file finds out how requests were answered if a recording has no replies to them, but shows their effects. It
// takes nothing for true that does not explain every recorded event to the millisecond.

// searchReplies searches greedily for replies that explain a recording which lacks them. For each kind of request
// it tries the candidates, and goes on from the one whose first difference comes latest. It returns the first
// result that agrees, or else that of the initial interpretation.
func searchReplies(t *Timeline, run func(r interpretation) (Result, *replayer, error),
	best interpretation) (Result, error) {
	base, p, err := run(best)
	if err != nil || p.failedAction >= 0 {
		return base, err
	}
	result := base
	for _, kind := range []string{toInspect, toCreate, toRemove, toCreate} { // a remove may have come before the creates
		if t.has(kind+"-reply") || t.hasRules(kind) || kind != toInspect && len(p.requests[kind]) == 0 {
			continue
		}
		from, candidates := best, t.inspectCandidates()
		if kind != toInspect {
			candidates = t.replyCandidates(kind, p.requests[kind][0].at)
			if t.Determinism == varies { // each is run under many seeds
				candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return len(c) > 1 || c[0].With != withOK })
				candidates = candidates[:min(len(candidates), chanceMax)]
			}
		}
		for _, with := range candidates {
			how := from
			with.applyTo(&how, kind)
			r, _, err := run(how)
			if err != nil || r.Verdict == Agreed {
				return r, err
			}
			if r.firstDifferenceMs() > result.firstDifferenceMs() {
				result, best = r, how
			}
		}
	}
	return base, nil
}

// chanceMax is how many answers are tried if a recording depends on chance.
const chanceMax = 4

// firstDifferenceMs is when model and recording part.
func (r *Result) firstDifferenceMs() float64 {
	if first, _ := r.First(); first != nil {
		return first.Ms
	}
	return math.Inf(1)
}

// candidate is one way in which all requests of a kind may have been answered.
type candidate []Answer

// applyTo makes r answer requests of a kind as the candidate says. If successes are implied by recorded states, a
// single rule applies only to the other requests. It copies what it changes, because interpretations share their
// maps and slices.
func (c candidate) applyTo(r *interpretation, kind string) {
	if r.implied[kind] && len(c) == 1 {
		r.others = maps.Clone(r.others)
		r.others[kind] = c[0]
		return
	}
	if r.implied[kind] {
		r.implied, r.others = maps.Clone(r.implied), maps.Clone(r.others)
		delete(r.implied, kind)
		delete(r.others, kind)
	}
	r.answers = slices.DeleteFunc(slices.Clone(r.answers), func(a Answer) bool { return a.To == kind })
	r.answers, r.assumed = append(r.answers, c...), nil
}

// inspectCandidates lists the likely answers to the question whether an SDK listens: none, or a late one, after which
// the router did something.
func (t *Timeline) inspectCandidates() (list []candidate) {
	asked := math.Inf(1)
	for i := range t.Events {
		e := &t.Events[i]
		switch {
		case e.Event == "to-sdk" && e.What == "ConnInspectRequest" && len(list) == 0:
			asked = e.Ms
			list = append(list, candidate{{To: toInspect, With: withNothing}})
		case e.Ms > asked && e.Event != action && len(list) < 4:
			list = append(list, candidate{{To: toInspect, With: withOK, RoundTrip: e.Ms - asked}})
		}
	}
	return list
}

// longestQueue is how many requests a controller lets wait at most before it refuses others.
const longestQueue = 32

// replyCandidates lists plausible ways in which requests of a kind, the first sent at from, were answered: not at
// all, all alike, failing at first and then succeeding, or one at a time from a queue with or without a bound.
// Each is tried with the round trips of guessRoundTrips.
func (t *Timeline) replyCandidates(kind string, from sim.Time) []candidate {
	list := []candidate{{{To: kind, With: withNothing}}}
	trips := t.guessRoundTrips(kind, from)
	for i, took := range trips {
		for _, with := range []string{withBusy, withFailed, withOK, withStartOver} {
			if with != withStartOver || t.has("to-sdk", "StateClosed") {
				list = append(list, candidate{{To: kind, With: with, RoundTrip: took}})
			}
		}
		list = append(list, candidate{{To: kind, With: withOK, RoundTrip: took},
			{To: kind, With: withBusy, RoundTrip: took, Until: t.lastShrink()}})
		if i > 2 {
			continue
		}
		for _, first := range t.initialFailureRules(kind, took) {
			list = append(list, candidate{{To: kind, With: withOK, RoundTrip: took}, first})
		}
		queue := Answer{To: kind, With: withOK, RoundTrip: took, Queue: true}
		list = append(list, candidate{queue})
		for n := range longestQueue {
			list = append(list, candidate{queue, {To: kind, With: withBusy, RoundTrip: took, Over: n + 1}})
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

// shortestResend returns how soon a request about the same terminators was sent again, in milliseconds; 0 if none was.
// Some routers do that as soon as it is refused.
func (t *Timeline) shortestResend(kind string) (soonest float64) {
	sent := map[string]float64{}
	for i := range t.Events {
		e := &t.Events[i]
		if e.Event != kind+"-sent" {
			continue
		}
		if ms, before := sent[e.Term]; before && (soonest == 0 || e.Ms-ms < soonest) {
			soonest = e.Ms - ms
		}
		sent[e.Term] = e.Ms
	}
	return soonest
}

// initialFailureRules lists how the first requests may have failed, if the recording shows how many did: each failed
// remove was recorded, an unanswered create holds a slot of the limiter until it expires, and some refusals shrink the
// window.
func (t *Timeline) initialFailureRules(kind string, took float64) (list []Answer) {
	add := func(n int, answers ...string) {
		for _, with := range answers {
			if n > 0 {
				list = append(list, Answer{To: kind, With: with, RoundTrip: took, First: n})
			}
		}
	}
	if kind == toRemove {
		failed := t.count("remove-failed")
		add(failed, withBusy, withFailed, withNothing)
		for n := range min(failed, removesMax) { // one request may be about several terminators
			add(n, withBusy, withFailed, withNothing)
		}
		return list
	}
	add(t.count("limiter-expired"), withNothing)
	if shrinks := t.count("limiter-window"); shrinks > 0 {
		for n := range windowStep {
			add(shrinks*windowStep+n, withBusy)
		}
	}
	return list
}

// guessRoundTrips returns plausible round trips, in milliseconds, for requests that began at from: the greatest
// common divisor of the times of all their effects, the time of the first effect, the shortest resend, and
// fractions of the divisor, since not every refusal has a visible effect.
func (t *Timeline) guessRoundTrips(kind string, from sim.Time) (trips []float64) {
	gcd, first := int64(0), int64(0)
	for i := range t.Events {
		e := &t.Events[i]
		effect := e.succeeded() == kind || strings.HasPrefix(e.Event, kind) ||
			kind == toCreate && e.Event == "to-sdk" && e.What != "ConnInspectRequest" ||
			e.Event == "limiter-window" && !t.hasAt(e.Ms, "limiter-expired", "")
		if ms := int64(e.Ms) - from.Milliseconds(); effect && ms > 0 {
			if first == 0 {
				first = ms
			}
			for ms > 0 { // Euclid's algorithm
				gcd, ms = ms, gcd%ms
			}
		}
	}
	trips = []float64{float64(gcd), float64(first), t.shortestResend(kind)}
	for n := int64(2); n <= windowStep; n++ {
		if gcd%n == 0 {
			trips = append(trips, float64(gcd/n))
		}
	}
	trips = slices.DeleteFunc(trips, func(ms float64) bool { return ms < tripMin })
	if len(trips) == 0 {
		return []float64{roundTrip}
	}
	return trips
}
