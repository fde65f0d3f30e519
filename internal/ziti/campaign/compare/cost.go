package compare

import (
	"slices"
	"strconv"
	"time"

	"gyre/checker/gauge"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Cost is a measure of a run that an edit can raise without violating a property.
type Cost struct {
	Name  string // as baselines and JSON have it
	Title string
	Slack uint64 // a difference of so much never matters

	count func(r *gauge.Reading) uint64
	// Span takes the place of count in a cost that is a time, which is counted in milliseconds.
	Span func(r *gauge.Reading) gauge.Span
}

// churn is the one cost that a gauge.Reading does not have.
const churn = "churn"

var costs = []Cost{
	{Name: "creates", Title: "create requests", count: func(r *gauge.Reading) uint64 { return r.Creates }},
	{Name: "removes", Title: "ids in delete requests", count: func(r *gauge.Reading) uint64 { return r.Removes }},
	{Name: "refusals", Title: "refused requests", Slack: 1,
		count: func(r *gauge.Reading) uint64 { return r.Busy + r.Refused }},
	{Name: "checks", Title: "validations", Slack: 1, count: func(r *gauge.Reading) uint64 { return r.Checked }},
	{Name: "audits", Title: "audits", Slack: 1, count: func(r *gauge.Reading) uint64 { return r.Audits }},
	{Name: "writes", Title: "writes to the log", count: func(r *gauge.Reading) uint64 { return r.Log }},
	{Name: churn, Title: "rows added or deleted"},
	{Name: "missing-ms", Title: "time without terminator", Slack: 500,
		Span: func(r *gauge.Reading) gauge.Span { return r.Missing }},
	{Name: "outage-ms", Title: "time of a lost service", Slack: 500,
		Span: func(r *gauge.Reading) gauge.Span { return r.Dark }},
	{Name: "orphan-ms", Title: "time with an orphan", Slack: 500,
		Span: func(r *gauge.Reading) gauge.Span { return r.Orphan }},
}

// CostNamed returns the cost with a name, or nil.
func CostNamed(name string) *Cost {
	if i := slices.IndexFunc(costs, func(c Cost) bool { return c.Name == name }); i >= 0 {
		return &costs[i]
	}
	return nil
}

// Of returns the amount of the cost in a reading, or 0 if readings do not have it.
func (c *Cost) Of(r *gauge.Reading) uint64 {
	switch {
	case c.Span != nil:
		return uint64(c.Span(r).Length / sim.Millisecond)
	case c.count != nil:
		return c.count(r)
	}
	return 0
}

// Format renders an amount of the cost.
func (c *Cost) Format(amount uint64) string {
	d := time.Duration(amount) * time.Millisecond
	switch {
	case c.Span == nil:
		return strconv.FormatUint(amount, 10)
	case d >= time.Minute:
		d = d.Round(time.Second)
	case d >= time.Second:
		d = d.Round(100 * time.Millisecond)
	}
	return d.String()
}

// The margins, in percent, by which a cost has to exceed that of the other side.
const (
	narrowMargin = 10
	wideMargin   = 100 // if the only evidence is one scenario among hundreds
)

func (c *Cost) exceeds(amount, other, margin uint64) bool {
	return amount > other+other*margin/100+c.Slack
}

// CostsOf returns the costs of a run that was measured.
func CostsOf(o *play.Outcome) map[string]uint64 {
	amounts := map[string]uint64{}
	if o.Reading != nil {
		for _, c := range costs {
			amounts[c.Name] = c.Of(o.Reading)
		}
		amounts[churn] = o.Report.Creates + o.Report.Deletes
	}
	return amounts
}
