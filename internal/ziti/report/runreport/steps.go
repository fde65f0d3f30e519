package runreport

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/internal/ziti/study/coldstart"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file says beside a verdict how far it is about the steps of the scenario.

// stepKinds are the ways in which a step can come to nothing, with their names in the terminal and on pages.
var stepKinds = []struct {
	label, heading string
	of             func(*play.Outcome) []string
}{
	{"skipped", "Skipped", (*play.Outcome).NotCarriedOut},
	{"failed", "Failed", func(o *play.Outcome) []string { return o.FailedCalls }},
	{"idle", "Without effect", func(o *play.Outcome) []string { return o.Idle }},
}

// stepsShown limits the steps of each kind, so that the verdict stays on the screen.
const stepsShown = 5

// A repeatedStep stands for the reports about a step that differ only in their times.
type repeatedStep struct {
	first  string
	runs   []int
	counts []int // of each of runs
}

func (s *repeatedStep) String() string {
	text, most := display.Directive(s.first), slices.Max(s.counts)
	switch {
	case most == 1:
		return text
	case slices.Min(s.counts) < most:
		return fmt.Sprintf("%s (up to %d times)", text, most)
	}
	return fmt.Sprintf("%s (%d times)", text, most)
}

// groupSteps merges the repetitions among the reports of the runs. A report may begin with its time.
func groupSteps(runs []Run, reports func(*play.Outcome) []string) (steps []*repeatedStep) {
	byText := map[string]*repeatedStep{}
	for run, o := range runs {
		for _, report := range reports(o.Outcome) {
			at, text, _ := strings.Cut(report, " ")
			if _, err := sim.ParseDuration(at); err != nil {
				text = report
			}
			s := byText[text]
			if s == nil {
				s = &repeatedStep{first: report}
				byText[text], steps = s, append(steps, s)
			}
			if !slices.Contains(s.runs, run) {
				s.runs, s.counts = append(s.runs, run), append(s.counts, 0)
			}
			s.counts[len(s.counts)-1]++
		}
	}
	return steps
}

// StepsNotDone returns a sentence for each step of a scenario that a run could not carry out, that failed, or that
// changed nothing.
func StepsNotDone(o *play.Outcome) (sentences []string) {
	for _, kind := range stepKinds {
		for _, step := range groupSteps([]Run{{Outcome: o}}, kind.of) {
			sentences = append(sentences, kind.heading+": "+step.String()+".")
		}
	}
	return sentences
}

// printStepsNotDone prints the steps of StepsNotDone for all runs, each of them once.
func (r *Report) printStepsNotDone() {
	hasPrinted := false
	for _, kind := range stepKinds {
		steps := groupSteps(r.all(), kind.of)
		for i, step := range steps {
			r.section([]priority{caveat, cause, detail, extra}[min(i, 3)])
			if i == stepsShown && !r.Verbose {
				r.printRemark(kind.label, fmt.Sprintf("and %d more (-v shows them)", len(steps)-i))
				break
			}
			r.printRemark(kind.label, r.namesOf(step.runs)+": "+PlainVersions(step.String()))
			hasPrinted = true
		}
	}
	if hasPrinted {
		r.blankLine(essential)
	}
}

// earlyFailure returns the failure from before the first step that one of a run's violations belongs to, or nil.
func earlyFailure(o *play.Outcome, result Result) *coldstart.Failure {
	for _, v := range append([]verdict.Verdict{result.Main}, result.Also...) {
		if v.Property != result.Main.Property && (v.Early || !o.CountsAsFailure(&v)) {
			continue
		}
		if f := coldstart.Of(o, &v); f != nil {
			return f
		}
	}
	return nil
}

// printVacuity says so if some run passes although the scenario's faults, or its end, have met nothing that was hosted.
func (r *Report) printVacuity() {
	for _, note := range r.vacuityNotes() {
		r.printRemark(cli.Note{Kind: cli.Advice}.Label(), note)
	}
}

func (r *Report) vacuityNotes() []string {
	groups := r.groupByOutcome()
	pass := groups[len(groups)-1] // Failures come first.
	if pass.Fails || r.planned == nil {
		return nil
	}
	return vacuity.Notes(r.all()[pass.run].Outcome)
}
