package gyretest

import (
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/study/doubt"
)

// This file says what a test has owed, and not done.

// unjudged returns a problem for each property or check on which the run of the named scenario has no verdict.
func (s *subject) unjudged(name string, out *review) []campaign.Problem {
	if out.isLikeRelease {
		return s.unknown(name, out, out.checks)
	}
	return s.unknown(name, out, slices.Concat(out.Report.Verdicts, out.checks))
}

// unknown returns a problem for each of some verdicts that is unknown.
func (s *subject) unknown(name string, out *review, verdicts []verdict.Verdict) (problems []campaign.Problem) {
	remedy := "Make the registry converge sooner"
	if s.given != nil || s.options.Registry == nil {
		remedy = "Let the scenario settle for longer"
	}
	for _, v := range verdicts {
		// Without a quorum nothing can be written, so no registry could have converged in a generated scenario.
		excused := out.Fault != nil || v.Advisory || v.NoQuorum && s.given == nil || s.tolerates(v.Property)
		if v.Status == verdict.Unknown && !excused {
			problems = append(problems, campaign.Problem{
				Outcome: cli.Inconclusive, Name: name,
				Detail: s.nameRun(name, out) + ", " + v.Property + ": " + v.Sentence().Brief(),
				Reason: "their runs cannot tell whether a property holds", Waiver: s.test.Waiver(name, v.Property),
				Remedy: remedy + ", or waive them.",
			})
		}
	}
	return problems
}

func (s *subject) nameRun(name string, out *review) string {
	if s.given == nil {
		return name
	}
	return name + ", seed " + out.Seed.String()
}

// doubted returns the reasons for which gyre run would not trust a run in which no violation counts.
func (s *subject) doubted(name string, out *review, isDecided bool) (problems []campaign.Problem) {
	doubts := out.doubts()
	if isDecided && out.Fault == nil && !doubt.Violates(out.Outcome, nil) {
		doubts = slices.Concat(doubts, doubt.OfOutage(doubt.UnreachableAtEnd(out.Outcome)))
	}
	for _, d := range doubts {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: name, Detail: s.nameRun(name, out) + ": " + d.Why,
			Reason: "their runs do not show that OpenZiti passes", Waiver: s.test.Waiver(name, "doubt-"+finding.ID(d.Why)[:8]),
			Remedy: "Change the scenario or the version, or waive them.",
		})
	}
	return problems
}

// Unfinished implements intest.Subject.
func (s *subject) Unfinished() (problems []campaign.Problem) {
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
		if s.isComplete && !s.test.OneSeed {
			problems = append(problems, campaign.Problem{
				Outcome: cli.Violated, Name: property, Reason: "they must be violated, and no seed has violated them",
				Remedy: "If the bug is fixed, remove them from Scenario.Violates.",
			})
		}
	}
	return problems
}
