package kube

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A snapshot has the objects that the user or the operator has created, by family, in a form that is comparable between
// runs. The objects of the cluster's own controllers depend on which intermediate states these happened to see.
type snapshot map[string]family

// A family is the objects that no name tells apart between runs. It is compared as a multiset.
type family []member

// A member is an object without what differs between runs by chance, such as IDs, timestamps and generated names.
type member struct {
	resource string
	id       protocol.Object
	creation *Write
	values   map[string][]string // by masked path, which several fields may share; without ignored and incidental ones
	writes   map[string]*Write   // by masked path, a write that has set or removed the field
	fields   fields              // as they are stored

	// See owners.go.
	owner    protocol.Object // the object of the workload that it is or descends from; the zero value if that is not known
	revision revisionState

	isChild, runsPods, hasCompleted, isServedRequest bool
}

// mayBelongTo reports whether m may descend from an object of the workload. The zero value stands for any.
func (m member) mayBelongTo(owner protocol.Object) bool {
	return m.owner == owner || m.owner == protocol.Object{} || owner == protocol.Object{}
}

func (c *Checker) snapshot() snapshot {
	families, graph := snapshot{}, c.ownerGraph()
	for _, o := range c.sortedObjects() {
		if o.creation.Writer.Role == protocol.Cluster {
			continue
		}
		m := member{
			resource: o.id.Resource, id: o.id, creation: o.creation, values: map[string][]string{},
			writes: map[string]*Write{}, fields: o.fields, owner: c.ancestorOf(o, graph), revision: c.revisions[o.id],
			isChild: c.isChild(o), runsPods: graph.runsPods(o), isServedRequest: c.isServedRequest(o, graph),
		}
		m.hasCompleted = o.fields.hasFinished() && !m.runsPods
		for _, path := range unionOfKeys(o.fields, nil) {
			if !c.isIgnored(o.id, path) && !isIncidental(path) {
				masked := c.mask(path)
				m.values[masked] = append(m.values[masked], c.comparableValue(o, path, o.fields[path]))
			}
		}
		for _, path := range unionOfKeys(o.lastWrites, nil) { // sorted, since masked paths may collide
			m.writes[c.mask(path)] = o.lastWrites[path]
		}
		families[o.family] = append(families[o.family], m)
	}
	return families
}

// comparableValue returns the value of a field without what depends on how many writes the run has had, or when.
func (c *Checker) comparableValue(o *object, path, value string) string {
	switch lower := strings.ToLower(path); {
	case strings.HasSuffix(lower, ".observedgeneration") && value == strconv.FormatInt(o.Metadata.Generation, 10):
		return "<current>"
	case strings.HasSuffix(lower, ".observedgeneration"):
		return "<outdated>"
	case !strings.HasSuffix(lower, "generation") && !strings.HasSuffix(lower, "resourceversion"):
	case c.hasOldChecks() || c.isVersion(lower, value):
		return maskedVersion
	}
	return maskTimes(c.mask(value))
}

const maskedVersion = "<version>"

// isVersion reports whether a field that is named like a generation or a resource version may be a copy of one. Those
// that the user has set in a spec, such as keyGeneration, are settings, and so are their copies.
func (c *Checker) isVersion(lowerPath, value string) bool {
	if strings.Trim(value, "0123456789") != "" {
		return false
	}
	name := lowerPath[strings.LastIndexAny(lowerPath, "./")+1:]
	return !c.exercise.settings[name]
}

// values returns, by masked path, the multiset of the values that the members have there.
func (f family) values() map[string]string {
	lists := map[string][]string{}
	for _, m := range f {
		for path, values := range m.values {
			lists[path] = append(lists[path], values...)
		}
	}
	multisets := map[string]string{}
	for path, list := range lists {
		multisets[path] = formatMultiset(list)
	}
	return multisets
}

// formatMultiset returns a text such as "z1 (3 times) and z2", which does not depend on the order of the values.
func formatMultiset(values []string) string {
	counts := map[string]int{}
	for _, value := range values {
		counts[value]++
	}
	distinct := unionOfKeys(counts, nil)
	for i, value := range distinct {
		if counts[value] > 1 {
			distinct[i] = fmt.Sprintf("%s (%d times)", value, counts[value])
		}
	}
	return strings.Join(distinct, " and ")
}

// writeOf returns a write that has set or removed a field in some member, or else the creation of one.
func (f family) writeOf(path string) *Write {
	for _, m := range f {
		if w := m.writes[path]; w != nil {
			return w
		}
	}
	return f[0].creation
}

// has reports whether some member has a field at or below a path, even an ignored one.
func (f family) has(path string) bool {
	return slices.ContainsFunc(f, func(m member) bool { return m.fields.has(path) })
}

// conditionPath matches the part of a path that names a condition.
var conditionPath = regexp.MustCompile(`^\.status\b.*?\.conditions\[[^\]]+\]`)

// isTraceOfPhase reports whether a path is of a condition that has gone from True to False in f, and that other lacks.
// Such a condition, as Progressing or Degraded, only tells that one of the runs went through a phase that is over.
func (f family) isTraceOfPhase(path string, other family) bool {
	condition := conditionPath.FindString(path)
	if condition == "" || !f.has(condition) || other.has(condition) {
		return false
	}
	ended := Change{condition + ".status", "True", "False"}
	return !slices.ContainsFunc(f, func(m member) bool {
		w := m.writes[ended.Path]
		return m.fields.has(condition) && (w == nil || !slices.Contains(w.Changes, ended))
	})
}

// agreed returns the value that all runs have. It reports false if they differ.
func agreed[R any, T comparable](runs []R, get func(R) T) (T, bool) {
	first := get(runs[0])
	return first, !slices.ContainsFunc(runs[1:], func(r R) bool { return get(r) != first })
}

// A difference is one way in which the end of a run differs from the reference.
type difference struct {
	family, class, text string
	write               *Write // the last one that concerns it, or nil
	surplus             string // see Violation

	member member // one of the family, in this run or else in the reference
	// path, have and want are set if a field differs, and not the number of objects.
	path, have, want string

	actual, expected family // in this run, and in the first of the reference
	isPastPhase      bool   // see family.isTraceOfPhase
	hasRandomData    bool   // a field below .data differs among the runs of the reference
}

// differences compares the objects with those at the end of the runs without faults.
func (c *Checker) differences() []difference {
	if c.reference == nil {
		return nil
	}
	if c.hasOldChecks() {
		return slices.DeleteFunc(c.differencesBetween(c.reference, c.snapshot()), func(d difference) bool {
			return c.HasCommands && d.isOfChild() && c.isTraceOfHistory(d)
		})
	}
	// Both runs have the same workload, so what the operator makes of a spec excuses nothing.
	traces := []Exemption{
		finishedWork, servedRequest, oldRevision, keptData, generatedSecret, immutableField, unownedObject, bookkeeping,
		statusHistory, editedPod,
	}
	k := c.compare(c.reference)
	return k.exempt(k.all, func(e Exemption, d difference) bool {
		return e == pastPhase || c.HasCommands && d.isOfChild() && slices.Contains(traces, e)
	})
}

// differencesBetween compares some objects with those at the end of the runs of a reference.
func (c *Checker) differencesBetween(reference *Reference, objects snapshot) (found []difference) {
	runs := poolRandomNames(reference.ends, objects)
	ends, now := runs[:len(runs)-1], runs[len(runs)-1]
	var ofFields []difference
	for _, name := range unionOfKeys(ends[0], now) {
		want, ok := agreed(ends, func(s snapshot) int { return len(s[name]) })
		switch {
		case !ok || want == 0 && len(now[name]) == 0:
		case len(now[name]) != want:
			found = append(found, c.describeNumber(name, now[name], ends[0][name]))
		default:
			var references []family
			for _, end := range ends {
				references = append(references, end[name])
			}
			ofFields = append(ofFields, compareFields(name, now[name], references)...)
		}
	}
	return slices.DeleteFunc(append(found, ofFields...), func(d difference) bool {
		return d.isPastPhase && c.hasOldChecks()
	})
}

// poolRandomNames returns the ends of the runs without faults, followed by now. If the names of a resource's objects
// differ among those ends, as when the operator makes names up, all its objects whose names are not the same in each of
// them become one family, which has the name of the resource.
func poolRandomNames(ends []snapshot, now snapshot) (pooled []snapshot) {
	isStable, hasRandomNames := map[string]bool{}, map[string]bool{}
	for _, end := range ends {
		for name, f := range end {
			_, isStable[name] = agreed(ends, func(s snapshot) int { return len(s[name]) })
			hasRandomNames[f[0].resource] = hasRandomNames[f[0].resource] || !isStable[name]
		}
	}
	for _, s := range append(slices.Clip(ends), now) {
		regrouped := snapshot{}
		for _, name := range unionOfKeys(s, nil) {
			f := s[name]
			if hasRandomNames[f[0].resource] && !isStable[name] {
				name = f[0].resource
			}
			regrouped[name] = append(regrouped[name], f...)
		}
		pooled = append(pooled, regrouped)
	}
	return pooled
}

// describeNumber returns the difference between a family and its counterpart without faults, which has another size.
func (c *Checker) describeNumber(name string, have, want family) difference {
	resource := slices.Concat(have, want)[0].resource
	d := difference{family: name, class: resource + " differ in number", write: c.lastWriteOf(name)}
	d.member, d.actual, d.expected = slices.Concat(have, want)[0], have, want
	if len(have) > len(want) {
		d.surplus = resource
	}
	switch {
	case name == resource:
		d.text = fmt.Sprintf("there are %d %s with varying names; without faults there are %d", len(have), name, len(want))
	case len(have) == 0:
		d.class, d.text = resource+" are missing", name+" is missing; without faults it exists"
	case len(want) == 0:
		d.class, d.write = resource+" are left over", have[0].creation
		d.text = fmt.Sprintf("%s, created by %s, is left over; without faults it does not exist", name, d.write.Writer.Name)
	default:
		d.text = fmt.Sprintf("there are %d of %s; without faults there are %d", len(have), name, len(want))
	}
	return d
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

// compareFields returns the fields of a family that have the same values at the end of all runs without faults, and
// others now. It skips fields that the cluster's own controllers wrote. All the families have the same size.
func compareFields(name string, now family, references []family) (found []difference) {
	var runs []map[string]string
	for _, f := range references {
		runs = append(runs, f.values())
	}
	values := now.values()
	var equal []string
	var minor []difference // timestamps and random values only accompany the difference that matters
	var ofPhases []difference
	hasRandomData := slices.ContainsFunc(unionOfKeys(runs[0], nil), func(path string) bool {
		_, ok := agreed(runs, func(run map[string]string) string { return run[path] })
		return !ok && isAtOrBelow(path, ".data")
	})
	for _, path := range unionOfKeys(runs[0], values) {
		want, ok := agreed(runs, func(run map[string]string) string { return run[path] })
		have, write := values[path], now.writeOf(path)
		// Even if its value is left to chance, a field that all of them have must be there.
		isLost := have == "" && !slices.ContainsFunc(runs, func(run map[string]string) bool { return run[path] == "" })
		switch {
		case !ok && !isLost:
			continue
		case write.Writer.Role == protocol.Cluster, references[0].writeOf(path).Writer.Role == protocol.Cluster:
			continue
		case have == want:
			equal = append(equal, path)
			continue
		case want == "" && isRandomKey(path, runs):
			continue
		// An empty object differs from a filled one by the fields of that.
		case have == "" && now.has(path), want == "" && references[0].has(path):
			continue
		}
		actual, expected := showDifference(have, want)
		if have == "" {
			actual = "not set"
		} else {
			actual += ", as " + write.Writer.Name + " wrote it"
		}
		if !ok {
			expected = "set"
		}
		text := fmt.Sprintf("%s %s is %s; without faults it is %s", name, path, actual, expected)
		d := difference{family: name, class: now[0].resource + " " + path, text: text, write: write}
		d.member, d.path, d.have, d.want = now[0], path, have, want
		d.actual, d.expected, d.hasRandomData = now, references[0], hasRandomData
		d.isPastPhase = now.isTraceOfPhase(path, references[0]) || references[0].isTraceOfPhase(path, now)
		switch {
		case d.isPastPhase:
			ofPhases = append(ofPhases, d)
		case !ok || strings.HasPrefix(want, maskedTime) || strings.HasPrefix(have, maskedTime):
			minor = append(minor, d)
		default:
			found = append(found, d)
		}
	}
	found = append(found, minor...)
	if found == nil && len(now) > 1 {
		found = compareCombinations(name, now, references, equal)
	}
	return append(found, ofPhases...)
}

// isRandomKey reports whether a path that no run without faults has leads through a map or a list in which each of
// them has a key of its own, too. runs has their values by path.
func isRandomKey(path string, runs []map[string]string) bool {
	if len(runs) == 1 { // Each of its keys is its own.
		return false
	}
	for end := len(path); end > 0; {
		end = strings.LastIndexAny(path[:end], ".[")
		counts, keysByRun := map[string]int{}, make([]map[string]bool, len(runs))
		for i, run := range runs {
			keysByRun[i] = keysBelow(path[:end+1], run)
			for key := range keysByRun[i] {
				counts[key]++
			}
		}
		if len(counts) > 0 { // This is the innermost map or list that they know.
			return !slices.ContainsFunc(keysByRun, func(keys map[string]bool) bool {
				return !slices.ContainsFunc(unionOfKeys(keys, nil), func(key string) bool { return counts[key] == 1 })
			})
		}
	}
	return false
}

// keysBelow returns the keys that follow a prefix, which ends with a dot or a bracket, in the paths of values.
func keysBelow(prefix string, values map[string]string) map[string]bool {
	keys := map[string]bool{}
	for path := range values {
		if rest, ok := strings.CutPrefix(path, prefix); ok {
			keys[rest[:strings.IndexAny(rest+".", ".[")]] = true
		}
	}
	return keys
}

// compareCombinations returns a difference if the fields at paths, each of which has the right values, are spread over
// the members of a family otherwise than in all runs without faults.
func compareCombinations(name string, now family, references []family, paths []string) []difference {
	valueOf := func(m member, path string) string { return formatMultiset(m.values[path]) }
	paths = slices.DeleteFunc(paths, func(path string) bool {
		_, isUniform := agreed(now, func(m member) string { return valueOf(m, path) })
		return isUniform
	})
	combinationOf := func(m member) (combination string) {
		for _, path := range paths {
			combination += strconv.Quote(valueOf(m, path))
		}
		return combination
	}
	count := func(f family) map[string]int {
		counts := map[string]int{}
		for _, m := range f {
			counts[combinationOf(m)]++
		}
		return counts
	}
	have, want := count(now), count(references[0])
	if slices.ContainsFunc(references[1:], func(f family) bool { return !maps.Equal(count(f), want) }) {
		return nil
	}
	for _, m := range now {
		if combination := combinationOf(m); have[combination] > want[combination] {
			const maxShown = 4
			var shown []string
			for _, path := range paths[:min(len(paths), maxShown)] {
				shown = append(shown, path+" "+showValue(valueOf(m, path)))
			}
			text := fmt.Sprintf("%s has %d with %s; without faults it has %d", name, have[combination],
				strings.Join(shown, " and "), want[combination])
			class := m.resource + " combine their fields otherwise"
			return []difference{{
				family: name, class: class, text: text, write: m.creation, member: m, actual: now, expected: references[0],
			}}
		}
	}
	return nil
}

// MarkDeadline records which objects differ from the reference when the settle time is up. The runs without faults end
// about then, so a later difference in other objects may be the work of a timer that they have not seen.
func (c *Checker) MarkDeadline() {
	c.differedAtDeadline = map[string]bool{}
	for _, d := range c.differences() {
		c.differedAtDeadline[d.family] = true
	}
}

// LateDifference describes a difference from the reference that has arisen only after MarkDeadline, or returns "".
func (c *Checker) LateDifference() string {
	if c.differedAtDeadline == nil {
		return ""
	}
	for _, d := range c.differences() {
		if !c.differedAtDeadline[d.family] {
			return d.text
		}
	}
	return ""
}

// compareEndState compares the objects with those at the end of runs without faults (the reference). If they differ, it
// returns a violation that describes the first difference and mentions a few others. Otherwise it returns nil.
func (c *Checker) compareEndState() *Violation {
	found := slices.DeleteFunc(c.differences(), func(d difference) bool {
		return c.differedAtDeadline != nil && !c.differedAtDeadline[d.family]
	})
	if len(found) == 0 {
		return nil
	}
	return c.describeDifferences(found)
}

// describeDifferences returns the violation for one or more differences.
func (c *Checker) describeDifferences(found []difference) *Violation {
	v := &Violation{Property: SameEndState, Evidence: evidence.Deadline, Class: found[0].class, Text: found[0].text}
	v.Surplus = found[0].surplus
	// As evidence, show the write behind the first difference, the later writes to the same objects, and the operator's
	// last failed request since then.
	since := sim.Time(0)
	if w := found[0].write; w != nil {
		// In a run without faults, the touches are only those of the probe.
		v.Writes = c.lastWritesSince(w, func(later *Write) bool {
			return later.family == w.family && (later.Writer.Role != protocol.Injector || c.reference != nil)
		})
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
