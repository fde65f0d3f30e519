package intest

import (
	"context"
	"iter"

	"gyre/internal/campaign"
	"gyre/internal/finding"
)

// CannotRun returns the messages of a test that can run nothing because of the problem p. They fail the test unless p
// is waived and the records of its files are intact.
func CannotRun(o *Options, p campaign.Problem) []Message {
	c := Configure(&campaign.Campaign[struct{}]{}, o, unrunnable{problem: p})
	return c.Messages(c.Run)
}

// An unrunnable is a subject without cases, so that the campaign calls none of the methods that it lacks.
type unrunnable struct {
	Subject[struct{}]
	problem campaign.Problem
}

func (unrunnable) Decode(*finding.Saved) (struct{}, error) {
	return struct{}{}, campaign.ErrNotSelected
}

func (unrunnable) Rounds(context.Context) iter.Seq[campaign.Round[struct{}]] {
	return func(func(campaign.Round[struct{}]) bool) {}
}

func (u unrunnable) Unfinished() []campaign.Problem { return []campaign.Problem{u.problem} }

func (unrunnable) Totals() string { return "" }

func (unrunnable) SeedsRun() uint64 { return 0 }
