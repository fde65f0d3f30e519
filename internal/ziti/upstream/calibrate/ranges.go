package calibrate

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/sim"
)

// A nondeterministic timeline is replayed with rangeSeedsMin to rangeSeedsMax seeds. Above the minimum, sampling stops
// when the model has simulated rangeEventBudget events.
const (
	rangeSeedsMax    = 100
	rangeSeedsMin    = 12
	rangeEventBudget = 2_000_000
)

// valueRange is the range of a statistic over the model's runs.
type valueRange struct{ low, high float64 }

func (s *valueRange) include(x float64) { s.low, s.high = min(s.low, x), max(s.high, x) }

// allows reports whether x is in the range, widened on both sides by room, a quarter of its width, or 1, whichever
// is most. The margin covers values that the sampled seeds missed.
func (s *valueRange) allows(x, room float64) bool {
	room = max(1, room, (s.high-s.low)/4)
	return x >= s.low-room && x <= s.high+room
}

// eventStats are what is compared of the events of a kind whose times are chance. Times are in milliseconds.
type eventStats map[string]float64

const (
	statCount   = "events"
	statPeak    = "most in one ms"
	statFirstMs = "first ms"
	statLastMs  = "last ms"
)

// pausesMax is how many pauses between events are compared one by one.
const pausesMax = 32

// measureEvents computes the statistics of the events of a kind before a given millisecond: their number, the most
// in one millisecond, the first and last time, and the first pausesMax gaps between them.
func measureEvents(events []Event, kind string, before int64) eventStats {
	stats := eventStats{statCount: 0, statPeak: 0}
	previousMs := math.NaN() // the time of the previous event of the kind, if any
	countInMs := 0.0         // the events so far in the current millisecond
	for i := range events {
		ms := events[i].Ms
		if events[i].Event != kind || int64(ms) >= before {
			continue
		}
		if earlier := int(stats[statCount]); earlier == 0 {
			stats[statFirstMs] = ms
		} else if earlier <= pausesMax {
			stats[fmt.Sprint("pause ", earlier)] = ms - previousMs
		}
		if startsNewMs := int64(ms) != int64(previousMs); startsNewMs {
			countInMs = 0
		}
		countInMs++
		stats[statCount]++
		stats[statPeak] = max(stats[statPeak], countInMs)
		stats[statLastMs], previousMs = ms, ms
	}
	return stats
}

// modelRanges holds the range of each statistic and internal value over many runs of the model.
type modelRanges struct {
	seeds        int
	kinds        map[string]map[string]*valueRange
	observations map[int]map[string][]any // what was seen inside, by index of the event and name
}

// sampleSeeds replays a nondeterministic recording with many seeds, and collects the range of each statistic of the
// model's events, and the internal values that were observed. The end of a recording is imprecise, so each run is
// measured without and with the last millisecond and, if the recording has no clear end, again a minute later.
func sampleSeeds(t *Timeline, newReplay func(seed sim.Seed) *replayer) *modelRanges {
	runs := &modelRanges{kinds: map[string]map[string]*valueRange{}, observations: map[int]map[string][]any{}}
	simulatedEvents := 0
	withinBudget := func() bool { return runs.seeds < rangeSeedsMax && simulatedEvents < rangeEventBudget }
	for ; runs.seeds < rangeSeedsMin || withinBudget(); runs.seeds++ {
		p := newReplay(sim.Seed(runs.seeds))
		p.replayToEnd()
		runs.addRun(p, t.end())       // without the last millisecond
		runs.addRun(p, math.MaxInt64) // all events
		if t.openEnded() {
			p.runUntil(p.now.Add(openEnd))
			runs.addRun(p, math.MaxInt64)
		}
		simulatedEvents += p.scheduled
		for i, observations := range p.observations {
			if runs.observations[i] == nil {
				runs.observations[i] = map[string][]any{}
			}
			for _, seen := range observations {
				runs.observations[i][seen.name] = append(runs.observations[i][seen.name], seen.value)
			}
		}
	}
	return runs
}

// openEnd is how much longer the model's runs last if a recording has no clear end.
const openEnd = sim.Minute

// openEnded reports whether the last event of a timeline is one that was seen. The recording ended some time after it,
// and what came by chance a little later in a run of the model belongs to it, too.
func (t *Timeline) openEnded() bool { return eventPhrases[t.Events[len(t.Events)-1].Event] != "" }

// addRun widens the ranges by the statistics of one run's events before a given millisecond.
func (runs *modelRanges) addRun(p *replayer, before int64) {
	for _, kind := range slices.Concat(p.timeline.kinds(), p.suite.alwaysRecorded) {
		if runs.kinds[kind] == nil {
			runs.kinds[kind] = map[string]*valueRange{}
		}
		for name, value := range measureEvents(p.modelEvents, kind, before) {
			if span := runs.kinds[kind][name]; span != nil {
				span.include(value)
			} else {
				runs.kinds[kind][name] = &valueRange{value, value}
			}
		}
	}
}

// compareWithRanges checks the events of kind k.Event in a nondeterministic recording, and stores the tally in k.
// Single events cannot be matched there, so it compares statistics, such as their number and the time of the first.
// Each must lie within the range that the model has over many seeds (runs), plus a margin. All events of the kind agree
// or differ together.
func (p *replayer) compareWithRanges(k *Kind, runs *modelRanges) {
	recorded, ranges := measureEvents(p.timeline.Events, k.Event, math.MaxInt64), runs.kinds[k.Event]
	var outOfRange, descriptions []string
	for _, name := range []string{statCount, statPeak, statFirstMs, statLastMs} {
		span := ranges[name]
		if value, measured := recorded[name]; measured && span != nil {
			descriptions = append(descriptions, fmt.Sprintf("%s %v (model %v..%v)", name, value, span.low, span.high))
			if !span.allows(value, p.marginForStat(name, ranges)) {
				outOfRange = append(outOfRange, fmt.Sprintf("%s %v..%v", name, span.low, span.high))
			}
		}
	}
	// The gaps between single events are checked too, except in a recording that hosts many services at once.
	if !p.timeline.hostsMany() {
		outOfRange = append(outOfRange, pausesOutOfRange(recorded, ranges)...)
	}

	k.How = strings.Join(descriptions, ", ")
	if len(outOfRange) == 0 {
		k.Agreed = k.Recorded
		return
	}
	k.Differed = max(1, k.Recorded) // It is a difference even if only the model has such events.
	k.First = &Difference{Ms: recorded[statFirstMs],
		Recorded: fmt.Sprintf("%s, most in one ms %v, from %v to %v ms",
			cli.Plural(int(recorded[statCount]), "event"), recorded[statPeak], recorded[statFirstMs], recorded[statLastMs]),
		Model: strings.Join(outOfRange, ", ") + " in " + cli.Plural(runs.seeds, "run")}
}

// marginForStat returns by how much a recorded statistic may lie outside the model's range, given the ranges of all
// statistics. For a count, that is a tenth of its maximum. For a time, it is a tenth of the whole duration.
func (p *replayer) marginForStat(name string, ranges map[string]*valueRange) float64 {
	if name == statCount || name == statPeak {
		return ranges[name].high / 10
	}
	margin := (ranges[statLastMs].high - ranges[statFirstMs].low) / 10
	// With many services the number of requests varies, and a few more may take another round trip. So allow at least
	// the longest round trip of the reply rules.
	if p.timeline.hostsMany() {
		for i := range p.answers {
			margin = max(margin, p.answers[i].RoundTrip)
		}
	}
	return margin
}

// pausesOutOfRange describes those of the first gaps between recorded events that lie outside the model's ranges. Gaps
// get no extra margin.
func pausesOutOfRange(recorded eventStats, ranges map[string]*valueRange) (outOfRange []string) {
	for n := 1; n <= pausesMax; n++ {
		name := fmt.Sprint("pause ", n)
		if span := ranges[name]; span != nil && recorded[name] > 0 && !span.allows(recorded[name], 0) {
			outOfRange = append(outOfRange, fmt.Sprintf("%s %v..%v ms, not %v", name, span.low, span.high, recorded[name]))
		}
	}
	return outOfRange
}

// compareInternals checks the values of the real router's internal state that event e, number i of the timeline,
// recorded. Each must equal the model's value in some run or, if it is a number, lie near the range of the model's
// values. A differing outcome lists the model's values.
func (runs *modelRanges) compareInternals(i int, e *Event) outcome {
	var mismatches []string
	for name, want := range e.Internals {
		span, same := valueRange{math.Inf(1), math.Inf(-1)}, false
		for _, value := range runs.observations[i][name] {
			same = same || equal(value, want)
			if n := number(value); !math.IsNaN(n) {
				span.include(n)
			}
		}
		switch {
		case same || span.allows(number(want), span.high/10): // it agrees, with a margin of a tenth
		case span.low > span.high: // the range is empty: the values are not numbers
			mismatches = append(mismatches, fmt.Sprintf("%s=%v", name, runs.observations[i][name][0]))
		case span.low == span.high:
			mismatches = append(mismatches, fmt.Sprintf("%s=%v", name, span.low))
		default:
			mismatches = append(mismatches, fmt.Sprintf("%s=%v..%v", name, span.low, span.high))
		}
	}
	if mismatches == nil {
		return agreed
	}
	slices.Sort(mismatches)
	return differed(strings.Join(mismatches, " ") + " in " + cli.Plural(runs.seeds, "run"))
}
