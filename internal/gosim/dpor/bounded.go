package dpor

import "slices"

// A Switch is a choice other than the default at a scheduling point. A schedule is a list of switches.
type Switch struct {
	Goroutine, Operation uint32 // identify the scheduling point
	Next                 uint32 // the goroutine that runs next, or the case that a select takes
	Case                 bool   // Next is a case
}

// A Runner executes the test once under a schedule. At every point without a switch it takes the default choice.
type Runner func([]Switch) (*Run, error)

// boundedSearch is a breadth-first search by the number of switches: first the default schedule, then all
// schedules with one switch, and so on up to a bound. It does not expand a state twice.
//
// This is iterative preemption bounding as in CHESS (Musuvathi, Qadeer 2007), except that every non-default choice
// counts, even where the running goroutine has blocked. That way the size of the next level is known exactly.
type boundedSearch struct {
	current, next []prefix        // the schedules with depth switches, and those with one more
	depth         int             // the number of switches in each schedule of current
	done          int             // how many schedules of current have been run
	seen          map[uint64]bool // fingerprints of the states that have been expanded
	noPruning     bool            // expand a state again even if it has been seen
	bound         int             // the largest number of switches in a schedule
	truncated     bool            // next is incomplete, because of the bound or of maxQueued
}

// maxQueued limits the number of schedules in one level, and with it the memory of the search.
const maxQueued = 1 << 20

// A prefix is a schedule that waits to be run and extended. Further switches are added only at the points from
// index from on, so that no schedule is generated twice.
type prefix struct {
	switches []Switch
	from     int
}

func newBoundedSearch(bound int) *boundedSearch {
	return &boundedSearch{bound: bound, current: []prefix{{}}, seen: map[uint64]bool{}}
}

// completedDepth returns the largest n such that all schedules with at most n switches have been run, or -1.
func (b *boundedSearch) completedDepth() int {
	if b.done == len(b.current) {
		return b.depth
	}
	return b.depth - 1
}

// runNext implements strategy. It runs the next schedule of the current level, and queues for the next level one
// extension for every alternative choice after the schedule's last switch. It stops extending at the first state
// that it has seen before.
func (b *boundedSearch) runNext(run Runner) (*Run, []Switch, error) {
	if b.done == len(b.current) {
		if len(b.next) == 0 || b.truncated {
			return nil, nil, nil
		}
		b.current, b.next, b.done = b.next, nil, 0
		b.depth++
	}
	s := b.current[b.done]
	b.done++
	r, err := run(s.switches)
	if err != nil {
		return nil, s.switches, err
	}
	if n := len(s.switches); n > 0 && (s.from > len(r.Points) || r.Points[s.from-1].chosenSwitch() != s.switches[n-1]) {
		return r, s.switches, ErrNondeterministic
	}
	states := analyze(r).states
	for i := s.from; i < len(r.Points); i++ {
		if !b.noPruning && b.seen[states[i]] {
			break
		}
		b.seen[states[i]] = true
		p := &r.Points[i]
		for _, next := range p.Choices[1:] {
			b.truncated = b.depth == b.bound || len(b.next) == maxQueued
			if b.truncated {
				return r, s.switches, nil
			}
			b.next = append(b.next, prefix{append(slices.Clip(s.switches), p.switchTo(next)), i + 1})
		}
	}
	return r, s.switches, nil
}

// chosenSwitch returns the choice that was taken at p, as a switch.
func (p *Point) chosenSwitch() Switch { return p.switchTo(p.Choices[p.Chosen]) }

// switchTo returns the switch that chooses next at p.
func (p *Point) switchTo(next uint32) Switch {
	return Switch{p.Goroutine, p.Operation, next, p.Kind == SelectPoint}
}
