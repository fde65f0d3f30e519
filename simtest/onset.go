package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/redact"
	"gyre/sim"
)

// A failure of liveness is noticed long after its cause, and the last step says nothing about it. This file finds where
// it began, and one cycle of a check that keeps changing.

// A transition is a change of the result of an Eventually check, or of a Stable value.
type transition struct {
	at          sim.Time
	event, step uint64
	value       string
}

// explainLiveness adds that to the finding f, whose violation v is the end of a run with the given options.
func (s *subject[M]) explainLiveness(f *Finding, v *violation, options runOptions[M]) {
	var (
		all, edits []transition
		causes     *causeLog[M]
		bed        *Bed[M]
	)
	options.checksEarly = options.checksEarly || options.omission == nil
	options.stopAt, options.ignoresCycles = never, true
	options.until = func(b *Bed[M]) bool { return b.Events() >= f.Event }
	options.watch = func(b *Bed[M]) func() {
		bed, causes = b, logCauses(b)
		return func() {}
	}
	options.onChange = func(check int, key uint64, value string) {
		if v.concerns(check, key) {
			all = append(all, transition{bed.Now(), bed.Events(), causes.last, value})
		}
	}
	options.onLoopEdit = func() {
		edits = append(edits, transition{bed.Now(), bed.Events(), causes.last, "something else is wanted"})
	}
	o := s.runOnce(f.Plan, options)
	// A check that keeps state may behave differently when it is called this early.
	if o.last().is(Stuck) || len(all) == 0 || v.class == "" && o.series[v.check].held {
		return
	}
	began := all[len(all)-1]
	if v.class != "" && len(all) > 3 || o.series[v.check].isStable() {
		began = onsetOf(all)
		cycle := lastCycle(filter(all, func(t transition) bool { return isTraced(options.shown, t.event) }))
		causes.explainCycle(f, cycle, edits, began.at, v.key == addedKeys)
		if o.series[v.check].isStable() {
			f.cycle += lastFault(f.Plan, cycle[len(cycle)-1].at)
		}
	} else {
		causes.last = began.step
		f.explanation = causes.explanation()
		if f.explanation != nil {
			f.explanation.Summary = "The check has failed since " + display.Time(began.at) + ", after the last of these steps"
		}
	}
	// What keeps a check from recovering often comes a little after its first failure.
	if end := began.event + uint64(s.config.Tail/2); end < f.Event && isTraced(options.shown, began.event) {
		var lines *tail
		lines, options.watch = traceTail[M](2 * s.config.Tail)
		options.onChange, options.onLoopEdit = nil, nil
		options.until = func(b *Bed[M]) bool { return b.Events() >= end }
		s.runOnce(f.Plan, options)
		f.beginning = lines.last()
	}
}

// explainCycle adds the changes of a cycle to f, and the steps that lead to each. edits are those that the loop
// itself has made, which are a part of the cycle.
func (l *causeLog[M]) explainCycle(f *Finding, cycle, edits []transition, began sim.Time, isGrowth bool) {
	heading := "The changes began at %s. One cycle, with the step of each change:\n"
	summary := "The steps that lead to each change of that cycle"
	explained := cycle[min(1, len(cycle)-1):] // The last change repeats the first.
	switch {
	case isGrowth:
		heading = "The growth began at %s. Some added keys, with the step of each:\n"
		summary, explained = "The steps that lead to the last of them", cycle[len(cycle)-1:]
	case cycle[0].value != cycle[len(cycle)-1].value:
		heading = "The changes began at %s. Some of them, with the step of each:\n"
		summary = "The steps that lead to the latest of those changes"
	}
	f.cycle = "\n" + fmt.Sprintf(heading, display.Time(began)) + l.describe(cycle)
	edits = filter(edits, func(e transition) bool { return e.step > cycle[0].step && e.step < cycle[len(cycle)-1].step })
	explained = slices.Concat(explained, edits[max(0, len(edits)-longestCycle):])
	slices.SortStableFunc(explained, func(a, b transition) int { return cmp.Compare(a.step, b.step) })
	f.explanation = l.explainChanges(explained, summary)
}

// lastFault returns a line that names the last fault of p that has begun by the given time.
func lastFault(p *Plan, at sim.Time) string {
	for _, d := range slices.Backward(p.Steps) {
		if _, isFault := classOf(&d); isFault && d.At <= at {
			kind, _ := findFault(d.Verb)
			return "The last fault before that: " + display.Directive(d.At.String()+" "+kind.Usage.Print(&d)) + "\n"
		}
	}
	return "No fault comes before that.\n"
}

// onsetOf returns the first of the final series of transitions, in which no pause is far longer than the last cycle.
func onsetOf(all []transition) transition {
	cycle, i := lastCycle(all), len(all)-1
	for period := all[i].at.Sub(cycle[0].at); i > 0 && all[i].at.Sub(all[i-1].at) <= 4*period; {
		i--
	}
	return all[i]
}

// longestCycle is the number of transitions among which a cycle is looked for.
const longestCycle = 12

// lastCycle returns the latest transitions that lead from a value back to it. If no value recurs, it returns three.
func lastCycle(all []transition) []transition {
	all = all[max(0, len(all)-longestCycle):]
	for end, last := range slices.Backward(all) {
		for start, first := range slices.Backward(all[:end]) {
			if first.value == last.value {
				return all[start : end+1]
			}
		}
	}
	return all[max(0, len(all)-3):]
}

// describe returns a row for each transition.
func (l *causeLog[M]) describe(transitions []transition) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, t := range transitions {
		step := l.steps[t.step]
		actor := l.name(step.Node)
		if step.kind == sim.Deliver {
			actor = l.name(step.from) + " > " + actor
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\tnow %s\n", display.Time(t.at), actor, step.text, cli.Printable(t.value))
	}
	_ = table.Flush() // Writing to a Builder never fails.
	return redact.Text(text.String())
}
