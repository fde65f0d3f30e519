package kube

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gyre/harness/evidence"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// A Summary is what a run without faults teaches about an operator.
type Summary struct {
	peaks       map[siblingGroup]int // the most children at any time
	transitions map[transition]bool
	end         snapshot
	requests    []timedRequest // the operator's write requests
	watched     []string       // resources, in the order in which the operator began to watch them
	writes      []*Write
}

type timedRequest struct {
	at           sim.Time
	target, verb string
	code         int
}

// Summary returns the summary of the run so far.
func (c *Checker) Summary() *Summary {
	s := c.summary
	s.end, s.writes = c.snapshot(), c.Writes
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
	// lastCreation is when the operator last created an object in any of the runs.
	lastCreation sim.Time
}

// NewReference merges the summaries of one or more runs without faults into the reference with which other runs are
// compared. It keeps the end state of each run, all changes that the operator made, the time of its last creation, and
// the range of the peaks: the most children of one kind that a parent had at any time of a run.
func NewReference(runs []*Summary) *Reference {
	r := &Reference{
		peaks: map[siblingGroup]int{}, lowestPeaks: map[siblingGroup]int{}, transitions: map[transition]bool{},
	}
	for _, s := range runs {
		for group, peak := range s.peaks {
			r.peaks[group] = max(r.peaks[group], peak)
			if lowest := r.lowestPeaks[group]; lowest == 0 || peak < lowest { // 0 means that no earlier run had the group
				r.lowestPeaks[group] = peak
			}
		}
		maps.Copy(r.transitions, s.transitions)
		r.ends = append(r.ends, s.end)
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
	return c.reference != nil && now > c.reference.lastCreation && c.IsQuiet(now) && c.CheckEndState(now) == nil
}

// A siblingGroup is the objects of one resource that the operator has created for one parent. The parent is their first
// owner or, if they have none, the prefix of their generated names.
type siblingGroup struct{ resource, namespace, parent string }

// siblingGroupOf returns the siblingGroup of an object and the UID of its owner. It reports false if the object belongs
// to none.
func (c *Checker) siblingGroupOf(o *object) (b siblingGroup, ownerUID string, ok bool) {
	b = siblingGroup{resource: o.id.Resource, namespace: o.id.Namespace}
	if owners := o.Metadata.OwnerReferences; len(owners) > 0 {
		b.parent, ownerUID = owners[0].Kind+" "+c.generated.mask(owners[0].Name), owners[0].UID
	} else if o.Metadata.GenerateName != "" {
		b.parent = "the prefix " + c.generated.mask(o.Metadata.GenerateName)
	}
	return b, ownerUID, b.parent != "" && o.creation.Writer.Role == protocol.Operator && o.deletion == nil
}

// checkChildren detects an operator that creates too many objects for one parent, such as a second pod in place of one.
// It returns a violation if the write w creates o, and the owner of o then has more children of that resource than it
// ever has in runs without faults (c.reference). It also records the highest such number of this run, since the run may
// itself become a reference.
func (c *Checker) checkChildren(w *Write, o *object) *Violation {
	if w.Effect != Creates || c.isIgnored(w.Object.Resource, "") {
		return nil
	}
	group, owner, ok := c.siblingGroupOf(o)
	if !ok {
		return nil
	}
	var creations []*Write
	for _, other := range c.objects {
		if otherGroup, otherOwner, ok := c.siblingGroupOf(other); ok && otherGroup == group && otherOwner == owner {
			creations = append(creations, other.creation)
		}
	}
	c.summary.peaks[group] = max(c.summary.peaks[group], len(creations))
	// A kind of child that exists only after faults, such as a repair job, has no limit.
	if c.reference == nil || c.reference.peaks[group] == 0 || len(creations) <= c.reference.peaks[group] {
		return nil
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

// A snapshot has the objects that the user or the operator has created, by family, in a form that is comparable between
// runs. The objects of the cluster's own controllers depend on which intermediate states these happened to see.
type snapshot map[string]*familyState

type familyState struct {
	resource string
	members  []*object
	values   map[string]string // by masked path, the distinct masked values of all members
	writes   map[string]*Write // by masked path, a write that has set or removed the field
}

func (f *familyState) size() int {
	if f == nil {
		return 0
	}
	return len(f.members)
}

// setByCluster reports whether one of the cluster's controllers wrote a field last.
func (f *familyState) setByCluster(path string) bool {
	return f.writes[path] != nil && f.writes[path].Writer.Role == protocol.Cluster
}

// snapshot returns the objects that the user or the operator has created, in a form that can be compared between runs.
// Objects whose names were generated from one prefix are grouped as one family, and values that differ by chance, such
// as IDs and timestamps, are masked.
func (c *Checker) snapshot() snapshot {
	families := snapshot{}
	for _, o := range c.sortedObjects() {
		if o.creation.Writer.Role == protocol.Cluster {
			continue
		}
		if families[o.family] == nil {
			families[o.family] = &familyState{resource: o.id.Resource}
		}
		families[o.family].members = append(families[o.family].members, o)
	}
	for _, family := range families {
		family.values, family.writes = c.valuesByField(family), c.writesByField(family)
	}
	return families
}

// valuesByField returns the distinct values that the members of a family have in each field, joined by "and". Generated
// names in the paths of the fields are masked. It leaves out ignored and incidental fields.
func (c *Checker) valuesByField(family *familyState) map[string]string {
	values := map[string][]string{}
	for _, o := range family.members {
		for path, value := range o.fields {
			if !c.isIgnored(family.resource, path) && !isIncidental(path) {
				masked := c.generated.mask(path)
				values[masked] = append(values[masked], c.comparableValue(o, path, value))
			}
		}
	}
	joined := map[string]string{}
	for path, list := range values {
		distinct := slices.Compact(slices.Sorted(slices.Values(list)))
		joined[path] = strings.Join(distinct, " and ")
	}
	return joined
}

// writesByField returns, for each field, a write that has set or removed it in some member of a family. Generated names
// in the paths of the fields are masked.
func (c *Checker) writesByField(family *familyState) map[string]*Write {
	writes := map[string]*Write{}
	for _, o := range family.members {
		for _, path := range slices.Sorted(maps.Keys(o.lastWrites)) { // sorted, since masked paths may collide
			writes[c.generated.mask(path)] = o.lastWrites[path]
		}
	}
	return writes
}

// comparableValue returns the value of a field without what depends on how many writes the run has had, or when.
func (c *Checker) comparableValue(o *object, path, value string) string {
	switch lower := strings.ToLower(path); {
	case strings.HasSuffix(lower, ".observedgeneration") && value == strconv.FormatInt(o.Metadata.Generation, 10):
		return "<current>"
	case strings.HasSuffix(lower, ".observedgeneration"):
		return "<outdated>"
	case strings.HasSuffix(lower, "generation") || strings.HasSuffix(lower, "resourceversion"):
		return "<version>"
	}
	return maskTimes(c.generated.mask(value))
}

// agreed returns the value that all runs of the reference have at their end. It reports false if they differ.
func agreed[T comparable](r *Reference, get func(snapshot) T) (T, bool) {
	first := get(r.ends[0])
	return first, !slices.ContainsFunc(r.ends, func(s snapshot) bool { return get(s) != first })
}

// A difference is one way in which the end of a run differs from the reference.
type difference struct {
	class, text string
	write       *Write // the last one that concerns it, or nil
}

// compareEndState compares the objects with those at the end of runs without faults (the reference). If they differ, it
// returns a violation that describes the first difference and mentions a few others. Otherwise it returns nil.
func (c *Checker) compareEndState() *Violation {
	now := c.snapshot()
	found := c.compareObjects(now)
	for _, family := range slices.Sorted(maps.Keys(now)) {
		found = append(found, c.compareFields(family, now[family])...)
	}
	if len(found) == 0 {
		return nil
	}
	v := &Violation{Property: SameEndState, Evidence: evidence.Deadline, Class: found[0].class, Text: found[0].text}
	// As evidence, show the write behind the first difference, the later writes to the same objects, and the operator's
	// last failed request since then.
	since := sim.Time(0)
	if w := found[0].write; w != nil {
		v.Writes = c.lastWritesSince(w, func(later *Write) bool { return later.family == w.family })
		since = w.At
	}
	v.Notes = c.describeLastRefusal(since)
	const maxOthers = 4
	for _, d := range found[1:min(len(found), 1+maxOthers)] {
		v.Notes = append(v.Notes, "also: "+d.text)
	}
	if more := len(found) - 1 - maxOthers; more > 0 {
		v.Notes = append(v.Notes, fmt.Sprintf("and %d more differences", more))
	}
	return v
}

// compareObjects returns the objects that are missing from now, or left over in it, compared with the end of runs
// without faults (the reference). Objects are compared by family: one object, or all whose names were generated from
// one prefix. If the families of a resource differ even between the reference runs, as when the operator makes names
// up, only its total number of objects is compared.
func (c *Checker) compareObjects(now snapshot) (found []difference) {
	known := snapshot{} // the families of all reference runs
	for _, end := range c.reference.ends {
		maps.Copy(known, end)
	}
	hasRandomNames := map[string]bool{}
	for family, f := range known {
		if _, ok := agreed(c.reference, func(s snapshot) int { return s[family].size() }); !ok {
			hasRandomNames[f.resource] = true
		}
	}

	for _, resource := range slices.Sorted(maps.Keys(hasRandomNames)) {
		want, ok := agreed(c.reference, func(s snapshot) int { return s.count(resource) })
		if have := now.count(resource); ok && have != want {
			text := fmt.Sprintf("there are %d %s; without faults there are %d", have, resource, want)
			found = append(found, difference{class: resource + " differ in number", text: text})
		}
	}

	for _, family := range unionOfKeys(known, now) {
		resource := cmp.Or(now[family], known[family]).resource
		have, want := now[family].size(), known[family].size()
		switch {
		case have == want || hasRandomNames[resource]: // no difference, or one that was counted above
		case have == 0:
			found = append(found, difference{resource + " are missing", family + " is missing; without faults it exists",
				c.lastWriteOf(family)})
		case want == 0:
			creation := now[family].members[0].creation
			text := fmt.Sprintf("%s, created by %s, is left over; without faults it does not exist", family,
				creation.Writer.Name)
			found = append(found, difference{resource + " are left over", text, creation})
		default:
			text := fmt.Sprintf("there are %d of %s; without faults there are %d", have, family, want)
			found = append(found, difference{resource + " differ in number", text, c.lastWriteOf(family)})
		}
	}
	return found
}

func (s snapshot) count(resource string) (n int) {
	for _, f := range s {
		if f.resource == resource {
			n += f.size()
		}
	}
	return n
}

// lastWriteOf returns the last write to an object of a family, or nil.
func (c *Checker) lastWriteOf(family string) *Write {
	for _, w := range slices.Backward(c.Writes) {
		if w.family == family {
			return w
		}
	}
	return nil
}

// compareFields returns the fields of an object, or of a family of objects with generated names, that have one value at
// the end of all runs without faults, and another now. It skips fields that the cluster's own controllers wrote, and
// families whose size differs, which compareObjects deals with.
func (c *Checker) compareFields(family string, now *familyState) (found []difference) {
	if slices.ContainsFunc(c.reference.ends, func(s snapshot) bool { return s[family].size() != now.size() }) {
		return nil
	}
	first := c.reference.ends[0][family]
	var ofTimes []difference // differing timestamps only accompany the difference that matters, so they come last
	for _, path := range unionOfKeys(first.values, now.values) {
		want, referencesAgree := agreed(c.reference, func(s snapshot) string { return s[family].values[path] })
		differs := referencesAgree && now.values[path] != want
		if !differs || now.setByCluster(path) || first.setByCluster(path) {
			continue
		}
		// Blame the write that set the field, or else the creation of the object.
		d := difference{class: now.resource + " " + path, write: cmp.Or(now.writes[path], now.members[0].creation)}
		actual, expected := showDifference(now.values[path], want)
		if now.values[path] == "" {
			actual = "not set"
		} else {
			actual += ", as " + d.write.Writer.Name + " wrote it"
		}
		d.text = fmt.Sprintf("%s %s is %s; without faults it is %s", family, path, actual, expected)
		if want == maskedTime || now.values[path] == maskedTime {
			ofTimes = append(ofTimes, d)
		} else {
			found = append(found, d)
		}
	}
	return append(found, ofTimes...)
}
