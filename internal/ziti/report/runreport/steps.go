package runreport

import (
	"io"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/study/coldstart"
	"gyre/scenarios/play"
)

// This file says beside a verdict how far it is about the steps of the scenario.

// StepsNotDone returns a sentence for each step of a scenario that a run could not carry out, or that changed nothing.
func StepsNotDone(o *play.Outcome) (sentences []string) {
	for _, step := range display.Directives(o.Skipped) {
		sentences = append(sentences, "Skipped: "+step+".")
	}
	for _, step := range display.Directives(o.Idle) {
		sentences = append(sentences, "Without effect: "+step+".")
	}
	return sentences
}

// printStepsNotDone names the steps that any run could not carry out, and those that changed nothing.
func (r *Report) printStepsNotDone() {
	runs := r.all()
	if !slices.ContainsFunc(runs, func(o Run) bool { return len(o.Skipped)+len(o.Idle) > 0 }) {
		return
	}
	r.printPerRun("skipped", runs, func(o Run) []string { return display.Directives(o.Skipped) })
	r.printPerRun("idle", runs, func(o Run) []string { return display.Directives(o.Idle) })
	io.WriteString(r.W, "\n")
}

// earlyFailure returns the failure from before the first step that one of a run's violations belongs to, or nil.
func earlyFailure(o *play.Outcome, result Result) *coldstart.Failure {
	for _, v := range append([]verdict.Verdict{result.Main}, result.Also...) {
		if v.Property != result.Main.Property && !o.CountsAsFailure(&v) {
			continue
		}
		if f := coldstart.Of(o, &v); f != nil {
			return f
		}
	}
	return nil
}

// printEarlyFailure says so if the failure of a group has begun before the first step.
func (r *Report) printEarlyFailure(g *runGroup) {
	f := earlyFailure(r.all()[g.run].Outcome, g.Result)
	if f == nil {
		return
	}
	text := f.String()
	if r.Verbose { // The failure itself is not described above.
		text = g.name + ": " + f.String()
	}
	io.WriteString(r.W, cli.Hang(text, cli.Width(cli.PageWidth), 2))
}
