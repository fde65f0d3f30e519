package replay

import (
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/model"
	"gyre/scenarios/play"
)

// readRegressions reads the files of Options.Regressions, in which an earlier release has saved rises. Shards that have
// saved the same sign have one finding, for which the first file stands.
func (s *subject) readRegressions(known []corpus.File) (all []*baseline.Regression, err error) {
	s.risen = map[string]*File{}
	for _, path := range s.options.Regressions {
		r, err := baseline.ReadRegression(path)
		if err != nil {
			p := campaign.BadFile(path, err)
			p.Outranks = true
			s.damaged = append(s.damaged, p)
		} else if i := slices.IndexFunc(all, func(o *baseline.Regression) bool { return o.Cause() == r.Cause() }); i >= 0 {
			all[i].Rises = append(all[i].Rises, r.Rises...)
		} else {
			all, s.risen[path] = append(all, r), &File{risen: r}
		}
	}
	if all != nil {
		s.fixed, err = baseline.Scenarios(known)
	}
	return all, err
}

// replayRegression fails unless the fixed scenarios show that all the rises in a file are gone.
func (s *subject) replayRegression(r *File) runResult {
	stands := func(rise baseline.Rise) bool { return s.stands(rise, r.risen.Algorithm) }
	if !slices.ContainsFunc(r.risen.Rises, stands) {
		return runResult{}
	}
	return runResult{Failures: []*failure{{Occurrence: r.risen.Occurrence(), Case: r}}}
}

// stands reports whether a rise in a release is still there, or cannot be checked, as if only a search has counted it.
func (s *subject) stands(rise baseline.Rise, release string) bool {
	a, _ := model.LookupAlgorithm(release)
	b, _ := s.options.Baseline.For(release) // With an error, the rise cannot be checked.
	i := slices.IndexFunc(s.fixed, func(s baseline.Scenario) bool { return s.Name == rise.Scenario })
	if rise.Searched || i < 0 || b == nil || b.Algorithm != release {
		return true
	}
	e := b.Entry(s.fixed[i].Hash)
	if e == nil || e.Seeds.Runs == 0 {
		return true
	}
	check, err := baseline.Meter{Algorithm: a, Run: play.Run}.Check(s.fixed[i], e)
	return err != nil || slices.ContainsFunc(check.Rises, rise.IsAbout)
}

// RegressionFile returns the line of gyre replay --json for a regression.
func (s *Summary) RegressionFile(r *baseline.Regression) *File {
	f, b := s.Verdict.Lookup(r.Cause()), r.Bucket()
	if f.State == finding.Fixed {
		f.Notes = []string{"its scenarios are within the baseline now"}
	}
	return &File{
		Schema: Schema, File: r.File, Status: string(f.State), Algorithm: b.Algorithm, Property: b.Property, Class: b.Class,
		Seed: r.Example.Seed.String(), Text: f.Notes, Replay: r.Command(), State: f.State, Cause: f.Cause,
	}
}

// baselineOf returns the baseline that may allow the failure of a test, or nil. A test in a corpus keeps its limits.
func (s *subject) baselineOf(r *File) *baseline.Baseline {
	if _, isKnown := s.known[r.File]; isKnown {
		return nil
	}
	b, _ := s.options.Baseline.For(r.Entry.Algorithm) // A damaged one allows nothing.
	return b
}
