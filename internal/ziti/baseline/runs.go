package baseline

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"gyre/internal/ziti/decision"
	"gyre/internal/ziti/drill"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file keeps the decisions of the drills, and those of the first run of each other fixed scenario. They explain a
// regression, and never decide whether there is one.

// RunsPath returns the path of the file with the baseline's recorded runs.
func (b *Baseline) RunsPath() string { return b.Path + ".runs.gz" }

// ReadRuns reads the recorded runs. It returns nil if there are none.
func (b *Baseline) ReadRuns() (*decision.Archive, error) {
	a, err := decision.Read(b.RunsPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%w (restore it, or record it with gyre corpus baseline)", err)
	}
	return a, nil
}

// GeneratedRuns is the group under which an archive lists the generated scenarios that have failed.
const GeneratedRuns = "generated"

// VariedRuns returns the group under which an archive lists the variations of the scenario that have failed.
func (s *Scenario) VariedRuns() string { return s.Hash + "/variations" }

// A RecordedRun is a run whose decisions a baseline keeps.
type RecordedRun struct {
	Key  string // its name in the archive
	Name string // for people
	plan func() *plan.Plan
}

// RecordedRuns returns those of the scenario.
func (s *Scenario) RecordedRuns() (runs []RecordedRun) {
	if s.firstDrill == 0 {
		return []RecordedRun{{s.Hash + "/0", "the scenario " + s.Name, func() *plan.Plan { return s.seeded(0) }}}
	}
	for n := range sim.Seed(drillsPerSeries) {
		seed := s.firstDrill + n
		runs = append(runs, RecordedRun{
			fmt.Sprintf("%s/%d", s.Hash, n), "drill " + seed.String(), func() *plan.Plan { return drill.FromSeed(seed).Plan },
		})
	}
	return runs
}

// RecordedRunOf returns the recorded run of the scenario that is most like an example from it.
func (s *Scenario) RecordedRunOf(e Example) RecordedRun {
	if e.Drill != nil {
		return s.RecordedRuns()[e.Drill.Seed-s.firstDrill]
	}
	return s.RecordedRuns()[0]
}

// Decisions returns those that the present model makes in a run.
func (m Meter) Decisions(r RecordedRun) ([]decision.Step, error) {
	log := &decision.Log{}
	_, err := m.Run(r.plan(), play.Options{
		Algorithm: m.Algorithm, Events: RunEvents, Observers: []sim.Observer[model.Msg]{log},
		NoDigest: true, Lean: true, Hush: true, // shortcuts that make the run faster
	})
	return log.Steps(), err
}

// RecordRuns returns the runs of a scenario whose entry Record has just returned.
func (m Meter) RecordRuns(s Scenario, e *Entry) (*decision.Archive, error) {
	a := &decision.Archive{}
	if e.Seeds.Runs == 0 {
		return a, nil
	}
	for _, r := range s.RecordedRuns() {
		steps, err := m.Decisions(r)
		if err != nil {
			return nil, err
		}
		a.Put(r.Key, steps)
	}
	if e.Variations.Runs > 0 {
		a.PutFailed(s.VariedRuns(), e.failedVariations)
	}
	return a, nil
}

// A Change is the first difference between a recorded run and the same run of the present model.
type Change struct {
	*decision.Difference
	Run string
}

// Lines describes the change, which may be nil.
func (c *Change) Lines() []string {
	if c == nil {
		return nil
	}
	return c.Difference.Lines(c.Run)
}

// Site names the function that has made the decision. It returns "" if that is not known, or if c is nil.
func (c *Change) Site() string {
	if c == nil {
		return ""
	}
	return c.Difference.Site()
}

// maxSearchedSteps limits the work of FirstChange to a few seconds.
const maxSearchedSteps = 250_000

// IsClear reports whether c, which may be nil, is as good a hint as any.
func (c *Change) IsClear() bool { return c != nil && c.Difference.IsClear() }

// Better returns the change that says more, and c if they are equal. Both may be nil.
func (c *Change) Better(other *Change) *Change {
	if c == nil || other != nil && !c.IsClear() && (other.IsClear() || other.IsDirect() && !c.IsDirect()) {
		return other
	}
	return c
}

// FirstChange repeats recorded runs and returns the most telling of their first differences, or nil. The direct effect
// of an edit is the same in many runs, and its side effects are not. So it stops when a few runs clearly differ at the
// same site, and otherwise takes the site at which most do.
func (m Meter) FirstChange(recorded *decision.Archive, runs []RecordedRun) (best *Change) {
	const enough = 3
	work, most, bySite := 0, 0, map[string][]*Change{}
	for _, r := range runs {
		if !recorded.Has(r.Key) || work > maxSearchedSteps || most >= enough {
			continue
		}
		steps, err := m.Decisions(r)
		work += len(steps)
		d := recorded.Compare(r.Key, steps)
		if err != nil || d == nil {
			continue
		}
		change := &Change{d, r.Name}
		best = best.Better(change)
		if site := change.Site(); change.IsClear() {
			bySite[site] = append(bySite[site], change)
			if len(bySite[site]) > most {
				best, most = bySite[site][0], len(bySite[site])
			}
		}
	}
	return best
}

// ShortestFirst returns the recorded runs of the scenarios, ordered by their length. Those of corpus files come last,
// because their names would suggest that the files have to do with the change.
func ShortestFirst(recorded *decision.Archive, all []Scenario) (runs []RecordedRun) {
	isSaved := map[string]int{}
	for i := range all {
		runs = append(runs, all[i].RecordedRuns()...)
		if all[i].Saved {
			isSaved[runs[len(runs)-1].Key] = 1
		}
	}
	slices.SortStableFunc(runs, func(a, b RecordedRun) int {
		return cmp.Or(isSaved[a.Key]-isSaved[b.Key], recorded.Steps(a.Key)-recorded.Steps(b.Key))
	})
	return runs
}
