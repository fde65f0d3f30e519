package gyretest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/ziti/campaign/judge"
	"gyre/sim"
)

// This file says what a test has owed, and not done.

// unjudged returns the problems of a scenario whose run has reached no limit, and lacks a verdict.
func (s *subject) unjudged(name string, out *review) (problems []campaign.Problem) {
	switch {
	case out.isTruncated:
		return nil
	case out.lacksChecks() != nil:
		return []campaign.Problem{s.tooLong(name, out)}
	}
	var undecided, unresolved int
	for _, open := range out.Open {
		switch {
		case open.Excuse == judge.Sample && open.IsExperiment:
			unresolved = 1
		case open.Excuse == judge.Sample:
			undecided = 1
		case open.Excuse != "" || s.given != nil && out.Fails():
		case open.Verdict != nil:
			problems = append(problems, s.unknown(name, out, *open.Verdict)...)
		default:
			problems = append(problems, s.doubted(name, out, open))
		}
	}
	s.undecided, s.unresolved = s.undecided+undecided, s.unresolved+unresolved
	return problems
}

// lacksChecks returns the checks without a verdict. Unless the run has reached a limit, its history was too long.
func (r *review) lacksChecks() (checks []verdict.Verdict) {
	for _, v := range r.Last().Checks {
		if v.Status == verdict.Unknown {
			checks = append(checks, v)
		}
	}
	return checks
}

// hasOutgrownChecks reports whether the run has ended because its history was too long for the checks.
func (r *review) hasOutgrownChecks() bool {
	return r.lacksChecks() != nil && r.Last().Outcome.Limit == nil && !r.Outcome.Stopped
}

// waivedChecks returns the problems of a run whose history was too long for its checks, if they are all waived or about
// to be. Otherwise it returns nil.
func (s *subject) waivedChecks(name string, out *review) []campaign.Problem {
	if !out.hasOutgrownChecks() {
		return nil
	}
	ofEach := s.unknown(name, out, out.lacksChecks()...)
	switch {
	case !slices.ContainsFunc(ofEach, func(p campaign.Problem) bool { return !p.Waiver.IsGranted() }):
		return ofEach
	case s.test.Waiver(name, "history").IsGranted() || s.test.Accept != "":
		return []campaign.Problem{s.tooLong(name, out)}
	}
	return nil
}

// gaps returns a problem for each thing that the given scenario asks for, and that no seed has done.
func (s *subject) gaps() (problems []campaign.Problem) {
	if s.given == nil {
		return nil
	}
	for _, gap := range append(slices.Clip(s.dropped), s.exercised.Gaps(s.given)...) {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: s.given.Name, Detail: s.given.Name + ": " + gap.Why,
			Reason: "their runs leave out something that they ask for", Waiver: s.test.Waiver(s.given.Name, gap.Kind),
			Remedy: "Change the scenario, or waive them.",
		})
	}
	return problems
}

// tooLong returns the problem of a run that has ended because its checks could not have got the whole history. Other
// seeds of a given scenario would most likely end in the same way, so they are run only if that is waived.
func (s *subject) tooLong(name string, out *review) campaign.Problem {
	waiver := s.test.Waiver(name, "history")
	s.isRefused = s.given != nil && s.test.Accept == "" && s.test.Request == nil && !waiver.IsGranted()
	at := explain.At(sim.Time(out.Last().Outcome.Virtual)).Truncate(time.Second)
	return campaign.Problem{
		Outcome: cli.Inconclusive, Name: name, Waiver: waiver, Reason: "their histories are too long for a check",
		Detail: fmt.Sprintf("%s: the history has more than two million entries after %v", s.nameRun(name, out), at),
		Remedy: "Use fewer services or changes, look for a storm of requests, or run the scenario without Checks.",
	}
}

// unknown returns a problem for each of some undecided verdicts.
func (s *subject) unknown(name string, out *review, verdicts ...verdict.Verdict) (problems []campaign.Problem) {
	for _, v := range verdicts {
		why, remedy := v.Sentence().Brief(), "Let the scenario settle for longer"
		if v.Status == verdict.Violated {
			why, remedy = "its violation depends on a gap of the model", "Choose another version"
		} else if s.given == nil && s.options.Registry != nil {
			remedy = "Make the registry converge sooner"
		}
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: name, Detail: s.nameRun(name, out) + ", " + v.Property + ": " + why,
			Reason: "their runs cannot tell whether a property holds", Waiver: s.test.Waiver(name, v.Property),
			Remedy: remedy + ", or waive them.",
		})
	}
	return problems
}

func (s *subject) nameRun(name string, out *review) string {
	if s.given == nil {
		return name
	}
	return name + ", seed " + out.Outcome.Seed.String()
}

// doubted returns the problem for a reason to distrust a pass.
func (s *subject) doubted(name string, out *review, open judge.Open) campaign.Problem {
	kind, released := open.Topic.WaiverKind(), open.Topic.ReleasedWaiverKinds()
	if open.IsExperiment {
		kind, released = "experiment", nil
	}
	return campaign.Problem{
		Outcome: cli.Inconclusive, Name: name, Detail: s.nameRun(name, out) + ": " + open.Why,
		Reason: "their runs do not show that OpenZiti passes", Waiver: s.test.Waiver(name, kind),
		Remedy: "Change the scenario or the version, or waive them.", FormerKinds: strings.Join(released, " "),
	}
}

// Unfinished implements intest.Subject.
func (s *subject) Unfinished() (problems []campaign.Problem) {
	if s.isComplete {
		problems = s.gaps()
	}
	if s.wasCutShort {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Remedy: "Give go test a longer -timeout, or run fewer seeds.",
			Reason: fmt.Sprintf("time ran out after %d of %s", s.report.Seeds, cli.Plural(s.Seeds, "seed")),
		})
	}
	if s.undecided > 0 && s.undecided == s.report.Seeds {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "no generated scenario has a verdict", Remedy: "Run more seeds.",
		})
	}
	for _, property := range s.pinned {
		if s.isComplete && !s.isRefused && !s.test.OneSeed {
			problems = append(problems, campaign.Problem{
				Outcome: cli.Violated, Name: property, Reason: "they must be violated, and no seed has violated them",
				Remedy: "If the bug is fixed, remove them from Scenario.Violates.",
			})
		}
	}
	return problems
}
