package kube

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// Much work and a loop both write without a pause. This file tells them apart: work moves on to further objects and
// values, and a loop comes back to the same ones. Every limit grows with the size of the workload.

// Limits of one burst, for a workload of size 0, and what each unit of size adds to them.
const (
	maxOperatorWrites, operatorWritesPerUnit = 1000, 20
	maxObjectWrites, objectWritesPerUnit     = 200, 5 // of the operator to one object
	maxCreations, creationsPerUnit           = 2000, 10
	// After so many steps, the writes to one object are no progress any more.
	maxSteps, stepsPerUnit = 20, 1
	// So long may progress go on after the time to converge is up.
	maxOvertime, overtimePerUnit = 2 * sim.Minute, 2 * sim.Second
)

// What a mere number in a spec adds to the limits of a burst: some units at once, one more for each timePerGuessedUnit,
// since slow work costs little to wait for, and some creations.
const (
	maxGuessedUnits     = 25
	timePerGuessedUnit  = objectWritesPerUnit * sim.Second
	maxGuessedCreations = 3000
)

// maxCount is the highest number in a spec that is taken for a number of objects.
const maxCount = 10_000

// noCount matches the paths of numbers that say nothing about the amount of work.
var noCount = regexp.MustCompile(
	`((?i)port|user|group|[ug]id|mode|bytes|seconds|millis|timeout|interval|period|(?-i)Ms)$`)

// A size says how many objects some specs ask for. It only decides how much patience the checks have.
type size struct {
	listed  int // the length of the longest list, and at least 1
	guessed int // that, or the highest number, which may as well be a limit of connections
}

func sizeOf(o *object) size {
	s := size{1, 1}
	for path, value := range o.fields {
		if !strings.HasPrefix(path, ".spec.") {
			continue
		}
		n, err := strconv.Atoi(value)
		switch {
		case strings.HasSuffix(path, orderSuffix):
			s.listed = max(s.listed, strings.Count(value, ",")+1)
		case err == nil && n <= maxCount && !noCount.MatchString(path):
			s.guessed = max(s.guessed, n)
		}
	}
	return size{s.listed, max(s.listed, s.guessed)}
}

// noteSize adds an object that the user has written to the size of the workload. That never shrinks, since it takes as
// much work to remove children as to create them.
func (c *Checker) noteSize(o *object) {
	old, s := c.sizes[o.id], sizeOf(o)
	s = size{max(s.listed, old.listed), max(s.guessed, old.guessed)}
	c.sizes[o.id] = s
	c.size.listed += s.listed - old.listed
	c.size.guessed += s.guessed - old.guessed
}

// A stretch is a series of writes without a pause, either to one object or to the children of one owner.
type stretch struct{ first, last sim.Time }

// A stretchKey names an object for its updates. For creations and deletions it has the owner in place of the name.
type stretchKey struct {
	protocol.Object
	ownerUID string
}

// noteProgress adds a write of the current burst to the measures of progress. o is either version of its object.
func (c *Checker) noteProgress(w *Write, o *object) {
	a := &c.activity
	if c.isSubstantial(w) {
		a.steps[w.Object]++
		if a.steps[w.Object] <= maxSteps+stepsPerUnit*c.size.guessed {
			c.lastProgress = w.At
		}
	}
	// A loop may make new objects in each turn, which must not raise its limit: those that go again, and revisions.
	switch {
	case w.Effect == Deletes && o.creation.At >= a.burst[0].At:
		delete(a.ownObjects, w.Object)
		delete(a.derivedObjects, w.Object)
	case o.creation.Writer.Role != protocol.Cluster:
		a.ownObjects[w.Object] = true
	case w.Object.Resource != "replicasets" && w.Object.Resource != "controllerrevisions":
		a.derivedObjects[w.Object] = true
	}
	key := stretchKey{Object: w.Object}
	if w.Effect != Updates {
		key.Name, key.ownerUID = "", o.ownerUID()
	}
	s, ok := a.stretches[key]
	if !ok || w.At.Sub(s.last) >= QuietPeriod {
		s.first = w.At
	}
	s.last = w.At
	a.stretches[key] = s
}

// isSubstantial reports whether a write changes more than timestamps and who manages the fields.
func (c *Checker) isSubstantial(w *Write) bool {
	return w.Effect != Updates || slices.ContainsFunc(c.relevantChanges(w), func(ch Change) bool {
		return !strings.HasPrefix(ch.Path, ownershipPath) && maskTimes(ch.From) != maskTimes(ch.To)
	})
}

// exceedsLimits reports whether the operator has written more in the current burst, which ends with w, than the
// workload and the objects of that burst can explain.
func (c *Checker) exceedsLimits(w *Write) bool {
	a := &c.activity
	guess := c.size.guessed - c.size.listed
	units := c.size.listed + max(0, len(a.ownObjects)-1) +
		min(guess, maxGuessedUnits+int(w.At.Sub(a.burst[0].At)/timePerGuessedUnit))
	if !w.changesBelow(".spec") { // A status may follow each pod, but a spec is what makes more of them.
		units += len(a.derivedObjects)
	}
	creations := creationsPerUnit*c.size.listed + min(creationsPerUnit*guess, maxGuessedCreations)
	if c.Version <= 3 {
		units, creations = c.size.guessed+max(0, len(a.steps)-1), creationsPerUnit*c.size.guessed
	}
	return a.operatorWrites >= maxOperatorWrites+operatorWritesPerUnit*units ||
		a.objectWrites[w.Object] >= maxObjectWrites+objectWritesPerUnit*units ||
		a.creations >= maxCreations+creations
}

// LastProgress returns the time of the last write that took an object a step further.
func (c *Checker) LastProgress() sim.Time { return c.lastProgress }

// IsProgressing reports whether there has been such a write within QuietPeriod.
func (c *Checker) IsProgressing(now sim.Time) bool { return now.Sub(c.lastProgress) < QuietPeriod }

// Overtime returns for how long a run should go on beyond its time, as long as it is progressing.
func (c *Checker) Overtime() sim.Duration {
	return maxOvertime + overtimePerUnit*sim.Duration(c.size.guessed)
}

// IsLooping reports whether some object, or the set of children of some owner, has been written without a pause for
// QuietPeriod, and still is. The timers of many objects can keep a cluster from being quiet without that.
func (c *Checker) IsLooping(now sim.Time) bool {
	for _, s := range c.activity.stretches {
		if now.Sub(s.last) < QuietPeriod && s.last.Sub(s.first) >= QuietPeriod {
			return true
		}
	}
	return false
}

// IdlesBetweenWrites reports whether the current burst has had a second without a write since a time. An operator that
// triggers itself has none, however many objects it takes turns with.
func (c *Checker) IdlesBetweenWrites(since, now sim.Time) bool {
	next := now
	for _, w := range slices.Backward(c.activity.burst) {
		if next.Sub(w.At) >= sim.Second {
			return true
		}
		next = w.At
		if next < since {
			break
		}
	}
	return false
}
