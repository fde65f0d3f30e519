package runreport

import (
	"cmp"
	"io"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios/play"
)

// isFailure reports whether the runs of a group violate a property or fail an assertion, as opposed to passing or
// reaching a limit.
func (g *runGroup) isFailure() bool {
	return g.Fails && (g.Main.Status == verdict.Violated || g.Words == internalError)
}

// printGroup prints what has happened in a group of runs with the same outcome, using its newest run. A failure gets a
// report, which is short unless the group is the featured one.
func (r *Report) printGroup(g *runGroup, isFeatured bool) {
	o, width := r.all()[g.run], cli.Width(cli.PageWidth)
	switch {
	case o.Limit != nil && o.Fault == nil && !r.Verbose:
		io.WriteString(r.W, cli.Hang(g.name+": "+describeLimit(o), width, 2))
	case g.isFailure() || r.Verbose || g.Main.Text == "": // With -v, the table has the verdict.
	case len(r.all()) == 1 && r.label == "":
		io.WriteString(r.W, cli.Hang(g.Main.Property+": "+r.briefVerdict(g), width, 2))
	default:
		io.WriteString(r.W, cli.Hang(g.name+": "+r.briefVerdict(g), width, 2))
	}
	if !g.isFailure() {
		return
	}
	described := explanation.Cause{r.failureOf(g)}
	report := func(lines int) string {
		layout := explanation.Options{Width: width, Verbose: r.Verbose, Short: !isFeatured && !r.Verbose}
		if whole := explanation.Report(described, layout); !r.IsDemo && (r.Verbose || height(whole) <= lines) {
			return whole
		}
		layout.Lines, layout.NoScenario = lines, true // The user has given the scenario, and can spare it best.
		return explanation.Report(described, layout)
	}
	if s, ok := r.W.(*screen); ok && isFeatured {
		s.report = func(lines int) string { return report(lines-1) + "\n" }
		r.section(failure)
		r.section(detail)
		return
	}
	io.WriteString(r.W, report(explanation.MaxLines)+"\n")
}

func describeLimit(o Run) string {
	if o.Limit.Name == "events" {
		return o.Limit.Error() + " (--events allows more)"
	}
	return o.Limit.Error()
}

// briefVerdict returns a short text for the main verdict of a group.
func (r *Report) briefVerdict(g *runGroup) string {
	if r.Forks || r.Verbose { // The result of reruns with other random numbers ends the text.
		return g.Main.Text
	}
	return explanation.BriefVerdict(g.Main, r.all()[g.run].Names)
}

// failureOf returns the failure of a group's newest run.
func (r *Report) failureOf(g *runGroup) *explanation.Failure {
	o := r.all()[g.run]
	f := &explanation.Failure{
		Outcome: o.Outcome, Name: g.name, Sign: verdict.Fault, Command: r.commandFor("run", g.run, o.Seed),
	}
	if o.reduced != nil {
		f.Outcome, f.Origin = o.reduced.Outcome.Explain(g.Main.Property).Outcome, "without the steps that excuse nothing"
	}
	f.Plan = f.Outcome.Plan.Clone()
	f.Plan.Seed = o.Seed
	if o.Fault != nil {
		return f
	}
	f.Sign, f.Text = g.Main.Property, r.briefVerdict(g)
	for _, v := range slices.Concat([]verdict.Verdict{g.Main}, g.Also) {
		if v.Early { // The scenario's steps have no part in it.
			v.Property += " (at the start)"
		}
		f.Violates = append(f.Violates, v.Property)
	}
	if early := earlyFailure(o.Outcome, g.Result); early != nil {
		f.Notes = append(f.Notes, early.String())
	}
	advised := r.adviceOn(g.run)
	f.SetAdvice(advised)
	if r.planned != nil && steering.Of(&r.planned[g.run]).Order == nil { // A fixed schedule fits no other run.
		f.Notes = append(f.Notes, r.withoutRaft(o.Outcome, advised.Smaller, f.Sign)...)
	}
	return f
}

// withoutRaft returns sentences if a standalone controller would not violate a property. That takes several runs, so
// they are those of the smaller scenario if there is one, and are limited like the trials for advice.
func (r *Report) withoutRaft(o, smaller *play.Outcome, property string) []string {
	tried := *cmp.Or(smaller, o)
	if r.adviser.Budget != 0 {
		budget := trial.NewBudget(&tried, cmp.Or(r.whole, r).trials.Run)
		budget.Left, tried.Trials = r.adviser.Budget/2, budget
	}
	switch remark := doubt.WithoutRaft(&tried, property); {
	case remark == "":
		return nil
	case smaller != nil:
		return []string{explanation.Sentence(remark), "That was tried in the smaller scenario."}
	default:
		return []string{explanation.Sentence(remark)}
	}
}
