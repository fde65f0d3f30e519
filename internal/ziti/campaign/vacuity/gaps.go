package vacuity

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// This file finds what a user has asked for and no run does. Such a scenario cannot pass.

// A Gap is something that a scenario or a flag asks for, and that was not done.
type Gap struct {
	Kind string // one word, under which a test can waive it
	Why  string // a clause that says what to change
}

// A Tally records what the runs of one scenario with several seeds have exercised.
type Tally struct {
	HasChecks bool     // The user has checks, which may need no terminator.
	Notes     []string // those of the first run

	runs           int
	hasTerminators bool
	missed         []string // the steps that every run has missed
	leftOut        []string // the steps that the model has left out of some run, and why
	firstSkipped   string   // the first run's report of a step that it could not carry out
}

// Add counts a run.
func (t *Tally) Add(o *play.Outcome) {
	convergence := o.Report.Verdict("converges")
	t.hasTerminators = t.hasTerminators || convergence.Status != verdict.NotJudged || convergence.Unchecked
	if t.leftOut == nil {
		t.leftOut = o.LeftOut()
	}
	missed := o.Missed()
	t.runs++
	if t.runs == 1 {
		t.Notes = Notes(o)
	}
	if t.runs == 1 && missed != nil {
		t.missed, t.firstSkipped = missed, o.NotCarriedOut()[0]
	}
	t.missed = slices.DeleteFunc(t.missed, func(step string) bool { return !slices.Contains(missed, step) })
}

// Gaps returns what no run of the scenario p has exercised.
func (t *Tally) Gaps(p *plan.Plan) (gaps []Gap) {
	if t.runs > 0 && !t.hasTerminators && !t.HasChecks && !expectsNothingToCheck(p) {
		gaps = append(gaps, Gap{"no-terminator", "there is nothing to check, because no terminator is ever wanted: " +
			"add a line such as \"service web on rtr1\""})
	}
	for _, step := range t.missed {
		why := fmt.Sprintf("no seed has carried out the step %q", cli.Printable(step))
		if len(t.missed) == 1 {
			why += " (" + t.firstSkipped[strings.LastIndex(t.firstSkipped, ": ")+len(": "):] + ")"
		}
		gaps = append(gaps, Gap{"step-" + strings.Fields(step)[0], why + ": move it, or remove it"})
	}
	for _, step := range t.leftOut {
		gaps = append(gaps, Gap{"step-" + strings.Fields(step)[1], "the model leaves out the step " + cli.Printable(step)})
	}
	return gaps
}

// expectsNothingToCheck reports whether the scenario says that there is no terminator that could converge.
func expectsNothingToCheck(p *plan.Plan) bool {
	isNotJudged := func(l plan.Line) bool { return l.Verdict() == verdict.NotJudged.String() }
	return slices.ContainsFunc(p.Expect, func(e plan.Expectation) bool {
		return e.Property == "converges" && slices.ContainsFunc(e.Lines, isNotJudged)
	})
}

// Dropped returns the lines of a scenario, and the settings in set, that no run would obey.
func Dropped(p *plan.Plan, set []string) (gaps []Gap) {
	params := model.DefaultParams()
	allowed := params.ForwardWorkers
	for _, s := range p.Settings {
		_ = params.Set(s.Name, s.Value) // The parser has checked it.
	}
	for _, s := range set {
		name, value, _ := strings.Cut(s, "=")
		_ = params.Set(name, value) // A run reports an invalid setting.
	}
	if params.ForwardWorkers < allowed {
		gaps = append(gaps, Gap{"forward-workers", fmt.Sprintf("forward-workers has no effect below %d, which OpenZiti "+
			"does not allow: remove the setting", allowed)})
	}
	for _, v := range p.Versions {
		for _, name := range v.Nodes {
			if len(p.Members([]string{name})) == 0 {
				gaps = append(gaps, Gap{"version", fmt.Sprintf("\"version %s %s\" has no effect: choose the version of an "+
					"SDK with client= in its line", name, v.Release)})
			}
		}
	}
	return gaps
}

// Unused returns a gap if the user has chosen the algorithm a, but the scenario makes every node run another.
func Unused(p *plan.Plan, a model.Algorithm) []Gap {
	isChosen := func(name string) bool {
		named, _, _ := model.RunAs(name)
		return named.Release == a.Release && (a.Version == "" || named.Version == a.Version)
	}
	if p.OwnVersion() == "" || slices.ContainsFunc(doubt.ReleasesIn(p), isChosen) {
		return nil
	}
	return []Gap{{"version", "no node runs " + a.Label() + ", because the scenario names the version of each: " +
		"change its \"version\" lines"}}
}
