package gotest

import (
	"context"

	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/impact"
	"gyre/internal/gosim/gotest/runner"
)

// readChange returns the change since the base, or nil if there is no base or the change is not known.
func (s *subject) readChange(ctx context.Context) *gitbase.Change {
	if s.Base == nil || len(s.Files) > 0 {
		return nil
	}
	change, err := s.Base.Change(ctx)
	s.ChangeErr = err
	return change
}

// sparesUnaffected reports whether only the tests that the change can affect get seeds. That takes a default search.
// Whoever names seeds or a time, or asks for all interleavings or for all findings to be accepted, means every test.
func (c *Config) sparesUnaffected() bool {
	return c.Budget > 0 && c.For == 0 && c.Whole.Shard.Count == 0 && !c.All && c.Accept == "" && !c.Types
}

// spareUnaffected tells the search which tests the change cannot affect.
func (s *subject) spareUnaffected(ctx context.Context, change *gitbase.Change) {
	defer s.reporter.StartActivity("finding the tests that the change can affect")()
	s.SparesUnaffected = true
	packages := s.search.Packages()
	for i, found := range impact.Of(ctx, s.Base, change, packages) {
		s.of(packages[i]).impact = found
		s.search.Spare(packages[i], found.Unaffected, found.Untouched)
	}
}

// Unaffected returns the number of tests that passed without seeds, because the change cannot affect them.
func (r *Result) Unaffected() int {
	return r.countPassed(func(t runner.Test) bool { return t.Unaffected })
}
