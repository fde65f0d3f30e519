package kube

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// No check can fail in code that does not run. This file says how far the operator has come with the workload.

// A workloadObject is an object that the user has written, from Checker.WorkloadStart on.
type workloadObject struct {
	id protocol.Object
	// isManaged is set if the object is the operator's business: it is a custom one, or the operator has written it or
	// given it a child.
	isManaged bool
	state     readiness // the last one before any deletion
	why       string    // it is not ready
	wasReady  bool
	isGone    bool // or being deleted
	wasAtRest bool // when it was deleted; see Checker.isAtRest
	reconcileState
}

// exercise is what the operator has done since Checker.WorkloadStart.
type exercise struct {
	objects []*workloadObject // in the order of their first writes
	byID    map[protocol.Object]*workloadObject
	byUID   map[string]*workloadObject
	writes  map[string]int // of the operator, by resource
	// hasReacted is set once the operator has stored more than a heartbeat.
	hasReacted bool

	// See tried.go.
	tried        Tried
	tampered     map[protocol.Object]bool // the children that the user has written after the operator
	lastChange   *Write                   // the user's last update or deletion
	cause        *Write                   // see Write.cause
	edits        []*Write                 // the user's updates that are still in effect
	maintained   map[string]bool          // the resources in which the operator has changed a spec
	settings     map[string]bool          // the names of the fields in the user's specs, in lowercase
	hasOtherUser bool                     // a program other than the operator has written
}

// managed returns the objects of the workload that the operator may still work on.
func (c *Checker) managed() []*workloadObject {
	return slices.DeleteFunc(slices.Clone(c.exercise.objects), func(o *workloadObject) bool {
		return !o.isManaged || o.isGone
	})
}

// HasManagedObjects reports whether there is such an object.
func (c *Checker) HasManagedObjects() bool { return len(c.managed()) > 0 }

// noteExercise records the write w. updated is the version of its object that results, or nil.
func (c *Checker) noteExercise(w *Write, updated *object) {
	e := &c.exercise
	if w.At < c.WorkloadStart {
		return
	}
	tracked := e.byID[w.Object]
	isChild := updated.ownerUID() != "" && updated.creation.Writer.Role == protocol.Operator
	if w.Writer.Role == protocol.User && updated != nil && !isChild && !c.isIgnored(w.Object, "") {
		if tracked == nil {
			tracked = &workloadObject{id: w.Object, isManaged: isCustom(w.Object.Group)}
			e.objects, e.byID[w.Object] = append(e.objects, tracked), tracked
		}
		e.byUID[updated.Metadata.UID] = tracked
		for path := range updated.fields {
			if isAtOrBelow(path, ".spec") {
				e.settings[strings.ToLower(path[strings.LastIndex(path, ".")+1:])] = true
			}
		}
	}
	if w.Writer.Role == protocol.Operator {
		e.writes[w.Object.Resource]++
		e.hasReacted = e.hasReacted || tracked != nil || c.isSubstantial(w)
		for _, managed := range []*workloadObject{tracked, e.byUID[updated.ownerUID()]} {
			if managed != nil {
				managed.isManaged = true
			}
		}
	}
	c.noteReconcileState(w, tracked, updated)
	if tracked == nil {
		return
	}
	tracked.isGone = updated == nil || w.Terminating
	if !tracked.isGone {
		tracked.state, tracked.why = c.readinessOf(updated)
		tracked.wasReady = tracked.wasReady || tracked.state == ready
	}
}

// Exercised returns a few sentences that say which resources the operator has written, and whether each object of the
// workload has become ready.
func (c *Checker) Exercised() (lines []string) {
	var counts []string
	for _, resource := range slices.Sorted(maps.Keys(c.exercise.writes)) {
		counts = append(counts, fmt.Sprintf("%s %d", resource, c.exercise.writes[resource]))
	}
	if counts == nil {
		counts = []string{"none"}
	}
	lines = []string{"writes of the operator: " + strings.Join(counts, ", ")}

	const became, noLonger, never, noSign = "became ready", "no longer ready", "never ready", "no sign of readiness"
	names := map[string][]string{}
	for _, o := range c.exercise.objects {
		label, name := noSign, o.id.String()
		switch {
		case o.state == ready:
			label = became
		case o.wasReady:
			label = noLonger
		case o.state == notReady:
			label = never
		case !o.isManaged: // such as a Secret
			continue
		}
		if o.why != "" && names[label] == nil {
			name += " (" + o.why + ")"
		}
		names[label] = append(names[label], name)
	}
	for _, label := range []string{became, noLonger, never, noSign} {
		if names[label] != nil {
			lines = append(lines, cli.Printable(label+": "+cli.Few(names[label])))
		}
	}
	return lines
}

// Idle returns why the run has tested nothing if the operator has stored nothing in response to the workload, and
// otherwise "".
func (c *Checker) Idle() string {
	if c.exercise.hasReacted {
		return ""
	}
	why := "the operator wrote nothing in response to the workload"
	if refusal := c.describeLastRefusal(c.WorkloadStart); refusal != nil {
		why = "the operator stored nothing, and the API server refused its writes, last at " + strings.TrimSpace(refusal[0])
	} else {
		why += c.LastError()
	}
	return cli.Printable(why)
}

// Untested returns why a run without faults has left the operator's main work untested, or "". Either the operator is
// idle, or something is in its way, or no object of the workload has ever been ready.
func (c *Checker) Untested(now sim.Time) string {
	if why := c.Idle(); why != "" {
		return why
	}
	if waits := c.waits(now); len(waits) > 0 {
		return cli.Printable(mayBeWaiting + waits[0].text)
	}
	laggard := c.laggard()
	why := laggard.why
	if c.lastErrorAt >= c.WorkloadStart { // An earlier one, such as that of a lost election, is not about the object.
		why += c.LastError()
	}
	switch {
	case !c.HasNeverBeenReady():
		return ""
	case laggard.isGone:
		return cli.Printable(fmt.Sprintf("%s was deleted before it became ready: %s", laggard.id, why))
	}
	return cli.Printable(fmt.Sprintf("%s never became ready: %s", laggard.id, why))
}

// HasNeverBeenReady reports whether an object of the workload says that it is not ready, and none has ever been.
func (c *Checker) HasNeverBeenReady() bool {
	wasReady := func(o *workloadObject) bool { return o.isManaged && o.wasReady }
	return c.laggard().state == notReady && !slices.ContainsFunc(c.exercise.objects, wasReady)
}

const mayBeWaiting = "the operator may still be waiting: "

// waits returns the obstacles that count, given how far the objects of the workload have come.
func (c *Checker) waits(now sim.Time) (waits []obstacle) {
	laggard := c.laggard()
	for _, in := range c.obstacles(now) {
		held := laggard
		if owner := c.exercise.byUID[in.ownerUID]; owner != nil {
			held = owner
		}
		if held.state == silent || held.state == notReady || held.state == unclear && in.isStrong || in.isNeeded {
			waits = append(waits, in)
		}
	}
	return waits
}

// WaitsForLack reports whether the operator is blocked, and has asked for something that only a real cluster has.
func (c *Checker) WaitsForLack(now sim.Time) bool {
	return c.Lacking(now, MaxBackoff) != "" && len(c.waits(now)) > 0
}

// laggard returns the managed object of the workload that has come least far. Objects of a resource that never has a
// status are taken for configuration, unless there are no others. If there are none at all, the result is a silent one
// without a name.
func (c *Checker) laggard() *workloadObject {
	hasStatus := map[string]bool{}
	for _, o := range c.exercise.objects {
		hasStatus[o.id.Resource] = hasStatus[o.id.Resource] || o.state != silent
	}
	for _, state := range []readiness{notReady, silent, unclear, ready} {
		for _, o := range c.exercise.objects {
			if o.isManaged && o.state == state && hasStatus[o.id.Resource] {
				return o
			}
		}
	}
	return &workloadObject{}
}

// MayBeBackingOff reports whether a run without faults shows signs that the operator has yet to try again: its work is
// untested, an object is not ready, or the backoff for the errors that it has logged is not over.
func (c *Checker) MayBeBackingOff(now sim.Time) bool {
	laggard := c.laggard()
	hasErrors := c.errors.count > 0 && now <= c.errors.last.Add(Backoff(c.errors.count))
	return laggard.state == notReady && !laggard.isGone || laggard.state != ready && hasErrors ||
		!laggard.isGone && c.Untested(now) != ""
}

// MaxBackoff is the longest that a work queue of client-go waits by default before it tries an item again.
const MaxBackoff = 1000 * sim.Second

// Backoff returns how long such a queue waits after a number of errors in a row. It begins with 5 ms, and doubles that.
func Backoff(errors int) sim.Duration {
	const first, errorsUntilLongest = 5 * sim.Millisecond, 19
	if errors == 0 {
		return 0
	}
	return min(first<<(min(errors, errorsUntilLongest)-1), MaxBackoff)
}
