package kube

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// QuietPeriod is how long no write must happen for a cluster to count as converged.
const QuietPeriod = 10 * sim.Second

// A hot loop makes hundreds of writes per CPU second, so it is stopped by counts and not by virtual time. This is how
// often all objects may return to one state, and progress.go has the other limits.
const maxRecurrences = 20

// activity tracks the current burst: the writes since the last pause, and since the last input from outside.
type activity struct {
	burst          []*Write
	operatorWrites int                     // in burst
	objectWrites   map[protocol.Object]int // of the operator, in burst
	creations      int                     // of the operator, in burst
	steps          map[protocol.Object]int // the substantial writes of anybody, in burst
	stretches      map[stretchKey]stretch  // the last of each, in burst
	lastAt         sim.Time                // of the last write or input
	state          uint64                  // the sum of the fingerprints of all objects
	states         harness.Loop

	// The objects that burst has worked on: those of the user and the operator, and those of the cluster's controllers.
	ownObjects, derivedObjects map[protocol.Object]bool
}

func (a *activity) beginBurst() {
	a.burst, a.operatorWrites, a.objectWrites = nil, 0, map[protocol.Object]int{}
	a.creations, a.steps, a.stretches = 0, map[protocol.Object]int{}, map[stretchKey]stretch{}
	a.ownObjects, a.derivedObjects = map[protocol.Object]bool{}, map[protocol.Object]bool{}
	a.states.Reset()
}

// Disturb records an input from outside, such as a fault. Writes that follow it are a reaction, and no loop so far.
func (c *Checker) Disturb(at sim.Time) {
	c.reversals.endStreaks()
	c.slow.reset()
	c.failures = failureStreak{}
	c.Touch(at)
}

// Touch records an input that makes the operator look at an object again, but gives it no reason to change its mind.
func (c *Checker) Touch(at sim.Time) {
	c.activity.beginBurst()
	c.activity.lastAt = at
}

// IsQuiet reports whether nothing has been written or disturbed for QuietPeriod.
func (c *Checker) IsQuiet(now sim.Time) bool { return now.Sub(c.activity.lastAt) >= QuietPeriod }

// fingerprint hashes the fields of an object, so that a recurring state can be recognized. It leaves out ignored
// fields, and masks what the cluster chooses anew each time: generated names, IDs, addresses and its own timestamps.
// The hashes of the fields are added, so their order does not matter.
func (c *Checker) fingerprint(o *object) uint64 {
	if c.isIgnored(o.id, "") {
		return 0
	}
	sum := sim.HashString(o.family)
	for path, value := range o.fields {
		if c.isIgnored(o.id, path) {
			continue
		}
		if path == deletionPath || o.writeOf(path).Writer.Role == protocol.Cluster {
			value = maskTimes(value)
		}
		sum += sim.HashString(c.generated.mask(o.family + path + "=" + value))
	}
	return sum
}

// relevantChanges returns the changes of a write that are not ignored.
func (c *Checker) relevantChanges(w *Write) []Change {
	return slices.DeleteFunc(slices.Clone(w.Changes), func(ch Change) bool {
		return c.isIgnored(w.Object, ch.Path)
	})
}

// noteActivity adds a write to the current burst, which is the writes since the last pause or input from outside. It
// returns a violation if the burst has become a hot loop: the objects keep returning to the same state, or the operator
// has written too often. o is either version of the object, and changesState says whether the write changed the
// cluster's fingerprint.
func (c *Checker) noteActivity(w *Write, o *object, changesState bool) *Violation {
	current := &c.activity
	onlyIgnoredFields := len(w.Changes) > 0 && len(c.relevantChanges(w)) == 0
	switch {
	// A write by Gyre itself (the injector) or by the user is input from outside, and ends the burst.
	case w.Writer.Role == protocol.Injector:
		c.Touch(w.At)
		return nil
	case w.Writer.Role == protocol.User:
		c.Disturb(w.At)
		return nil
	case onlyIgnoredFields || c.isIgnored(w.Object, ""):
		return nil
	}

	if followsPause := c.IsQuiet(w.At); followsPause {
		current.beginBurst()
	}
	current.burst, current.lastAt = append(current.burst, w), w.At
	if w.Writer.Role == protocol.Operator {
		current.operatorWrites++
		current.objectWrites[w.Object]++
		if w.Effect == Creates {
			current.creations++
		}
	}
	c.noteProgress(w, o)
	// A rolling restart returns to the same state after each pod, but it runs out of old pods.
	if w.Effect == Deletes && o.creation.At < current.burst[0].At {
		current.states.Reset()
	}

	recurrence := c.trackState(w.At, changesState)
	switch {
	case recurrence.Times >= maxRecurrences:
		return c.describeLivelock(recurrence)
	case c.exceedsLimits(w):
		v := c.CheckConverged(w.At) // Judge the burst at once, as if the time to converge were over.
		v.Runaway = true
		return v
	}
	return nil
}

// trackState passes a write to the detector of recurring states, and returns how often the objects have come back to
// the state that they have after it. A write that does not change the state is no recurrence.
func (c *Checker) trackState(at sim.Time, changesState bool) harness.Return {
	const noLabel, isWork = 0, true
	c.activity.states.Act(at, noLabel, isWork)
	if !changesState {
		return harness.Return{}
	}
	// The operator's memory is opaque, so a recurring state is no proof of an endless loop. Counting each write as a
	// random choice (Draws) keeps the detector from claiming one.
	return c.activity.states.See(c.activity.state, harness.Mark{At: at, Draws: uint64(len(c.Writes))})
}

// describeLivelock returns the violation for a burst in which the objects keep returning to one state. It shows the
// writes of the last cycle.
func (c *Checker) describeLivelock(recurrence harness.Return) *Violation {
	v := c.describeBurst()
	v.Evidence, v.Runaway = evidence.AdversarialLasso, true
	burst, writesPerCycle := c.activity.burst, int(recurrence.Actions)
	cycle := burst[len(burst)-writesPerCycle:]
	v.Writes = cycle[:min(len(cycle), maxShownWrites)]
	v.Notes = []string{fmt.Sprintf("livelock, unless chance ends it: all objects returned to the same state %d times, "+
		"last after %s", recurrence.Times, display.Time(roughly(recurrence.Period)))}
	return v
}

// CheckConverged returns a violation that describes what is still being written, or nil if the cluster is quiet.
func (c *Checker) CheckConverged(now sim.Time) *Violation {
	burst := c.activity.burst
	if c.IsQuiet(now) || len(burst) == 0 {
		return nil
	}
	v := c.describeBurst()
	v.Notes = []string{fmt.Sprintf("%d writes in %s without a pause of %s; whether they would ever stop is not known",
		len(burst), display.Time(roughly(now.Sub(burst[0].At))), QuietPeriod)}
	return v
}

// describeBurst returns the violation for a series of writes that does not stop. It names the object that was written
// most in the second half of the series, what keeps changing in it, and who does that. The first half may have writes
// that only lead up to the loop. Objects whose names were generated from one prefix (a family) count as one.
func (c *Checker) describeBurst() *Violation {
	recent := c.activity.burst[len(c.activity.burst)/2:]
	family := busiestFamily(recent)
	ofFamily := slices.DeleteFunc(slices.Clone(recent), func(w *Write) bool { return w.family != family })
	last := ofFamily[len(ofFamily)-1]
	v := &Violation{Property: Converges, Evidence: evidence.Deadline, Writes: lastCycle(recent, last)}
	creators, deleters := writersOf(ofFamily, Creates), writersOf(ofFamily, Deletes)
	what := ""
	switch {
	case creators != "" && deleters != "":
		v.Class = "is created and deleted"
		what = fmt.Sprintf("is created by %s and deleted by %s, again and again", creators, deleters)
	case creators != "" && strings.HasSuffix(family, "*"):
		v.Class = "multiplies"
		what = fmt.Sprintf("multiplies: %s keeps creating more", creators)
	case creators != "": // The operator makes the names up.
		family, v.Class = last.Object.Resource, "multiplies"
		what = fmt.Sprintf("multiply: %s keeps creating more, last %s", creators, last.Object)
	default:
		v.Class, what = c.describeUpdates(ofFamily)
	}
	v.Class, v.Text = last.Object.Resource+" "+v.Class, family+" "+what
	// An operator that strips foreign keys does so from most children, and which of them is the busiest depends on the
	// others. With a class for each, one bug would be many findings, and none of them would shrink.
	if slices.ContainsFunc(ofFamily, isMarkOfNeighbor) {
		v.Class = "strips the labels or annotations of a neighbor"
	}
	return v
}

func isMarkOfNeighbor(w *Write) bool {
	return w.Writer.Name == protocol.Neighbor && slices.ContainsFunc(w.Changes, func(ch Change) bool {
		return isAtOrBelow(ch.Path, ".metadata.labels") || isAtOrBelow(ch.Path, ".metadata.annotations")
	})
}

// busiestFamily returns the name of the object that the operator writes most or, if it writes none, that anybody does.
// Objects whose names were generated from one prefix share a name (their family), such as pods/a-*.
func busiestFamily(writes []*Write) string {
	byOperator, byAnybody := map[string]int{}, map[string]int{}
	for _, w := range writes {
		byAnybody[w.family]++
		if w.Writer.Role == protocol.Operator {
			byOperator[w.family]++
		}
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(byAnybody)), func(a, b string) int {
		return cmp.Or(cmp.Compare(byOperator[a], byOperator[b]), cmp.Compare(byAnybody[a], byAnybody[b]))
	})
}

// writersOf lists the writers of the writes that have an effect.
func writersOf(writes []*Write, effect Effect) string {
	var names []string
	for _, w := range writes {
		if w.Effect == effect && !slices.Contains(names, w.Writer.Name) {
			names = append(names, w.Writer.Name)
		}
	}
	return strings.Join(names, " and ")
}

// describeUpdates explains a series of updates of one object by the field that changes most often, and says whether
// that field flips between a few values or is always new. text is the explanation, and class is a short form without
// values and writers.
func (c *Checker) describeUpdates(writes []*Write) (class, text string) {
	values := c.writtenValues(writes)
	if len(values) == 0 {
		return "is rewritten", "is rewritten with the same content by " + cmp.Or(writersOf(writes, Updates), "nobody")
	}

	// Choose the field with the most changes. Of equally busy fields prefer the one with fewer values, since a timestamp
	// usually changes only because another field flips.
	distinct := func(path string) []string { return slices.Compact(slices.Sorted(slices.Values(values[path]))) }
	path := slices.MaxFunc(slices.Sorted(maps.Keys(values)), func(a, b string) int {
		moreChanges := cmp.Compare(len(values[a]), len(values[b]))
		fewerValues := cmp.Compare(len(distinct(b)), len(distinct(a)))
		return cmp.Or(moreChanges, fewerValues)
	})
	const maxValues = 4
	seen := distinct(path)
	hasFewValues, repeatsValue := len(seen) <= maxValues, len(seen) < len(values[path])
	if hasFewValues && repeatsValue {
		return path + " flips", fmt.Sprintf("%s flips: %s", path, strings.Join(seen, " <-> "))
	}
	lastTwo := values[path][max(0, len(values[path])-2):]
	return path + " is always new", fmt.Sprintf("%s is always new: %s, ...", path, strings.Join(lastTwo, ", "))
}

// writtenValues returns, by the path of each field that writes change, the values that it is given, each followed by
// its writer. If the operator changes any fields, only those are included, because the status of a Deployment may
// change more often than the field with which the operator keeps it busy.
func (c *Checker) writtenValues(writes []*Write) map[string][]string {
	operatorPaths := map[string]bool{}
	for _, w := range writes {
		if w.Writer.Role == protocol.Operator {
			for _, change := range c.relevantChanges(w) {
				operatorPaths[change.Path] = true
			}
		}
	}

	values := map[string][]string{}
	for _, w := range writes {
		for _, change := range c.relevantChanges(w) {
			if len(operatorPaths) == 0 || operatorPaths[change.Path] {
				_, to := showDifference(change.From, change.To)
				values[change.Path] = append(values[change.Path], fmt.Sprintf("%s (%s)", to, w.Writer.Name))
			}
		}
	}
	return values
}

// lastCycle returns one cycle of a loop of writes, for a report. The cycle ends with last, and begins just after the
// previous write that made the same changes to the same object, or to one of the same generated name (family). It has
// at least two writes if there are so many. Only its first maxShownWrites are returned.
func lastCycle(writes []*Write, last *Write) []*Write {
	end := slices.Index(writes, last)
	sameChange := func(a, b Change) bool { return a.Path == b.Path && maskTimes(a.To) == maskTimes(b.To) }
	// If no earlier write is the same, the value is always new, and the last two writes suffice to show that.
	begin := max(0, end-1)
	for i := end - 1; i >= 0; i-- {
		w := writes[i]
		sameTarget := w.family == last.family && w.Effect == last.Effect
		if sameTarget && slices.EqualFunc(w.Changes, last.Changes, sameChange) {
			begin = min(begin, i+1)
			break
		}
	}
	cycle := writes[begin : end+1]
	return cycle[:min(len(cycle), maxShownWrites)]
}

// PeriodicWrite returns the operator's last write since a time that follows a pause, either of the whole cluster or of
// its own writes to the same object, or nil. Such a write comes from a timer.
func (c *Checker) PeriodicWrite(since sim.Time) (periodic *Write) {
	previous, previousOf := sim.Time(0), map[protocol.Object]sim.Time{}
	for _, w := range c.Writes {
		if w.Effect == Updates && len(c.relevantChanges(w)) == 0 || c.isIgnored(w.Object, "") {
			continue
		}
		if w.Writer.Role == protocol.Operator {
			own, hasOwn := previousOf[w.Object]
			if w.At >= since && (w.At.Sub(previous) >= QuietPeriod || hasOwn && w.At.Sub(own) >= QuietPeriod) {
				periodic = w
			}
			previousOf[w.Object] = w.At
		}
		previous = w.At
	}
	return periodic
}
