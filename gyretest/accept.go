package gyretest

import (
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/judge"
)

// One mistake violates several properties, so accepting a file accepts several findings. The file names them when it is
// saved, which keeps its acceptance from covering a bug that comes later.

// effectsOf returns the other built-in properties that the scenario of c violates, and that have no finding of their
// own.
func (s *subject) effectsOf(c *testCase) (properties []string) {
	if c.isOfCheck {
		return nil
	}
	r, err := s.reviewOnce(c.Plan)
	if err != nil {
		return nil
	}
	for _, ruling := range counted(r.Decision) {
		property := ruling.Property
		leader := s.groups.Remembered(property)
		isSeparate := judge.StandsAlone(property) || leader != nil && leader.Bucket.Property == property
		if property != c.Bucket.Property && !isSeparate && !slices.Contains(properties, property) {
			properties = append(properties, property)
		}
	}
	return properties
}

// limitAcceptance keeps the failures that no replayed file names from being accepted. They fail the test as problems.
func (s *subject) limitAcceptance(saved *testCase, r *result) {
	if s.test.Accept == "" || !s.test.OnlyReplays() {
		return
	}
	var kept []*failure
	for _, f := range r.Failures {
		isNamed := slices.ContainsFunc(s.files, func(file *finding.Saved) bool {
			return judge.Names(file.Cause, strings.Split(file.Text, "\n"), f.Cause.Kind)
		})
		if isNamed || !s.driver.Judge(f.Occurrence).Fails {
			kept = append(kept, f)
			continue
		}
		r.Problems = append(r.Problems, campaign.Problem{
			Outcome: cli.Violated, Name: saved.path, Detail: "not accepted: " + f.Cause.String(),
			Reason: "they also fail in a way that they were not saved for",
			Remedy: "Run the test without -gyre.accept to see the other findings.",
		})
	}
	r.Failures = kept
}
