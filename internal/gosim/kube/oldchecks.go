package kube

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// Saved findings replay under the checks that recorded them. This file has the rules of versions 1 and 2 that later
// versions lack. They decide by names and words, and must not change.

func (c *Checker) hasOldChecks() bool { return c.Version < 3 }

var (
	oneTimeResource  = regexp.MustCompile(`(snapshot|job|request|run|task|backup|restore|migration|workflow|challenge)s$`)
	scheduleResource = regexp.MustCompile(`cron|schedule|periodic|recurring`)
	// historyPath matches the fields that may count or date what has happened, and those that cannot be changed.
	historyPath = regexp.MustCompile(`^\.status\b|^\.spec\.(volumeClaimTemplates|selector\.match)|(?i:revision|restart)`)
	// hashSuffix matches the end of the name of one revision among several.
	hashSuffix = regexp.MustCompile(`-(v?\d{4,}|v\d+|[a-z0-9]*\d[a-z0-9]{4,}|[a-z0-9]{4,}\d[a-z0-9]*)$`)
	// complaintWords matches a status with which an operator refuses an edit, or reports a loss.
	complaintWords = regexp.MustCompile(`(?i)invalid|unsupported|not.?supported|not.?allowed|immutable|reject|refus|` +
		`cannot|missing|not.?found|lost|drift|(requires?|pending).?restart|restart.?(required|pending)`)
	wholeNumber = regexp.MustCompile(`^\d*$`)
	// restWords matches the phase or the reason of an object that is not meant to be ready. It stops before a message.
	restWords = regexp.MustCompile(
		`(?i)^[^:]*(suspend|paused|hibernat|stopped|scaled.?(down|to.?zero)|\((completed|finished))`)
	// rejectionWords matches the words with which an operator refuses a spec.
	rejectionWords = regexp.MustCompile(`(?i)invalid|validation|unsupported|not.?(supported|allowed|permitted)|` +
		`immutable|reject|refusing|cannot.?(be.?)?(change|shrink|decrease|update)|singleton|duplicate|conflict`)
	switchedOff = regexp.MustCompile(`^\.spec\.(suspend(ed)?=true|paused?=true|enabled=false|replicas=0)$`)
	// outsideWords matches an error about something that a real cluster or image may have.
	outsideWords = regexp.MustCompile(`(?i)dial (tcp|udp)|no such host|connection refused|no such file or directory|` +
		`no matches for kind|executable file not found|credentials|requested resource|disruption budget`)
)

func isNamedLikeOneTimeWork(resource string) bool {
	return oneTimeResource.MatchString(resource) && !scheduleResource.MatchString(resource)
}

// isTraceOfHistory reports whether a difference is put down to an earlier state.
func (c *Checker) isTraceOfHistory(d difference) bool {
	m := d.member
	switch {
	case m.creation.Writer.Role != protocol.Operator, holdsData(m.resource), m.resource == "replicasets",
		strings.HasSuffix(m.resource, "revisions"), isNamedLikeOneTimeWork(m.resource):
		return true
	case !m.fields.has(".metadata.ownerReferences") && c.exercise.tried.hasDeletedObject(): // a record, or shared
		return d.surplus != "" || d.path != ""
	case d.path == "":
		return m.fields.hasFinished() || d.surplus != "" && hashSuffix.MatchString(d.family)
	}
	hasStamp := func(value string) bool { return strings.Contains(value, maskedTime) || value == maskedVersion }
	isCounter := d.have != "" && d.want != "" && wholeNumber.MatchString(d.have+d.want)
	isBookkeeping := strings.Contains(d.path, ".annotations.") && (isCounter || d.have+d.want == `""`) // empty or absent
	return historyPath.MatchString(d.path) || isAllocated(d.path) || isBookkeeping || hasStamp(d.have) || hasStamp(d.want)
}

// oldDifferencesFromFresh returns the differences that CheckAgainstFresh reports.
func (c *Checker) oldDifferencesFromFresh(now sim.Time, fresh *Reference, earlier *Summary) []difference {
	if !c.IsInOrder(now) || c.exercise.hasOtherUser || c.EditedOneTimeWork() != "" {
		return nil
	}
	unexplained := func(objects snapshot) []difference {
		all := c.differencesBetween(fresh, objects)
		if slices.ContainsFunc(all, func(d difference) bool {
			isRefused := complaintWords.MatchString(d.have) || complaintWords.MatchString(d.want) // in either run
			return !d.isOfChild() && (isAtOrBelow(d.path, ".spec") || isAtOrBelow(d.path, ".status") && isRefused)
		}) {
			return nil
		}
		return slices.DeleteFunc(all, c.isTraceOfHistory)
	}
	return inFreshWords(alsoIn(unexplained(earlier.end), unexplained(c.snapshot())))
}

// EditedOneTimeWork returns a resource whose spec the run has edited, if old checks take it for work that is done once
// and so compare nothing with a fresh object. Otherwise it returns "".
func (c *Checker) EditedOneTimeWork() string {
	for _, field := range c.exercise.tried.Edited {
		if resource, _, _ := strings.Cut(field, " "); c.hasOldChecks() && isNamedLikeOneTimeWork(resource) {
			return resource
		}
	}
	return ""
}

// oldProblemOf says why an object is not in order, or returns "". mayReject says that its spec has yet to prove valid.
func (c *Checker) oldProblemOf(o *object, mayReject bool) (problem string, isBehind bool) {
	for path, value := range o.fields {
		if switchedOff.MatchString(path + "=" + value) {
			return "", false
		}
	}
	state, why := c.readinessOf(o)
	if restWords.MatchString(why) || mayReject && rejectionWords.MatchString(why) ||
		state != notReady && o.fields.hasFinished() {
		return "", false
	}
	for _, path := range []string{".status.observedGeneration", ".status.conditions[Ready].observedGeneration"} {
		observed, err := strconv.ParseInt(o.fields[path], 10, 64)
		if err == nil && observed > 0 && observed < o.Metadata.Generation && !c.isIgnored(o.id, path) {
			return fmt.Sprintf("its status is of generation %d, and its spec of %d", observed, o.Metadata.Generation), true
		}
	}
	return why, false
}

// applyOldDoubts replaces the doubt of u by that of the old checks, where they differ.
func (c *Checker) applyOldDoubts(now sim.Time, u *Unreconciled) {
	hasRejected := func(o *workloadObject) bool { return o.state == notReady && o.problem == "" }
	if u.Doubt == mayLackDependency || rejectionWords.MatchString(c.failures.text) ||
		u.object == nil && u.FollowsEdit && hasRejected(u.suspect) {
		u.FollowsEdit = false
	}
	text := u.Text
	if c.failures.isDue(now) {
		text += c.failures.text
	}
	if cause := outsideWords.FindString(text); cause != "" {
		u.Doubt, u.FollowsEdit = fmt.Sprintf("%s%q suggests something that the scenario lacks", mayBeWaiting, cause), false
	}
}
