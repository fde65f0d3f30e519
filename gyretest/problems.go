package gyretest

import (
	"fmt"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/ziti/study/doubt"
	"gyre/sim"
)

// This file says what a test has owed, and not done.

// unjudged returns the problems of a scenario whose run lacks a verdict.
func (s *subject) unjudged(name string, out *review) []campaign.Problem {
	if out.isTruncated {
		return nil
	}
	lacks := out.Inconclusive()
	// A run that has reached no limit leaves a check without a verdict only if its history is too long.
	if slices.ContainsFunc(out.Last().Checks, func(v verdict.Verdict) bool { return v.Status == verdict.Unknown }) {
		return []campaign.Problem{s.tooLong(name, out)}
	}
	if lacks.IsCounted {
		s.undecided++
	}
	return append(s.unknown(name, out, lacks.Verdicts), s.doubted(name, out, lacks.Doubts)...)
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
func (s *subject) unknown(name string, out *review, verdicts []verdict.Verdict) (problems []campaign.Problem) {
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

// doubted returns a problem for each reason to distrust a pass.
func (s *subject) doubted(name string, out *review, doubts []doubt.Doubt) (problems []campaign.Problem) {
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
		if s.isComplete && !s.isRefused && !s.test.OneSeed {
			problems = append(problems, campaign.Problem{
				Outcome: cli.Violated, Name: property, Reason: "they must be violated, and no seed has violated them",
				Remedy: "If the bug is fixed, remove them from Scenario.Violates.",
			})
		}
	}
	return problems
}
