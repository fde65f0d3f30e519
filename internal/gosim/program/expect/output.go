package expect

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// Printed passes a line that h printed to everything that watches the programs' output.
func (j *Judge) Printed(h *Host, at sim.Time, line string) {
	if h.group.Requests != nil {
		j.recordRequests(h, at, line)
	} else {
		j.recordHistory(h, at, line)
		j.followWrites(h, line)
	}

	// Keep what a report on a later failure of h needs.
	if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
		h.fatal = line
	}
	h.rememberOutput(line, j.plan.IsDryRun)
	h.parseStackLine(line)

	// Look for test results, states, expected lines and assertions.
	if h.group.Test {
		j.handleTestLine(h, line)
	}
	if state, ok := strings.CutPrefix(line, "state "); ok {
		j.recordState(h, state)
	}
	j.matchOutput(h, line)
	j.Asserted(h, line) // the program may print its assertions to stdout

	// If the line complains of a certificate that starts after the simulated date, tell the user which date would do.
	if validFrom := certStartDate(line); validFrom.After(j.plan.Date) {
		j.Missing(h, EarlyCertificate+validFrom.AddDate(0, 0, 1).Format(time.DateOnly))
	}
}

// matchOutput checks a line that host h printed against every expectation that has a regular expression. For "expect
// says" (such a line must appear) and "expect rests" (such lines must stop), only lines printed after the last fault
// has ended count.
func (j *Judge) matchOutput(h *Host, line string) {
	for _, e := range j.plan.Expect {
		matches := j.patterns[e] != nil && j.patterns[e].MatchString(line)
		if !matches || e.IsRefusal(line) { // for "expect progress", an aborted operation is no answer
			continue
		}
		if j.needsWrites(e) && h.group.Requests != nil && !j.checkerOf(h).HasProgressed(h.name) {
			continue
		}
		j.recordMatch(e, h) // even an early line, so that a report can point it out
		countsOnlyAfterFaults := e.Kind == scenario.KindSays || e.Kind == scenario.KindRests
		if countsOnlyAfterFaults && j.now() < j.faultsEnd {
			continue
		}
		j.satisfied[e] = true
		switch e.Kind {
		case scenario.KindNever:
			j.violate(e.String(), h.name, line)
		case scenario.KindAgree:
			j.checkAgreement(e, h, line)
		case scenario.KindRests:
			j.quiescence[e].addLine(j.now(), h.name, line)
		}
	}
}

// recordMatch notes that a program has printed a matching line, at whatever time.
func (j *Judge) recordMatch(e scenario.Expectation, h *Host) {
	if j.lastMatch[e] == nil {
		j.lastMatch[e] = map[string]sim.Time{}
	}
	j.lastMatch[e][h.name] = j.now()
}

// EarlyCertificate precedes the date that a program needs, in Outcome.Missing.
const EarlyCertificate = "its certificate is not valid yet: write date "

// Missing records, once, that a program needed something that the simulation does not provide.
func (j *Judge) Missing(h *Host, what string) {
	what = h.name + ": " + what
	if !slices.Contains(j.Outcome.Missing, what) {
		j.Outcome.Missing = append(j.Outcome.Missing, what)
	}
}

// FilterAssertion reports whether a line of SDK output belongs in the trace. A line that only declares an
// assertion does not; it is recorded in the outcome instead.
func (j *Judge) FilterAssertion(line string) bool {
	a := assertion.ParseRecord(line)
	if a != nil && a.Assert != nil && !a.Assert.Hit {
		j.Outcome.Asserts = assertion.Merge(j.Outcome.Asserts, a.Assertion())
	}
	return a != nil && (a.Assert == nil || a.Assert.Hit)
}

// Asserted processes one line that the Antithesis assertion SDK printed on host h. It records when setup
// completed and which assertions were met, and reports a violation if an assertion failed. Other lines are ignored.
func (j *Judge) Asserted(h *Host, line string) {
	record := assertion.ParseRecord(line)
	switch {
	case record == nil:
		return
	// A record without an assertion announces that the program's setup is complete.
	case record.Assert == nil:
		j.Outcome.Ready = min(j.Outcome.Ready, j.now())
		return
	}
	a := record.Assertion()
	j.Outcome.Asserts = assertion.Merge(j.Outcome.Asserts, a)
	if !record.Failed() {
		return
	}
	what := "assertion failed"
	if a.Kind == "Unreachable" {
		what = "unreachable code was reached"
	}
	if a.Place != "" {
		what += " at " + a.Place
	}
	if details := string(record.Assert.Details); details != "" && details != "null" && details != "{}" {
		what += ": " + details
	}
	symptom := assertionSymptom(a.Kind, a.Place, string(record.Assert.Details))
	j.Violate(&Violation{Property: a.String(), Host: h.name, Text: what, Symptom: symptom})
}

// certNotYetValid is what crypto/x509 says of a certificate that begins later than now.
var certNotYetValid = regexp.MustCompile(`current time \S+ is before (\d{4}-\d\d-\d\d)`)

// certStartDate extracts the start date from an x509 error about a certificate that is not valid yet. It returns
// the zero time for any other line.
func certStartDate(line string) (first time.Time) {
	if day := certNotYetValid.FindStringSubmatch(line); day != nil {
		first, _ = time.Parse(time.DateOnly, day[1])
	}
	return first
}

// Invariants across hosts are checked whenever a program prints a line. Two leaders are thus detected as soon as the
// second announces itself, without waiting for a client to notice.

// claim is the first line printed about a subject of "expect agree".
type claim struct {
	host, line string
	values     []string // the capture groups after the first
	at         sim.Time
}

// checkAgreement evaluates "expect agree" for a line that matches its regular expression, such as "term (\d+) has
// leader (\S+)". The first capture group names the subject. The other groups must equal those of the first line that
// any host printed about that subject.
func (j *Judge) checkAgreement(e scenario.Expectation, h *Host, line string) {
	groups := j.patterns[e].FindStringSubmatch(line)
	subject, values := groups[1], groups[2:]
	if j.claims[e] == nil {
		j.claims[e] = map[string]claim{}
	}
	first, known := j.claims[e][subject]
	if !known {
		j.claims[e][subject] = claim{host: h.name, line: line, values: values, at: j.now()}
		return
	}
	if !slices.Equal(first.values, values) {
		j.violate(e.String(), h.name,
			fmt.Sprintf("%s, but %s printed at %s: %s", line, first.host, explain.At(first.at), first.line))
		// Have the report point to the first line too.
		violation := j.Outcome.Violation
		violation.Involved = append(violation.Involved, Moment{first.host, first.at})
	}
}

// checkMutualExclusion evaluates "expect one", which allows only one host at a time in a certain state, such as leader.
// It is called after h has changed its state. It is a violation if a running program on another machine is in a
// matching state with the same capture groups.
func (j *Judge) checkMutualExclusion(e scenario.Expectation, h *Host) {
	mine := j.patterns[e].FindStringSubmatch(h.state)
	for _, other := range j.hosts {
		if mine == nil || other.machine == h.machine || !j.kernel.Up(other.id) {
			continue
		}
		if theirs := j.patterns[e].FindStringSubmatch(other.state); theirs != nil && slices.Equal(mine[1:], theirs[1:]) {
			j.violate(e.String(), h.name, fmt.Sprintf("state %s, while %s is in state %s", h.state, other.name, other.state))
		}
	}
}

// recordState handles a line "state TEXT", with which the program on h reports its state. It checks that no two hosts
// are in an exclusive state ("expect one"). Once the faults have ended, it also passes the combined state of all hosts
// to the livelock detectors.
func (j *Judge) recordState(h *Host, state string) {
	h.state = state
	for _, e := range j.plan.Expect {
		if e.Kind == scenario.KindOne {
			j.checkMutualExclusion(e, h)
		}
	}
	if j.now() < j.faultsEnd || len(j.quiescence) == 0 {
		return
	}
	var combined strings.Builder
	for _, h := range j.hosts {
		fmt.Fprintf(&combined, "%q ", h.state)
	}
	for _, check := range j.quiescence {
		check.addState(j.now(), combined.String())
	}
}

// A test is a program that checks the others. It talks to the simulator by printing lines:
//
//	fault crash n1 for=4s       inject this fault now
//	violated "NAME" RUNG: TEXT  end the run with a violation
//	caveat "TEXT"               add a note to the verdict
//	op NAME N                   the test accepts the input lines "NAME 0" to "NAME N-1"
//
// When the timeline is over and all faults have ended, it reads the line "settle SPAN", the time it has left.

// testLogLine is a line of a Go test's log.
var testLogLine = regexp.MustCompile(`^ +(\S+_test\.go:\d+: .*)`)

// handleTestLine interprets a line of output from a test program: a request to inject a fault, a reported
// violation, or the declaration of an operation. It also keeps the last Go test log line as the reason for a
// failure, and treats a skipped test as failed.
func (j *Judge) handleTestLine(h *Host, line string) {
	verb, rest, _ := strings.Cut(line, " ")
	logged := testLogLine.FindStringSubmatch(line)
	switch {
	case logged != nil:
		h.fatal = logged[1]
	case strings.HasPrefix(line, "--- SKIP: "):
		j.Violate(&Violation{
			Property: scenario.TestPasses, Host: h.name, Text: "the test was skipped: " + h.fatal,
			Symptom: skipSymptom(h.fatal),
		})
	case verb == "fault":
		j.injectTestFault(h, line, rest)
	case verb == "violated":
		j.recordTestViolation(h, rest)
	case verb == "caveat":
		if text, err := strconv.Unquote(rest); err == nil {
			j.AddCaveat(cli.Advice, text)
		}
	case verb == "op":
		j.declareTestOp(h, line, rest)
	}
}

// injectTestFault handles the line "fault DIRECTIVE" by injecting that fault now. args follows the first word.
func (j *Judge) injectTestFault(h *Host, line, args string) {
	d := harness.Directive{At: j.now()}
	if err := j.plan.ParseDirective(&d, strings.Fields(args)); err != nil {
		j.violate(scenario.TestPasses, h.name, line+": "+err.Error())
		return
	}
	endsAt := j.timeline.Direct(&d) // schedules the fault
	j.faultsEnd = max(j.faultsEnd, endsAt)
}

// recordTestViolation handles the line `violated "NAME" RUNG: TEXT`, in which RUNG names the kind of evidence. args
// follows the first word.
func (j *Judge) recordTestViolation(h *Host, args string) {
	quoted, err := strconv.QuotedPrefix(args)
	if err != nil {
		return // ordinary output that happens to begin with "violated"
	}
	name, _ := strconv.Unquote(quoted)
	rung, text, _ := strings.Cut(args[len(quoted):], ": ")
	j.violate(name, h.name, text)
	j.Outcome.Violation.Rung = strings.TrimSpace(rung)
}

// declareTestOp handles the line "op NAME N", with which a program offers an operation whose argument is below N. args
// follows the first word.
func (j *Judge) declareTestOp(h *Host, line, args string) {
	words := strings.Fields(args)
	if len(words) != 2 {
		return // ordinary output that happens to begin with "op"
	}
	below, err := strconv.Atoi(words[1])
	if err != nil || below < 1 {
		j.violate(scenario.TestPasses, h.name, line+": write op NAME N, where N is a number from 1")
		return
	}
	j.Outcome.Ops = append(j.Outcome.Ops, Op{h.name, words[0], below})
}
