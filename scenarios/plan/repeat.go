package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/sim"
)

// repetition is the syntax of the options that repeat a step. The parser writes the step out for each of its times, so
// runs and the shrinker see ordinary steps.
const repetition harness.Usage = "TIME STEP every=SPAN until=TIME"

// parseRepeatableStep is parseStep for a line that may have the options of a repetition.
func (p *parser) parseRepeatableStep(at sim.Time, form *harness.Form, args []string) {
	var own, options []string
	for _, arg := range args {
		if key, _, ok := strings.Cut(arg, "="); ok && repetition.Has(key+"=") && !form.Usage.Has(key+"=") {
			options = append(options, arg)
		} else {
			own = append(own, arg)
		}
	}
	var when Directive
	if options != nil {
		if err := repetition.Read(&when, options, nameChecker{p.plan}); err != nil {
			p.errorf(form.Usage.Verb(), "%v", err)
			return
		}
	}
	errorsBefore := len(p.errs)
	p.parseStep(at, form, own)
	if options != nil && len(p.errs) == errorsBefore {
		p.repeat(p.plan.Steps[len(p.plan.Steps)-1], form.Usage, when.Span, when.Until)
	}
}

// repeat adds the later times of step d to p.repetitions.
func (p *parser) repeat(d Directive, usage harness.Usage, every sim.Duration, until sim.Time) {
	switch total := int64(len(p.repetitions)) + int64(until.Sub(d.At)/every); {
	case until < d.At:
		p.errorf(d.Verb, "until=%s is earlier than %s", until, d.At)
	case until > sim.Time(settleMax-d.For):
		p.errorf(d.Verb, "ends too late (at most %s)", settleMax)
	case total > turnsMax:
		p.errorf(d.Verb, "the timeline now has %d repetitions, which is too many (at most %d): write a longer every= "+
			"or an earlier until=", total, turnsMax)
	default:
		for d.At = d.At.Add(every); d.At <= until; d.At = d.At.Add(every) {
			p.checkWorkLimits(&d, usage)
			p.repetitions = append(p.repetitions, d)
		}
	}
}

// mergeRepetitions moves the repetitions into the timeline. Steps of one instant keep the order of their lines.
func (p *parser) mergeRepetitions() {
	if p.repetitions == nil {
		return
	}
	unshared := (&Plan{Steps: p.repetitions}).Clone().Steps
	p.plan.Steps, p.repetitions = append(p.plan.Steps, unshared...), nil
	slices.SortStableFunc(p.plan.Steps, func(a, b Directive) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Line, b.Line))
	})
}

// foldedTimeline is like timeline, but a step that was written with a repetition is one line again, unless it has been
// edited since.
func (p *Plan) foldedTimeline() (lines []string) {
	byLine := map[int][]*Directive{}
	for i := range p.Steps {
		byLine[p.Steps[i].Line] = append(byLine[p.Steps[i].Line], &p.Steps[i])
	}
	folded := map[int]bool{}
	for i, line := range p.timeline() {
		d := &p.Steps[i]
		switch steps := byLine[d.Line]; {
		case folded[d.Line]:
		case d.Line > 0 && d == steps[0] && isRepetition(steps):
			folded[d.Line] = true
			lines = append(lines, fmt.Sprintf("%s every=%s until=%s", line, steps[1].At.Sub(d.At), steps[len(steps)-1].At))
		default:
			lines = append(lines, line)
		}
	}
	return lines
}

// isRepetition reports whether there are several steps that do the same at equal intervals.
func isRepetition(steps []*Directive) bool {
	if len(steps) < 2 || steps[0].At == steps[1].At || steps[0].Until != 0 {
		return false
	}
	for i := 1; i < len(steps); i++ {
		if Text(steps[i]) != Text(steps[0]) || steps[i].At-steps[i-1].At != steps[1].At-steps[0].At {
			return false
		}
	}
	return true
}
