package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// NewReplay returns the campaign that runs the saved findings in files as they are written, and changes no file. If
// s.Known names corpora, a finding counts as known if one of those has its cause, and as new otherwise.
func (s *Subject) NewReplay(files []string) (*campaign.Campaign[*Case], error) {
	sources, err := s.listForReplay(files)
	if err != nil {
		return nil, err
	}
	s.campaign = &campaign.Campaign[*Case]{
		Subject: s, Files: sources, Workers: s.Workers, ReplayOnly: true, AcceptsOnlyReplayed: true,
	}
	return s.campaign, nil
}

// groupOf returns the name under which the ledger keeps the findings of the scenario to which p belongs. Only a replay
// can have several scenarios, and an acceptance for one of them must not count for another.
func (s *Subject) groupOf(p *scenario.Plan) string {
	if s.Base != nil {
		return ""
	}
	return p.ScenarioName()
}

// Decode implements campaign.Subject. In a campaign the case is the present scenario with the seed and the faults of
// the file, since the scenario may have been edited.
func (s *Subject) Decode(file *finding.Saved) (*Case, error) {
	dir := ""
	if s.Base != nil {
		dir = s.Base.Dir
	}
	p, err := scenario.ParseIn(dir, file.Path, file.Body)
	switch {
	case err != nil:
		return nil, err
	case !file.Cause.IsZero() && file.Cause.Notation != finding.OfFaults:
		return nil, fmt.Errorf("%s: its cause line is damaged (remove it, and the finding gets a new one)", file.Path)
	}
	p.Target, p.Accepted, file.Package = file.Cause, file.Accepted, s.groupOf(p)
	s.waits.saved = append(s.waits.saved, file.Cause)
	c := &Case{Finding: &Finding{Plan: p.CollectingAll()}}
	if s.Base != nil {
		c = refit(s.Base, p)
	}
	c.file = file.Path
	if s.unnamed[file.Path] && !file.Cause.IsZero() { // Without a cause, only a run can tell which finding it is.
		return nil, campaign.ErrNotSelected
	}
	return c, nil
}

// Replay implements campaign.Subject.
func (s *Subject) Replay(ctx context.Context, saved *Case) campaign.Result[*Case] {
	if saved.obsolete {
		return caseResult{Doubt: saved.misfit}
	}
	t := s.try(ctx, saved.Plan)
	err := t.fatal()
	if s.Base == nil && err == nil && !t.failed() && !saved.Plan.IsFinding() && !saved.Plan.HasFoundName() {
		err = fmt.Errorf("it is a scenario, and no saved finding (run it with: %s)", RunCommand(saved.file))
	}
	if err != nil {
		problem := campaign.BadFile(saved.file, fmt.Errorf("%s: %w", saved.file, err))
		problem.Reason, problem.Remedy = "they cannot be run", "Build the programs of these saved files, or remove the files."
		if outcome, _ := cli.OutcomeOf(err); outcome == cli.Inconclusive { // A program differs from its source.
			problem.Outcome = outcome
		}
		if errors.As(err, new(sim.Fault)) {
			problem.Outcome = cli.InternalError
		}
		return caseResult{NotRun: true, Problems: []campaign.Problem{problem}}
	}
	r := caseResult{Failures: s.failuresOfSaved(ctx, saved, t), Doubt: cmp.Or(saved.misfit, t.whyInconclusive())}
	if ctx.Err() == nil {
		r.Problems = s.problemsOf(saved.Plan, t.gaps(saved.file))
	}
	return r
}

// Around implements campaign.Subject. A change in the programs shifts their timing and their random choices, so the
// variants have the same faults at other times and with other seeds.
func (s *Subject) Around(ctx context.Context, saved *Case) campaign.Round[*Case] {
	if saved.obsolete {
		return caseRound{}
	}
	return caseRound{Count: neighbors, Run: func(n uint64) caseResult {
		t := s.try(ctx, s.neighbor(saved.Plan, int(n)))
		r := caseResult{Failures: s.failuresOfSaved(ctx, saved, t)}
		if t.err != nil || t.Unknown() != "" {
			r.Doubt = "a run around it has no verdict"
		}
		return r
	}}
}

// failuresOfSaved returns the failures of run t, which is of a saved finding or of a variant of it. Those that have the
// cause in the file need no shrinking.
func (s *Subject) failuresOfSaved(ctx context.Context, saved *Case, t trial) []*failure {
	all, recorded := s.failuresOf(ctx, t), saved.Plan.Target
	for i, f := range all {
		f.Case.file, f.Case.varied = saved.file, t.plan != saved.Plan
		cause := f.Cause
		cause.Needs, cause.Unshrunk = recorded.Needs, false
		switch {
		case recorded.IsZero() && i == 0: // The file stands for its first failure, and is taken to be minimal.
			cause.Needs = t.plan.FaultKinds()
		case !recorded.SameSymptom(f.Cause):
			continue
		case recorded.Unshrunk || !s.HasCause(ctx, f, cause): // People may have edited its faults.
			cause = f.Cause
		}
		f.Cause, f.Case.Stopped = cause, cause.Unshrunk
		f.Case.Notes = NewFinding(t.plan, f.Case.Outcome).Notes
	}
	return all
}

// whyInconclusive returns why a run in which a saved finding did not occur is no proof that the bug is fixed, or "" if
// it is.
func (t trial) whyInconclusive() string {
	switch {
	case t.canceled():
		return "the campaign ended before it was replayed"
	case t.err != nil:
		return "its run has no verdict: " + t.err.Error()
	case t.Unknown() != "":
		return "its run has no verdict: " + t.Unknown()
	case len(t.Idle) > 0:
		return "a fault had no effect: " + display.Directive(t.Idle[0])
	case t.CutShort || hasExited(t.Outcome):
		return "another failure cut its run short"
	}
	return ""
}

// refit returns the case of the scenario p with the seed and the faults of a finding.
func refit(p, old *scenario.Plan) *Case {
	plan, misfit, obsolete := p.Refit(old)
	return &Case{Finding: &Finding{Plan: plan}, misfit: misfit, obsolete: obsolete}
}
