package drill

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Limits returns the limits of the drill as words of the form name=value, which Parse reads.
func (d *Drill) Limits() string {
	words := []string{"recovery=" + d.recovery.String(), "longest=" + d.longest.String(),
		"deletes=" + strconv.Itoa(d.deletes)}
	if d.calmFrom != sim.Never {
		words = append(words, "calm-from="+sim.Duration(d.calmFrom).String())
	}
	for _, at := range d.goodCalls {
		words = append(words, "good-call="+sim.Duration(at).String())
	}
	for _, bug := range d.provokes.List() {
		words = append(words, "provokes="+bug.String())
	}
	for _, node := range d.lost {
		words = append(words, "lost="+node)
	}
	if d.lastRound != 0 {
		words = append(words, "last-round="+sim.Duration(d.lastRound).String())
	}
	if d.maySkip {
		words = append(words, "may-skip=true")
	}
	if d.Seed != 0 {
		words = append(words, "number="+d.Seed.String())
	}
	return strings.Join(words, " ")
}

// Relaxed returns a copy of the drill that allows factor times as long for the recovery.
func (d *Drill) Relaxed(factor sim.Duration) *Drill {
	relaxed := *d
	relaxed.recovery *= factor
	return &relaxed
}

// Parse returns the drill with the scenario p and the given result of Limits.
func Parse(p *plan.Plan, limits string) (*Drill, error) {
	d := &Drill{Plan: p, calmFrom: sim.Never}
	for word := range strings.FieldsSeq(limits) {
		name, value, _ := strings.Cut(word, "=")
		if err := d.setLimit(name, value); err != nil {
			return nil, fmt.Errorf("%q: %w", word, err)
		}
	}
	if d.recovery <= 0 {
		return nil, fmt.Errorf("a drill needs a time for the recovery, as in recovery=5s")
	}
	return d, nil
}

func (d *Drill) setLimit(name, value string) (err error) {
	var span sim.Duration
	switch name {
	case "recovery":
		d.recovery, err = sim.ParseDuration(value)
	case "longest":
		d.longest, err = sim.ParseDuration(value)
	case "deletes":
		d.deletes, err = strconv.Atoi(value)
	case "calm-from":
		span, err = sim.ParseDuration(value)
		d.calmFrom = sim.Time(span)
	case "last-round":
		span, err = sim.ParseDuration(value)
		d.lastRound = sim.Time(span)
	case "good-call":
		span, err = sim.ParseDuration(value)
		d.goodCalls = append(d.goodCalls, sim.Time(span))
	case "provokes":
		var bug model.Switches
		bug, err = model.ParseSwitches(value, model.SuspectFix)
		d.provokes = d.provokes.Union(bug)
	case "lost":
		d.lost = append(d.lost, value)
	case "may-skip":
		d.maySkip, err = strconv.ParseBool(value)
	case "number":
		d.Seed, err = sim.ParseSeed(value)
	default:
		err = fmt.Errorf("a drill has no limit %q", name)
	}
	return err
}
