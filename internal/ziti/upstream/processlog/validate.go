package processlog

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// seedsMax is how many runs must fail to explain something before it is a difference. What the model does in one run of
// 40 is then missed once in 150 times.
const seedsMax = 200

// Tolerances. Times, delays and counts may also differ by a quarter, as the services of one recording do.
const (
	stepSlack  = 3 * sim.Second        // a person notes the time of a step, and a router dials only so often
	delaySlack = 500 * sim.Millisecond // a busy machine delays a goroutine
)

// A comparison has what the runs so far have not explained.
type comparison struct {
	steps []sim.Time // 0, the times of the scenario's steps, and its end; a period lies between two of them
	real  history

	unexplained []*doubt
	surplus     map[tally]int // what the logs have more often than each run, with the most that a run has
	missing     map[tally]int // what each run has more often than the logs, with the least that a run has
	runs        int
}

// A doubt is a real event, with what the runs have done in its place.
type doubt struct {
	event
	// Runs have had the same description at about that time, with a delay that is no longer, and with one that is no
	// shorter.
	timeFits, hasShorter, hasLonger bool
	instead                         map[description]*alternative
}

// An alternative is an event of the same kind as a real one, which is nearest to it in time.
type alternative struct {
	event
	runs int
}

// A tally names the events with one description in one period.
type tally struct {
	period int
	description
}

// A history has events by their descriptions, in the order of time. Each event is also listed under two descriptions
// that say less, which are those that are counted.
type history map[description][]event

// anything stands for whatever action an event follows.
var anything = action{kind: numKinds}

// unlinked returns the description without the action that it follows.
func (d description) unlinked() description {
	return description{who: d.who, action: d.action, after: anything}
}

// outline returns the description that all events of one kind and process share.
func (d description) outline() description {
	return description{who: d.who, action: action{kind: d.kind}, after: anything}
}

func (h history) add(e event) {
	for _, d := range slices.Compact([]description{e.description, e.unlinked(), e.outline()}) {
		h[d] = append(h[d], e)
	}
}

// between returns the events with a description from one time up to another.
func (h history) between(d description, from, to sim.Time) []event {
	list := h[d]
	index := func(t sim.Time) int {
		i, _ := slices.BinarySearchFunc(list, t, func(e event, t sim.Time) int { return cmp.Compare(e.at, t) })
		return i
	}
	return list[index(from):index(max(from, to))]
}

// Validate compares the logs with runs of a scenario that says what was done to the cluster, and that begins with the
// first line of the logs. The seeds are those that follow the scenario's own.
func Validate(logs *Logs, scenario *plan.Plan, a model.Algorithm) (*Result, error) {
	nodes, err := logs.counterparts(scenario)
	if err != nil {
		return nil, err
	}
	end := scenario.SettleStart().Add(scenario.Settle)
	result := newResult(logs, scenario, nodes, end)
	isLogged := loggedKinds(a)
	events := logs.events(nodes, isLogged, end, result.uses)
	result.count(events, isLogged)

	c := &comparison{real: history{}}
	for _, e := range events {
		c.real.add(e)
		c.unexplained = append(c.unexplained, &doubt{event: e, instead: map[description]*alternative{}})
	}
	longer := scenario.Clone() // What the logs have just before the end may come just after it.
	longer.Settle += stepSlack
	hasLog := slices.Collect(maps.Values(nodes))
	// Older versions do not always say which controller a line is about.
	var lacksPeer [numKinds]bool
	for _, e := range events {
		lacksPeer[e.kind] = e.peer == ""
	}
	for c.runs < seedsMax && (c.runs == 0 || len(c.unexplained)+len(c.surplus)+len(c.missing) > 0) {
		run, n := history{}, newNarrator()
		faults, err := observe(longer, a, scenario.Seed+sim.Seed(c.runs+1), func(r record) {
			if !isLogged[r.kind] || !slices.Contains(hasLog, r.process) {
				return
			}
			if lacksPeer[r.kind] {
				r.peer = ""
			}
			if e, ok := n.narrate(&r); ok {
				run.add(e)
			}
		})
		if err != nil {
			return nil, err
		}
		if c.runs == 0 {
			c.begin(stepTimes(scenario, faults, min(end, logs.sinceBegin(logs.end).Add(-stepSlack))), run)
		}
		c.learn(run)
	}
	result.Seeds, result.Differences = c.runs, c.differences(logs)
	return result, nil
}

// loggedKinds returns which kinds of records the version that an algorithm stands for logs.
func loggedKinds(a model.Algorithm) (logged [numKinds]bool) {
	version := cmp.Or(a.Version, fmt.Sprintf("v%d.%d.%d", a.Release/100, a.Release/10%10, a.Release%10))
	for k := range kinds {
		logged[k] = slices.Compare(facts.Numbers(kinds[k].since), facts.Numbers(version)) <= 0
	}
	return logged
}

// events returns the events of the logs before the end of the scenario, and enters in uses what each line is used for.
func (l *Logs) events(nodes map[*process]string, isLogged [numKinds]bool, end sim.Time, uses map[*Place]use) []event {
	var list []event
	n := newNarrator()
	for _, r := range l.records(nodes, uses) {
		u := compared
		switch {
		case kinds[r.kind].verb == "":
			u = startsOrStops
			n.narrate(&r)
		case !isLogged[r.kind]:
			u = otherVersion
		case r.at >= end:
			u = afterEnd
		default:
			if e, isNew := n.narrate(&r); isNew {
				list = append(list, e)
			} else {
				u = repeated
			}
		}
		uses[r.line] = u
	}
	return list
}

// stepTimes returns 0, the times before end at which a step of the scenario begins or a fault ends, and end.
func stepTimes(scenario *plan.Plan, faults []sim.Time, end sim.Time) []sim.Time {
	times := append([]sim.Time{0}, faults...)
	for i := range scenario.Steps {
		times = append(times, scenario.Steps[i].At)
	}
	times = slices.DeleteFunc(times, func(t sim.Time) bool { return t > 0 && t >= end })
	slices.Sort(times)
	return append(slices.Compact(times), max(end, 1))
}

// begin lists the counts that have to be explained: those of the logs, and those of the first run.
func (c *comparison) begin(steps []sim.Time, first history) {
	c.steps, c.surplus, c.missing = steps, map[tally]int{}, map[tally]int{}
	for period := range len(steps) - 1 {
		for d := range c.real {
			c.surplus[tally{period, d.unlinked()}] = 0
		}
		for d := range first {
			c.missing[tally{period, d.unlinked()}] = math.MaxInt
		}
	}
}

// inside returns the events of a tally. around also returns those just before and after its period.
func (c *comparison) inside(h history, t tally) []event {
	return h.between(t.description, c.steps[t.period], c.steps[t.period+1])
}

func (c *comparison) around(h history, t tally) []event {
	return h.between(t.description, c.steps[t.period].Add(-stepSlack), c.steps[t.period+1].Add(stepSlack))
}

// covers reports whether a count is no more than a quarter short of another.
func covers(n, other int) bool { return n+other/4 >= other }

// learn drops what a run explains, and notes what the run has done in place of the rest.
func (c *comparison) learn(run history) {
	c.runs++
	c.unexplained = slices.DeleteFunc(c.unexplained, func(d *doubt) bool { return c.explains(run, d) })
	for t, most := range c.surplus {
		n := len(c.around(run, t))
		c.surplus[t] = max(most, n)
		if covers(n, len(c.inside(c.real, t))) {
			delete(c.surplus, t)
		}
	}
	for t, least := range c.missing {
		n := len(c.inside(run, t))
		c.missing[t] = min(least, n)
		if covers(len(c.around(c.real, t)), n) {
			delete(c.missing, t)
		}
	}
}

// stepBefore returns the time of the last step up to t.
func (c *comparison) stepBefore(t sim.Time) sim.Time {
	i, _ := slices.BinarySearch(c.steps[:len(c.steps)-1], t+1)
	return c.steps[i-1]
}

// explains reports whether the runs up to this one explain d. If not, it notes the run's nearest event of that kind.
func (c *comparison) explains(run history, d *doubt) bool {
	step := c.stepBefore(d.at)
	slack := stepSlack + d.at.Sub(step)/4
	delayTolerance := delaySlack + d.delay/4
	if spansStep := d.at.Add(-d.delay) < step; spansStep {
		delayTolerance += stepSlack
	}
	d.timeFits = d.timeFits || len(run.between(d.description, d.at.Add(-slack), d.at.Add(slack))) > 0
	for _, e := range run[d.description] {
		d.hasShorter = d.hasShorter || e.delay <= d.delay+delayTolerance
		d.hasLonger = d.hasLonger || e.delay >= d.delay-delayTolerance
	}
	if d.timeFits && d.hasShorter && d.hasLonger {
		return true
	}
	// An event that comes much too early or late is still worth showing.
	near := run.between(d.outline(), step.Add(-stepSlack), d.at.Add(4*slack))
	if len(near) > 0 {
		nearer := func(a, b event) int { return cmp.Compare(distance(a.at, d.at), distance(b.at, d.at)) }
		e := slices.MinFunc(near, nearer)
		other := cmp.Or(d.instead[e.description], &alternative{event: e})
		other.event = slices.MinFunc([]event{other.event, e}, nearer)
		other.runs++
		d.instead[e.description] = other
	}
	return false
}

func distance(a, b sim.Time) sim.Duration { return max(a.Sub(b), b.Sub(a)) }
