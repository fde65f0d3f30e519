package gyretest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/explain/handover"
	"gyre/internal/finding"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// variantsPerFinding is the number of scenarios around a saved one that must pass before its finding counts as fixed.
const variantsPerFinding = 10

// A hostingSubject is the subject of the campaign that TestHosting runs. It implements intest.Subject.
type hostingSubject struct {
	*hostingSearch
	test   *intest.Options
	report HostingReport
}

// A hostingCase is a scenario that fails, or a saved one, of whose HostingFinding only Plan is set.
type hostingCase struct {
	HostingFinding
	cause finding.Cause // of a saved one
}

type (
	hostingResult  = campaign.Result[*hostingCase]
	hostingFailure = campaign.Failure[*hostingCase]
)

func (s *hostingSubject) Decode(file *finding.Saved) (*hostingCase, error) {
	p, err := plan.Parse(file.Path, file.Body)
	return &hostingCase{HostingFinding{Plan: p}, file.Cause}, err
}

func (s *hostingSubject) Replay(_ context.Context, saved *hostingCase) hostingResult {
	if err := saved.Plan.Plays(s.options.Algorithm); err != nil {
		return hostingResult{Doubt: err.Error()}
	}
	out, err := s.reviewTwice(saved.Plan)
	r := s.result(saved.Plan.Name, 0, out, err)
	if r.Doubt == "" {
		r.Doubt, r.Evidence = doubt(out.Outcome, saved.cause), "its property holds"
	}
	return r
}

// Around changes the seed and the times of a scenario. No fault gets longer.
func (s *hostingSubject) Around(_ context.Context, saved *hostingCase) campaign.Round[*hostingCase] {
	if saved.Plan.Plays(s.options.Algorithm) != nil {
		return campaign.Round[*hostingCase]{}
	}
	rng := sim.Seed(sim.HashString(saved.cause.String())).Stream("around")
	return campaign.Round[*hostingCase]{Count: variantsPerFinding, Run: func(n uint64) hostingResult {
		variant := saved.Plan.Clone()
		variant.Seed, variant.Steps = sim.Seed(rng.Below(1_000_000)), intest.VarySteps(&rng, variant.Steps, 0)
		out, err := s.review(variant)
		return s.result(fmt.Sprintf("%s-variant-%d", saved.Plan.Name, n+1), 0, out, err)
	}}
}

func (s *hostingSubject) Rounds(context.Context) iter.Seq[campaign.Round[*hostingCase]] {
	return intest.OneByOne(func(yield func(func() hostingResult) bool) {
		for p, seed := range s.scenarios() {
			if !yield(func() hostingResult { return s.search(p, seed) }) {
				return
			}
		}
	})
}

// search runs a built-in or generated scenario. If that ends too soon to judge a property, it runs it again with more
// time to settle.
func (s *hostingSubject) search(p *plan.Plan, seed sim.Seed) hostingResult {
	name := p.Name
	if !slices.Contains(s.builtin, p) {
		name = "seed-" + seed.String()
	}
	out, err := s.run(p, &s.report)
	r := s.result(name, seed, out, err)
	if err != nil {
		return r
	}
	for _, bug := range out.known {
		known := &hostingCase{HostingFinding: HostingFinding{Bucket: bug.Bucket, Plan: p, Seed: seed}}
		r.Failures = append(r.Failures, &hostingFailure{
			Occurrence: bug.Occurrence(bug.Cause()), NeedsNoFile: true, Case: known,
		})
	}
	if r.Doubt != "" || len(s.unjudged(name, out)) == 0 {
		return r
	}
	longer := p.Clone()
	longer.Settle = 2 * max(p.Settle, out.Report.Bound.Length)
	out, err = s.review(longer)
	again := s.result(name, seed, out, err)
	if again.Doubt == "" {
		again.Problems = s.unjudged(name, out)
	}
	again.Failures = append(r.Failures, again.Failures...)
	return again
}

// unjudged returns a problem for each property on which the run of the named scenario has no verdict.
func (s *hostingSubject) unjudged(name string, out *review) (problems []campaign.Problem) {
	for _, v := range out.Report.Verdicts {
		// Without a quorum nothing can be written, so no registry could have converged.
		excused := out.Fault != nil || v.Advisory || v.NoQuorum || out.isLikeRelease || s.tolerates(v.Property)
		if v.Status == verdict.Unknown && !excused {
			problems = append(problems, campaign.Problem{
				Outcome: cli.Inconclusive, Name: name, Detail: name + ", " + v.Property + ": " + v.Sentence().Brief(),
				Reason: "their runs cannot tell whether a property holds", Waiver: s.test.Waiver(name, v.Property),
				Remedy: "Make the registry converge sooner, or run the test with -gyre.accept REASON.",
			})
		}
	}
	return problems
}

// result converts the review of the named scenario. seed is the seed from which that was generated, or
// 0. The result has a Doubt if the run could not be completed.
func (s *hostingSubject) result(name string, seed sim.Seed, out *review, err error) (r hostingResult) {
	if errors.Is(err, errNondeterministic) {
		return hostingResult{Doubt: err.Error(), Halt: true, Problems: []campaign.Problem{{
			Outcome: cli.BadUsage, Name: name, Detail: err.Error(), Reason: "a failure does not repeat",
			Remedy: "Look for a range over a map, a goroutine, a global variable, or a use of package time or rand.",
		}}}
	}
	if err != nil {
		return hostingResult{Doubt: err.Error(), Problems: []campaign.Problem{{
			Outcome: cli.BadUsage, Name: name, Detail: err.Error(),
			Reason: "they cannot be run", Remedy: "Choose a release that can run these scenarios.",
		}}}
	}
	if out.Limit != nil && out.isLikeRelease {
		r.Doubt = "the run ended early"
	} else if out.Limit != nil {
		r.Doubt, r.Problems = "the run ended early", []campaign.Problem{{
			Outcome: cli.Inconclusive, Name: name, Detail: out.Limit.Error(), Waiver: s.test.Waiver(name, "limit"),
			Reason: "their runs reached a limit",
			Remedy: "Look for a runaway loop in the registry, or run the test with -gyre.accept REASON.",
		}}
	}
	for _, found := range out.findings(seed) {
		f := &hostingFailure{Occurrence: occurrence(found.Bucket), Case: &hostingCase{HostingFinding: found}}
		f.Subject = s.test.Test
		if out.Fault != nil {
			f.Summary = out.Fault.Text
		}
		if seed != 0 {
			f.Command = s.test.SeedCommand(seed)
		}
		r.Failures = append(r.Failures, f)
	}
	return r
}

// HasCause is never called, because the causes here do not depend on shrinking.
func (s *hostingSubject) HasCause(context.Context, *hostingFailure, finding.Cause) bool { return false }

func (s *hostingSubject) Shrink(_ context.Context, f *hostingFailure, _ func()) {
	s.shrink(&f.Case.HostingFinding)
}

func (s *hostingSubject) Explain(_ context.Context, f *hostingFailure) {
	if _, err := s.describe(&f.Case.HostingFinding); err != nil {
		f.Case.Text += fmt.Sprintf(" (it could not be run again: %v)", err)
	}
}

func (s *hostingSubject) Scenario(f *hostingFailure) string { return f.Case.Plan.WithoutExpectations() }

func (s *hostingSubject) Details(f *hostingFailure) string { return f.Case.String() }

// Record implements intest.Recorder.
func (s *hostingSubject) Record(f *hostingFailure) *handover.Run {
	p, property, names := f.Case.Plan, f.Case.Bucket.Property, f.Case.Plan.Names()
	run := &handover.Run{
		Seed: p.Seed.String(), Plan: s.Scenario(f), Property: property, Text: f.Case.Text,
		Hosts: names.Nodes[1:], // Node 0 is the outside world.
	}
	options := s.options
	options.Observers = append(slices.Clip(options.Observers), handover.Observe(run, names, clustertrace.OpenZiti))
	out, err := play.Run(p, options)
	if err != nil {
		run.Text += fmt.Sprintf(" (the rerun for the trace failed: %v)", err)
		return run
	}
	if n := len(run.Calls); n > 0 { // A failed assertion has no verdict, and ends the run.
		run.At = run.Calls[n-1].Stamp.At
	}
	for _, v := range out.Report.Verdicts {
		if v.Property == property && v.Status == verdict.Violated {
			run.At, run.Rung = v.At, v.Rung.String()
		}
	}
	return run
}

func (s *hostingSubject) Totals() string { return s.report.String() }

func (s *hostingSubject) SeedsRun() uint64 { return uint64(s.report.Seeds) }

func (s *hostingSubject) Unfinished() []campaign.Problem { return nil }

// occurrence names the cause of a violation: the property, and the class of the anomaly, such as the state in which a
// terminator was left. The bucket also has the states that led there and the kind of evidence, but one bug shows with
// many of those.
func occurrence(b verdict.Bucket) finding.Occurrence {
	if b.Property == verdict.Fault {
		return finding.Occurrence{Cause: finding.Cause{Kind: b.Property, Message: b.Class}, Rank: finding.Crash}
	}
	return finding.Occurrence{Cause: finding.Cause{Kind: b.Property, Message: anomaly(b)}}
}

// anomaly returns the class of a bucket without the actions that led to it: no-row for no-row:wanted>refused. The class
// is a stored format, which has no other fields.
func anomaly(b verdict.Bucket) string {
	state, _, _ := strings.Cut(b.Class, ":")
	return state
}

// doubt says why the outcome of a saved scenario does not prove that the finding with the given cause is fixed, or
// returns "" if it does.
func doubt(out *play.Outcome, cause finding.Cause) string {
	holds := func(v verdict.Verdict) bool { return cause.IsKind(v.Property) && v.Status == verdict.Holds }
	// A scenario that was written by hand has no cause, and a crash of the model is not a property with a verdict.
	needsVerdict := !cause.IsZero() && !cause.IsKind(verdict.Fault)
	switch {
	case out.Fault != nil:
		return "the run ended early"
	case len(out.Skipped) > 0:
		return "a directive was skipped: " + out.Skipped[0]
	case needsVerdict && !slices.ContainsFunc(out.Report.Verdicts, holds):
		return "the run does not show that the property holds"
	}
	return ""
}
