package dpor

import (
	"errors"
	"slices"
)

// dporSearch is a depth-first search that runs at least one schedule of each equivalence class, without a
// preemption bound. It is dynamic partial-order reduction with source sets and sleep sets (Abdulla, Aronis,
// Jonsson, Sagonas 2014). It starts with the default schedule, and for each race in a run it adds a backtrack
// point that reverses the race.
type dporSearch struct {
	path    []*node
	started bool
}

// A node is a scheduling point on the path of the depth-first search.
type node struct {
	Point
	done      []bool // for each choice, whether it has been explored or is in the sleep set
	backtrack []bool // for each choice, whether it is in the backtrack set
}

// ErrNondeterministic means that a run diverged from an earlier run although both made the same choices.
var ErrNondeterministic = errors.New("the same schedule did not reproduce the same run")

// runNext implements strategy. It backtracks to the deepest unexplored choice, replays the path up to there and
// lets the test finish with default choices. Then it extends the path and adds backtrack points for the new races.
func (d *dporSearch) runNext(run Runner) (*Run, []Switch, error) {
	if d.started && !d.backtrack() {
		return nil, nil, nil
	}
	d.started = true
	var schedule []Switch
	for _, n := range d.path {
		if n.Chosen > 0 {
			schedule = append(schedule, n.switchTo(n.Choices[n.Chosen]))
		}
	}
	r, err := run(schedule)
	if err != nil {
		return nil, schedule, err
	}
	replayed := len(d.path)
	for i, n := range d.path {
		if i >= len(r.Points) || !n.equals(&r.Points[i]) {
			return r, schedule, ErrNondeterministic
		}
	}
	// Races whose later step precedes the changed choice were handled after an earlier run.
	from := max(0, replayed-1)
	for from > 0 && r.Points[from].Kind == SelectPoint { // the step began at an earlier point
		from--
	}
	hb := analyze(r)
	end := d.extendPath(hb)
	// The published algorithm stops a run where all enabled goroutines are asleep, and sees no later step. But it has no
	// locks. A goroutine that waits for a mutex at that point has not taken its step yet, and could have taken it before
	// the holder. So races with later steps count too.
	for _, race := range hb.races {
		if hb.steps[race.later].point >= from && hb.steps[race.earlier].point < end {
			d.addBacktrack(hb, race)
		}
	}
	return r, schedule, nil
}

// extendPath pushes a node for each point of a run beyond the current path, and computes its sleep set. All cases of a
// select go into the backtrack set. It stops at the first point whose default choice is asleep, because the rest of the
// run is equivalent to one that is explored elsewhere. It returns the index of that point, or the number of points.
//
// A choice is asleep if running it here would only repeat an explored interleaving. The backtrack set holds the
// choices that the search must still try.
func (d *dporSearch) extendPath(hb *happensBefore) int {
	points := hb.run.Points
	for i := len(d.path); i < len(points); i++ {
		choices := len(points[i].Choices)
		n := &node{Point: points[i], done: make([]bool, choices), backtrack: make([]bool, choices)}
		d.path = append(d.path, n)
		if n.Kind == SelectPoint {
			for k := range n.backtrack {
				n.backtrack[k] = true
			}
			// This run has taken choice 0, the default.
			n.done[0] = true
			continue
		}
		for k := range n.Choices {
			n.done[k] = d.inSleepSet(hb, i, k)
		}
		firstAwake := slices.Index(n.done, false)
		if firstAwake >= 0 {
			n.backtrack[firstAwake] = true
		}
		n.done[0] = true
		if firstAwake != 0 {
			return i
		}
	}
	return len(points)
}

// equals reports whether two points offer the same choices and took the same one. It ignores their accesses.
func (p *Point) equals(q *Point) bool {
	return p.Kind == q.Kind && p.Goroutine == q.Goroutine && p.Operation == q.Operation && p.Chosen == q.Chosen &&
		slices.Equal(p.Choices, q.Choices)
}

// backtrack pops the path to the deepest node whose backtrack set has an unexplored choice, and selects that
// choice. It reports false if there is none, which ends the search.
func (d *dporSearch) backtrack() bool {
	for len(d.path) > 0 {
		n := d.path[len(d.path)-1]
		for k := range n.Choices {
			if n.backtrack[k] && !n.done[k] {
				n.Chosen, n.done[k] = k, true
				return true
			}
		}
		d.path = d.path[:len(d.path)-1]
	}
	return false
}

// inSleepSet reports whether a goroutine is in the sleep set at a point: it was already explored at an earlier
// point of the path, and its next step is independent of all steps since. Running it here would only repeat an
// explored interleaving.
//
// Sleep sets are not stored. The goroutine's next step is taken from the current run; if it has none there, it
// counts as awake.
func (d *dporSearch) inSleepSet(hb *happensBefore, point, choice int) bool {
	g := d.path[point].Choices[choice]
	next := slices.IndexFunc(hb.steps[hb.stepOfPoint[point]:], func(s step) bool { return s.goroutine == g })
	if next < 0 {
		return false
	}
	accesses := hb.steps[hb.stepOfPoint[point]+next].accesses
	// Walk back through the earlier steps, for as long as the next step of g commutes with them.
	for s := hb.stepOfPoint[point] - 1; s >= 0; s-- {
		n := d.path[hb.steps[s].point]
		if hb.steps[s].goroutine == g || dependent(hb.steps[s].accesses, accesses, g) {
			return false
		}
		if k := slices.Index(n.Choices, g); k >= 0 && n.done[k] {
			return true
		}
	}
	return false
}

// initials returns the goroutines that can take the first step of a schedule that reverses a race. In the notation of
// Abdulla et al. this is I(v), where v is the later step preceded by the steps between the two that do not happen after
// the earlier one. A goroutine is an initial if no other step of v happens before its first step in v.
//
// It returns nil if the later step depends on a step that happens after the earlier one. That is possible because a
// step can have several accesses, of which only some can be moved.
func initials(hb *happensBefore, r race) (goroutines []uint32) {
	earlierThread := hb.steps[r.earlier].thread
	firstStep := map[int]int{} // the first step in v of each thread
	for i := r.earlier + 1; i <= r.later; i++ {
		s := &hb.steps[i]
		// clock.get(t) > s means that step s of thread t happens before the clock's event.
		afterEarlier := i < r.later && s.clock.get(earlierThread) > r.earlier
		if afterEarlier && r.laterClock.get(s.thread) > i {
			return nil
		}
		if _, ok := firstStep[s.thread]; ok || afterEarlier {
			continue
		}
		initial := true
		for other, first := range firstStep {
			initial = initial && s.clock.get(other) <= first
		}
		firstStep[s.thread] = i
		if initial {
			goroutines = append(goroutines, s.goroutine)
		}
	}
	return goroutines
}

// addBacktrack makes sure that some schedule reverses a race. It adds one of the race's initials to the backtrack set
// of the point before the earlier step, unless one is already there or asleep. If no initial is enabled at that point,
// it adds every enabled goroutine, as the original DPOR does (Flanagan, Godefroid 2005).
func (d *dporSearch) addBacktrack(hb *happensBefore, r race) {
	n := d.path[hb.steps[r.earlier].point]
	candidate := -1
	for _, g := range initials(hb, r) {
		k := slices.Index(n.Choices, g)
		if k >= 0 && (n.backtrack[k] || n.done[k]) {
			return
		}
		if k >= 0 {
			candidate = k
		}
	}
	if candidate >= 0 {
		n.backtrack[candidate] = true
		return
	}
	for k := range n.backtrack {
		n.backtrack[k] = true
	}
}
