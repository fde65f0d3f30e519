package simtest

import (
	"errors"
	"fmt"
	"reflect"

	"gyre/harness/evidence"
	"gyre/internal/display"
	"gyre/sim"
)

// Stable adds the check that a value, such as a row or the leader, does not keep changing while what is wanted stays
// the same. read returns both, and is called after every event, also during faults. They are compared as fmt.Sprint
// prints them, and wanted may be nil:
//
//	b.Stable("the leader", func() (value, wanted any) { return leader, nil })
//	b.Stable("the pods", func() (value, wanted any) { return pods, spec })
//
// Each change of wanted explains a few changes of the value, and so does each fault, however long it lasts. Beyond
// those, the check fails if the value keeps returning to earlier values, if it changes far more often than without the
// faults, or if it still changes Config.Settle after the last fault and the last change of wanted.
func (b *Bed[M]) Stable(name string, read func() (value, wanted any)) {
	b.stable = append(b.stable, stableCheck{name, read})
}

type stableCheck struct {
	name string
	read func() (value, wanted any)
}

// changesPerWanted is the number of changes of a value that one change of what is wanted explains. They may come at
// any later time, since work can be queued.
const changesPerWanted = 4

var errUnstable = errors.New("the value keeps changing")

// stability is what a run has last seen of a Stable check.
type stability struct {
	value, wanted any
	wantedAt      sim.Time
	epoch         int // how often wanted has changed
	explained     int // how many further changes of the value that explains
	isViolated    bool
}

// snapshot returns a comparable value that later changes of v do not affect.
func snapshot(v any) any {
	if r := reflect.ValueOf(v); v == nil || r.CanInt() || r.CanUint() || r.Kind() == reflect.String {
		return v
	}
	return fmt.Sprint(v)
}

// evalStable reads each Stable value, and reports whether the run continues.
func (r *runner[M]) evalStable() bool {
	for n, c := range r.bed.stable {
		i, now := len(r.bed.eventually)+n, r.bed.Now()
		s := &r.outcome.series[i]
		value, wanted := c.read()
		value, wanted = snapshot(value), snapshot(wanted)
		if !s.isKnown {
			s.isKnown, s.value, s.wanted = true, value, wanted
		}
		if wanted != s.wanted {
			s.wanted, s.wantedAt, s.epoch, s.explained = wanted, now, s.epoch+1, s.explained+changesPerWanted
		}
		if value == s.value {
			continue
		}
		s.value = value
		r.notify(i, value)
		switch calm := now.Sub(max(r.faultsEnd, s.wantedAt)); {
		case calm > r.config.Settle && !s.isViolated:
			s.isViolated = true
			v := violation{property: c.name, rung: evidence.Closure.String(), class: relapse, check: i}
			remark := fmt.Sprintf(", %s after the last fault and the last change of what is wanted", display.Time(calm))
			if !r.violate(v, errUnstable, remark) {
				return false
			}
		case s.explained > 0:
			s.explained--
		default:
			r.addChange(s, errUnstable, sim.HashString(fmt.Sprint(s.epoch, ":", value)))
		}
	}
	return true
}
