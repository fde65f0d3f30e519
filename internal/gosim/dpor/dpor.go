package dpor

import (
	"errors"
	"slices"
)

// optimalSearch is a depth-first search that runs one schedule of each equivalence class. It is the algorithm
// Optimal-DPOR of Abdulla, Aronis, Jonsson and Sagonas, with the recursion turned into a path of nodes.
type optimalSearch struct {
	path         []node         // one for each step of the last run
	last         *happensBefore // nil before the first run
	firstStarted uint32         // the number of the first goroutine that the test starts
	branches     int            // the size of all wakeup trees
	dropped      bool           // a reversal did not fit into them, so the search cannot become complete
}

// maxBranches limits the size of the wakeup trees, which can grow exponentially, to about 100 MB.
const maxBranches = 1 << 22

// A node is the state before a step on the current path.
type node struct {
	// sleep is the sleep set: the events such that every continuation that begins with one has been explored.
	sleep []*event
	// wakeup is the wakeup tree: the sequences that remain to be explored from here. It is nil if there are none.
	wakeup *branch
	// wakesAll empties the sleep set after the step that is taken here, see branch.
	wakesAll bool
}

// A branch is a node of a wakeup tree. Siblings are explored in order.
//
// An event may stay asleep below a branch only if every reversal that is compatible with the branch has been inserted
// below it. Where that is in doubt, and below a leaf, nothing sleeps, so that the search there is complete by itself.
type branch struct {
	event               *event
	firstChild, sibling *branch
	inDoubt             bool // a reversal that may be compatible with it has been inserted elsewhere
}

// ErrNondeterministic means that a run did not take the steps that earlier runs predict for its schedule.
var ErrNondeterministic = errors.New("the same schedule did not reproduce the same run")

// runNext implements strategy for Optimal-DPOR. Each state on the current path has a wakeup tree, which holds the
// sequences of steps that remain to be explored from there. runNext runs the first sequence of the deepest tree, and
// lets the test finish with default choices. For each race of that run it then adds a sequence that reverses the race
// to the tree of the state before it. It returns nil if all trees are empty.
func (d *optimalSearch) runNext(run analyzer) (*happensBefore, error) {
	var schedule []Switch
	var planned []*event
	depth := 0
	if d.last != nil { // the first run has the default schedule
		depth, planned = d.backtrack()
		if planned == nil {
			return nil, nil
		}
		schedule = d.last.schedule(depth, planned, d.firstStarted)
	}
	hb, err := run(schedule)
	if err != nil {
		return nil, err
	}
	// hb has the steps of the new run and their happens-before order. They must begin as planned.
	if d.last != nil && !hb.follows(d.last.steps[:depth], planned) {
		return hb, ErrNondeterministic
	}

	d.last = hb
	// Later schedules predict the numbers of goroutines from that of the first one that the test starts.
	if len(hb.starts) > 0 {
		d.firstStarted = hb.starts[0].number
	}
	d.extendPath(depth)
	buffer := make([]*step, 0, len(hb.steps)+1) // reused for the steps of each reversal
	for r := range hb.allRaces {
		d.insert(hb.reverse(r, buffer))
	}
	return hb, nil
}

// complete implements strategy.
func (d *optimalSearch) complete() bool { return !d.dropped }

// backtrack chooses what the next run explores. d.path has a node for the state before each step of the last run, and
// each node has a tree of the sequences of steps that remain to be explored from there (its wakeup tree). backtrack
// takes the first sequence out of the deepest tree, and makes the path follow it. It returns the sequence and the depth
// at which it begins, or a nil sequence if all trees are empty.
func (d *optimalSearch) backtrack() (depth int, sequence []*event) {
	// Go back to the deepest node that has something left to explore.
	depth = len(d.path) - 1
	for depth >= 0 && d.path[depth].wakeup == nil {
		depth--
	}
	if depth < 0 {
		d.path = d.path[:0]
		return 0, nil
	}
	resumed := d.path[depth]
	d.path = d.path[:depth]

	// Rebuild the path from there along the first branch of each level. Its siblings become the tree of the new node.
	for b := resumed.wakeup; b != nil; b = b.firstChild {
		sequence = append(sequence, b.event)
		// Where the tree ends or may lack a sequence, no step may be skipped as already explored.
		mustExploreAll := b.firstChild == nil || b.inDoubt
		d.path = append(d.path, node{wakeup: b.sibling, wakesAll: mustExploreAll})
	}
	d.branches -= len(sequence)

	// The step that the last run took here is fully explored. It joins the sleep set, so that it is not taken again.
	explored := d.last.steps[depth].store()
	d.path[depth].sleep = append(slices.Clip(resumed.sleep), explored)
	return depth, sequence
}

// follows reports whether the analyzed run begins with the steps of prefix, and continues with the planned events.
// Steps of different runs are compared by their fingerprints. A planned event may leave the case of its select open.
func (hb *happensBefore) follows(prefix []*step, planned []*event) bool {
	if len(hb.steps) < len(prefix)+len(planned) {
		return false
	}
	for i, s := range prefix {
		if hb.steps[i].hash != s.hash {
			return false
		}
	}
	for i, e := range planned {
		s := hb.steps[len(prefix)+i]
		tookOtherCase := e.selectCase != 0 && s.selectCase != e.selectCase
		if s.origin != e.origin || tookOtherCase {
			return false
		}
	}
	return true
}

// extendPath gives d.path a node for the state before each step of the last run, and computes the sleep sets of the
// nodes below the given depth. A sleep set holds the events that need not be tried from a node, because all that
// follows them has been explored. A node inherits the sleep set of its parent, except for the events that the step
// between the two wakes: those of the same goroutine, and those that may not commute with it.
func (d *optimalSearch) extendPath(depth int) {
	steps := d.last.steps
	d.path = append(d.path, make([]node, len(steps)-len(d.path))...)
	for i := depth; i+1 < len(steps); i++ {
		wakes := func(e *event) bool {
			sameGoroutine := e.name == steps[i].name
			return d.path[i].wakesAll || sameGoroutine || d.last.independent(e, steps[i:i+1], depth) != yes
		}
		sleep := d.path[i].sleep
		if slices.ContainsFunc(sleep, wakes) { // otherwise the two nodes share the slice
			sleep = slices.DeleteFunc(slices.Clone(sleep), wakes)
		}
		d.path[i+1].sleep = sleep
	}
}

// insert schedules v, a sequence of steps that reverses a race, for exploration. It adds v to the wakeup tree of the
// node where v begins, which holds the sequences that remain to be explored from there. It does nothing if an
// equivalent sequence has been explored or will be, or if a goroutine in v keeps yielding without letting another run.
func (d *optimalSearch) insert(v reversal) {
	first := &d.path[v.depth]
	if v.isExplored(first.sleep) || v.isUnfair() {
		return
	}
	link := v.descend(&first.wakeup)
	if covered := link == nil; covered {
		return
	}

	// Add what remains of v as a new branch.
	if d.branches+len(v.steps) > maxBranches {
		d.dropped = true // the trees are full, so the search cannot become complete
		return
	}
	d.branches += len(v.steps)
	for _, s := range v.steps {
		*link = &branch{event: s.store()}
		link = &(*link).firstChild
	}
}

// isExplored reports whether v is equivalent to a sequence that begins with an event of the sleep set, which holds the
// events after which everything has been explored.
func (v *reversal) isExplored(sleep []*event) bool {
	for _, e := range sleep {
		if _, canComeFirst := v.weakInitial(e); canComeFirst == yes {
			return true
		}
	}
	return false
}

// descend finds the place of v in the wakeup tree at link. At each level it follows the first branch whose event can
// come first in v without changing what v explores, and removes that event from v. It returns the empty link at which
// the rest of v belongs, or nil if the search of an existing branch will cover v.
func (v *reversal) descend(link **branch) **branch {
	for *link != nil {
		b := *link
		position, canComeFirst := v.weakInitial(b.event)
		if canComeFirst != yes {
			// If v might have belonged below b, the search there cannot rely on the tree being complete.
			b.inDoubt = b.inDoubt || canComeFirst == maybe
			link = &b.sibling
			continue
		}
		v.remove(position)
		if b.firstChild == nil || len(v.steps) == 0 {
			return nil
		}
		link = &b.firstChild
	}
	return link
}
