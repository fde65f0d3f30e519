package calibrate

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// An outcome is the result of checking one recorded event. The zero value means that the replay did not reach it.
type outcome struct {
	verdict Verdict
	have    string // what the model did instead, if it differs
	why     string // why the event was not checked, if it was not
}

var agreed = outcome{verdict: Agreed}

func differed(have string) outcome { return outcome{verdict: Differed, have: have} }
func unchecked(why string) outcome { return outcome{verdict: NotJudged, why: why} }

// kinds lists the kinds of the recorded events in order of their names.
func (t *Timeline) kinds() []string {
	var kinds []string
	for i := range t.Events {
		if !t.Events[i].inferred {
			kinds = append(kinds, t.Events[i].Event)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func (t *Timeline) count(kind string) (n int) {
	for i := range t.Events {
		if t.Events[i].Event == kind && !t.Events[i].inferred {
			n++
		}
	}
	return n
}

// hostsMany reports whether a script hosts many services at once.
func (t *Timeline) hostsMany() bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool {
		return (e.What == "host" || e.What == "bind") && e.Count > 1
	})
}

// omitsKind reports whether the recording, which has no event of the given kind, may simply not have logged them. If
// so, it is no difference when the model produces such events. For most kinds, the sign of that is another recorded
// event that cannot happen without one of this kind.
func (t *Timeline) omitsKind(kind string) bool {
	hasAction := func(names ...string) bool {
		return slices.ContainsFunc(t.Events, func(e Event) bool {
			return e.Event == action && slices.Contains(names, e.What)
		})
	}
	// showsSuccess reports whether a change of state shows that a request of a kind (toCreate or toRemove) succeeded.
	showsSuccess := func(request string) bool {
		return slices.ContainsFunc(t.Events, func(e Event) bool {
			return e.Event == state && (e.What == request || e.succeededRequest() == request)
		})
	}
	// A recording of many services, or one without any request or reply, shows only selected events.
	hasRequests := t.has(createSent) || t.has(removeSent) || t.hasReplies()
	if t.hostsMany() || !hasRequests {
		return true
	}
	switch kind {
	case state, "remove-failed": // These go with requests, which the recording has, so their absence proves nothing.
		return true
	case "limiter-expired": // The rate limiter must have given up on a request if its reply did not come.
		replies, requests := t.count("create-reply")+t.count("remove-reply"), t.count(createSent)+t.count(removeSent)
		return replies < requests || hasAction("lose", "disconnect", "silence")
	case createSent: // a create succeeded, but no reply to one was recorded
		return !t.has("create-reply") && showsSuccess(toCreate)
	case removeSent: // likewise for a remove
		return !t.has("remove-reply") && showsSuccess(toRemove)
	case "to-sdk": // the router tells the SDK that a create succeeded
		return showsSuccess(toCreate)
	case "ctrl-event": // the end of a connection is reported within the router
		return hasAction("lose", "disconnect")
	case "reestablish-begin": // a new leader makes the router re-create its terminators
		return hasAction("lead")
	}
	return false
}

// compareAllKinds compares the model's events with the recorded ones, and returns a tally for each kind of event,
// sorted by name. It covers each kind that was recorded, and each that only the model produced although the recording
// would have shown it. runs has the ranges of the model's results over many seeds, if the recording is
// nondeterministic.
func (p *replayer) compareAllKinds(runs *modelRanges) (all []Kind) {
	recorded := p.timeline.kinds()
	kinds := slices.Clone(recorded)
	for i := range p.modelEvents {
		kind := p.modelEvents[i].Event
		if slices.Contains(kinds, kind) {
			continue
		}
		if slices.Contains(p.suite.alwaysRecorded, kind) && !p.timeline.omitsKind(kind) {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	for _, kind := range kinds {
		k := Kind{Event: kind, Recorded: p.timeline.count(kind)}
		p.compareKind(&k, runs)
		all = append(all, k)
	}
	return all
}

// compareKind compares the recorded events of kind k.Event with those of the model, and stores the tally in k. The
// method depends on how repeatable the recording is: event by event, by counts per millisecond, or against runs,
// the ranges that the model produced over many seeds.
func (p *replayer) compareKind(k *Kind, runs *modelRanges) {
	switch {
	// These kinds were already checked one by one during the replay.
	case slices.Contains([]string{action, "create-reply", "remove-reply", "validate-sent", "validate-reply", "inspect",
		"sample", "summary", "note"}, k.Event):
		p.collectOutcomes(k, runs)
	// Every known kind has a phrase for reports.
	case eventPhrases[k.Event] == "":
		k.addUnchecked(k.Recorded, fmt.Sprintf("unknown event kind %q", k.Event))
	case p.timeline.Determinism == exact:
		p.compareExact(k)
	case p.scriptFailed():
		k.addUnchecked(k.Recorded, p.afterFailureReason())
	case p.timeline.Determinism == aggregate:
		p.compareCountsPerMs(k)
	default:
		p.compareWithRanges(k, runs)
	}
}

func (p *replayer) afterFailureReason() string {
	return fmt.Sprintf("after an action that cannot be replayed (%s)", p.failure)
}

// collectOutcomes tallies in k how many recorded events of kind k.Event agreed with the model, differed or could not be
// checked. It is for the kinds that were checked one by one during the replay. runs has what the model did with other
// seeds, if the recording is nondeterministic.
func (p *replayer) collectOutcomes(k *Kind, runs *modelRanges) {
	for i := range p.timeline.Events {
		e := &p.timeline.Events[i]
		if e.Event != k.Event || e.inferred {
			continue
		}
		result, wasChecked := p.outcomes[i]
		// In a nondeterministic recording, internal values only have to fit some seed of the model.
		mayFitOtherSeed := p.timeline.Determinism == varies && e.Internals != nil
		if result.verdict == Differed && mayFitOtherSeed {
			result = runs.compareInternals(i, e)
		}
		switch reason, skipped := p.whyUnchecked(i, wasChecked); {
		case skipped:
			k.addUnchecked(1, reason)
		case result.verdict == Agreed:
			k.Agreed++
		case result.verdict == NotJudged:
			k.addUnchecked(1, result.why)
		default:
			k.addDifference(Difference{e.Ms, e.describeObservation(), result.have, e.Line})
		}
	}
}

// whyUnchecked reports whether the replay has no usable outcome for recorded event i, and why. wasChecked says whether
// it has stored an outcome at all. Once an action of the script cannot be replayed, no later outcome counts.
func (p *replayer) whyUnchecked(i int, wasChecked bool) (reason string, skipped bool) {
	switch e := &p.timeline.Events[i]; {
	case i == p.failedAction:
		return p.failure, true
	case p.scriptFailed() && (i > p.failedAction || !wasChecked):
		return p.afterFailureReason(), true
	case e.notUnderstood != "":
		return e.notUnderstood, true
	case !wasChecked: // It is a reply in a recording whose timing varies, so it was not delivered as recorded.
		return timesAreChance, true
	}
	return "", false
}

// describeObservation renders a recorded event that is not an act of the router, such as an inspected value, for
// the report of a difference.
func (e *Event) describeObservation() string {
	parts := []string{e.Term, e.What}
	for _, name := range slices.Sorted(maps.Keys(e.Internals)) {
		parts = append(parts, fmt.Sprintf("%s=%v", name, e.Internals[name]))
	}
	if text := strings.Join(strings.Fields(strings.Join(parts, " ")), " "); text != "" {
		return text
	}
	return e.Detail
}

// matches compares the fields that both events have.
func matches(want, have *Event) bool {
	text := func(a, b string) bool { return a == "" || b == "" || a == b }
	number := func(a, b int) bool { return a == 0 || b == 0 || a == b }
	return text(want.Term, have.Term) && text(want.What, have.What) && text(canonicalReason(want.Why, 0), have.Why) &&
		number(want.Controller, have.Controller) && number(want.Count, have.Count)
}

// compareExact compares a deterministic recording with the model for the events of kind k.Event, and stores the tally
// in k. It pairs each recorded event with an equal event of the model in the same millisecond, in any order. What is
// left on either side is a difference, except for events of the model in the last millisecond, which the recording may
// have cut off. If an action of the script could not be replayed, the events from then on count as unchecked.
func (p *replayer) compareExact(k *Kind) {
	stopMs := int64(math.MaxInt64) // from when nothing is compared
	if p.scriptFailed() {
		stopMs = int64(p.timeline.Events[p.failedAction].Ms)
	}
	var recorded, modeled []*Event
	for i := range p.timeline.Events {
		switch e := &p.timeline.Events[i]; {
		case e.Event != k.Event: // another kind
		case int64(e.Ms) >= stopMs:
			k.addUnchecked(1, p.afterFailureReason())
		case e.notUnderstood != "":
			k.addUnchecked(1, e.notUnderstood)
		default:
			recorded = append(recorded, e)
		}
	}
	for i := range p.modelEvents {
		if e := &p.modelEvents[i]; e.Event == k.Event && int64(e.Ms) < stopMs {
			modeled = append(modeled, e)
		}
	}

	recorded, modeled = k.matchEvents(recorded, modeled)
	inLastMs := func(e *Event) bool { return int64(e.Ms) == p.timeline.end() }
	modeled = slices.DeleteFunc(modeled, inLastMs)
	k.addUnmatched(recorded, modeled)
}

// matchEvents pairs recorded events with equal events of the model in the same millisecond, and counts each pair as
// agreed. It returns the events that are left on each side, and overwrites modeled.
func (k *Kind) matchEvents(recorded, modeled []*Event) (onlyRecorded, onlyModeled []*Event) {
	for _, want := range recorded {
		isCounterpart := func(have *Event) bool { return int64(have.Ms) == int64(want.Ms) && matches(want, have) }
		if i := slices.IndexFunc(modeled, isCounterpart); i >= 0 {
			modeled = slices.Delete(modeled, i, i+1)
			k.Agreed++
		} else {
			onlyRecorded = append(onlyRecorded, want)
		}
	}
	return onlyRecorded, modeled
}

// addUnmatched records the events that only the recording or only the model has as differences. Each difference shows
// the next event of either side, or "nothing" if that side has no more.
func (k *Kind) addUnmatched(recorded, modeled []*Event) {
	for i := range max(len(recorded), len(modeled)) {
		d := Difference{Recorded: "nothing", Model: "nothing"}
		if i < len(modeled) {
			d.Ms, d.Model = modeled[i].Ms, modeled[i].String()
		}
		if i < len(recorded) {
			d.Ms, d.Recorded, d.Line = recorded[i].Ms, recorded[i].String(), recorded[i].Line
		}
		k.addDifference(d)
	}
}

// compareCountsPerMs checks that the model has as many events of kind k.Event as the recording in every millisecond,
// whatever their fields, and stores the tally in k. Extra events of the model in the last millisecond are ignored.
func (p *replayer) compareCountsPerMs(k *Kind) {
	k.How = "as many in every millisecond"
	unmatched := map[int64]int{}
	for i := range p.modelEvents {
		if p.modelEvents[i].Event == k.Event {
			unmatched[int64(p.modelEvents[i].Ms)]++
		}
	}
	for i := range p.timeline.Events {
		e := &p.timeline.Events[i]
		switch ms := int64(e.Ms); {
		case e.Event != k.Event: // another kind
		case unmatched[ms] == 0:
			k.addDifference(Difference{e.Ms, e.String(), "fewer in this millisecond", e.Line})
		default:
			unmatched[ms]--
			k.Agreed++
		}
	}
	// What remains in unmatched are events that only the model has. The recording may end within its last millisecond.
	delete(unmatched, p.timeline.end())
	for ms, n := range unmatched {
		for range n {
			k.addDifference(Difference{float64(ms), "fewer in this millisecond", "more", 0})
		}
	}
}
