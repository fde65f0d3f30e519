package realcode

import (
	"regexp"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/sim"
)

// Failure says what went wrong.
type Failure struct {
	Kind     string // is the same for failures that probably have the same cause
	Property string
	Text     string
}

var (
	numbers     = regexp.MustCompile(`0x[0-9a-f]+|[0-9]+`)
	jsonLogLine = regexp.MustCompile(`\{.*"msg":"([^"]*)".*`)
)

// kindOf describes a violation without the details that vary between runs with the same cause: numbers, the fields
// of a log line, and where in a loop a program was stuck.
func kindOf(v *expect.Violation) string {
	text := v.Text
	if v.Exit != nil {
		reason := *v.Exit
		// Without a panic, the innermost function is only where the program happened to be. Use the outer one.
		if reason.Panic == "" {
			reason.InnerFunc = reason.OuterFunc
		}
		text = reason.String()
	}
	return v.Property + ": " + numbers.ReplaceAllString(jsonLogLine.ReplaceAllString(text, "$1"), "N")
}

// Failure compares a run of the real code with the model's run of the same scenario. It returns the first of these
// that applies: a real process failed, the real code violates a property that the model does not, or a terminator
// exists on only one side at the end. The result's Kind is empty if none applies.
func (p *Pair) Failure() Failure {
	if v := p.Code.Violation; v != nil {
		return Failure{Kind: kindOf(v), Property: v.Property, Text: v.String()}
	}
	modelViolates := func(property string) bool {
		return slices.ContainsFunc(p.Model.Findings, func(f oscillation.Finding) bool {
			return f.Verdict.Property == property && f.Verdict.Status == verdict.Violated
		})
	}
	for _, s := range p.Code.Problems() {
		if s.Status == verdict.Violated && !modelViolates(s.Property) {
			return Failure{Kind: s.Property, Property: s.Property, Text: s.String()}
		}
	}
	if s := p.finalMismatch(); s != nil {
		return Failure{Kind: s.Property, Property: "same-terminators", Text: s.String()}
	}
	return Failure{}
}

// stableFor is how long a terminator must have been unchanged before the two sides are compared.
const stableFor = sim.Minute

// finalMismatch returns the first terminator that exists on only one side when the real code's run ends, or nil.
// It ignores terminators that changed recently on either side.
func (p *Pair) finalMismatch() *Remark {
	end := startTime.Add(time.Duration(p.Code.Virtual) * time.Microsecond)
	for _, remark := range Differences(p.Model, p.Code.World) {
		inModel, modelStable := countAt(p.Model.changes[remark.Place], end)
		inCode, codeStable := countAt(p.Code.changes[remark.Place], end)
		onOneSideOnly := (inModel > 0) != (inCode > 0)
		if modelStable && codeStable && onOneSideOnly {
			remark.Property = "only the model has the terminator"
			if inCode > 0 {
				remark.Property = "only the code has the terminator"
			}
			return &remark
		}
	}
	return nil
}

// countAt replays the creates and deletes in changes, and returns how many terminators exist at end. stable is false,
// and the count incomplete, if one was created or deleted within stableFor before end.
func countAt(changes []change, end time.Time) (n int, stable bool) {
	for _, c := range changes {
		switch {
		case c.at.After(end): // the real code did not run this long
			return n, true
		case end.Sub(c.at) < time.Duration(stableFor)*time.Microsecond:
			return n, false
		case c.kind == eventlog.Created:
			n++
		default:
			n--
		}
	}
	return n, true
}
