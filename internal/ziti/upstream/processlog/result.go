package processlog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"gyre/internal/cli"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A Result says whether the model can do what the logs show, and how much of them was compared.
type Result struct {
	Differences []Difference `json:"differences"` // in the order of time
	Seeds       int          `json:"seeds"`       // that were run

	Lines         int            `json:"lines"`
	ComparedLines int            `json:"compared_lines"`
	NotCompared   map[string]int `json:"not_compared"` // the other lines, by reason
	// A kind of line is a statement in OpenZiti's source.
	Kinds     int `json:"kinds"`
	ReadKinds int `json:"read_kinds"`

	Events     map[string]int `json:"events"`      // by what a process does; 0 if the logs could have it, and do not
	WithoutLog []string       `json:"without_log"` // the routers and controllers of the scenario

	uses map[*Place]use
	end  sim.Time // of the scenario
}

// A Difference is something in the logs that no run has, or something in every run that the logs lack.
type Difference struct {
	Place  *Place    `json:"place,omitempty"` // nil if the logs lack something
	Time   time.Time `json:"time"`
	At     string    `json:"at"`    // in the scenario
	Lines  int       `json:"lines"` // that differ in the same way, from this one on
	Logged string    `json:"logged"`
	Model  []string  `json:"model"` // what the runs have, the most frequent first

	at sim.Time
}

// A use is what becomes of a line. All but the first are reasons why it is not compared.
type use string

const (
	compared          use = "compared"
	unread            use = "of a kind that is not read"
	startsOrStops     use = "of a process that starts or is told to stop"
	stopping          use = "of a process that is shutting down"
	repeated          use = "repeating a refusal, or who leads"
	foreignTerminator use = "about a terminator that is older than the logs, or that a program hosts"
	otherVersion      use = "of a kind that this version is not known to log"
	afterEnd          use = "after the end of the scenario"
)

func newResult(logs *Logs, scenario *plan.Plan, nodes map[*process]string, end sim.Time) *Result {
	r := &Result{Lines: logs.lines, Kinds: len(logs.sites), uses: map[*Place]use{}, end: end}
	for _, isRead := range logs.sites {
		if isRead {
			r.ReadKinds++
		}
	}
	hasLog := slices.Collect(maps.Values(nodes))
	for id, name := range scenario.Names().Nodes {
		if id > 0 && !scenario.IsSDK(sim.NodeID(id)) && !slices.Contains(hasLog, name) {
			r.WithoutLog = append(r.WithoutLog, name)
		}
	}
	return r
}

// count fills in how many lines and events are compared.
func (r *Result) count(events []event, isLogged [numKinds]bool) {
	r.NotCompared, r.Events = map[string]int{}, map[string]int{}
	if n := r.Lines - len(r.uses); n > 0 {
		r.NotCompared[string(unread)] = n
	}
	for _, u := range r.uses {
		if u == compared {
			r.ComparedLines++
		} else {
			r.NotCompared[string(u)]++
		}
	}
	for k := range kinds {
		if isLogged[k] && kinds[k].verb != "" {
			r.Events[kind(k).String()] = 0
		}
	}
	for _, e := range events {
		r.Events[e.kind.String()]++
	}
}

// Omissions says what the logs have that could not be compared, and that another scenario or version would cover.
func (r *Result) Omissions() (list []string) {
	if n := r.NotCompared[string(afterEnd)]; n > 0 {
		list = append(list, fmt.Sprintf("the scenario ends at %s, before %s of the process logs: let it settle longer",
			rounded(sim.Duration(r.end)), cli.Plural(n, "line")))
	}
	if n := r.NotCompared[string(otherVersion)]; n > 0 {
		list = append(list, fmt.Sprintf("the process logs have %s %s: name the cluster's version with --algorithm",
			cli.Plural(n, "line"), otherVersion))
	}
	if r.ComparedLines == 0 {
		list = append(list, "no line of the process logs could be compared")
	}
	return list
}

// differences describes what no run has explained. Events with one description make one difference, and a count makes
// none if a difference of its kind and process is known in its period.
func (c *comparison) differences(logs *Logs) []Difference {
	list := []Difference{}
	indexOf, known := map[description]int{}, map[tally]bool{}
	for _, d := range c.unexplained {
		period, _ := slices.BinarySearch(c.steps, c.stepBefore(d.at))
		known[tally{period, d.outline()}] = true
		if _, ok := indexOf[d.description]; !ok {
			indexOf[d.description] = len(list)
			list = append(list, Difference{Place: d.line, at: d.at, Logged: d.text(), Model: c.alternatives(d)})
		}
		list[indexOf[d.description]].Lines++
	}
	counts := slices.Concat(slices.Collect(maps.Keys(c.surplus)), slices.Collect(maps.Keys(c.missing)))
	slices.SortFunc(counts, func(a, b tally) int { return cmp.Compare(a.sortKey(), b.sortKey()) })
	for _, t := range counts {
		if outline := (tally{t.period, t.outline()}); !known[outline] {
			known[outline] = true
			list = append(list, c.countDifference(t))
		}
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return cmp.Compare(a.at, b.at) })
	for i := range list {
		d := &list[i]
		d.At, d.Time = rounded(sim.Duration(d.at)).String(), logs.begin.Add(time.Duration(d.at)*time.Microsecond)
	}
	return list
}

// sortKey puts descriptions before outlines, which say less.
func (t tally) sortKey() string { return fmt.Sprint(t.description == t.outline(), t.period, t.text()) }

// countDifference describes a count that no run has.
func (c *comparison) countDifference(t tally) Difference {
	period := fmt.Sprintf("from %s to %s", rounded(sim.Duration(c.steps[t.period])),
		rounded(sim.Duration(c.steps[t.period+1])))
	logged := func(n int) string { return fmt.Sprintf("%s: %s %s", t.text(), cli.Plural(n, "time"), period) }
	if most, ok := c.surplus[t]; ok {
		events := c.inside(c.real, t)
		return Difference{Place: events[most].line, at: events[most].at, Lines: len(events) - most,
			Logged: logged(len(events)), Model: []string{"at most " + cli.Plural(most, "time")}}
	}
	// Only the end of the period shows that something is missing.
	return Difference{at: c.steps[t.period+1], Logged: logged(len(c.around(c.real, t))),
		Model: []string{"at least " + cli.Plural(c.missing[t], "time")}}
}

// alternativesMax is how many things are shown that the model does in place of a real event.
const alternativesMax = 3

// alternatives says what the runs have done in place of a real event.
func (c *comparison) alternatives(d *doubt) (list []string) {
	sorted := slices.SortedFunc(maps.Values(d.instead), func(a, b *alternative) int {
		return cmp.Or(cmp.Compare(b.runs, a.runs), cmp.Compare(a.text(), b.text()))
	})
	for _, a := range sorted[:min(len(sorted), alternativesMax)] {
		list = append(list, fmt.Sprintf("%s (in %d of %d runs, nearest at %s)", a.text(), a.runs, c.runs,
			rounded(sim.Duration(a.at))))
	}
	if list == nil {
		return []string{fmt.Sprintf("nothing of this kind (in %d runs)", c.runs)}
	}
	return list
}

func (e *event) text() string {
	if e.after == (action{}) {
		return e.description.text()
	}
	return fmt.Sprintf("%s, %s after it %s", e.description.text(), rounded(e.delay), e.after)
}

func (d description) text() string {
	return d.who + " " + d.action.String()
}

// rounded returns a duration to the millisecond.
func rounded(d sim.Duration) time.Duration {
	return (time.Duration(d) * time.Microsecond).Round(time.Millisecond)
}
