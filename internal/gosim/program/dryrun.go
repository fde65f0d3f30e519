package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
)

// A Draft is what is left to fill in, in a scenario and its files of requests.
type Draft struct {
	Todos      []string // the comments that say so, with their places
	Mismatches []string // how the entries below such comments fail
}

// draftRemedy says what to do about Draft.Mismatches.
const draftRemedy = "Correct or delete these entries, and remove their TODO."

// Unknown returns why the draft keeps a scenario from having a verdict, or "".
func (d Draft) Unknown() string {
	if len(d.Mismatches) > 0 {
		return "some drafted requests do not work yet. " + draftRemedy
	}
	return ""
}

// DryRun tries the plan's files of requests, if it has any, with one client and no faults. It returns an error if one
// of them does not fit the service, or if the service does not start. It leaves a violation to the runs that follow,
// which can explain it. It adds to p the traits that p lacks, and the drafts that do not fit.
func DryRun(ctx context.Context, p *scenario.Plan) (Draft, error) {
	return (&Search{Base: p}).dryRun(ctx)
}

// tryDryRun makes the dry run, and completes the traits of the search's scenario with those that it shows.
func (s *Search) tryDryRun(ctx context.Context) trial {
	t := s.try(ctx, s.Base.DryRun())
	if t.err == nil && s.Base.LacksTraits() {
		s.Base.Traits = s.Base.Traits.Or(t.Traits)
	}
	return t
}

// learnTraits makes the dry run if the scenario needs it for its traits. The run that follows reports any error.
func (s *Search) learnTraits(ctx context.Context) {
	if s.Base.LacksTraits() {
		s.tryDryRun(ctx)
	}
}

func (s *Search) dryRun(ctx context.Context) (d Draft, err error) {
	if !s.Base.NeedsDryRun() {
		return d, nil
	}
	for _, f := range s.Base.RequestFiles() {
		for _, todo := range f.Todos {
			d.Todos = append(d.Todos, cli.Printable(fmt.Sprintf("%s: TODO: %s", f.Place(todo.Line), todo.Text)))
		}
	}
	t := s.tryDryRun(ctx)
	if t.err != nil || t.failed() {
		return d, t.err
	}
	if t.NotStarted != "" && !s.Base.HasRequests() {
		return d, cli.Exit(cli.Inconclusive, fmt.Errorf("the service does not start even without faults, so nothing was "+
			"checked:\n%s\nGive it the arguments, variables and files that it needs", t.NotStarted))
	}
	if t.NotStarted != "" {
		return d, cli.Exit(cli.Inconclusive, fmt.Errorf("the service does not answer even without faults, so nothing "+
			"was checked:\n%s\nGive it the arguments, variables and files that it needs, and check the port in the "+
			"scenario", strings.Join(append([]string{t.NotStarted}, t.Missing...), "\n")))
	}
	var mistakes []error
	for _, m := range t.Mismatches {
		if m.Entry.IsDraft {
			d.Mismatches = append(d.Mismatches, cli.Printable(m.Text))
			s.Base.UnfitDrafts = append(s.Base.UnfitDrafts, m.Place)
		} else {
			mistakes = append(mistakes, errors.New(cli.Printable(m.Text)))
		}
	}
	if len(mistakes) > 0 {
		return d, fmt.Errorf("with one client and no faults, the requests do not fit the service:\n%w",
			errors.Join(mistakes...))
	}
	return d, nil
}

// emptyVerdict returns the problems of a search whose requests say nothing about the service's data.
func (s *Subject) emptyVerdict() (problems []campaign.Problem) {
	if len(s.draft.Mismatches) > 0 {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: "draft", Detail: strings.Join(s.draft.Mismatches, "\n"),
			Reason: "some drafted requests do not work yet", Remedy: draftRemedy, Waiver: s.waiver(s.Base, "draft"),
			NoWaiverAdvice: true,
		})
	}
	if !s.Base.HasRequests() || s.finished+s.result.Resumed == 0 {
		return problems
	}
	if why, remedy := s.result.Requests.Lacks(s.Base.RequestFiles(), true); why != "" {
		// The waiver of a service that takes no writes must not cover one whose writes have stopped working.
		kind := "unchecked-writes"
		if !slices.ContainsFunc(s.Base.RequestFiles(), func(f *hurl.File) bool { return f.Has(hurl.Write) }) {
			kind, remedy = "no-writes", remedy+" If the service stores nothing, waive this."
		}
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: "the writes (" + kind + ")", Reason: why, Remedy: remedy,
			Waiver: s.waiver(s.Base, kind), NoWaiverAdvice: kind != "no-writes",
		})
	}
	return problems
}
