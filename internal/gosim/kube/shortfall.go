package kube

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"gyre/harness/evidence"
	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// A cluster without writes need not be done. This file finds the objects that stay unready or behind their generation,
// and the reconcilers that panic or fail for good.

// A Shortfall is work that the operator has left undone.
type Shortfall struct {
	*Violation
	// Doubt says why the operator may not be to blame, so that the run has no verdict. It is empty if it is.
	Doubt string
	// FollowsEdit is set if the only doubt is that an edit may have made the spec invalid. A fresh object with that spec
	// can tell.
	FollowsEdit bool
}

// A standing is what decides whether an object of the workload should be ready.
type standing struct {
	spec      uint64          // a hash of the spec as the user last wrote it
	goodSpecs map[uint64]bool // the first one, and those with which it was ready
	// problem says that the object is unready or behind its generation, and why. It is empty if it is neither, or if the
	// object gives a good reason.
	problem    string
	isBehind   bool
	since      *Write // with which the problem began
	isDeprived bool   // the user has changed or deleted another object since this one was last in order
	hadProblem bool   // it was deleted after it had been ready and then unready for a while
}

func (s *standing) hasNewSpec() bool { return !s.goodSpecs[s.spec] }

var (
	// atRest matches the phase or the reason of an object that is not meant to be ready. It stops before a message.
	atRest = regexp.MustCompile(
		`(?i)^[^:]*(suspend|paused|hibernat|stopped|scaled.?(down|to.?zero)|\((completed|finished))`)
	// rejection matches the words with which an operator refuses a spec.
	rejection = regexp.MustCompile(`(?i)invalid|validation|unsupported|not.?(supported|allowed|permitted)|immutable|` +
		`reject|refusing|cannot.?(be.?)?(change|shrink|decrease|update)|singleton|duplicate|conflict`)
	switchedOff = regexp.MustCompile(`^\.spec\.(suspend(ed)?=true|paused?=true|enabled=false|replicas=0)$`)
	// outsideCause matches an error about something that a real cluster or image may have.
	outsideCause = regexp.MustCompile(`(?i)dial (tcp|udp)|no such host|connection refused|no such file or directory|` +
		`no matches for kind|executable file not found|credentials|requested resource|disruption budget`)
	// lostRace matches the errors that every operator gets from time to time.
	lostRace = regexp.MustCompile(`the object has been modified|already exists`)
	// recoveredPanic matches what controller-runtime and apimachinery log for a panic. Its group is the message.
	recoveredPanic = regexp.MustCompile(
		`Observed a panic(?:.*?"?panic"?[:=] ?"((?:[^"\\]|\\.)*)"|(?: in reconciler)?: ([^\t]*))?`)
)

// noteStanding updates the standing of the objects of the workload with the write w. It must be called before
// noteExercise updates the readiness of tracked, which is the object of w or nil.
func (c *Checker) noteStanding(w *Write, tracked *workloadObject, updated *object) {
	if w.Writer.Role == protocol.User && w.Effect != Creates {
		for _, other := range c.exercise.objects {
			other.isDeprived = other.isDeprived || other != tracked
		}
	}
	if tracked == nil {
		return
	}
	s := &tracked.standing
	if updated == nil || w.Terminating {
		s.hadProblem = s.hadProblem || !tracked.isGone && s.problem != "" && tracked.wasReady && !s.isDeprived &&
			!s.hasNewSpec() && w.At.Sub(s.since.At) >= minWait
		return
	}
	switch {
	case w.Effect == Creates || s.goodSpecs == nil:
		*s = standing{spec: specHash(updated), goodSpecs: map[uint64]bool{specHash(updated): true}}
	case w.Writer.Role == protocol.User:
		s.goodSpecs[s.spec] = s.goodSpecs[s.spec] || tracked.state == ready
		s.spec = specHash(updated)
	}
	hadProblem := s.problem != ""
	s.problem, s.isBehind = c.problemOf(updated, s.hasNewSpec() || !tracked.wasReady)
	if !hadProblem {
		s.since = w
	} else if s.problem == "" {
		s.isDeprived = false
	}
}

func specHash(o *object) (sum uint64) {
	for path, value := range o.fields {
		if isAtOrBelow(path, ".spec") {
			sum += sim.HashString(path + "=" + value)
		}
	}
	return sum
}

// problemOf says why an object is not in order, or returns "". mayReject says that its spec has yet to prove valid.
func (c *Checker) problemOf(o *object, mayReject bool) (problem string, isBehind bool) {
	for path, value := range o.fields {
		if switchedOff.MatchString(path + "=" + value) {
			return "", false
		}
	}
	state, why := c.readinessOf(o)
	if atRest.MatchString(why) || mayReject && rejection.MatchString(why) || state != notReady && o.hasFinished() {
		return "", false
	}
	for _, path := range []string{".status.observedGeneration", ".status.conditions[Ready].observedGeneration"} {
		observed, err := strconv.ParseInt(o.fields[path], 10, 64)
		if err == nil && observed > 0 && observed < o.Metadata.Generation && !c.isIgnored(o.id.Resource, path) {
			return fmt.Sprintf("its status is of generation %d, and its spec of %d", observed, o.Metadata.Generation), true
		}
	}
	return why, false
}

// A failureStreak is the reconcile errors and refused writes since the last input, without a pause that is longer than
// any backoff.
type failureStreak struct {
	attempts
	text string // of the last one
}

// minFailures is how many failures tell a reconciler that keeps failing from one that fails now and then.
const minFailures = 10

// noteFailure records a reconcile error or a refused write.
func (c *Checker) noteFailure(at sim.Time, text string) {
	if lostRace.MatchString(text) {
		return
	}
	if at.Sub(c.failures.last) > MaxBackoff+QuietPeriod {
		c.failures = failureStreak{}
	}
	c.failures.add(at)
	c.failures.text = text
}

// isDue reports whether another failure may yet follow.
func (s *failureStreak) isDue(now sim.Time) bool {
	return s.count >= minRetries && now <= s.last.Add(Backoff(s.count)+2*s.last.Sub(s.first)/sim.Duration(s.count)+minWait)
}

func (s *failureStreak) hasLasted() bool {
	return s.count >= minFailures && s.last.Sub(s.first) >= MaxBackoff
}

// MayYetFinish reports whether the operator has work undone for which its longest backoff is not over.
func (c *Checker) MayYetFinish(now sim.Time) bool {
	for _, o := range c.exercise.objects {
		if o.isManaged && !o.isGone && o.problem != "" && now.Sub(o.since.At) <= MaxBackoff+QuietPeriod {
			return true
		}
	}
	return c.failures.isDue(now) && !c.failures.hasLasted()
}

// Shortfall returns the work that the operator has left undone at the end of a run without faults, or nil. Unless
// MayYetFinish is false, that may only be a matter of time.
func (c *Checker) Shortfall(now sim.Time) (doubtful *Shortfall) {
	var all []*Shortfall
	for _, o := range c.exercise.objects {
		if o.isManaged && (o.hadProblem || !o.isGone && o.problem != "") {
			all = append(all, c.shortfallOf(o))
		}
	}
	if c.failures.hasLasted() && c.failures.isDue(now) {
		all = append(all, c.lastingFailure())
	}
	for _, s := range all {
		// An operator may refuse a change, such as a smaller volume, although it accepts the result in a new object.
		s.FollowsEdit = s.FollowsEdit && !rejection.MatchString(c.failures.text)
		if lack := c.outsideCause(now, s.Text); lack != "" {
			s.Doubt, s.FollowsEdit = mayBeWaiting+lack, false
		}
		if s.Doubt == "" {
			return s
		}
		if doubtful == nil || s.FollowsEdit {
			doubtful = s
		}
	}
	return doubtful
}

const mayBeInvalid = "an edit may have made the spec invalid"

func (c *Checker) shortfallOf(o *workloadObject) *Shortfall {
	s := &Shortfall{Violation: &Violation{
		Property: EndsReady, Evidence: evidence.Deadline, Class: o.id.Resource + " stay unready",
		Text: fmt.Sprintf("%s is no longer ready: %s", o.id, o.problem),
		Writes: c.lastWritesSince(o.since, func(w *Write) bool {
			return w.Object == o.id && w.Writer.Role != protocol.Injector
		}),
		Notes: c.describeLastRefusal(o.since.At),
	}}
	if c.failures.count > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("its last error is: %.1000s", c.failures.text))
	}
	switch {
	case o.isBehind:
		s.Class, s.Text = o.id.Resource+" stay behind", fmt.Sprintf("%s stays behind: %s", o.id, o.problem)
	case !o.wasReady:
		s.Text, s.Doubt = fmt.Sprintf("%s never became ready: %s", o.id, o.problem), "it may need more than it was given"
		return s
	}
	switch {
	case o.isGone:
		s.Doubt = "it was deleted before the operator's backoff was over"
	case o.isDeprived && !o.isBehind:
		s.Doubt = "the workload has changed or deleted another object, which it may need"
	case o.hasNewSpec():
		s.Doubt, s.FollowsEdit = mayBeInvalid, true
	}
	return s
}

func (c *Checker) lastingFailure() *Shortfall {
	f := &c.failures
	s := &Shortfall{Violation: &Violation{
		Property: NoLastingFailure, Evidence: evidence.Deadline, Class: "keeps failing",
		Text: fmt.Sprintf("the operator has failed %d times in %s, last with: %.1000s", f.count,
			display.Time(roughly(f.last.Sub(f.first))), f.text),
	}}
	for _, o := range c.exercise.objects {
		switch {
		case !o.isManaged || o.isGone:
		case o.state == notReady && !o.wasReady || o.isDeprived && o.problem != "":
			s.Doubt, s.FollowsEdit = o.id.String()+" may need more than it was given", false
			return s
		case o.hasNewSpec():
			hasRejected := o.state == notReady && o.problem == ""
			s.Doubt, s.FollowsEdit = mayBeInvalid, !hasRejected
		}
	}
	return s
}

// outsideCause returns something that Gyre does not simulate and that may explain a shortfall with this text, or "".
func (c *Checker) outsideCause(now sim.Time, text string) string {
	if lack := c.Lacking(now, MaxBackoff+QuietPeriod); lack != "" {
		return lack
	}
	if c.failures.isDue(now) {
		text += c.failures.text
	}
	if cause := outsideCause.FindString(text); cause != "" {
		return fmt.Sprintf("%q suggests something that the scenario lacks", cause)
	}
	for _, o := range c.sortedObjects() {
		owner := c.exercise.byUID[o.ownerUID()]
		if found := c.incompletion(o, now); found != nil && owner != nil && owner.problem != "" {
			return found.text
		}
	}
	return ""
}

// CheckPanic returns a violation if a line of the operator's output reports a panic from which it has recovered.
func CheckPanic(line string) *Violation {
	if !strings.Contains(line, "Observed a panic") { // This is faster than the expression.
		return nil
	}
	m := recoveredPanic.FindStringSubmatch(line)
	message := strings.TrimSpace(m[1] + m[2])
	if message == "" {
		message = "no message"
	}
	return &Violation{
		Property: NoLastingFailure, Evidence: evidence.Witness, Class: fmt.Sprintf("panic: %.100s", message),
		Text: fmt.Sprintf("the operator recovered from a panic: %.1000s", message),
	}
}

// blockedDeletion matches a status with which an operator keeps an object on purpose.
var blockedDeletion = regexp.MustCompile(`(?i)deletion.?(is.?)?(blocked|protect)|still.?in.?use|in use by`)

// WhyDeletionIsBlocked returns the field with which the status of a deleted object says that it must stay, or "".
func (c *Checker) WhyDeletionIsBlocked() string {
	for _, o := range c.sortedObjects() {
		for _, path := range unionOfKeys(o.fields, nil) {
			if o.deletion != nil && isAtOrBelow(path, ".status") && blockedDeletion.MatchString(o.fields[path]) {
				return fmt.Sprintf("%s %s is %s", o.id, path, showValue(o.fields[path]))
			}
		}
	}
	return ""
}

// LastError returns the end of a sentence that quotes the operator's last logged error, or "" if it has logged none.
func (c *Checker) LastError() string {
	if c.lastError == "" {
		return ""
	}
	return fmt.Sprintf("; its last error is: %.1000s", c.lastError)
}
