package kube

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A Summary is what a run without faults teaches about an operator.
type Summary struct {
	peaks       map[siblingGroup]int // the most children at any time
	transitions map[transition]bool
	end         snapshot
	requests    []timedRequest // the operator's write requests
	reads       []timedRequest // those of its reads that need etcd
	watched     []string       // resources, in the order in which the operator began to watch them
	writes      []*Write
	isReady     map[string]bool // at the end, for each managed object of the workload, by name
	isIdle      bool
	lacks       map[string]bool // what the operator has asked for in vain, masked
	waitsFor    string          // an obstacle that has almost certainly stopped the operator, or ""

	recreated map[protocol.Object]bool // the objects that the operator has kept trying to create although they existed

	// See fresh.go.
	children        []Child
	isInOrder       bool
	unrepaired      string
	hasChangedChild bool
}

// IsIdle reports whether the operator has stored nothing in response to the workload.
func (s *Summary) IsIdle() bool { return s.isIdle }

// Summary returns the summary of the run so far.
func (c *Checker) Summary() *Summary {
	s := c.summary
	s.end, s.writes, s.isIdle = c.snapshot(), c.Writes, c.Idle() != ""
	s.children, s.isInOrder, s.unrepaired = c.children(), c.IsInOrder(s.LastWrite()), c.unrepaired()
	s.isReady, s.hasChangedChild = map[string]bool{}, len(c.exercise.tried.Effective) > 0
	for _, o := range c.managed() {
		s.isReady[o.id.String()] = o.state == ready
	}
	s.recreated = map[protocol.Object]bool{}
	for _, r := range c.refusals {
		if o := c.objects[r.Object]; o != nil && r.repeats(o.creation) {
			s.recreated[r.Object] = true
		}
	}
	s.lacks = map[string]bool{}
	for text := range c.lacks {
		s.lacks[c.mask(text)] = true
	}
	for _, in := range c.waits(s.LastWrite().Add(QuietPeriod)) {
		if in.isStrong || in.isNeeded {
			s.waitsFor = cmp.Or(s.waitsFor, in.text)
		}
	}
	return &s
}

// LastWrite returns the time of the run's last write, or 0.
func (s *Summary) LastWrite() sim.Time {
	if len(s.writes) == 0 {
		return 0
	}
	return s.writes[len(s.writes)-1].At
}

// A Reference is what several runs without faults, and with the same workload, have in common. Whatever differs among
// them is left to chance, and so it may differ in a run with faults, too.
type Reference struct {
	peaks       map[siblingGroup]int
	lowestPeaks map[siblingGroup]int // of the runs that have such children at all
	transitions map[transition]bool
	ends        []snapshot
	readyRuns   map[string]int           // in how many of the runs an object of the workload ends ready, by name
	lacks       map[string]bool          // see Summary
	recreated   map[protocol.Object]bool // likewise
	waitsFor    string                   // in any of the runs
	unrepaired  string                   // a child that one of the runs has not restored
	// lastCreation is when the operator last created an object in any of the runs.
	lastCreation sim.Time
}

// NewReference merges the summaries of one or more runs without faults into the reference with which other runs are
// compared. It keeps the end state of each run, all changes that the operator made, the time of its last creation, and
// the range of the peaks: the most children of one kind that a parent had at any time of a run.
func NewReference(runs []*Summary) *Reference {
	r := &Reference{
		peaks: map[siblingGroup]int{}, lowestPeaks: map[siblingGroup]int{}, transitions: map[transition]bool{},
		readyRuns: map[string]int{}, lacks: map[string]bool{}, recreated: map[protocol.Object]bool{},
	}
	for _, s := range runs {
		for group, peak := range s.peaks {
			r.peaks[group] = max(r.peaks[group], peak)
			if lowest := r.lowestPeaks[group]; lowest == 0 || peak < lowest { // 0 means that no earlier run had the group
				r.lowestPeaks[group] = peak
			}
		}
		maps.Copy(r.transitions, s.transitions)
		maps.Copy(r.lacks, s.lacks)
		maps.Copy(r.recreated, s.recreated)
		r.ends, r.waitsFor = append(r.ends, s.end), cmp.Or(r.waitsFor, s.waitsFor)
		r.unrepaired = cmp.Or(r.unrepaired, s.unrepaired)
		for name, isReady := range s.isReady {
			if isReady {
				r.readyRuns[name]++
			}
		}
		for _, w := range s.writes {
			if w.Effect == Creates && w.Writer.Role == protocol.Operator {
				r.lastCreation = max(r.lastCreation, w.At)
			}
		}
	}
	return r
}

// MayEndEarly reports whether a run with faults has reached the end state of the reference for good. That state proves
// nothing while the operator's timers still create objects in runs without faults: a duplicate may stand in for an
// object that is yet to come.
func (c *Checker) MayEndEarly(now sim.Time) bool {
	return c.reference != nil && now > c.reference.lastCreation && c.IsQuiet(now) && c.HasEndState(now)
}

// HasEndState reports whether CheckEndState would pass. It is cheap as long as nothing is written.
func (c *Checker) HasEndState(now sim.Time) bool {
	if c.endStateWrites != len(c.Writes)+1 {
		c.endStateWrites, c.hasEndState = len(c.Writes)+1, c.CheckEndState(now) == nil
	}
	return c.hasEndState
}

// A siblingGroup is the objects of one resource that the operator has created for one parent. The parent is their first
// owner or, if they have none, the prefix of their generated names.
type siblingGroup struct{ resource, namespace, parent string }

// A dependentSet is the members of a siblingGroup that belong to one incarnation of the parent. The zero value is
// none.
type dependentSet struct {
	siblingGroup
	ownerUID string
}

// dependentSetOf returns the set to which an object belongs.
func (c *Checker) dependentSetOf(o *object) dependentSet {
	b := dependentSet{siblingGroup{resource: o.id.Resource, namespace: o.id.Namespace}, o.ownerUID()}
	switch owners := o.Metadata.OwnerReferences; {
	case o.creation.Writer.Role != protocol.Operator || o.deletion != nil:
		return dependentSet{}
	case len(owners) > 0:
		b.parent = owners[0].Kind + " " + c.generated.mask(owners[0].Name)
	case o.Metadata.GenerateName != "":
		b.parent = "the prefix " + c.generated.mask(o.Metadata.GenerateName)
	default:
		return dependentSet{}
	}
	return b
}

// checkChildren detects an operator that creates too many objects for one parent, such as a second pod in place of one.
// It returns a violation if the write w creates o, and the owner of o then has more children of that resource than it
// ever has in runs without faults (c.reference). It also records the highest such number of this run, since the run may
// itself become a reference.
func (c *Checker) checkChildren(w *Write, o *object) *Violation {
	if w.Effect != Creates || c.isIgnored(w.Object, "") || o.siblings == (dependentSet{}) {
		return nil
	}
	group, count := o.siblings.siblingGroup, c.dependents[o.siblings]
	c.summary.peaks[group] = max(c.summary.peaks[group], count)
	// A kind of child that exists only after faults, such as a repair job, has no limit. Nor is there one after the
	// deadline, since the runs without faults have not seen what timers create then.
	if c.reference == nil || c.reference.peaks[group] == 0 || c.differedAtDeadline != nil ||
		count <= c.reference.peaks[group] {
		return nil
	}
	var creations []*Write
	for _, other := range c.objects {
		if other.siblings == o.siblings {
			creations = append(creations, other.creation)
		}
	}
	slices.SortFunc(creations, func(a, b *Write) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Object.Name, b.Object.Name))
	})
	return &Violation{
		Property: NoExtraChildren, Evidence: evidence.Witness, Class: group.resource,
		Text: fmt.Sprintf("%s created %s, so %s has %d %s; without faults it never has more than %d", w.Writer.Name, w.Object,
			group.parent, len(creations), group.resource, c.reference.peaks[group]),
		Writes: creations[max(0, len(creations)-maxShownWrites):],
	}
}
