package kube

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// This file follows the operator's failures: the errors and panics that it logs, and the writes that the API server
// refuses.

// A failureStreak is the reconcile errors and refused writes since the last input, without a pause that is longer than
// any backoff.
type failureStreak struct {
	attempts
	text string // of the last one

	refused     attempts          // those that are answers of the API server
	lastRefused *protocol.Request // nil if there is none
}

// minFailures is how many failures tell a reconciler that keeps failing from one that fails now and then.
const minFailures = 10

// conflictMessage matches the API server's messages for the status 409.
var conflictMessage = regexp.MustCompile(`the object has been modified|already exists`)

// noteFailure records a reconcile error, or the refused write r. For an error in the log, r is nil.
func (c *Checker) noteFailure(at sim.Time, text string, r *protocol.Request) {
	if c.hasOldChecks() && conflictMessage.MatchString(text) || !c.hasOldChecks() && r == nil && c.hasLostRace(at) {
		return
	}
	if at.Sub(c.failures.last) > MaxBackoff+QuietPeriod {
		c.failures = failureStreak{}
	}
	c.failures.add(at)
	c.failures.text = text
	if r != nil {
		c.failures.refused.add(at)
		c.failures.lastRefused = r
	}
}

// hasLostRace reports whether the API server has just answered the operator with a conflict, shortly after somebody
// has written. Where nobody writes, a conflict is the operator's own mistake, and will recur.
func (c *Checker) hasLostRace(now sim.Time) bool {
	if len(c.refusals) == 0 || len(c.Writes) == 0 {
		return false
	}
	last := c.refusals[len(c.refusals)-1]
	return last.Code == http.StatusConflict && now.Sub(last.at) < sim.Second &&
		now.Sub(c.Writes[len(c.Writes)-1].At) < QuietPeriod
}

// repeats reports whether the request tries to create an object again, and too late for a stale cache to explain that.
func (r timedRequest) repeats(creation *Write) bool {
	return r.Verb == "create" && r.Code == http.StatusConflict && r.at.Sub(creation.At) >= sim.Second
}

// isDue reports whether another failure may yet follow.
func (s *failureStreak) isDue(now sim.Time) bool {
	return s.count >= minRetries && now <= s.last.Add(Backoff(s.count)+2*s.last.Sub(s.first)/sim.Duration(s.count)+minWait)
}

func (s *failureStreak) hasLasted() bool {
	return s.count >= minFailures && s.last.Sub(s.first) >= MaxBackoff
}

// isRefusedByServer reports whether the operator keeps making a write that the API server refuses. One that gives up
// after a refusal, and says so in the status, has made that answer its own.
func (s *failureStreak) isRefusedByServer() bool {
	return s.refused.count >= minRetries && s.refused.last.Sub(s.refused.first) >= MaxBackoff/2
}

// lackError matches the errors with which Go and client-go say that a host, a file or a kind does not exist.
var lackError = regexp.MustCompile(
	`dial (tcp|udp)|no such host|no such file or directory|executable file not found|no matches for kind`)

// suspectedLack returns a sign that the failures, or the problem that a text describes, are due to something that only
// a real cluster or image has. It returns "" if there is none.
func (c *Checker) suspectedLack(now sim.Time, text string) string {
	f := &c.failures
	if r := f.lastRefused; f.isRefusedByServer() {
		// The cluster may lack the kind, and its disruption budgets never allow an eviction.
		if r.Code == http.StatusNotFound || r.Code == http.StatusTooManyRequests && r.Subresource == "eviction" {
			return DescribeRequest(r)
		}
		return ""
	}
	if f.isDue(now) {
		text += f.text
	}
	return lackError.FindString(text)
}

// recoveredPanic matches what controller-runtime and apimachinery log for a panic. Its group is the message.
var recoveredPanic = regexp.MustCompile(
	`Observed a panic(?:.*?"?panic"?[:=] ?"((?:[^"\\]|\\.)*)"|(?: in reconciler)?: ([^\t]*))?`)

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

// LastError returns the end of a sentence that quotes the operator's last logged error, or "" if it has logged none.
func (c *Checker) LastError() string {
	if c.lastError == "" {
		return ""
	}
	return fmt.Sprintf("; its last error is: %.1000s", c.lastError)
}
