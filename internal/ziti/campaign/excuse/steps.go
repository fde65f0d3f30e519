package excuse

import (
	"fmt"
	"slices"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// A group has the indexes of the steps that are left out together, in ascending order.
type group []int

// describe returns a text for each step of a group, with the time at which it comes first, and how often it does.
func (g group) describe(p *plan.Plan) (texts []string) {
	var first group
	counts := map[string]int{}
	for _, i := range g {
		text := plan.Text(&p.Steps[i])
		if counts[text] == 0 {
			first = append(first, i)
		}
		counts[text]++
	}
	for _, i := range first {
		text := plan.Text(&p.Steps[i])
		if counts[text] > 1 {
			text += fmt.Sprintf(" (%d times)", counts[text])
		}
		texts = append(texts, sim.Duration(p.Steps[i].At).String()+" "+text)
	}
	return texts
}

func (g group) isAmong(groups []group) bool {
	return slices.ContainsFunc(groups, func(other group) bool { return other[0] == g[0] })
}

// A span is the time of a harm.
type span struct{ from, to sim.Time }

// meets reports whether a step acts at some time of the span.
func (s span) meets(d *plan.Directive) bool { return d.At < s.to && endOf(d) >= s.from }

func endOf(d *plan.Directive) sim.Time { return max(d.At.Add(d.For), d.Until) }

// groupsOf groups the steps that do the same to the same nodes and service, however long or much. Those that come
// during a harm are apart from those that can have caused it. The crash of a twin ends a fault, and is in none.
func groupsOf(p *plan.Plan, harms []harm) (all []group) {
	index := map[string]int{}
	for i := range p.Steps {
		d := &p.Steps[i]
		if d.Verb == "crash" && slices.ContainsFunc(p.Twins, func(t [2]string) bool { return slices.Equal(d.Nodes, t[:1]) }) {
			continue
		}
		isDuring := slices.ContainsFunc(harms, func(h harm) bool { return h.span().from < d.At && d.At < h.span().to })
		key := fmt.Sprint(d.Verb, d.Nodes, d.Pairs, d.Groups, d.Service, d.Word, isDuring)
		if _, ok := index[key]; !ok {
			index[key], all = len(all), append(all, nil)
		}
		all[index[key]] = append(all[index[key]], i)
	}
	return all
}

// without returns a scenario that lacks some steps, and lasts as long as p.
func without(p *plan.Plan, steps group) *plan.Plan {
	q := p.Clone()
	q.SettleAt, q.Steps = settleStart(p), q.Steps[:0]
	for i, d := range p.Steps {
		if _, isLeftOut := slices.BinarySearch(steps, i); !isLeftOut {
			q.Steps = append(q.Steps, d)
		}
	}
	return q
}

// Until returns a scenario that is like p up to a time, and then has only so long to settle.
func Until(p *plan.Plan, end sim.Time, settle sim.Duration) *plan.Plan {
	short := p.Clone()
	short.Steps = slices.DeleteFunc(short.Steps, func(d plan.Directive) bool { return d.At >= end })
	for i := range short.Steps {
		d := &short.Steps[i]
		d.Until, d.For = min(d.Until, end), min(d.For, end.Sub(d.At))
	}
	short.SettleAt = min(end, settleStart(p))
	short.Settle = end.Sub(short.SettleAt) + settle
	return short
}

// settleStart returns when the last step of a scenario has ended.
func settleStart(p *plan.Plan) sim.Time {
	start := p.SettleAt
	for i := range p.Steps {
		start = max(start, endOf(&p.Steps[i]))
	}
	return start
}
