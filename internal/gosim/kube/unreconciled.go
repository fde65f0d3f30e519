package kube

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"

	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A cluster without writes need not be done. This file finds the objects that stay unready or behind their generation,
// and the reconcilers that fail for good.

// Unreconciled is work that the operator has left undone.
type Unreconciled struct {
	*Violation
	// Doubt says why the operator may not be to blame, so that the run has no verdict. It is empty if it is.
	Doubt string
	// FollowsEdit is set if a change by the user may explain it, and nothing else does. Fresh objects can tell.
	FollowsEdit bool
	// HasControl is set if another object with the same spec has had no such problem. What is in the operator's way is
	// then of its own making.
	HasControl bool

	object  *workloadObject // nil for a reconciler that keeps failing
	suspect *workloadObject // for such a reconciler, the object to which the doubt refers, or nil
}

// The doubts that fresh objects can settle.
const (
	mayBeInvalid      = "an edit may have made the spec invalid"
	mayLackDependency = "the workload has changed or deleted another object, which it may need"
)

// A reconcileState is what decides whether an object of the workload should be ready.
type reconcileState struct {
	spec      uint64          // a hash of the spec as the user last wrote it
	goodSpecs map[uint64]bool // the first one, and those with which it was ready
	lastEdit  *Write          // with which the user has last changed the spec, or nil

	problem  string // says that the object is unready or behind its generation, and why; empty if it is neither
	isBehind bool
	since    *Write // with which the problem began
	// dependencyChanged is set if the user has changed or deleted another object since this one was last in order.
	dependencyChanged bool
	deletedUnready    bool // it was deleted after it had been ready and then unready for a while

	statusWrite *Write // the operator's last write to the status, or nil
	// hasPredecessor is set if a deleted object with the same spec was in order, and expectsStatus if the operator had
	// written the status of that one.
	hasPredecessor, expectsStatus bool
}

func (s *reconcileState) hasNewSpec() bool { return !s.goodSpecs[s.spec] }

// isOverlooked reports whether the object has none of the status that the operator gave its predecessor.
func (s *reconcileState) isOverlooked() bool { return s.expectsStatus && s.statusWrite == nil }

// noteReconcileState updates the objects of the workload with the write w. It must be called before noteExercise
// updates the readiness of tracked, which is the object of w or nil.
func (c *Checker) noteReconcileState(w *Write, tracked *workloadObject, updated *object) {
	if w.Writer.Role == protocol.User && w.Effect != Creates {
		for _, other := range c.exercise.objects {
			other.dependencyChanged = other.dependencyChanged || other != tracked
		}
	}
	if tracked == nil {
		return
	}
	s := &tracked.reconcileState
	if updated == nil || w.Terminating {
		s.deletedUnready = s.deletedUnready || !tracked.isGone && s.problem != "" && tracked.wasReady &&
			!s.dependencyChanged && !s.hasNewSpec() && !s.isOverlooked() && w.At.Sub(s.since.At) >= minWait
		return
	}
	switch spec := specHash(updated); {
	case w.Effect == Creates || s.goodSpecs == nil:
		*s = c.newReconcileState(tracked, spec)
	case w.Writer.Role == protocol.User:
		s.goodSpecs[s.spec] = s.goodSpecs[s.spec] || tracked.state == ready
		s.spec = spec
		if w.changesBelow(".spec") {
			s.lastEdit = w
		}
	case w.Writer.Role == protocol.Operator && w.changesBelow(".status"):
		s.statusWrite = w
	}
	hadProblem := s.problem != ""
	s.problem, s.isBehind = c.problemOf(tracked, updated)
	if !hadProblem {
		s.since = w
	} else if s.problem == "" {
		s.dependencyChanged = false
	}
}

// newReconcileState returns the state of an object that has just been created. If it has the name of a deleted one, o
// still describes that.
func (c *Checker) newReconcileState(o *workloadObject, spec uint64) reconcileState {
	s := reconcileState{spec: spec, goodSpecs: map[uint64]bool{spec: true}}
	for _, old := range c.exercise.objects {
		if old.isGone && old.id.Resource == o.id.Resource && old.spec == spec && old.problem == "" && !c.hasOldChecks() {
			s.hasPredecessor = true
			if old == o {
				s.expectsStatus = old.statusWrite != nil && !c.isIgnored(o.id, ".status")
				s.dependencyChanged = s.expectsStatus && old.dependencyChanged
			}
		}
	}
	return s
}

func specHash(o *object) (sum uint64) {
	for path, value := range o.fields {
		if isAtOrBelow(path, ".spec") {
			sum += sim.HashString(path + "=" + value)
		}
	}
	return sum
}

// problemOf says why an object of the workload is not in order, or returns "". o is its latest version.
func (c *Checker) problemOf(tracked *workloadObject, o *object) (problem string, isBehind bool) {
	if c.hasOldChecks() {
		return c.oldProblemOf(o, tracked.hasNewSpec() || !tracked.wasReady)
	}
	if tracked.isOverlooked() {
		return "the operator has not written its status, as it did before the deletion", false
	}
	if why := c.whyOutOfDate(o); why != "" {
		return why, true
	}
	_, why := c.readinessOf(o)
	return why, false
}

// MayYetFinish reports whether the operator has work undone for which its longest backoff is not over.
func (c *Checker) MayYetFinish(now sim.Time) bool {
	for _, o := range c.managed() {
		if o.problem != "" && now.Sub(o.since.At) <= MaxBackoff+QuietPeriod {
			return true
		}
	}
	return c.failures.isDue(now) && !c.failures.hasLasted()
}

// Unreconciled returns the work that the operator has left undone at the end of a run without faults, or nil. Unless
// MayYetFinish is false, that may only be a matter of time.
func (c *Checker) Unreconciled(now sim.Time) *Unreconciled {
	return mostCertain(c.allUnreconciled(now))
}

// UnreconciledBeside is like Unreconciled, but settles the doubts about the user's changes by the runs of fresh
// objects. fresh is nil if those do not come into order either.
func (c *Checker) UnreconciledBeside(now sim.Time, fresh *Reference) *Unreconciled {
	all := c.allUnreconciled(now)
	if c.hasOldChecks() && all != nil {
		all = []*Unreconciled{mostCertain(all)}
	}
	var k *comparison
	if fresh != nil && !c.hasOldChecks() {
		k = c.compare(fresh)
	}
	return mostCertain(slices.DeleteFunc(all, func(u *Unreconciled) bool {
		switch {
		case !u.FollowsEdit:
			return false
		case fresh == nil:
			isReported := u.object != nil || u.suspect != nil && u.suspect.problem != ""
			if !isReported || c.hasOldChecks() || c.failures.isRefusedByServer() {
				return false
			}
			u.Doubt = ""
			return c.exemptInto(&c.unreconciledWarnings, InactiveSpec, u.Text)
		case k != nil && k.excuses(u):
			return true
		}
		u.Doubt, u.HasControl = "", !c.hasOldChecks()
		u.Notes = append(u.Notes, "a fresh object with the same spec has no such problem")
		return false
	}))
}

// excuses reports whether an exemption covers work that is undone although fresh objects come into order.
func (k *comparison) excuses(u *Unreconciled) bool {
	exempt := func(e Exemption) bool { return k.exemptInto(&k.unreconciledWarnings, e, u.Text) }
	for _, o := range k.managed() {
		if u.object != nil && u.object != o {
			continue
		}
		if k.isInactiveWhenFresh(o) && !k.failures.isRefusedByServer() && exempt(InactiveSpec) ||
			k.reportedChangeOf(o) != nil && exempt(reportedChild) {
			return true
		}
		// An edit that the operator has carried out in full was not refused.
		edit := k.refusedEditOf(o)
		isLeft := func(d difference) bool { return d.isOfChild() && d.member.mayBelongTo(o.id) }
		if edit != nil && (!edit.hasChangedChild || slices.ContainsFunc(k.all, isLeft)) && exempt(refusedEdit) {
			return true
		}
	}
	return false
}

// mostCertain returns the first element without a doubt, or else one that fresh objects can settle, or else the first.
func mostCertain(all []*Unreconciled) (doubtful *Unreconciled) {
	for _, u := range all {
		if u.Doubt == "" {
			return u
		}
		if doubtful == nil || u.FollowsEdit {
			doubtful = u
		}
	}
	return doubtful
}

func (c *Checker) allUnreconciled(now sim.Time) (all []*Unreconciled) {
	c.unreconciledWarnings = nil
	graph := sync.OnceValue(c.ownerGraph)
	for _, o := range c.exercise.objects {
		if u := c.unreconciledObject(o); u != nil && (c.hasOldChecks() || !c.isExemptFromReadiness(now, u, graph())) {
			all = append(all, u)
		}
	}
	if c.failures.hasLasted() && c.failures.isDue(now) {
		all = append(all, c.lastingFailure())
	}
	for _, u := range all {
		if c.hasOldChecks() {
			c.applyOldDoubts(now, u)
		}
		if lack := c.lackBehind(now, u); lack != "" {
			u.Doubt, u.FollowsEdit, u.HasControl = mayBeWaiting+lack, false, false
		}
	}
	return all
}

// unreconciledObject returns what is wrong with an object of the workload, or nil.
func (c *Checker) unreconciledObject(o *workloadObject) *Unreconciled {
	problem, since := o.problem, o.since
	if c.hasLeftConventions(o) {
		problem, since = "its status no longer says so", o.statusWrite
	}
	if !o.isManaged || !o.deletedUnready && (o.isGone || problem == "") {
		return nil
	}
	u := &Unreconciled{object: o, Violation: &Violation{
		Property: EndsReady, Evidence: evidence.Deadline, Class: o.id.Resource + " stay unready",
		Text: fmt.Sprintf("%s is no longer ready: %s", o.id, problem),
		Writes: c.lastWritesSince(since, func(w *Write) bool {
			return w.Object == o.id && w.Writer.Role != protocol.Injector
		}),
		Notes: c.describeLastRefusal(since.At),
	}}
	if c.failures.count > 0 {
		u.Notes = append(u.Notes, fmt.Sprintf("its last error is: %.1000s", c.failures.text))
	}
	switch {
	case o.isOverlooked():
		u.Class, u.Text = o.id.Resource+" are ignored", fmt.Sprintf("%s was applied again, but %s", o.id, problem)
		u.HasControl = !o.dependencyChanged
	case o.isBehind:
		u.Class, u.Text = o.id.Resource+" stay behind", fmt.Sprintf("%s stays behind: %s", o.id, problem)
	case !o.wasReady:
		u.Text, u.Doubt = fmt.Sprintf("%s never became ready: %s", o.id, problem), "it may need more than it was given"
		return u
	}
	switch {
	case o.isGone:
		u.Doubt = "it was deleted before the operator's backoff was over"
	case o.dependencyChanged && !o.isBehind:
		u.Doubt, u.FollowsEdit = mayLackDependency, true
	case o.hasNewSpec(), !c.hasOldChecks() && o.lastEdit != nil && since.At >= o.lastEdit.At:
		// Even the way back to a good spec may be refused, as that to a smaller volume is.
		u.Doubt, u.FollowsEdit = mayBeInvalid, true
	}
	return u
}

// hasLeftConventions reports whether an object was ready, and now has a status that says neither that nor the
// opposite. After a change by the user, the comparison with a fresh object shows that.
func (c *Checker) hasLeftConventions(o *workloadObject) bool {
	return !c.hasOldChecks() && o.wasReady && o.state == unclear && o.problem == "" && o.statusWrite != nil &&
		c.exercise.lastChange == nil
}

// isExemptFromReadiness reports whether the object of u need not be ready, whatever fresh objects do.
func (c *Checker) isExemptFromReadiness(now sim.Time, u *Unreconciled, graph ownerGraph) bool {
	exempt := func(e Exemption) bool { return c.exemptInto(&c.unreconciledWarnings, e, u.Text) }
	o := u.object
	switch current := c.objects[o.id]; {
	case o.isGone:
		return o.wasAtRest && exempt(atRest)
	case c.isAtRest(current, graph):
		return exempt(atRest)
	case c.hasLeftConventions(o):
		return exempt(unknownStatus)
	case !o.wasReady && !o.isBehind && o.statusWrite != nil && !graph.runsPods(current) && !c.failures.isDue(now) &&
		len(c.waits(now)) == 0: // It is fresh itself, and the operator neither runs anything for it nor tries to.
		u.Doubt = ""
		return exempt(InactiveSpec)
	}
	return false
}

func (c *Checker) lastingFailure() *Unreconciled {
	f := &c.failures
	u := &Unreconciled{Violation: &Violation{
		Property: NoLastingFailure, Evidence: evidence.Deadline, Class: "keeps failing",
		Text: fmt.Sprintf("the operator has failed %d times in %s, last with: %.1000s", f.count,
			display.Time(roughly(f.last.Sub(f.first))), f.text),
	}}
	isInvalid := f.isRefusedByServer() && f.lastRefused.Code == http.StatusUnprocessableEntity
	for _, o := range c.managed() {
		switch {
		case isInvalid && o.hasPredecessor && o.lastEdit == nil && !o.dependencyChanged:
			u.Doubt, u.FollowsEdit, u.HasControl = "", false, true
			u.Notes = []string{"an earlier object with the same spec as " + o.id.String() + " had no such problem"}
			return u
		case o.state == notReady && !o.wasReady || o.dependencyChanged && o.problem != "":
			u.Doubt, u.suspect = o.id.String()+" may need more than it was given", o
			u.FollowsEdit = o.wasReady && !c.hasOldChecks()
			return u
		case o.hasNewSpec(), !c.hasOldChecks() && (o.lastEdit != nil || o.dependencyChanged):
			u.Doubt, u.FollowsEdit, u.suspect = mayBeInvalid, true, o
			if o.lastEdit == nil && !o.hasNewSpec() {
				u.Doubt = mayLackDependency
			}
		}
	}
	return u
}

// lackBehind returns something that Gyre does not simulate and that may explain u, or "".
func (c *Checker) lackBehind(now sim.Time, u *Unreconciled) string {
	if lack := c.Lacking(now, MaxBackoff+QuietPeriod); lack != "" {
		return lack
	}
	if sign := c.suspectedLack(now, u.Text); sign != "" && !c.hasOldChecks() &&
		c.exemptInto(&c.unreconciledWarnings, outsideCause, u.Text) {
		return fmt.Sprintf("%q suggests something that the scenario lacks", sign)
	}
	for _, o := range c.sortedObjects() {
		owner := c.exercise.byUID[o.ownerUID()]
		if found := c.incompletion(o, now); found != nil && owner != nil && owner.problem != "" {
			return found.text
		}
		// A StatefulSet may have made the claim, and waits for it.
		if o.id.Resource == "persistentvolumeclaims" && o.fields[".status.phase"] == "Pending" && !c.hasOldChecks() {
			return o.id.String() + " is not bound"
		}
	}
	return ""
}

// deletionGuard matches a status with which an operator keeps an object on purpose. Nothing else tells such an object
// from one whose finalizer is stuck, so a match leaves the run without a verdict.
var deletionGuard = regexp.MustCompile(`(?i)deletion.?(is.?)?(blocked|protect)|still.?in.?use|in use by`)

// WhyDeletionIsBlocked returns the field with which the status of a deleted object says that it must stay, or "". That
// counts only if the operator has written it after the deletion, and the API server does not refuse its writes.
func (c *Checker) WhyDeletionIsBlocked() string {
	for _, o := range c.sortedObjects() {
		for _, path := range unionOfKeys(o.fields, nil) {
			if o.deletion == nil || !strings.HasPrefix(path, ".status") || !deletionGuard.MatchString(o.fields[path]) {
				continue
			}
			why := fmt.Sprintf("%s %s is %s", o.id, path, showValue(o.fields[path]))
			isAnswer := o.writeOf(path).At >= o.deletion.At && !c.failures.isRefusedByServer()
			if c.hasOldChecks() || isAnswer && c.Exempt(BlockedDeletion, why) {
				return why
			}
		}
	}
	return ""
}
