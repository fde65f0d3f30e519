package baseline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/checker/gauge"
	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/compare"
	"gyre/scenarios/play"
)

// Undecided is the sign of a run that violates nothing, but has reached a limit or lacks a verdict.
const Undecided = compare.Undecided

// costPrefix and the name of a cost are the sign of a run that has more of that cost than usual.
const costPrefix = "more-"

// A Cost is one of the costs of a comparison that baselines record.
type Cost struct {
	*compare.Cost
	what string // completes "more often"
	unit string // describes an amount, which takes the place of the verb
}

var costs = []Cost{
	{compare.CostNamed("creates"), "sends unusually many creates", "routers sent %v create requests"},
	{compare.CostNamed("removes"), "sends unusually many deletes", "routers asked for %v deletes"},
	{compare.CostNamed("refusals"), "refuses unusually many requests", "controllers refused %v requests"},
	{compare.CostNamed("checks"), "validates unusually many terminators", "controllers made %v validations"},
	{compare.CostNamed("writes"), "writes unusually many log entries", "the log got %v entries about terminators"},
	{compare.CostNamed("missing-ms"), "lacks a terminator for unusually long", "a terminator was missing for %v"},
	{compare.CostNamed("outage-ms"), "has an unusually long outage", "clients could not reach a service for %v"},
	{compare.CostNamed("orphan-ms"), "keeps an orphan for unusually long", "a terminator was left over for %v"},
}

// CostOf returns the cost of which a run with the sign has too much, or nil if the sign is about no cost.
func CostOf(sign string) *Cost {
	if i := slices.IndexFunc(costs, func(c Cost) bool { return costPrefix+c.Name == sign }); i >= 0 {
		return &costs[i]
	}
	return nil
}

// Describe compares the cost of a run with the most that is usual. It also returns the terminator that has caused the
// cost, or zero if that is not known.
func (c *Cost) Describe(r *gauge.Reading, usual int) (string, verdict.Subject) {
	var now, most any = c.Of(r), usual
	var subject verdict.Subject
	if c.Span != nil {
		now, most = time.Duration(c.Of(r))*time.Millisecond, time.Duration(usual)*time.Millisecond
		subject = verdict.Subject{Router: c.Span(r).Router, Service: c.Span(r).Service}
	}
	return fmt.Sprintf(c.unit+", and the baseline allows %v", now, most), subject
}

// A reading is what a baseline needs to know of a run.
type reading struct {
	failures []string          // the signs that are no costs
	costs    map[string]uint64 // empty if the run was not measured
	events   uint64
}

func readingOf(o *play.Outcome) reading {
	return reading{compare.FailuresOf(o), compare.CostsOf(o), o.Events}
}

// signs returns the signs of the run. Only the costs in usual count.
func (r reading) signs(usual map[string]int) []string {
	signs := slices.Clone(r.failures)
	for _, c := range costs {
		if most, ok := usual[c.Name]; ok && r.costs[c.Name] > uint64(most) {
			signs = append(signs, costPrefix+c.Name)
		}
	}
	return signs
}

func tallyOf(readings []reading, usual map[string]int) (t Tally) {
	for _, r := range readings {
		t.Add(r.signs(usual))
	}
	return t
}

// usualCosts returns the most of each cost that is no sign: a quarter more than the upper quartile of the readings,
// plus the slack. It is rounded up to two digits, so that noise seldom changes the file.
func usualCosts(readings []reading) map[string]int {
	usual := map[string]int{}
	readings = slices.DeleteFunc(slices.Clone(readings), func(r reading) bool { return len(r.costs) == 0 })
	if len(readings) == 0 {
		return usual
	}
	for _, c := range costs {
		var values []uint64
		for _, r := range readings {
			values = append(values, r.costs[c.Name])
		}
		slices.Sort(values)
		most, unit := int(min(values[len(values)*3/4]*5/4, maxNumber/2))+int(c.Slack), 1
		for most > 100*unit {
			unit *= 10
		}
		usual[c.Name] = (most + unit - 1) / unit * unit
	}
	return usual
}

// SignsOf returns the signs of a run. Only the costs in usual count.
func SignsOf(o *play.Outcome, usual map[string]int) []string { return readingOf(o).signs(usual) }

// IsViolation reports whether a sign of a fixed scenario is a violated property.
func IsViolation(sign string) bool { return sign != Undecided && !strings.HasPrefix(sign, costPrefix) }
