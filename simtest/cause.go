package simtest

import (
	"cmp"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
	"unicode"

	"gyre/internal/campaign/vary"
	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/internal/redact"
	"gyre/sim"
)

// The cause of a failure is its symptom and the classes of faults without which it does not occur:
//
//	converged: have N want N (needs: network)
//
// The symptom alone would be too coarse, since a typical test has one liveness check that every bug violates. The exact
// faults would be too fine, since a slow link, a pause and an overload all expose the same race.

type directive = harness.Directive

// A faultClass is a group of faults that tend to expose the same bugs.
type faultClass string

const (
	classWipe    faultClass = "wipe"
	classCrash   faultClass = "crash"
	classSkew    faultClass = "skew"
	classNetwork faultClass = "network"
	classDelay   faultClass = "delay"
)

// classOf returns the class of a directive. Operations, and directives that end a fault, have none.
func classOf(d *directive) (class faultClass, ok bool) {
	switch d.Verb {
	case "wipe":
		return classWipe, true
	case "crash":
		return classCrash, true
	case "skew":
		return classSkew, true
	case "cut", "stall", "break", "half-open":
		return classNetwork, true
	case "pause", "slow", "overload":
		return classDelay, true
	}
	if isLoss(d) {
		return classNetwork, true
	}
	return "", false
}

// faultClasses returns the classes of the faults in a plan, sorted.
func (p *Plan) faultClasses() (classes []faultClass) {
	for i := range p.Steps {
		if class, ok := classOf(&p.Steps[i]); ok {
			classes = append(classes, class)
		}
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}

// without returns a copy of p that has no faults of the given class.
func (p *Plan) without(class faultClass) *Plan {
	fewer := p.clone()
	fewer.Steps = slices.DeleteFunc(fewer.Steps, func(d directive) bool {
		c, ok := classOf(&d)
		return ok && c == class
	})
	return fewer
}

// beginningAt returns a copy of p in which the given time has become time 0. Earlier directives happen at time 0, too.
func (p *Plan) beginningAt(start sim.Time) *Plan {
	shifted := p.clone()
	for i := range shifted.Steps {
		shifted.Steps[i].At = max(0, shifted.Steps[i].At-start)
	}
	return shifted
}

// dependsOnFaults reports whether the faults of a plan are part of the cause of v. The other violations are faults of
// the test's own code, which any plan may reveal, and are expensive to reproduce.
func (v *violation) dependsOnFaults() bool {
	return !slices.Contains([]string{Determinism, Stuck, Limit}, v.property) && !v.is(incomparable)
}

// dropNeedlessClasses removes from p each class of faults (all crashes, all delays and so on) without which it still
// has the violation v. This takes a few runs, where shrinking takes hundreds, so it can be done for every failure.
func (s *subject[M]) dropNeedlessClasses(p *Plan, v *violation) *Plan {
	if !v.dependsOnFaults() {
		return p
	}
	if v.unrest != nil && len(p.faultClasses()) > 0 {
		p = s.simplifyUnrest(p, v)
	}
	for _, class := range p.faultClasses() {
		reduced := p.without(class)
		if s.failsLike(reduced, v) {
			return s.dropNeedlessClasses(reduced, v)
		}
		// A fault may matter only because it makes the run last longer. A heal after the last fault does that, too.
		if reduced.end() < p.end() && v.unrest == nil {
			reduced.Steps = append(reduced.Steps, directive{At: p.end(), Verb: "heal"})
			if s.failsLike(reduced, v) {
				return s.dropNeedlessClasses(reduced, v)
			}
		}
	}
	return p
}

// retimeAttempts is the number of variants of a plan that are tried in place of one class of faults.
const retimeAttempts = 24

// retimeWithoutAClass checks whether one of p's classes of faults (all crashes, all delays and so on) is needed only
// for its timing. A crash or a pause often does nothing but shift a timer, so that the decisive fault hits the right
// moment. So it looks for a plan that lacks one class, has the other faults at different times, and still has the
// violation v.
//
// The search is narrow on purpose: it never drops the only class, and loses only datagrams like those that p loses. A
// wider one would find other bugs with the same symptom, and mistake them for this one.
func (s *subject[M]) retimeWithoutAClass(p *Plan, v *violation) (retimed *Plan, ok bool) {
	classes := p.faultClasses()
	if len(classes) < 2 || !v.dependsOnFaults() {
		return nil, false
	}
	// A host's timers start afresh when a crash or a pause ends, much as at the start of a run. So first try to do without
	// such a fault by letting the run begin where the fault ended.
	for _, d := range slices.Backward(p.Steps) {
		class, isFault := classOf(&d)
		shiftsTimers := isFault && class != classNetwork
		if !shiftsTimers {
			continue
		}
		faultEnd := d.At.Add(d.For)
		variant := p.without(class).beginningAt(faultEnd)
		if s.failsLike(variant, v) {
			return variant, true
		}
	}
	return s.retimeAtRandom(p, classes, v)
}

// retimeAtRandom looks for a plan that lacks one of the classes of p's faults and still has the violation v, by moving
// the remaining faults to random times.
func (s *subject[M]) retimeAtRandom(p *Plan, classes []faultClass, v *violation) (retimed *Plan, ok bool) {
	lost := s.runOnce(p, s.runUntil(p, v)).lost // the kinds of datagrams that p loses
	rng := p.Seed.Stream("retime")
	for attempt := range retimeAttempts {
		// Datagrams are lost only within Config.Span, so every other attempt moves the plan to the start of the run. The
		// first two attempts, one with that move and one without, keep the times otherwise.
		moveToStart, varyTimes := attempt%2 == 1, attempt >= 2
		for _, class := range classes {
			variant := p.without(class)
			if moveToStart {
				variant = variant.beginningAt(p.Steps[0].At)
			}
			if varyTimes {
				variant.Steps = vary.Steps(&rng, variant.Steps, s.config.Longest)
			}
			// At other times the lose directives would hit other datagrams, so aim them at the same kinds again.
			if class != classNetwork && len(lost) > 0 {
				s.aimLosses(variant, lost, &rng)
			}
			if s.failsLike(variant, v) {
				return variant, true
			}
		}
	}
	return nil, false
}

// relapse is the class of a failure of an Eventually check that does not simply fail for good: it has held, and then
// failed again. The kind of evidence would be too fine a class, since jitter alone turns a lasso into a deadline.
const relapse = "after it had held"

// isSpin reports whether v is a failure of a check that keeps changing.
func isSpin(v *violation) bool {
	return v.class == relapse || v.class == transient || v.class == duringFault
}

// cause returns the cause of v, without the classes of faults that it needs.
func (v *violation) cause() finding.Cause {
	// A blank stands for an empty name or message, so that the text has its colon.
	c := finding.Cause{Kind: cmp.Or(redact.NamedVariables(v.property), " "), Class: v.class}
	if v.function != "" {
		c.Places = []finding.Place{{Function: v.function}}
	}
	if v.function != "" || v.rung != "" {
		c.Message = cmp.Or(v.message, " ")
		if v.masked != nil {
			c.CopyMessage(*v.masked)
		}
	}
	if v.dependsOnFaults() {
		c.Notation = finding.OfChecks
	}
	return c
}

// occurrence describes the violation v of plan p for the list of findings. Its Cause, by which failures are grouped
// into one finding, is the symptom of v and the classes of faults in p. So p must have no class that v does not need.
// Its Rank marks a panic or a stuck node as a crash, and a failure that needs only delays as a matter of timing. A
// spin is none, since a delay may make a loop wait, but not undo its own work.
func occurrence(p *Plan, v *violation) finding.Occurrence {
	o := finding.Occurrence{Cause: v.cause()}
	if v.property == Panic || v.property == Stuck {
		o.Rank = finding.Crash
	}
	if !v.dependsOnFaults() { // It is a mistake in the test's own code, which any plan may reveal.
		firstLine, _, _ := strings.Cut(v.text, "\n")
		o.Summary = v.property + ": " + strings.TrimSuffix(firstLine, ":")
		return o
	}
	classes := p.faultClasses()
	for _, class := range classes {
		o.Cause.Needs = append(o.Cause.Needs, string(class))
	}
	if o.Rank != finding.Crash && !isSpin(v) && slices.Equal(classes, []faultClass{classDelay}) {
		o.Rank, o.Delay = finding.Timing, p.longestDelay()
	}
	return o
}

// longestDelay returns the longest pause or extra latency of a plan. It returns 0 if the plan does not state it, as
// with an overload, whose delay depends on the work.
func (p *Plan) longestDelay() time.Duration {
	longest := sim.Duration(0)
	for _, d := range p.Steps {
		switch {
		case d.Verb == "overload", d.Verb == "pause" && d.For == 0:
			return 0
		case d.Verb == "pause":
			longest = max(longest, d.For)
		case d.Verb == "slow":
			longest = max(longest, d.Span)
		}
	}
	return time.Duration(longest) * time.Microsecond
}

// These stand for errUnstable and errGrowing in a cause. Saved files have them, so they stay if those are reworded.
const (
	unstableSymptom = "the value keeps changing"
	growingSymptom  = "the value keeps growing"
)

// messageOf returns what a cause has of the text of a check's error.
func messageOf(text string, hosts []string) string {
	switch text {
	case errUnstable.Error():
		return unstableSymptom
	case errGrowing.Error():
		return growingSymptom
	}
	return withoutData(text, hosts)
}

// messageToken matches a quoted string, a list in brackets, or a word, which may have a sign, dots and dashes.
var messageToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\[(?:[^\[\]]|\[[^\[\]]*\])*\]|-?[\pL\pN_]+(?:[.-][\pL\pN_]+)*`)

// maxSymptomLength is the number of characters of a message that can tell bugs apart.
const maxSymptomLength = 160

// withoutData returns the first line of a message, with placeholders for what varies between failures of one bug:
// the names of hosts, words that contain a digit, quoted strings and lists.
func withoutData(message string, hosts []string) string {
	message, _, _ = strings.Cut(strings.TrimSpace(message), "\n")
	pattern := []rune(messageToken.ReplaceAllStringFunc(message, func(token string) string {
		switch {
		case token[0] == '"':
			return `"..."`
		case token[0] == '[':
			return "[...]"
		case slices.Contains(hosts, token):
			return "HOST"
		case strings.ContainsFunc(token, unicode.IsDigit):
			return "N"
		}
		return token
	}))
	return string(pattern[:min(len(pattern), maxSymptomLength)])
}

// maskedMessage returns a cause whose message is text without its credentials and its data. It returns nil if the
// credentials make no difference.
func maskedMessage(text string, hosts []string) *finding.Cause {
	if redact.Text(text) == text {
		return nil
	}
	c := new(finding.Cause)
	c.SetMessage(text, func(text string) string { return withoutData(text, hosts) })
	if c.Unmasked == "" {
		return nil
	}
	return c
}

// closureSuffix matches what the compiler appends to the name of a function for a closure in it. The numbers change
// when a closure is added.
var closureSuffix = regexp.MustCompile(`\.func\d.*`)

// panickingFunction returns the name of the user's function that caused the panic that is being recovered.
func panickingFunction() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	// The stack begins with the deferred call and runtime.gopanic. The first frame of the user's after those has
	// panicked.
	pastGopanic := false
	libraries := []string{"runtime.", "internal/", "gyre/sim."}
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		name := frame.Function
		isLibrary := slices.ContainsFunc(libraries, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		if pastGopanic && !isLibrary {
			return closureSuffix.ReplaceAllString(name[strings.LastIndex(name, "/")+1:], "")
		}
		pastGopanic = pastGopanic || name == "runtime.gopanic"
	}
	return "an unknown function"
}
