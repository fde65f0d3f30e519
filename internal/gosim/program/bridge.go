package program

import (
	"context"

	"gyre/internal/gosim/history"
)

// Campaign serves simtest until that uses Subject. The lines marked BRIDGE go with it.
type Campaign struct {
	Search
	Path string
}

// Run runs the campaign.
func (c *Campaign) Run(ctx context.Context) (*Result, error) {
	s := &Subject{Search: c.Search, Scenario: c.Path}
	if _, err := s.NewCampaign(); err != nil {
		return nil, err
	}
	r, err := s.Run(ctx)
	for _, p := range r.Problems {
		r.Notes = append(r.Notes, p.String())
	}
	if s.finished > 0 && !s.decided && len(s.gaps) > 0 {
		c.Unjudged = []string{s.gaps[0].Why}
	}
	return r, err
}

// Undecided returns why no generated plan had a verdict, or "".
func (c *Campaign) Undecided() string {
	if len(c.Unjudged) > 0 {
		return c.Unjudged[0]
	}
	return ""
}

// Answered returns nothing, since the notes of the result have it.
func (c *Campaign) Answered() history.Share { return history.Share{} }
