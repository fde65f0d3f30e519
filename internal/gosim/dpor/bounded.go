package dpor

import "slices"

// boundedSearch is a breadth-first search by the number of switches: first the default schedule, then all
// schedules with one switch, and so on up to a bound. It does not expand a state twice.
//
// This is iterative preemption bounding as in CHESS (Musuvathi, Qadeer 2007), except that every non-default choice
// counts, even where the running goroutine has blocked. That way the size of the next level is known exactly.
type boundedSearch struct {
	current, next [][]Switch      // the schedules with depth switches, and those with one more
	depth         int             // the number of switches in each schedule of current
	done          int             // how many schedules of current have been run
	seen          map[uint64]bool // fingerprints of the states that have been expanded
	noPruning     bool            // expand a state again even if it has been seen
	bound         int             // the largest number of switches in a schedule
	truncated     bool            // next is incomplete, because of the bound or of maxQueued
}

// maxQueued limits the number of schedules in one level, and with it the memory of the search.
const maxQueued = 1 << 20

func newBoundedSearch(bound int) *boundedSearch {
	return &boundedSearch{bound: bound, current: [][]Switch{nil}, seen: map[uint64]bool{}}
}

// completedDepth returns the largest n such that all schedules with at most n switches have been run, or -1.
func (b *boundedSearch) completedDepth() int {
	if b.done == len(b.current) {
		return b.depth
	}
	return b.depth - 1
}

// complete implements strategy.
func (b *boundedSearch) complete() bool { return !b.truncated }

// runNext implements strategy for the breadth-first search. It runs the next schedule of the current level, whose
// schedules all have the same number of switches (choices other than the default), and queues for the next level those
// that add one more. It returns nil if no schedule is left.
func (b *boundedSearch) runNext(run analyzer) (*happensBefore, error) {
	if b.done == len(b.current) { // the level is finished
		if len(b.next) == 0 || b.truncated {
			return nil, nil
		}
		b.current, b.next, b.done = b.next, nil, 0
		b.depth++
	}
	schedule := b.current[b.done]
	b.done++
	hb, err := run(schedule)
	if err != nil {
		return nil, err
	}
	// The run must have made exactly the switches that were asked for.
	if !slices.Equal(hb.run.switchesBefore(len(hb.steps)), schedule) {
		return hb, ErrNondeterministic
	}
	b.expand(hb, schedule)
	return hb, nil
}

// expand queues the schedules that add one more switch (a choice other than the default) to schedule, whose run is hb.
// It only adds switches after the last existing one, so that no schedule is generated twice.
//
// It stops at the first state that it has seen before. A state consists of the partial order of the steps so far and of
// the run queue, so runs that reach the same one have the same continuations.
func (b *boundedSearch) expand(hb *happensBefore, schedule []Switch) {
	lastSwitch := Switch{Step: -1} // before every step
	if len(schedule) > 0 {
		lastSwitch = schedule[len(schedule)-1]
	}
	history := uint64(0) // a fingerprint of the partial order of the steps before i
	for i, recorded := range hb.run.Steps {
		// Another goroutine could have taken this step. The first enabled one is the default.
		if i > lastSwitch.Step && len(recorded.Enabled) > 1 {
			state := history
			for _, g := range recorded.Enabled {
				state = mix(state ^ hb.thread(g).name)
			}
			if b.seen[state] && !b.noPruning {
				return
			}
			b.seen[state] = true
			b.queue(schedule, Switch{Step: i}, recorded.Enabled[1:])
		}
		// A select could have taken another case. Within a step, that choice comes after the choice of the goroutine.
		afterLastSwitch := i > lastSwitch.Step || i == lastSwitch.Step && !lastSwitch.Case
		if len(recorded.Cases) > 1 && afterLastSwitch {
			b.queue(schedule, Switch{Step: i, Case: true}, recorded.Cases[1:])
		}
		history += hb.steps[i].hash
	}
}

// queue adds to the next level the schedule followed by a switch to each of the alternatives.
func (b *boundedSearch) queue(schedule []Switch, s Switch, alternatives []uint32) {
	for _, s.Next = range alternatives {
		if b.depth == b.bound || len(b.next) == maxQueued {
			b.truncated = true
			return
		}
		b.next = append(b.next, append(slices.Clip(schedule), s))
	}
}
