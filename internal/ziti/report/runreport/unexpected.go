package runreport

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/drift"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An expect block excuses only what it names. This file finds what the blocks of a scenario leave out.

// hasLine reports whether the scenario states the verdict of o on a property, or is about to.
func (r *Report) hasLine(o Run, property string) bool {
	if r.Update {
		return r.Plan.Expects(property)
	}
	if _, ok := r.Plan.Want(property, r.expectationName(o.Algorithm)); !ok {
		return false
	}
	return property != play.Linearizable || !r.underExpectedName(o).ExpectsOnlyAnswers()
}

// underExpectedName returns the outcome of o with the name under which the scenario lists its algorithm.
func (r *Report) underExpectedName(o Run) *play.Outcome {
	renamed := *o.Outcome
	renamed.Algorithm.Name = r.expectationName(o.Algorithm)
	return &renamed
}

// compareWithExpectations gives each of r.Runs its mismatches, and the runs with nearby seeds that have the expected
// violations which it lacks.
func (r *Report) compareWithExpectations() (err error) {
	for run := 0; run < len(r.Runs) && r.checksExpectations() && err == nil; run++ {
		o := &r.Runs[run]
		o.mismatches, o.nearby, err = drift.Expected(r.underExpectedName(*o), func(seed sim.Seed) (*play.Outcome, error) {
			other, err := r.runQuickly(run, seed)
			if err != nil {
				return nil, err
			}
			return r.evaluate(run, Run{Outcome: other}).Outcome, nil
		})
	}
	return err
}

// Outcomes returns the outcomes of r.Runs, and those of the nearby seeds that have an expected violation.
func (r *Report) Outcomes() (all []*play.Outcome) {
	for _, o := range r.Runs {
		all = append(append(all, o.Outcome), o.nearby...)
	}
	return all
}

// printNearbySeeds names the seeds that have the expected violations which the scenario's own seed lacks.
func (r *Report) printNearbySeeds() {
	r.printPerRun("expected", r.Runs, func(o Run) (texts []string) {
		for _, e := range r.Plan.Expect {
			i := slices.IndexFunc(o.nearby, func(other *play.Outcome) bool { return other.Breaks(e.Property) })
			if i >= 0 && !o.Breaks(e.Property) && r.expects(o, e.Property, verdict.Violated) {
				seed := o.nearby[i].Seed
				texts = append(texts, fmt.Sprintf("seed %s violates %s, and seed %s does not", seed, e.Property, o.Seed))
			}
		}
		return texts
	})
}

// expects reports whether the scenario states that verdict of o on a property, or is about to.
func (r *Report) expects(o Run, property string, status verdict.Status) bool {
	line, _ := r.Plan.Want(property, r.expectationName(o.Algorithm))
	return line.Verdict() == status.String() ||
		r.Update && r.Plan.Expects(property) && o.Report.Verdict(property).Status == status
}

// unexpected returns the violations that count in o, and that no expectation covers. o is one of r.Runs, with any
// seed. One fault of a terminator violates several properties, so an expected violation covers its weaker forms.
func (r *Report) unexpected(o Run) (all []verdict.Verdict) {
	var expected []verdict.Verdict
	for _, v := range o.Report.Verdicts {
		// A violation that is not as expected is reported as a mismatch.
		if r.hasLine(o, v.Property) && (v.Status == verdict.Violated || r.expects(o, v.Property, verdict.Violated)) {
			expected = append(expected, v)
		}
	}
	var counted []string
	for _, d := range o.decision().Runs() {
		for _, v := range d.Counting() {
			counted = append(counted, v.Property)
		}
	}
	for _, v := range o.Report.Verdicts {
		covers := func(e verdict.Verdict) bool { return judge.IsWeakerForm(&v, &e, &o.Report.Harm) }
		if slices.Contains(counted, v.Property) && !r.hasLine(o, v.Property) && !slices.ContainsFunc(expected, covers) {
			all = append(all, v)
		}
	}
	return all
}

// hasUnexpected reports whether any of r.Runs has such a violation.
func (r *Report) hasUnexpected() bool {
	return slices.ContainsFunc(r.Runs, func(o Run) bool { return r.unexpected(o) != nil })
}

// undecided returns the open questions that keep a run from passing, although it has what the scenario expects. A
// verdict may be unknown only if the scenario expects that of the run. If a run has an expected violation, it has a
// verdict already.
func (r *Report) undecided(o Run) []judge.Open {
	d := o.decision()
	if d.Fails() {
		return nil
	}
	expectsUnknown := slices.ContainsFunc(r.Plan.Expect, func(e plan.Expectation) bool {
		return r.expects(o, e.Property, verdict.Unknown)
	})
	// Beside an expected violation in one release, the others stand for themselves, and not for versions.
	isComparison := r.Versions != nil && slices.ContainsFunc(r.Runs, func(o Run) bool { return o.decision().Fails() })
	return slices.DeleteFunc(d.Owed(), func(x judge.Open) bool {
		if x.Limit != nil || x.Verdict != nil {
			return expectsUnknown
		}
		isThis := func(other doubt.Doubt) bool { return other.Why == x.Why }
		isOutage := slices.ContainsFunc(doubt.OfOutage(d.UnjudgedOutage()), isThis)
		return isOutage && r.Plan.Expects("reachable") || isComparison && !x.IsExperiment
	})
}

// printUnexpected names those violations, and says how to expect them.
func (r *Report) printUnexpected() {
	var properties []string
	runsOf := map[string][]int{}
	for run, o := range r.Runs {
		for _, v := range r.unexpected(o) {
			if runsOf[v.Property] == nil {
				properties = append(properties, v.Property)
			}
			runsOf[v.Property] = append(runsOf[v.Property], run)
		}
	}
	if properties == nil {
		return
	}
	var parts []string
	for _, property := range properties {
		parts = append(parts, property+" in "+r.namesOf(runsOf[property]))
	}
	const head = "violated, and not expected"
	text := cli.Hang(fmt.Sprintf(`%s: %s. To expect that, add the line "expect %s", and run: gyre run FILE --update`,
		head, strings.Join(parts, "; "), properties[0]), cli.Width(cli.PageWidth), 2)
	fmt.Fprintf(r.W, "\n%s", strings.Replace(text, head, cli.Paint(r.Color, cli.Red, head), 1))
}
