package router

import (
	"cmp"
	"slices"

	"gyre/sim"
)

// delayedActions are the actions that a router has scheduled. There may be one for each of its terminators, so no
// frequent operation walks over all of them.
type delayedActions struct {
	byTime    []scheduledAction // ascending by time, and then by serial
	scheduled uint64            // the serial of the newest
	ofKind    map[actionKind]int
}

type scheduledAction struct {
	delayedAction
	serial uint64
}

// numDue returns how many actions are due at a time.
func (d *delayedActions) numDue(at sim.Time) int {
	n, _ := slices.BinarySearchFunc(d.byTime, at, func(a scheduledAction, at sim.Time) int {
		return cmp.Or(cmp.Compare(a.at, at), -1)
	})
	return n
}

func (d *delayedActions) add(a delayedAction) {
	if d.ofKind == nil {
		d.ofKind = map[actionKind]int{}
	}
	d.scheduled++
	d.ofKind[a.kind]++
	d.byTime = slices.Insert(d.byTime, d.numDue(a.at), scheduledAction{a, d.scheduled})
}

func (d *delayedActions) has(kind actionKind) bool { return d.ofKind[kind] > 0 }

func (d *delayedActions) cancel(kind actionKind) {
	if d.has(kind) {
		d.byTime = slices.DeleteFunc(d.byTime, func(a scheduledAction) bool { return a.kind == kind })
		d.ofKind[kind] = 0
	}
}

// takeDue removes the actions that are due, and returns them in the order in which they were scheduled.
func (d *delayedActions) takeDue(now sim.Time) []scheduledAction {
	due := inScheduledOrder(d.byTime[:d.numDue(now)])
	d.byTime = d.byTime[len(due):]
	for _, a := range due {
		d.ofKind[a.kind]--
	}
	return due
}

// inScheduledOrder returns a sorted copy.
func inScheduledOrder(actions []scheduledAction) []scheduledAction {
	return slices.SortedFunc(slices.Values(actions), func(a, b scheduledAction) int {
		return cmp.Compare(a.serial, b.serial)
	})
}
