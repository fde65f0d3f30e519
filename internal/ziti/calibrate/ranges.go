package calibrate

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gyre/sim"
)

// spreadSeeds is under how many seeds a timeline that depends on chance is replayed, and spreadMin under how many at
// least: a long one is replayed until the model has done spreadWork things.
const (
	spreadSeeds = 100
	spreadMin   = 12
	spreadWork  = 2_000_000
)

// span is where a figure lies in the model's runs.
type span struct{ low, high float64 }

func (s *span) take(x float64) { s.low, s.high = min(s.low, x), max(s.high, x) }

// allows leaves some room on either side for what the seeds do not show.
func (s *span) allows(x, room float64) bool {
	room = max(1, room, (s.high-s.low)/4)
	return x >= s.low-room && x <= s.high+room
}

// figures are what is compared of the events of a kind whose times are chance. Times are in milliseconds.
type figures map[string]float64

const (
	howMany = "events"
	peak    = "most in one ms"
	first   = "first ms"
	last    = "last ms"
)

// pausesMax is how many pauses between events are compared one by one. More events than that are a crowd.
const pausesMax = 32

// figuresOf measures the events of a kind that came before some millisecond.
func figuresOf(events []Event, kind string, before int64) figures {
	f, same, earlier := figures{howMany: 0, peak: 0}, 0.0, math.NaN()
	for i := range events {
		ms := events[i].Ms
		if events[i].Event != kind || int64(ms) >= before {
			continue
		}
		if n := int(f[howMany]); n == 0 {
			f[first] = ms
		} else if n <= pausesMax {
			f[fmt.Sprint("pause ", n)] = ms - earlier
		}
		if int64(ms) != int64(earlier) {
			same = 0
		}
		same++
		f[howMany]++
		f[peak] = max(f[peak], same)
		f[last], earlier = ms, ms
	}
	return f
}

// spreads is what the model's runs have shown.
type spreads struct {
	seeds int
	kinds map[string]map[string]*span
	looks map[int]map[string][]any // what was seen inside, by index of the event and name
}

// spread replays a timeline under many seeds.
func spread(t *Timeline, again func(seed sim.Seed) *player) *spreads {
	runs := &spreads{kinds: map[string]map[string]*span{}, looks: map[int]map[string][]any{}}
	for work := 0; runs.seeds < spreadMin || runs.seeds < spreadSeeds && work < spreadWork; runs.seeds++ {
		p := again(sim.Seed(runs.seeds))
		p.play()
		runs.take(p, t.end())
		runs.take(p, math.MaxInt64)
		if t.openEnded() {
			p.run(p.now.Add(openEnd))
			runs.take(p, math.MaxInt64)
		}
		work += p.seq
		for i, looks := range p.looks {
			if runs.looks[i] == nil {
				runs.looks[i] = map[string][]any{}
			}
			for _, l := range looks {
				runs.looks[i][l.name] = append(runs.looks[i][l.name], l.value)
			}
		}
	}
	return runs
}

// openEnd is how much longer the model's runs last if a recording has no clear end.
const openEnd = sim.Minute

// openEnded reports whether the last event of a timeline is one that was seen. The recording ended some time after it,
// and what came by chance a little later in a run of the model belongs to it, too.
func (t *Timeline) openEnded() bool { return plain[t.Events[len(t.Events)-1].Event] != "" }

// take measures what a run has done before a millisecond.
func (runs *spreads) take(p *player, before int64) {
	for _, kind := range slices.Concat(p.t.kinds(), p.suite.always) {
		if runs.kinds[kind] == nil {
			runs.kinds[kind] = map[string]*span{}
		}
		for name, x := range figuresOf(p.seen, kind, before) {
			if s := runs.kinds[kind][name]; s != nil {
				s.take(x)
			} else {
				runs.kinds[kind][name] = &span{x, x}
			}
		}
	}
}

// judgeSpread compares counts, bounds and phases with those of the model's runs: a recording is one draw of what is
// chance, and it agrees if the model draws the like.
func (p *player) judgeSpread(k *Kind, runs *spreads) {
	have, spans := figuresOf(p.t.Events, k.Event, math.MaxInt64), runs.kinds[k.Event]
	crowd := p.t.crowd()
	room := func(name string, s *span) float64 {
		switch {
		case name == howMany || name == peak:
			return s.high / 10
		case name != first && name != last:
			return 0
		}
		room := (spans[last].high - spans[first].low) / 10
		for i := range p.answers {
			if crowd { // a few requests more may take another round trip
				room = max(room, p.answers[i].RoundTrip)
			}
		}
		return room
	}
	var off, all []string
	for _, name := range []string{howMany, peak, first, last} {
		s := spans[name]
		if x, some := have[name]; some && s != nil {
			all = append(all, fmt.Sprintf("%s %v (model %v..%v)", name, x, s.low, s.high))
			if !s.allows(x, room(name, s)) {
				off = append(off, fmt.Sprintf("%s %v..%v", name, s.low, s.high))
			}
		}
	}
	for n := 1; n <= pausesMax && !crowd; n++ {
		name := fmt.Sprint("pause ", n)
		if s := spans[name]; s != nil && have[name] > 0 && !s.allows(have[name], 0) {
			off = append(off, fmt.Sprintf("%s %v..%v ms, not %v", name, s.low, s.high, have[name]))
		}
	}
	k.How = strings.Join(all, ", ")
	if len(off) == 0 {
		k.Agreed = k.Recorded
		return
	}
	k.Differed = max(1, k.Recorded)
	k.First = &Difference{Ms: have[first], Recorded: fmt.Sprintf("%v events, most in one ms %v, from %v to %v ms",
		have[howMany], have[peak], have[first], have[last]),
		Model: strings.Join(off, ", ") + fmt.Sprintf(" in %d runs", runs.seeds)}
}

// judge compares what was seen inside the router with the range of the model's runs.
func (runs *spreads) judge(i int, e *Event) outcome {
	var off []string
	for name, want := range e.Inside {
		s, same := span{math.Inf(1), math.Inf(-1)}, false
		for _, value := range runs.looks[i][name] {
			same = same || equal(value, want)
			if n := number(value); !math.IsNaN(n) {
				s.take(n)
			}
		}
		switch {
		case same || s.allows(number(want), s.high/10):
		case s.low > s.high:
			off = append(off, fmt.Sprintf("%s=%v", name, runs.looks[i][name][0]))
		case s.low == s.high:
			off = append(off, fmt.Sprintf("%s=%v", name, s.low))
		default:
			off = append(off, fmt.Sprintf("%s=%v..%v", name, s.low, s.high))
		}
	}
	if off == nil {
		return agreed
	}
	slices.Sort(off)
	return differed(strings.Join(off, " ") + fmt.Sprintf(" in %d runs", runs.seeds))
}
