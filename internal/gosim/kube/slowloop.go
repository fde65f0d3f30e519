package kube

import (
	"fmt"
	"strings"

	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A loop that a timer drives has pauses, and so never forms a burst. This file detects it by its steps: the operator
// replaces an object by an equal one, or makes the same change to a field, again and again without any input.
//
// Periodic work that is legitimate does not repeat a step. Heartbeats, counters and rotations write new values, and a
// scheduled job replaces an object that has finished. The status is exempt, as it is for reversals.

// slowCycles is how often a step must occur. A field may change once more for each pod, since it may follow the pods
// through a rolling restart.
const slowCycles = 3

// rotationTime is how long after the change of a Secret the pods may be replaced so that they read it.
const rotationTime = 2 * sim.Minute

// slowLoops tracks the steps since the last input.
type slowLoops struct {
	// The two kinds of steps have a detector each, so that a counter cannot push a replacement out of its table.
	changes, replacements harness.Loop

	repeats  map[uint64]int      // by step, how often it has recurred after a pause
	vacant   map[uint64]bool     // by likeness: such an object has been deleted, and not yet replaced
	spent    map[uint64]int      // by likeness: how many such objects were deleted after they had served their purpose
	replaced map[uint64]sim.Time // by likeness: when such an object was last replaced
	rotated  sim.Time            // when the operator last changed the data of a Secret, or 0
	lastSign sim.Time            // of the last write that may be a step of a loop, or 0
	found    *Violation
}

func (s *slowLoops) reset() {
	s.changes.Reset()
	s.replacements.Reset()
	s.repeats, s.vacant, s.replaced = map[uint64]int{}, map[uint64]bool{}, map[uint64]sim.Time{}
	s.spent, s.lastSign = map[uint64]int{}, 0
}

// noteSlowSteps looks at the write w, which has been committed. old and updated are the versions of its object.
func (c *Checker) noteSlowSteps(w *Write, old, updated *object) {
	s := &c.slow
	byOperator := w.Writer.Role == protocol.Operator
	switch {
	case c.isIgnored(w.Object, ""):
	case w.Effect == Deletes:
		// A rolling restart deletes only pods that are older than its last step, so it counts once.
		switch {
		case old.likeness == 0 || old.creation.At < s.replaced[old.likeness]:
		case c.isSpent(old, w.At) && !c.IsStrict(periodicWork):
			s.spent[old.likeness]++
			if s.spent[old.likeness] == slowCycles {
				c.Exempt(periodicWork, old.family+" is deleted and created again and again")
			}
		default:
			s.vacant[old.likeness] = true
		}
	case byOperator && w.Effect == Creates:
		updated.likeness = c.likenessOf(updated)
		if w.Object.Resource == "secrets" && updated.replaces {
			s.rotated = w.At
		}
		if s.vacant[updated.likeness] {
			c.noteReplacement(w, updated.likeness)
		}
	case byOperator && old != nil:
		c.noteChanges(w, old)
	}
}

// likenessOf hashes what a new object has in common with an equal one.
func (c *Checker) likenessOf(o *object) uint64 {
	sum := sim.HashString(o.family)
	for path, value := range o.fields {
		if c.isIgnored(o.id, path) || isAtOrBelow(path, ".status") || isAllocated(path) {
			continue
		}
		if !isAtOrBelow(path, ".data") {
			value = maskTimes(value)
		}
		sum += sim.HashString(c.mask(path + "=" + value))
	}
	return sum
}

// isAllocated reports whether the server picks the value of a field, which no mask recognizes.
func isAllocated(path string) bool { return strings.HasSuffix(strings.ToLower(path), "nodeport") }

// isSpent reports whether an object has served its purpose, so that an equal one does new work.
func (c *Checker) isSpent(o *object, now sim.Time) bool {
	if o.id.Resource == "pods" && c.slow.rotated > o.creation.At && now.Sub(c.slow.rotated) <= rotationTime {
		return true
	}
	isRecord := isCustom(o.id.Group) && o.Metadata.GenerateName != "" // such as one of several backups that are kept
	return isRecord || o.fields.hasFinished()
}

func (c *Checker) noteReplacement(w *Write, likeness uint64) {
	s := &c.slow
	delete(s.vacant, likeness)
	s.replaced[likeness], s.lastSign = w.At, w.At
	if r, count := c.repeatStep(&s.replacements, likeness, w); count == slowCycles {
		c.foundSlowLoop(w, r, "is created and deleted", fmt.Sprintf("is replaced by an equal one by %s", w.Writer.Name))
	}
}

// noteChanges looks at an update by the operator.
func (c *Checker) noteChanges(w *Write, old *object) {
	s, changes := &c.slow, c.relevantChanges(w)
	for _, ch := range changes {
		// A rotation may alternate between two slots, as long as it has something new to put into them.
		if w.Object.Resource == "secrets" && isAtOrBelow(ch.Path, ".data") && !old.formerValues[fieldValue{ch.Path, ch.To}] {
			s.rotated = w.At
			return
		}
	}
	for _, ch := range changes {
		if isAtOrBelow(ch.Path, ".status") || strings.HasPrefix(ch.Path, ownershipPath) ||
			maskTimes(ch.From) == maskTimes(ch.To) {
			continue
		}
		if old.formerValues[fieldValue{ch.Path, ch.To}] {
			s.lastSign = w.At
		}
		step := sim.HashString(fmt.Sprintf("%s %q", w.Object, []string{ch.Path, ch.From, ch.To}))
		if r, count := c.repeatStep(&s.changes, step, w); count >= slowCycles && count == slowCycles+c.countPods() {
			from, to := showDifference(ch.From, ch.To)
			c.foundSlowLoop(w, r, ch.Path+" flips",
				fmt.Sprintf("%s flips: %s changes it from %s to %s", ch.Path, w.Writer.Name, from, to))
		}
	}
}

// repeatStep passes a step to a detector of cycles. If the step recurs after a pause, it returns that recurrence and
// how often the step has occurred so. Faster ones are left to the checks of bursts and of reversals.
func (c *Checker) repeatStep(loop *harness.Loop, step uint64, w *Write) (_ harness.Return, count int) {
	const noLabel, isWork = 0, true
	loop.Act(w.At, noLabel, isWork)
	written := uint64(len(c.Writes)) // As in trackState, each write counts as a random choice.
	r := loop.See(step, harness.Mark{At: w.At, Events: written, Draws: written})
	if r.Period < QuietPeriod {
		return r, 0
	}
	c.slow.repeats[step]++
	c.slow.lastSign = w.At
	return r, c.slow.repeats[step] + 1
}

// foundSlowLoop records the violation for a step that ends with w. It shows the writes to that object in one cycle.
func (c *Checker) foundSlowLoop(w *Write, r harness.Return, class, what string) {
	if c.slow.found != nil {
		return
	}
	var cycle []*Write
	for _, other := range c.Writes[r.From.Events:] {
		mirrorsStatus := other.Writer.Role == protocol.Cluster && len(other.Changes) > 0 &&
			isAtOrBelow(other.Changes[len(other.Changes)-1].Path, ".status")
		if other.family == w.family && !mirrorsStatus {
			cycle = append(cycle, other)
		}
	}
	c.slow.found = &Violation{
		Property: Converges, Evidence: evidence.AdversarialLasso, Class: w.Object.Resource + " " + class,
		Text:   fmt.Sprintf("%s %s every %s", w.family, what, display.Time(roughly(r.Period+sim.Second/2))),
		Writes: cycle[max(0, len(cycle)-maxShownWrites):],
		Notes: []string{"this is one cycle of several, and no fault or step of the workload came between them " +
			"(if a schedule asks for it, write an ignore line)"},
	}
}

// ForgetSteps begins the search for slow loops afresh.
func (c *Checker) ForgetSteps() { c.slow.reset() }

// TakeSlowLoop returns the violation for a slow loop that has been found since the last call, or nil.
func (c *Checker) TakeSlowLoop() *Violation {
	v := c.slow.found
	c.slow.found = nil
	return v
}

// MayLoopSlowly reports whether the operator has replaced an object or restored a value within the given time, and
// since the last input. A run must then go on, to see whether that recurs.
func (c *Checker) MayLoopSlowly(now sim.Time, within sim.Duration) bool {
	return c.slow.lastSign != 0 && now.Sub(c.slow.lastSign) <= within
}
