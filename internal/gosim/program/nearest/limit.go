package nearest

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// A quantity is one number of a fault that can be changed.
type quantity int

const (
	length     quantity = iota // for=, with the same beginning
	beginning                  // the time, with the same end
	size                       // by=
	moment                     // the time, with the same length
	operation                  // after=, of a power loss
	repetition                 // times=
)

// unit returns the smallest change of the quantity that is tried.
func (q quantity) unit() int64 {
	if q == operation || q == repetition {
		return 1
	}
	return int64(sim.Millisecond)
}

// A limit is where a run stops failing as one quantity of the fault is changed.
type limit struct {
	quantity
	written, passesAt, failsAt int64
	passing, failing           trial
	end                        int64 // of the fault as it is written
}

func (l *limit) distance() int64 { return abs(l.passesAt - l.written) }

func abs(n int64) int64 { return max(n, -n) }

// A variation changes one fault of a failing plan.
type variation struct {
	*Search
	base  trial
	index int
	fault harness.Directive // with its actual length, if another line ends it
}

// findLimits returns the limits of the fault at the given index of a failing plan. The first is the one whose two runs
// are best compared.
func (s *Search) findLimits(base trial, index int) (limits []limit) {
	v := variation{Search: s, base: base, index: index, fault: base.plan.Steps[index]}
	// The numbers of these faults only select the event that they strike, so no value is near another.
	if v.fault.Verb == scenario.LoseMessage || v.fault.Verb == scenario.CrashOnCommit {
		return nil
	}
	usage := scenario.UsageOf(v.fault.Verb)
	if usage.Has("for=") && v.fault.For == 0 {
		v.fault.For = v.nextLine(base.plan.End()).Sub(v.fault.At)
	}
	// A fault that ends earlier leaves the run as it was until then, so the first difference is the one that matters.
	// But how late a watch must be tells more: it says how likely the failure is in a real cluster.
	quantities := []quantity{length, size, repetition}
	if scenario.IsClusterVerb(v.fault.Verb) {
		quantities = []quantity{size, length, repetition}
	}
	for _, q := range quantities {
		if len(limits) > 0 && !s.Thorough {
			return limits
		}
		if l, ok := v.reduce(q); ok {
			limits = append(limits, l)
		}
	}
	switch {
	case scenario.IsClusterVerb(v.fault.Verb): // Its time only says from when it waits for the operator's traffic.
	case len(limits) == 0 && v.fault.Verb == "unplug" && v.fault.Count > 0:
		limits = v.shift(operation, 1, int64(v.fault.Count)+maxOperations)
	case len(limits) == 0:
		limits = v.shift(moment, int64(v.previousLine()), int64(v.nextLine(s.Violation.At)))
	case limits[0].quantity == length && s.Thorough:
		latest := min(v.fault.At.Add(v.fault.For-sim.Millisecond), v.nextLine(sim.Never))
		if l, ok := v.approach(beginning, int64(latest)); ok {
			limits = append(limits, l)
		}
	}
	return limits
}

// maxOperations is the number of disk operations by which a power loss is postponed at most.
const maxOperations = 512

// previousLine returns the time of the last line before the fault, or 0. A fault is not moved past another line, which
// might then end it or be ended by it. The programs' input does not count.
func (v *variation) previousLine() sim.Time {
	for _, d := range slices.Backward(v.base.plan.Steps[:v.index]) {
		if !scenario.IsInput(d.Verb) {
			return d.At
		}
	}
	return 0
}

// nextLine is like previousLine for the line after the fault. It returns no later time than latest.
func (v *variation) nextLine(latest sim.Time) sim.Time {
	for _, d := range v.base.plan.Steps[v.index+1:] {
		if !scenario.IsInput(d.Verb) {
			return min(d.At, latest)
		}
	}
	return latest
}

// valueOf returns a quantity of the fault as it is written, which is 0 if it has none.
func (v *variation) valueOf(q quantity) int64 {
	d := v.fault
	switch q {
	case length:
		return int64(d.For)
	case size:
		if !scenario.UsageOf(d.Verb).Has("by=") {
			return 0
		}
		return int64(d.Span)
	case operation:
		return int64(d.Count)
	case repetition:
		return int64(d.Times)
	}
	return int64(d.At)
}

// tryValue runs the plan with another value for one quantity of the fault.
func (v *variation) tryValue(q quantity, value int64) trial {
	p := v.base.plan.Clone()
	switch d := &p.Steps[v.index]; q {
	case length:
		d.For = sim.Duration(value)
	case beginning:
		d.At, d.For = sim.Time(value), v.fault.At.Add(v.fault.For).Sub(sim.Time(value))
	case size:
		d.Span = sim.Duration(value)
	case moment:
		d.At = sim.Time(value)
	case operation:
		d.Count = int(value)
	case repetition:
		d.Times = int(value)
	}
	slices.SortStableFunc(p.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return v.try(p)
}

// reduce looks for a limit between the quantity as it is written and its least value, which 0 is not: that would end a
// fault, or let it last for ever.
func (v *variation) reduce(q quantity) (limit, bool) {
	written := v.valueOf(q)
	if abs(written) <= q.unit() {
		return limit{}, false
	}
	return v.approach(q, written/abs(written)*q.unit())
}

// approach looks for a limit between the quantity as it is written and the given value, if the run passes with that.
func (v *variation) approach(q quantity, value int64) (limit, bool) {
	l := v.newLimit(q)
	if value == l.written || !l.add(value, v.tryValue(q, value)) {
		return l, false
	}
	v.bisect(&l, l.written)
	return l, true
}

func (v *variation) newLimit(q quantity) limit {
	end := v.fault.At.Add(v.fault.For)
	return limit{quantity: q, written: v.valueOf(q), failsAt: v.valueOf(q), failing: v.base, end: int64(end)}
}

// add takes the trial of a value that is nearer to the limit than those before, and reports whether it passes.
func (l *limit) add(value int64, t trial) bool {
	switch t.verdict {
	case passes:
		l.passesAt, l.passing = value, t
	case fails:
		l.failsAt, l.failing = value, t
	case inconclusive:
	}
	return t.verdict == passes
}

// bisect moves the passing value of l towards one that does not pass, until they are one unit apart.
func (v *variation) bisect(l *limit, other int64) {
	for !v.Over() {
		half := (other - l.passesAt) / l.unit() / 2 * l.unit()
		if half == 0 {
			return
		}
		if middle := l.passesAt + half; !l.add(middle, v.tryValue(l.quantity, middle)) {
			other = middle
		}
	}
}

// shift looks for a limit on either side of the quantity as it is written, within the given bounds. It returns the
// nearer one first. It goes to both sides in turn and in growing steps, since most values that are far away may pass.
func (v *variation) shift(q quantity, least, most int64) (limits []limit) {
	const growth = 8
	type side struct {
		limit
		bound, tried int64
	}
	written := v.valueOf(q)
	towards := func(bound int64) *side {
		return &side{v.newLimit(q), written + (bound-written)/q.unit()*q.unit(), written}
	}
	sides := []*side{towards(max(most, written)), towards(min(least, written))}
	for step := q.unit(); len(sides) > 0 && (len(limits) == 0 || v.Thorough) && !v.Over(); step *= growth {
		sides = slices.DeleteFunc(sides, func(s *side) (done bool) {
			if s.tried == s.bound {
				return true
			}
			value := min(max(s.bound, written-step), written+step)
			if !s.add(value, v.tryValue(q, value)) {
				s.tried = value
				return false
			}
			v.bisect(&s.limit, s.tried)
			limits = append(limits, s.limit)
			return true
		})
	}
	slices.SortStableFunc(limits, func(a, b limit) int { return cmp.Compare(a.distance(), b.distance()) })
	return limits
}
