package kube

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"gyre/harness/evidence"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// The end state must not depend on the way there: an object that was edited, or whose child was deleted, ends like one
// that was applied directly. This file says what a correct operator may leave different.

// A Child is an object that the operator has created for the workload.
type Child struct {
	protocol.Object
	Content json.RawMessage
	// MustReturn is set if a correct operator restores it, and under the same name.
	MustReturn bool
}

var (
	keptResources = []string{
		"persistentvolumeclaims", "persistentvolumes", "secrets", "replicasets", "namespaces", "customresourcedefinitions",
	}
	oneTimeResource  = regexp.MustCompile(`(snapshot|job|request|run|task|backup|restore|migration|workflow|challenge)s$`)
	scheduleResource = regexp.MustCompile(`cron|schedule|periodic|recurring`)
)

// isDoneOnce reports whether the objects of a resource are work that is done once. A custom resource shows that only
// by its name, as certificaterequests does.
func isDoneOnce(resource string) bool {
	return oneTimeResource.MatchString(resource) && !scheduleResource.MatchString(resource)
}

// isKept reports whether a resource has objects that an operator may keep, and need not restore: data, credentials,
// history, and work that is done once.
func isKept(resource string) bool {
	return slices.Contains(keptResources, resource) || strings.HasSuffix(resource, "revisions") || isDoneOnce(resource)
}

func (c *Checker) children() (children []Child) {
	for _, o := range c.sortedObjects() {
		if o.creation.Writer.Role == protocol.Operator && o.creation.At >= c.WorkloadStart {
			mustReturn := !isKept(o.id.Resource) && !o.hasFinished() && o.family == o.id.String()
			children = append(children, Child{o.id, o.content, mustReturn})
		}
	}
	return children
}

// Children returns the children at the end of the run, ordered by name.
func (s *Summary) Children() []Child { return s.children }

// IsClusterScoped reports whether the run has shown that the objects of a resource have no namespace.
func (s *Summary) IsClusterScoped(resource string) bool {
	return slices.ContainsFunc(s.writes, func(w *Write) bool {
		return w.Object.Resource == resource && w.Object.Namespace == ""
	})
}

// BusyAfter returns for how long the writes went on after a time, until their first pause.
func (s *Summary) BusyAfter(since sim.Time) sim.Duration {
	last := since
	for _, w := range s.writes {
		if w.At > last && w.At.Sub(last) < QuietPeriod {
			last = w.At
		}
	}
	return last.Sub(since)
}

// IsInOrder reports whether the run has ended without an object that is not ready, and without a reconciler that fails.
func (s *Summary) IsInOrder() bool { return s.isInOrder }

func (c *Checker) isInOrder(now sim.Time) bool {
	isUnready := func(o *workloadObject) bool {
		return o.isManaged && !o.isGone && (o.state == notReady || o.problem != "")
	}
	isFailing := c.failures.count >= minFailures && c.failures.isDue(now)
	return !isFailing && !slices.ContainsFunc(c.exercise.objects, isUnready)
}

var (
	// historyPath matches the fields that may count or date what has happened, and those that cannot be changed.
	historyPath = regexp.MustCompile(`^\.status\b|^\.spec\.(volumeClaimTemplates|selector\.match)|(?i:revision|restart)`)
	// hashSuffix matches the end of the name of one revision among several.
	hashSuffix = regexp.MustCompile(`-(v?\d{4,}|v\d+|[a-z0-9]*\d[a-z0-9]{4,}|[a-z0-9]{4,}\d[a-z0-9]*)$`)
	// complaint matches a status with which an operator refuses an edit, or reports a loss.
	complaint = regexp.MustCompile(`(?i)invalid|unsupported|not.?supported|not.?allowed|immutable|reject|refus|cannot|` +
		`missing|not.?found|lost|drift|(requires?|pending).?restart|restart.?(required|pending)`)
	wholeNumber = regexp.MustCompile(`^\d*$`)
)

// isTraceOfHistory reports whether a correct operator may leave a difference that is due to an earlier state.
func (c *Checker) isTraceOfHistory(d difference) bool {
	m := d.member
	switch {
	case m.creation.Writer.Role != protocol.Operator, isKept(m.resource):
		return true
	case !m.fields.has(".metadata.ownerReferences") && c.exercise.tried.hasDeletedObject(): // a record, or shared
		return d.surplus != "" || d.path != ""
	case d.path == "":
		return (&object{fields: m.fields}).hasFinished() || d.surplus != "" && hashSuffix.MatchString(d.family)
	}
	isStamp := func(value string) bool { return strings.Contains(value, maskedTime) || value == "<version>" }
	isCounter := d.have != "" && d.want != "" && wholeNumber.MatchString(d.have+d.want)
	isBookkeeping := strings.Contains(d.path, ".annotations.") && (isCounter || d.have+d.want == `""`) // empty or absent
	return historyPath.MatchString(d.path) || isAllocated(d.path) || isBookkeeping || isStamp(d.have) || isStamp(d.want)
}

// detours returns the differences between some objects and those that the direct way leaves, if no correct operator
// has them.
func (c *Checker) detours(direct *Reference, objects snapshot) []difference {
	all := c.differencesBetween(direct, objects)
	for _, d := range all {
		if d.member.creation.Writer.Role == protocol.Operator {
			continue
		}
		isRefused := complaint.MatchString(d.have) || complaint.MatchString(d.want) // in either run
		// A webhook may have derived defaults from the earlier spec, so that the two runs ask for different things.
		if isAtOrBelow(d.path, ".spec") || isAtOrBelow(d.path, ".status") && isRefused {
			return nil
		}
	}
	return slices.DeleteFunc(all, c.isTraceOfHistory)
}

// EditedWork returns a resource for work that is done once if the run has edited the spec of one, and otherwise "".
// Work that has begun need not follow an edit, so CheckDetour then compares nothing.
func (c *Checker) EditedWork() string {
	for _, field := range c.exercise.tried.Edited {
		if resource, _, _ := strings.Cut(field, " "); isDoneOnce(resource) {
			return resource
		}
	}
	return ""
}

// CheckDetour returns a violation if the objects differ from those at the end of the direct way, and did so when the
// summary earlier was taken. Later differences may be the work of timers that the direct runs have not seen.
func (c *Checker) CheckDetour(now sim.Time, direct *Reference, earlier *Summary) *Violation {
	if !c.isInOrder(now) || c.exercise.hasOtherUser || c.EditedWork() != "" {
		return nil
	}
	before := c.detours(direct, earlier.end)
	found := slices.DeleteFunc(c.detours(direct, c.snapshot()), func(d difference) bool {
		return !slices.ContainsFunc(before, func(b difference) bool { return b.family == d.family && b.path == d.path })
	})
	if len(found) == 0 {
		return nil
	}
	for i := range found {
		found[i].text = strings.Replace(found[i].text, "; without faults ", "; after a fresh apply ", 1)
	}
	v := c.describeDifferences(found)
	v.Property, v.Evidence, v.Surplus = EndsAsIfFresh, evidence.Deadline, ""
	if step := c.exercise.lastChange; step != nil && !slices.Contains(v.Writes, step) {
		v.Writes = append(v.Writes, step)
		slices.SortStableFunc(v.Writes, func(a, b *Write) int { return int(a.At - b.At) })
	}
	return v
}

// unrepaired returns a child that the user has deleted or changed, and that the operator has not written since, or "".
func (c *Checker) unrepaired() string {
	var names []string
	for id := range c.exercise.tampered {
		names = append(names, id.String())
	}
	if names == nil {
		return ""
	}
	return slices.Min(names)
}
