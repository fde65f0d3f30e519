package fuzz

import (
	"context"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/replay"
)

// RunAndBlame is like Run. Unless that fails, it then looks for the edits of the model behind the failures and the
// problems of the campaign. options gets the result so far.
func RunAndBlame(ctx context.Context, c Config, options func(*Result) guilty.Options) (*Result, error) {
	s, err := openSubject(&c)
	if err != nil {
		return nil, err
	}
	r, err := s.run(ctx)
	if err != nil {
		return r, err
	}
	r.findGuiltyHunks(ctx, options(r), s.disagreement)
	r.blameAssertions()
	if s.disagreement != nil {
		r.blameDisagreement(s.disagreement.Blame)
	}
	return r, nil
}

// blameDisagreement adds to the problem of the two implementations of raft whether an edit has caused it. b is nil if
// there was no experiment.
func (r *Result) blameDisagreement(b *finding.Blame) {
	_, noCheckout := checkout.Root()
	for i := range r.Verdict.Problems {
		switch p := &r.Verdict.Problems[i]; {
		case p.Outcome != cli.Nondeterministic || b == nil:
		case b.IsKnown():
			p.Remedy = "Correct or revert the edit: the disagreement is " + b.String() + "."
		case b.Old || noCheckout != nil:
			p.Remedy = "Report this bug in Gyre."
		default:
			p.Remedy += " Whether an edit has caused the disagreement is not known: " + b.Inconclusive + "."
		}
	}
}

// blameAssertions asks for no report of an assertion that an edit makes fail.
func (r *Result) blameAssertions() {
	for i := range r.Verdict.Problems {
		p := &r.Verdict.Problems[i]
		isOfFinding := func(f *Finding) bool { return f.Source() == p.Name && r.Lookup(f.Cause()).Blame.IsKnown() }
		isOfTest := func(test *replay.File) bool { return test.File == p.Name && test.Finding.Blame.IsKnown() }
		if p.Outcome == cli.InternalError &&
			(slices.ContainsFunc(r.Findings, isOfFinding) || slices.ContainsFunc(r.Tests, isOfTest)) {
			p.Remedy = "Correct or revert the edit that has caused it."
		}
	}
}
