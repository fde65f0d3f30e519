package replay

import (
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/ziti/baseline"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/play"
)

// addRegressions adds the findings in the files of regressions at paths. Shards that have saved the same sign have one
// finding. A rise that the fixed scenarios of the baseline b no longer show is dropped. One that only a search has
// counted stands, as do all if b is nil.
func (s *Summary) addRegressions(paths []string, b *baseline.Baseline, known []corpus.File) error {
	for _, path := range paths {
		r, err := baseline.ReadRegression(path)
		if err != nil {
			p := campaign.BadFile(path, err)
			p.Outranks = true
			s.Verdict.Problems = append(s.Verdict.Problems, p)
			continue
		}
		isSame := func(other *baseline.Regression) bool { return other.Cause() == r.Cause() }
		if i := slices.IndexFunc(s.Regressions, isSame); i >= 0 {
			s.Regressions[i].Rises = append(s.Regressions[i].Rises, r.Rises...)
		} else {
			s.Regressions = append(s.Regressions, r)
		}
	}
	if len(s.Regressions) == 0 {
		return nil
	}
	fixed, err := baseline.Scenarios(known)
	if err != nil {
		return err
	}
	c := rechecker{baseline: b, fixed: fixed, rises: map[string][]baseline.Rise{}}
	var findings []finding.Finding
	for _, r := range s.Regressions {
		f := r.Finding()
		if r.Algorithm == baseline.Newest().Name && !slices.ContainsFunc(r.Rises, c.stands) {
			f.State, f.Fails, f.Notes = finding.Fixed, false, []string{"its scenarios are within the baseline now"}
		}
		findings = append(findings, f)
	}
	s.Verdict.Findings = baseline.Prepend(findings, s.Verdict.Findings)
	return nil
}

// A rechecker checks each fixed scenario at most once.
type rechecker struct {
	baseline *baseline.Baseline // may be nil
	fixed    []baseline.Scenario
	rises    map[string][]baseline.Rise // by scenario
}

// stands reports whether a rise is still there, or cannot be checked.
func (c *rechecker) stands(rise baseline.Rise) bool {
	i := slices.IndexFunc(c.fixed, func(s baseline.Scenario) bool { return s.Name == rise.Scenario })
	if rise.Searched || i < 0 || c.baseline == nil || !c.baseline.IsFor(baseline.Newest().Name) {
		return true
	}
	e := c.baseline.Entry(c.fixed[i].Hash)
	if e == nil || e.Seeds.Runs == 0 {
		return true
	}
	if _, done := c.rises[rise.Scenario]; !done {
		check, err := baseline.Meter{Algorithm: baseline.Newest(), Run: play.Run}.Check(c.fixed[i], e)
		if err != nil {
			return true
		}
		c.rises[rise.Scenario] = check.Rises
	}
	return slices.ContainsFunc(c.rises[rise.Scenario], rise.IsAbout)
}

// RegressionFile returns the line of gyre replay --json for a regression.
func (s *Summary) RegressionFile(r *baseline.Regression) *File {
	f, b := s.Lookup(r.Cause()), r.Bucket()
	return &File{
		Schema: Schema, File: r.File, Status: string(f.State), Algorithm: b.Algorithm, Property: b.Property, Class: b.Class,
		Seed: r.Example.Seed.String(), Text: f.Notes, Replay: r.Command(), State: f.State, Cause: f.Cause,
	}
}
