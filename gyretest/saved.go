package gyretest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gyre/checker/verdict"
	finding "gyre/internal/finding/byline"
	"gyre/internal/testkit/failfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// variantsPerFinding is the number of scenarios around a saved one that must pass before its finding counts as fixed.
const variantsPerFinding = 10

// A savedScenario is a scenario from a file, or a variant of one. It implements failfile.Scenario.
type savedScenario struct {
	search *hostingSearch
	plan   *plan.Plan
}

func (s *hostingSearch) parseSaved(file finding.Saved) (failfile.Scenario, error) {
	p, err := plan.Parse(filepath.Base(file.Path), file.Body)
	if err == nil {
		err = p.Plays(s.options.Algorithm)
	}
	return savedScenario{s, p}, err
}

func (s savedScenario) Run() failfile.Result {
	out, err := play.Run(s.plan, s.search.options)
	if err != nil {
		return failfile.Result{Doubt: func(string) string { return err.Error() }, Halt: err.Error()}
	}
	return s.search.result(out, 0)
}

// Vary changes the seed and the times of the scenario. No fault gets longer.
func (s savedScenario) Vary(rng *sim.Stream) failfile.Scenario {
	variant := s.plan.Clone()
	variant.Seed, variant.Steps = sim.Seed(rng.Below(1_000_000)), failfile.VarySteps(rng, variant.Steps, 0)
	return savedScenario{s.search, variant}
}

// result lists the violations of a run that the user does not tolerate, each with a function that explains it on
// demand. seed is the seed from which the scenario was generated, or 0 for a built-in or saved one.
func (s *hostingSearch) result(out *play.Outcome, seed sim.Seed) failfile.Result {
	r := failfile.Result{Doubt: func(cause string) string { return doubt(out, cause) }}
	violated := s.untolerated(out)
	if len(violated) == 0 {
		return r
	}
	// A bucket groups the violations of one property that look alike.
	for _, bucket := range out.Explain(violated...).Buckets {
		o := occurrence(bucket)
		explain := func(shrink bool) failfile.Explanation {
			f, budget := &HostingFinding{Bucket: bucket, Plan: out.Plan, Seed: seed}, 0
			if shrink {
				budget = s.Budget
			}
			if err := f.shrinkAndTrace(s.options, budget); err != nil {
				f.Text += fmt.Sprintf(" (the rerun for the trace failed: %v)", err)
			}
			return failfile.Explanation{Occurrence: o, Scenario: f.Plan.WithoutExpectations(), Details: f.String()}
		}
		r.Failures = append(r.Failures, failfile.Failure{Occurrence: o, Explain: explain})
	}
	return r
}

// occurrence names the cause of a violation: the property, and the state in which a terminator was left. The bucket
// also has the states that led there and the kind of evidence, but one bug shows with many of those.
func occurrence(b verdict.Bucket) finding.Occurrence {
	if b.Property == verdict.Fault {
		return finding.Occurrence{Cause: b.Property + ": " + b.Class, Rank: finding.Crash}
	}
	state, _, _ := strings.Cut(b.Class, ":")
	return finding.Occurrence{Cause: strings.TrimSuffix(b.Property+": "+state, ": ")}
}

// doubt says why the outcome of a saved scenario does not prove that the finding with the given cause is fixed, or
// returns "" if it does. A cause begins with the name of the violated property.
func doubt(out *play.Outcome, cause string) string {
	property, _, _ := strings.Cut(cause, ":")
	holds := func(v verdict.Verdict) bool { return v.Property == property && v.Status == verdict.Holds }
	// A scenario that was written by hand has no cause, and a crash of the model is not a property with a verdict.
	needsVerdict := cause != "" && property != verdict.Fault
	switch {
	case out.Fault != nil || out.Limit != nil:
		return "the run ended early"
	case len(out.Skipped) > 0:
		return "a directive was skipped: " + out.Skipped[0]
	case needsVerdict && !slices.ContainsFunc(out.Report.Verdicts, holds):
		return "the run does not show that " + property + " holds"
	}
	return ""
}
