package runreport

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Sound reports whether the verdicts are reliable, that is, no run hit an internal error or was nondeterministic.
func (r *Report) Sound() bool {
	return !slices.ContainsFunc(r.all(), func(o Run) bool { return o.Fault != nil || o.Diverged != "" })
}

// Exit returns an error with the outcome of gyre run, or nil for success. Internal errors and nondeterminism take
// precedence over what conclude returns.
func (r *Report) Exit() error {
	var faults, diverged []error
	for run, o := range r.all() {
		switch {
		case o.Fault != nil:
			faults = append(faults, FaultError(o.Outcome, r.commandFor("run", run, o.Seed)))
		case o.Diverged != "":
			diverged = append(diverged, fmt.Errorf("nondeterminism: %s, seed %s: %s", o.Algorithm.Name, o.Seed, o.Diverged))
		}
	}
	switch {
	case len(faults) > 0:
		return cli.Exit(cli.InternalError, errors.Join(faults...))
	case len(diverged) > 0:
		return cli.Exit(cli.Nondeterministic, errors.Join(diverged...))
	}
	if outcome, _ := r.conclude(); outcome != cli.Holds {
		return cli.Exit(outcome, nil)
	}
	return nil
}

// conclude returns the outcome of gyre run, apart from internal errors and nondeterminism, and the reason if it is
// inconclusive. Both the exit code and the last line of the output come from it.
//
// Any violation that is not merely advisory is a failure, unless the scenario's expectations apply and cover it. A pass
// is inconclusive if there is a reason to distrust it (a doubt), such as a version that the model does not represent.
func (r *Report) conclude() (outcome cli.Outcome, why string) {
	if r.checksExpectations() {
		outcome, why = r.concludeFromExpectations()
	} else {
		outcome, why = r.concludeFromVerdicts()
	}
	if r.EveryVersion != nil {
		if other, reason := r.EveryVersion.conclude(); cli.Worse(outcome, other) != outcome {
			return other, reason
		}
	}
	if omitted := r.omitted(); outcome == cli.Holds && omitted != "" {
		return cli.Inconclusive, omitted
	}
	return outcome, why
}

// omitted returns the first thing that the user has asked for and no run has done, or "".
func (r *Report) omitted() string {
	if len(r.Omissions) > 0 {
		return r.Omissions[0].Text
	}
	if r.whole != nil { // Another seed may do what this one has not.
		return ""
	}
	for run, o := range r.all() {
		exercised := new(vacuity.Tally)
		if r.rates != nil {
			exercised = r.rates.exercised[run]
		} else {
			exercised.Add(o.Outcome)
		}
		if gaps := exercised.Gaps(r.Plan); gaps != nil {
			return r.nameOf(run) + ": " + gaps[0].Why
		}
	}
	return ""
}

// concludeFromExpectations is conclude for a scenario whose expectations apply. They cover only r.Runs, and not the
// runs of further versions.
func (r *Report) concludeFromExpectations() (outcome cli.Outcome, why string) {
	if len(r.mismatches()) > 0 || r.hasUnexpected() {
		return cli.Violated, ""
	}
	for run, o := range r.Runs {
		if open := r.undecided(o); len(open) > 0 {
			return cli.Inconclusive, r.describeOpen(run, open[0])
		}
	}
	// Expectations are about the model's releases, so doubts about versions count only if the user chose them.
	for run := range r.Runs {
		var versionDoubts []doubt.Doubt
		if r.Versions == nil && doubt.VersionsIn(r.Plan, r.version(run)) != nil {
			// An expected violation is as expected, whatever causes it.
			versionDoubts = slices.DeleteFunc(slices.Clone(r.doubts(run)), func(d doubt.Doubt) bool { return d.Causes != nil })
		}
		doubts := slices.Concat(doubt.UnknownVersions(r.Plan, ""), r.outageDoubts(run), versionDoubts)
		if len(doubts) > 0 {
			return cli.Inconclusive, doubts[0].Why
		}
	}
	return cli.Holds, ""
}

// concludeFromVerdicts is conclude for a scenario to which no expectations apply.
func (r *Report) concludeFromVerdicts() (outcome cli.Outcome, why string) {
	outcome = cli.Holds
	for run, o := range r.all() {
		switch d := o.decision(); {
		case d.Fails():
			return cli.Violated, ""
		case why == "" && len(d.Owed()) > 0:
			outcome, why = cli.Inconclusive, r.describeOpen(run, d.Owed()[0])
		}
	}
	return outcome, why
}

// describeOpen says why a run has no verdict.
func (r *Report) describeOpen(run int, open judge.Open) string {
	switch {
	case open.Limit != nil:
		return Name(r.all()[run].Algorithm) + ": " + open.Limit.Error()
	case open.Verdict != nil:
		return describeUndecided(r.nameOf(run), open.Verdict)
	}
	return open.Why
}

// firstVerdict returns the first verdict of a run that has a status and is not advisory, or nil.
func firstVerdict(o Run, status verdict.Status) *verdict.Verdict {
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == status && !v.Advisory {
			return v
		}
	}
	return nil
}

// describeUndecided says why a verdict is unknown. The sum from which a deadline follows is left to --verbose.
func describeUndecided(version string, v *verdict.Verdict) string {
	const longest = 200
	text := v.Text
	if len(text) > longest {
		text = text[:max(strings.LastIndex(text[:longest], ": "), strings.LastIndex(text[:longest], "; "), 0)]
		text += " (-v has the rest)"
	}
	return fmt.Sprintf("%s could not be decided in %s: %s", v.Property, version, text)
}

// checksExpectations reports whether the outcome depends on the scenario's expectations instead of on the verdicts. For
// that, the scenario must run as written and must have expectations for one of the releases that ran.
func (r *Report) checksExpectations() bool {
	if !r.AsWritten {
		return false
	}
	if r.Plain && len(r.Plan.Expect) > 0 {
		return true
	}
	return slices.ContainsFunc(r.Runs, func(o Run) bool { return r.hasExpectationsFor(r.expectationName(o.Algorithm)) })
}

// hasExpectationsFor reports whether the scenario has an expectation for the algorithm with this name.
func (r *Report) hasExpectationsFor(algorithm string) bool {
	return slices.ContainsFunc(r.Plan.Expect, func(e plan.Expectation) bool {
		return slices.ContainsFunc(e.Lines, func(l plan.Line) bool { return l.Algorithm == algorithm })
	})
}

// bugsKeepingExpectations are bugs that were added to versions later, and so are missing from the names under which
// stored scenarios have their expectations. Scripts rely on the exit code of gyre run -a VERSION. So if the table of
// versions switches another bug on in a version, the bug belongs here.
var bugsKeepingExpectations = model.SwitchesOf(model.B22, model.B57)

// expectationName returns the name under which the scenario lists the expectations for an algorithm. That is its own
// name, except for a version that has no expectations under it: then it is the name without bugsKeepingExpectations.
func (r *Report) expectationName(a model.Algorithm) string {
	if a.Version == "" || r.hasExpectationsFor(a.Name) {
		return a.Name
	}
	earlier, _ := a.WithSwitches(a.Switches().Minus(bugsKeepingExpectations)) // Turning switches off cannot fail.
	return earlier.Name
}

// mismatches returns the expectations that the runs do not meet, in the order of the scenario's lines.
func (r *Report) mismatches() []play.Mismatch {
	var all []play.Mismatch
	for _, o := range r.Runs {
		all = append(all, o.mismatches...)
	}
	slices.SortStableFunc(all, func(a, b play.Mismatch) int { return a.Line - b.Line })
	return all
}

// ExitAfterUpdate is Exit once the expectations have been rewritten. Only a violation that they leave out is
// then an error.
func (r *Report) ExitAfterUpdate() error {
	if r.hasUnexpected() {
		return cli.Exit(cli.Violated, nil)
	}
	return nil
}

// FaultError returns the error for a run in which an assertion in Gyre failed. reproduce is the command that
// reproduces the run.
func FaultError(o *play.Outcome, reproduce string) error {
	return cli.Exit(cli.InternalError,
		fmt.Errorf("internal error: %s, seed %s, event %d, at %s: %s\nreproduce it with: %s",
			o.Algorithm.Name, o.Seed, o.Events, display.Time(o.Virtual), o.Fault.Text, reproduce))
}
