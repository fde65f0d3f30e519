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

// supposed tries the likely answers to the requests of a kind. It goes on from those under which the model stays with
// the recording for the longest.
func supposed(t *Timeline, play func(r reading) (Result, *player, error), best reading) (Result, error) {
	base, p, err := play(best)
	if err != nil || p.stuck >= 0 {
		return base, err
	}
	result := base
	for _, kind := range []string{toInspect, toCreate, toRemove, toCreate} { // a remove may have come before the creates
		if t.has(kind+"-reply") || t.rules(kind) || kind != toInspect && len(p.requests[kind]) == 0 {
			continue
		}
		from, candidates := best, t.inspections()
		if kind != toInspect {
			candidates = t.candidates(kind, p.requests[kind][0].at)
			if t.Determinism == varies { // each is played under many seeds
				candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return len(c) > 1 || c[0].With != withOK })
				candidates = candidates[:min(len(candidates), chanceMax)]
			}
		}
		for _, with := range candidates {
			how := from
			with.change(&how, kind)
			r, _, err := play(how)
			if err != nil || r.Verdict == Agreed {
				return r, err
			}
			if r.differsAt() > result.differsAt() {
				result, best = r, how
			}
		}
	}
	return base, nil
}

// chanceMax is how many answers are tried if a recording depends on chance.
const chanceMax = 4

// differsAt is when model and recording part.
func (r *Result) differsAt() float64 {
	if first, _ := r.First(); first != nil {
		return first.Ms
	}
	return math.Inf(1)
}

// candidate is one way in which all requests of a kind may have been answered.
type candidate []Answer

func (c candidate) change(r *reading, kind string) {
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

// inspections lists the likely answers to the question whether an SDK listens: none, or a late one, after which the
// router did something.
func (t *Timeline) inspections() (list []candidate) {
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

// candidates lists the likely answers to requests that began at some time: none, or all alike after the same round
// trip, or one at a time, with or without a bound.
func (t *Timeline) candidates(kind string, from sim.Time) []candidate {
	list := []candidate{{{To: kind, With: withNothing}}}
	trips := t.trips(kind, from)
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
		for _, first := range t.refused(kind, took) {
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

// again returns how soon a request about the same terminators was sent again, in milliseconds; 0 if none was. Some
// routers do that as soon as it is refused.
func (t *Timeline) again(kind string) (soonest float64) {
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

// refused lists how the first requests may have failed, if the recording shows how many did: each failed remove was
// recorded, an unanswered create holds a slot of the limiter until it expires, and some refusals shrink the window.
func (t *Timeline) refused(kind string, took float64) (list []Answer) {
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

// trips returns the round trips that answers may have had, counted from the first request: the greatest number of
// milliseconds of which all effects are multiples, how long the first effect took, and parts of the former, since not
// every refusal has an effect.
func (t *Timeline) trips(kind string, from sim.Time) (trips []float64) {
	all, first := int64(0), int64(0)
	for i := range t.Events {
		e := &t.Events[i]
		effect := e.succeeded() == kind || strings.HasPrefix(e.Event, kind) ||
			kind == toCreate && e.Event == "to-sdk" && e.What != "ConnInspectRequest" ||
			e.Event == "limiter-window" && !t.at(e.Ms, "limiter-expired", "")
		if ms := int64(e.Ms) - from.Milliseconds(); effect && ms > 0 {
			if first == 0 {
				first = ms
			}
			for all, ms = ms, all; ms > 0; {
				all, ms = ms, all%ms
			}
		}
	}
	trips = []float64{float64(all), float64(first), t.again(kind)}
	for n := int64(2); n <= windowStep; n++ {
		if all%n == 0 {
			trips = append(trips, float64(all/n))
		}
	}
	trips = slices.DeleteFunc(trips, func(ms float64) bool { return ms < tripMin })
	if len(trips) == 0 {
		return []float64{roundTrip}
	}
	return trips
}
