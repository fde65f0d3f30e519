package kube

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
)

// This file has the evidence by which the exemptions cover differences between two end states.

// A comparison is the differences between this run and a reference: either fresh objects, or runs without faults.
type comparison struct {
	*Checker
	reference *Reference
	objects   snapshot // of this run
	all       []difference
	graph     ownerGraph
	answers   map[*workloadObject]*difference // caches answerOf
}

func (c *Checker) compare(reference *Reference) *comparison {
	objects := c.snapshot()
	return &comparison{
		Checker: c, reference: reference, objects: objects, all: c.differencesBetween(reference, objects),
		graph: c.ownerGraph(), answers: map[*workloadObject]*difference{},
	}
}

// exempt returns the differences that no exemption covers, and records warnings for the others. mayExempt says which
// exemptions are considered for a difference.
func (k *comparison) exempt(differences []difference, mayExempt func(Exemption, difference) bool) (left []difference) {
	k.comparisonWarnings = nil
	for _, d := range differences {
		i := slices.IndexFunc(exemptions, func(row exemptionRow) bool {
			return row.covers != nil && mayExempt(row.name, d) && !k.IsStrict(row.name) && row.covers(k, d)
		})
		if i < 0 {
			left = append(left, d)
			continue
		}
		w := Warning{Exemption: exemptions[i].name, Text: d.text, Ignores: []string{d.ignoreLine()}}
		if w.Exemption == refusedEdit || w.Exemption == reportedChild {
			if !d.isOfChild() { // To ignore the answer would turn what it explains into a violation.
				w.Ignores = nil
			} else if answer := k.answerFor(d); answer != nil {
				w.Text += fmt.Sprintf(" (%s %s is %s)", answer.family, answer.path, showValue(answer.have))
			}
		}
		k.comparisonWarnings.Add(w)
	}
	return left
}

// ignoreLine returns the narrowest line of a scenario that exempts a difference from the checks.
func (d difference) ignoreLine() string {
	name := d.family
	if _, pattern, _ := strings.Cut(name, "/"); !protocol.Pattern(pattern).IsValid() {
		name = d.member.resource
	}
	path := d.path
	if condition := conditionPath.FindString(path); condition != "" {
		path = condition
	}
	if i := strings.IndexAny(path, " \t<*#"); i >= 0 { // A line cannot name a key with a space, or a masked one.
		path = path[:max(0, strings.LastIndexAny(path[:i], ".["))]
	}
	return strings.TrimSpace("ignore " + name + " " + path)
}

func (d difference) isOfChild() bool { return d.member.creation.Writer.Role == protocol.Operator }
func (d difference) isMissing() bool { return len(d.actual) < len(d.expected) }
func (d difference) isSurplus() bool { return len(d.actual) > len(d.expected) }

// isTampered reports whether the user has made the difference, by deleting or editing a child.
func (d difference) isTampered() bool {
	return d.isOfChild() && d.write != nil && d.write.Writer.Role == protocol.User
}

// isExplainedBy reports whether the objects with some property account for a difference. If their number differs,
// there must be enough of them.
func (d difference) isExplainedBy(has func(member) bool) bool {
	members, needed := d.actual, len(d.actual)
	switch {
	case d.isSurplus():
		needed = len(d.actual) - len(d.expected)
	case d.isMissing():
		members, needed = d.expected, len(d.expected)-len(d.actual)
	}
	return d.isOfChild() &&
		len(slices.DeleteFunc(slices.Clone(members), func(m member) bool { return !has(m) })) >= needed
}

// mayHaveBeenSkipped reports whether the reference has created a missing object in reaction to a change by the user.
// A fault may have kept that state from the operator. Fresh objects see no changes.
func (d difference) mayHaveBeenSkipped() bool {
	return slices.ContainsFunc(d.expected, func(m member) bool { return m.creation.cause != nil })
}

// anyOwner reports whether an object of the workload to which a difference may belong has some property.
func (k *comparison) anyOwner(d difference, has func(*workloadObject) bool) bool {
	return slices.ContainsFunc(k.managed(), func(o *workloadObject) bool {
		return d.member.mayBelongTo(o.id) && has(o)
	})
}

// isOutOfReach reports whether the operator had a reason not to create a missing object that is made only once: the
// user has deleted it, or only a later state has asked for it.
func (k *comparison) isOutOfReach(d difference) bool {
	return d.isTampered() || d.mayHaveBeenSkipped() ||
		k.anyOwner(d, func(o *workloadObject) bool { return o.lastEdit != nil })
}

func (k *comparison) hasOtherSpec(difference) bool {
	return k.exercise.hasOtherUser || slices.ContainsFunc(k.all, func(d difference) bool {
		if d.isOfChild() || !isAtOrBelow(d.path, ".spec") {
			return false
		}
		isAskedFor := func(ch Change) bool { return ch.Path == d.path && ch.To != "" && ch.To == d.want }
		return d.write.cause == nil || !slices.ContainsFunc(d.write.cause.Changes, isAskedFor)
	})
}

func (k *comparison) hasInactiveSpec(d difference) bool { return k.anyOwner(d, k.isInactiveWhenFresh) }

// isInactiveWhenFresh reports whether an edited object was running, while a fresh one with its spec gets no children,
// does not become ready, and has another status.
func (k *comparison) isInactiveWhenFresh(o *workloadObject) bool {
	return o.lastEdit != nil && k.reference.readyRuns[o.id.String()] == 0 && !k.reference.ends[0].hasChildOf(o.id) &&
		(o.wasReady || k.objects.hasChildOf(o.id)) &&
		slices.ContainsFunc(k.all, func(d difference) bool { return d.member.id == o.id && d.isOfStatusText() })
}

var digits = regexp.MustCompile(`\d+`)

// differOnlyInNumbers reports whether two texts are the same except for their numbers.
func differOnlyInNumbers(a, b string) bool {
	return digits.ReplaceAllString(a, "0") == digits.ReplaceAllString(b, "0")
}

// isOfStatusText reports whether a difference is in what a status says, and not in what it counts or dates.
func (d difference) isOfStatusText() bool {
	isText := func(value string) bool {
		return strings.Trim(value, `0123456789.-"{}`) != "" && !isStamp(value) && !strings.HasPrefix(value, "<")
	}
	return isAtOrBelow(d.path, ".status") && !d.isPastPhase && (isText(d.have) || isText(d.want)) &&
		!differOnlyInNumbers(d.have, d.want)
}

func isStamp(value string) bool { return value == maskedTime || value == maskedVersion }

// answerOf returns the field with which the operator has answered a change by the user in the status of o, or nil. It
// has written that field in reaction to the change, and the status of a fresh object says nothing of the kind. There
// is no answer while the API server refuses the operator's writes, or while the status says that work is under way.
func (k *comparison) answerOf(o *workloadObject) *difference {
	answer, ok := k.answers[o]
	if ok || k.failures.isRefusedByServer() || k.Checker.objects[o.id].fields.isInProgress() {
		return answer
	}
	for i, d := range k.all {
		if d.member.id != o.id || !d.isOfStatusText() || d.have == "" {
			continue
		}
		name, cause := d.path[strings.LastIndex(d.path, ".")+1:], d.write.cause
		isStatement := d.want == "" || name == "message" || slices.Contains(stateFields, name)
		if isStatement && cause != nil && (!cause.isOverwritten || o.hasNewSpec()) && (answer == nil || name == "message") {
			answer = &k.all[i]
		}
	}
	k.answers[o] = answer
	return answer
}

// answerFor returns the answer of an object to which a difference may belong, or nil.
func (k *comparison) answerFor(d difference) (answer *difference) {
	k.anyOwner(d, func(o *workloadObject) bool {
		answer = k.answerOf(o)
		return answer != nil
	})
	return answer
}

// refusedEditOf returns the edit that the status of o answers, or nil.
func (k *comparison) refusedEditOf(o *workloadObject) *Write {
	switch answer := k.answerOf(o); {
	case answer == nil:
		return nil
	case !answer.write.cause.isOfChild:
		return answer.write.cause
	case o.hasNewSpec(): // The operator has only repeated its answer after a change of a child.
		return o.lastEdit
	}
	return nil
}

// isRefusedEdit covers what the operator has left as it was before the edit, and not what it has got wrong since.
func (k *comparison) isRefusedEdit(d difference) bool {
	return k.anyOwner(d, func(o *workloadObject) bool {
		edit := k.refusedEditOf(o)
		if edit == nil || !d.isOfChild() {
			return edit != nil && isAtOrBelow(d.path, ".status")
		}
		return d.write == nil || d.write.At < edit.At || d.write.Writer.Role != protocol.Operator
	})
}

// reportedChangeOf returns the deletion or edit of a child that the status of o answers, or nil. An edited child can
// be repaired, so its owner must at least stay ready.
func (k *comparison) reportedChangeOf(o *workloadObject) *Write {
	answer := k.answerOf(o)
	if answer == nil || !answer.write.cause.isOfChild {
		return nil
	}
	if change := answer.write.cause; change.Effect == Deletes || change.marksForDeletion() || o.state != notReady {
		return change
	}
	return nil
}

func (k *comparison) isReportedChild(d difference) bool {
	return k.anyOwner(d, func(o *workloadObject) bool {
		change := k.reportedChangeOf(o)
		return change != nil && (d.family == change.family || !d.isOfChild() && isAtOrBelow(d.path, ".status"))
	})
}

// isRelabeledChild covers a changed label of a child, if only since then the operator tries to create that child.
func (k *comparison) isRelabeledChild(d difference) bool {
	if !d.isTampered() || !isAtOrBelow(d.path, ".metadata.labels") {
		return false
	}
	i := slices.IndexFunc(k.refusals, func(r timedRequest) bool {
		return r.Object == d.member.id && r.repeats(d.member.creation)
	})
	return i >= 0 && k.refusals[i].at >= d.write.At && !k.reference.recreated[d.member.id]
}

func (k *comparison) isEditedPod(d difference) bool {
	return k.Version > 3 && d.member.resource == "pods" && d.path != "" && d.isTampered()
}

func (k *comparison) isAtRest(d difference) bool {
	return k.anyOwner(d, func(o *workloadObject) bool {
		current := k.Checker.objects[o.id]
		return !current.fields.hasSucceeded() && k.Checker.isAtRest(current, k.graph)
	})
}

func (k *comparison) isFinishedWork(d difference) bool {
	if !d.isOfChild() || d.isMissing() && !k.isOutOfReach(d) {
		return false
	}
	return d.isExplainedBy(func(m member) bool { return m.resource == "jobs" || m.hasCompleted }) ||
		k.anyOwner(d, func(o *workloadObject) bool { return k.graph.hasCompleted(k.Checker.objects[o.id]) })
}

func (k *comparison) isServedRequest(d difference) bool {
	return (!d.isMissing() || k.isOutOfReach(d)) && !k.exercise.maintained[d.member.resource] &&
		d.isExplainedBy(func(m member) bool { return m.isServedRequest })
}

// anySibling reports whether this run has another child of the same resource and owner as m that has some property.
// That function also gets the name of its family.
func (k *comparison) anySibling(m member, has func(family string, sibling member) bool) bool {
	for name, f := range k.objects {
		if slices.ContainsFunc(f, func(s member) bool {
			return s.isChild && s.id != m.id && s.resource == m.resource && s.mayBelongTo(m.owner) && has(name, s)
		}) {
			return true
		}
	}
	return false
}

// isOldRevision takes an object for a revision if Kubernetes defines its kind as one, if a reference has moved between
// it and a sibling, or if an edit has led to a sibling that the reference has too. Revisions may be numbered, so that
// the two runs differ in which of them is the current one.
func (k *comparison) isOldRevision(d difference) bool {
	return d.isExplainedBy(func(m member) bool {
		isOld := m.revision == supersededRevision || m.resource == "controllerrevisions" || m.resource == "replicasets"
		switch {
		case d.isMissing():
			return isOld && !m.runsPods && d.mayHaveBeenSkipped() || k.anySibling(m, func(name string, s member) bool {
				return (s.revision == currentRevision || isOld) && k.reference.ends[0][name] == nil
			})
		case d.isSurplus() && m.revision == currentRevision:
			return true
		case d.isSurplus() && !isOld:
			isOld = k.anySibling(m, func(name string, s member) bool {
				return s.creation.cause != nil && m.creation.At < s.creation.cause.At && k.reference.ends[0][name] != nil
			})
		}
		return isOld && !m.runsPods
	})
}

// holdsData reports whether data or credentials are lost with an object of a resource.
func holdsData(resource string) bool {
	switch resource {
	case "persistentvolumeclaims", "persistentvolumes", "secrets", "namespaces", "customresourcedefinitions":
		return true
	}
	return false
}

func (k *comparison) isKeptData(d difference) bool {
	return d.isOfChild() && holdsData(d.member.resource) &&
		(d.isSurplus() || d.isMissing() && (d.isTampered() || d.mayHaveBeenSkipped()))
}

func (k *comparison) isGeneratedSecret(d difference) bool {
	return d.isOfChild() && d.member.resource == "secrets" && d.hasRandomData
}

// isImmutableField follows the validation of updates in Kubernetes. Of the fields that it protects, only those are
// listed for which an operator would have to destroy data or stop all pods.
func (k *comparison) isImmutableField(d difference) bool {
	switch d.member.resource {
	case "persistentvolumeclaims":
		if d.path == ".spec.resources.requests.storage" { // A claim can only grow.
			have, want := ParseQuantity(d.have), ParseQuantity(d.want)
			return have != nil && (want == nil || have.Cmp(want) > 0)
		}
		return d.isOfChild() && isAtOrBelow(d.path, ".spec")
	case "deployments", "statefulsets", "daemonsets", "replicasets":
		return d.isOfChild() && (isAtOrBelow(d.path, ".spec.selector") || isAtOrBelow(d.path, ".spec.volumeClaimTemplates"))
	}
	return false
}

func (k *comparison) isUnowned(d difference) bool {
	return k.exercise.tried.hasDeletedObject() && !d.isMissing() && !d.isTampered() &&
		d.isExplainedBy(func(m member) bool { return !m.fields.has(".metadata.ownerReferences") })
}

// isBookkeeping covers a time or an empty annotation that only one run has, and what the operator has written in
// reaction to a change that is still in effect: a number that differs, or an annotation that the other run lacks. A
// value that has outlasted its cause is stale.
func (k *comparison) isBookkeeping(d difference) bool {
	if d.path == "" || !d.isOfChild() || d.isTampered() {
		return false
	}
	isAnnotation, only := strings.Contains(d.path, ".metadata.annotations."), d.have+d.want
	if isStamp(only) || isAnnotation && only == `""` {
		return true
	}
	theirs := d.expected.writeOf(d.path)
	switch {
	case !isAnnotation && !strings.Contains(d.path, ".metadata.labels."):
		return false
	case d.want == "":
		return isAnnotation && d.write.followsCurrentChange()
	case d.have == "": // A fault may have hidden both an edit and its reversal.
		return isAnnotation && theirs.followsCurrentChange() && theirs.cause.overwrites
	}
	return differOnlyInNumbers(d.have, d.want) && (d.write.followsCurrentChange() || theirs.followsCurrentChange())
}

func (k *comparison) isPastPhase(d difference) bool { return d.isPastPhase }

func (k *comparison) isStatusHistory(d difference) bool {
	if isAtOrBelow(d.path, ".status") {
		return d.actual.has(".status")
	}
	return !d.isOfChild() && !isAtOrBelow(d.path, ".spec")
}
