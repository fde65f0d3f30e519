package program

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
)

// A gap is a reason for which a run has no verdict, or only part of one. Gaps are waived by their kind.
type gap struct {
	Kind string `json:"kind"` // one word
	Run  string `json:"run"`  // such as "seed 7"
	Why  string `json:"why"`
}

// gaps returns why the run, which has the given name, has not checked all that its scenario expects.
func (t trial) gaps(run string) (all []gap) {
	switch {
	case t.hitLimit():
		return []gap{{"limit", run, t.err.Error()}}
	case t.err != nil:
		return nil
	case t.CutShort:
		all = append(all, gap{"cut-short", run, "it was ended after a violation, so later ones would be missed"})
	case hasExited(t.Outcome): // That the clients then get no answers is a part of that failure.
	case t.Tangled != "":
		all = append(all, gap{"malformed-history", run, t.Tangled})
	case t.Undecided != "":
		all = append(all, gap{cmp.Or(t.UndecidedKind, "undecided"), run, t.Undecided})
	}
	return append(all, t.unsupported(run)...)
}

// unsupported returns a gap for each feature that the programs have used and that is not simulated.
func (t trial) unsupported(run string) (all []gap) {
	for _, missing := range t.Missing {
		_, feature, _ := strings.Cut(missing, ": ") // after the host; see Judge.Missing
		feature = strings.TrimPrefix(expect.MaskData(t.plan, feature), "not simulated: ")
		all = append(all, gap{oneWord("unsupported " + feature), run, missing})
	}
	return all
}

// hasExited reports whether a server has crashed or exited by itself.
func hasExited(o *expect.Outcome) bool {
	return slices.ContainsFunc(o.Violations, func(v *expect.Violation) bool { return v.Property == scenario.Failed })
}

var nonWord = regexp.MustCompile(`[^\pL\d_.]+`)

// oneWord turns a text into a word for a file of waivers.
func oneWord(text string) string {
	return cmp.Or(strings.Trim(nonWord.ReplaceAllString(text, "-"), "-"), "-")
}

// waiver returns the waiver for one kind of problem of the scenario to which p belongs.
func (s *Subject) waiver(p *scenario.Plan, kind string) campaign.Waiver {
	scenario := cmp.Or(s.Scenario, p.ScenarioFile())
	file := cmp.Or(s.Waivers, strings.TrimSuffix(scenario, ".txt")+".waivers")
	return campaign.Waiver{File: file, Name: oneWord(p.ScenarioName()), Kind: kind}
}

// problemsOf returns one problem for each kind of gap in the runs of the scenario to which p belongs.
func (s *Subject) problemsOf(p *scenario.Plan, gaps []gap) (problems []campaign.Problem) {
	var firsts []gap
	runs, listed := map[string][]string{}, map[gap]bool{}
	for _, g := range gaps {
		if runs[g.Kind] == nil {
			firsts = append(firsts, g)
		}
		if key := (gap{Kind: g.Kind, Run: g.Run}); !listed[key] {
			runs[g.Kind], listed[key] = append(runs[g.Kind], g.Run), true
		}
	}
	for _, g := range firsts {
		name := fmt.Sprintf("%s (%s)", cli.Few(runs[g.Kind]), g.Kind)
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: name, Detail: name + ": " + g.Why, Waiver: s.waiver(p, g.Kind),
			Reason: "their runs could not be checked in full",
			Remedy: "Change the scenario or the programs, or waive these kinds of runs with " +
				cmp.Or(s.AcceptFlag, "gyre fuzz --accept") + ".",
		})
	}
	return problems
}

// Unfinished implements campaign.Subject.
func (s *Subject) Unfinished() []campaign.Problem {
	if s.campaign.ReplayOnly {
		return s.problems
	}
	problems := slices.Concat(s.problems, s.problemsOf(s.Base, s.gaps))
	hasSeeds := s.finished+s.result.Resumed > 0
	// A search that has ended before its time has done so for a finding or an error, which says more. But a finding that
	// is then accepted does not.
	deadline := s.campaign.Deadline()
	outOfTime := !deadline.IsZero() && !time.Now().Before(deadline)
	switch {
	case hasSeeds && !s.decided: // No waiver covers this, because nothing has been checked.
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "no seed could be checked", Remedy: "Change the scenario or the programs.",
		})
	case s.began && (hasSeeds || s.Shard.Size(s.Count) == 0):
	case outOfTime:
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "no run ended in time",
			Remedy: "Give more time with --for, or shorten the scenario.",
		})
	case s.campaign.Accept != "":
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "the search ended before its first seed", Remedy: "Run it again.",
		})
	}
	return problems
}
