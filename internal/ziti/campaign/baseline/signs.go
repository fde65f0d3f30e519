package baseline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/checker/gauge"
	"gyre/checker/verdict"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Undecided is the sign of a run that violates nothing, but has reached a limit or lacks a verdict.
const Undecided = "undecided"

// costPrefix and the name of a cost are the sign of a run that has more of that cost than usual.
const costPrefix = "more-"

// A Cost is a measure of a run that a regression can raise without violating a property.
type Cost struct {
	Name  string
	what  string // completes "more often"
	unit  string // describes an amount, which takes the place of the verb
	slack int    // an increase by so much never matters
	count func(r *gauge.Reading) uint64
	span  func(r *gauge.Reading) gauge.Span // in place of count
}

var costs = []Cost{
	{Name: "creates", what: "sends unusually many creates", unit: "routers sent %v create requests",
		count: func(r *gauge.Reading) uint64 { return r.Creates }},
	{Name: "removes", what: "sends unusually many deletes", unit: "routers asked for %v deletes",
		count: func(r *gauge.Reading) uint64 { return r.Removes }},
	{Name: "refusals", what: "refuses unusually many requests", unit: "controllers refused %v requests", slack: 1,
		count: func(r *gauge.Reading) uint64 { return r.Busy + r.Refused }},
	{Name: "checks", what: "validates unusually many terminators", unit: "controllers made %v validations", slack: 1,
		count: func(r *gauge.Reading) uint64 { return r.Checked }},
	{Name: "writes", what: "writes unusually many log entries", unit: "the log got %v entries about terminators",
		count: func(r *gauge.Reading) uint64 { return r.Log }},
	{Name: "missing-ms", what: "lacks a terminator for unusually long", unit: "a terminator was missing for %v",
		slack: 500, span: func(r *gauge.Reading) gauge.Span { return r.Missing }},
	{Name: "outage-ms", what: "has an unusually long outage", unit: "clients could not reach a service for %v",
		slack: 500, span: func(r *gauge.Reading) gauge.Span { return r.Dark }},
	{Name: "orphan-ms", what: "keeps an orphan for unusually long", unit: "a terminator was left over for %v",
		slack: 500, span: func(r *gauge.Reading) gauge.Span { return r.Orphan }},
}

// CostOf returns the cost of which a run with the sign has too much, or nil if the sign is about no cost.
func CostOf(sign string) *Cost {
	if i := slices.IndexFunc(costs, func(c Cost) bool { return costPrefix+c.Name == sign }); i >= 0 {
		return &costs[i]
	}
	return nil
}

func (c *Cost) of(r *gauge.Reading) uint64 {
	if c.span != nil {
		return ms(c.span(r))
	}
	return c.count(r)
}

// Describe compares the cost of a run with the most that is usual. It also returns the terminator that has caused the
// cost, or zero if that is not known.
func (c *Cost) Describe(r *gauge.Reading, usual int) (string, verdict.Subject) {
	var now, most any = c.of(r), usual
	var subject verdict.Subject
	if c.span != nil {
		now, most = time.Duration(c.of(r))*time.Millisecond, time.Duration(usual)*time.Millisecond
		subject = verdict.Subject{Router: c.span(r).Router, Service: c.span(r).Service}
	}
	return fmt.Sprintf(c.unit+", and the baseline allows %v", now, most), subject
}

func ms(s gauge.Span) uint64 { return uint64(s.Length / sim.Millisecond) }

// usualCosts returns the most of each cost that is no sign: a quarter more than the upper quartile of the readings,
// plus the slack. It is rounded up to two digits, so that noise seldom changes the file.
func usualCosts(readings []*gauge.Reading) map[string]int {
	usual := map[string]int{}
	if len(readings) == 0 {
		return usual
	}
	for _, c := range costs {
		var values []uint64
		for _, r := range readings {
			values = append(values, c.of(r))
		}
		slices.Sort(values)
		most, unit := int(min(values[len(values)*3/4]*5/4, maxNumber/2))+c.slack, 1
		for most > 100*unit {
			unit *= 10
		}
		usual[c.Name] = (most + unit - 1) / unit * unit
	}
	return usual
}

// SignsOf returns the signs of a run. Only the costs in usual count.
func SignsOf(o *play.Outcome, usual map[string]int) []string {
	signs := o.Violated()
	lacksVerdict := func(v verdict.Verdict) bool { return v.Status == verdict.Unknown }
	if len(signs) == 0 && (o.Limit != nil || slices.ContainsFunc(o.Report.Verdicts, lacksVerdict)) {
		signs = append(signs, Undecided)
	}
	for _, c := range costs {
		if most, ok := usual[c.Name]; ok && o.Reading != nil && c.of(o.Reading) > uint64(most) {
			signs = append(signs, costPrefix+c.Name)
		}
	}
	return signs
}

// IsViolation reports whether a sign of a fixed scenario is a violated property.
func IsViolation(sign string) bool { return sign != Undecided && !strings.HasPrefix(sign, costPrefix) }
