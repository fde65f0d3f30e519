package fuzz

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drift"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/campaign/replay"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file compares a campaign with Config.Baseline. Before the search it checks the fixed scenarios, and afterwards
// it compares the rates of the search.

// A watch holds what a campaign has learned in comparison with its baseline.
type watch struct {
	// Baseline has the counts that can be compared: the stored ones if they fit, and those of the unedited model that
	// the campaign has needed.
	*baseline.Baseline
	fits     bool // the stored counts do
	meter    baseline.Meter
	fixed    []baseline.Scenario   // those that this shard checks
	entries  map[*plan.Plan]string // the names of the entries of the scenarios that the search varies
	samples  map[baseline.Group]*baseline.Sample
	rises    []baseline.Rise // of the fixed scenarios
	problems []campaign.Problem
	cured    func() []string // returns the scenarios of documented bugs that an edit of the model has fixed

	risesOfFixed  []baseline.Rise // the fresh drills that ziti-fixed has failed
	lacksScenario bool            // nothing says how often Config.Scenario used to fail

	mu           sync.Mutex // guards maker, hasRead and measuredRuns
	maker        regression.Maker
	hasRead      bool                // maker.Runs
	measuredRuns baseline.FailedRuns // of the unedited model
	remark       func(kind cli.NoteKind, format string, args ...any)
}

// readRuns reads which runs used to fail. That only improves the tests of findings, so an error is a warning.
func (w *watch) readRuns() {
	if w.hasRead {
		return
	}
	w.maker.Runs, w.hasRead = baseline.FailedRuns{}, true
	if w.fits {
		stored, err := w.ReadRuns()
		if err != nil {
			w.remark(cli.Advice, "%v", err)
		}
		maps.Copy(w.maker.Runs, stored)
	}
	maps.Copy(w.maker.Runs, w.measuredRuns)
}

// FallenRemedy is the remedy of the problem that a fixed scenario fails clearly less often than the baseline says.
const FallenRemedy = drift.FixAdvice + " If the model was wrong about the release, run gyre corpus baseline."

// openBaseline prepares the comparison, if the campaign runs a release with fixes as it is, or ziti-fixed.
// known are the files of Config.Known.
func (s *subject) openBaseline(known []corpus.File) error {
	c := s.config
	if len(c.withExtras()) == 0 {
		return nil
	}
	a := c.withExtras()[0]
	b, err := c.Baseline.For(a.Name)
	if err != nil {
		return err
	}
	c.Baseline = b
	w := &watch{
		Baseline: b, meter: baseline.Meter{Algorithm: a, Run: c.runPlan, Depth: c.Depth, Complete: c.AgainstBase},
		entries: map[*plan.Plan]string{}, samples: map[baseline.Group]*baseline.Sample{}, remark: c.remark,
		measuredRuns: baseline.FailedRuns{},
	}
	w.cured = sync.OnceValue(func() []string { return slices.DeleteFunc(drift.Cured(play.Run), w.recoversLater) })
	s.watch, w.maker = w, regression.Maker{Meter: w.meter}
	if b == nil || a.Name == model.Fixed().Name { // Only fresh drills can fail.
		w.Baseline, w.hasRead = &baseline.Baseline{}, true
		return nil
	}
	s.result.Baseline = &Compared{Path: b.Path}
	w.Baseline, w.fits = &baseline.Baseline{Path: b.Path}, b.IsFor(a.Name)
	if w.fits {
		w.Algorithm, w.Generated, w.Entries = b.Algorithm, b.Generated, slices.Clone(b.Entries)
	} else {
		s.result.Baseline.LeftOut = []string{"its counts (another release, model, checker or generator)"}
	}
	if b.Edited {
		w.problems = append(w.problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: b.Path, Reason: "they have been edited, and do not fit their checksums",
			Remedy: "Restore the file, or run gyre corpus baseline and review the difference.",
		})
	}
	all, err := baseline.Scenarios(known)
	if err != nil || b.Edited && !w.fits {
		return err
	}
	for _, p := range append(slices.Clone(c.baseScenarios), c.Scenario) {
		if p != nil && w.Entry(baseline.Hash(p)) != nil {
			w.entries[p] = w.Entry(baseline.Hash(p)).Name
		}
	}
	if c.Scenario != nil {
		s.watchScenario(all)
	} else {
		s.chooseFixed(all)
	}
	w.maker = regression.Maker{
		Meter: w.meter, Baseline: w.Baseline, Scenarios: slices.Concat(w.fixed, all), Generated: c.recordedRun,
	}
	return nil
}

// watchScenario prepares the comparison of a campaign that varies only Config.Scenario. all are the fixed scenarios.
func (s *subject) watchScenario(all []baseline.Scenario) {
	c, w := s.config, s.watch
	own := baseline.NewScenario(c.Scenario.Name, c.Scenario)
	i := slices.IndexFunc(all, func(s baseline.Scenario) bool { return s.Hash == own.Hash && !s.Saved })
	switch name, isRecorded := w.entries[c.Scenario]; {
	case isRecorded:
		own.Name = name
	case i >= 0:
		own.Name = all[i].Name
	case w.fits: // The user has never recorded it.
		w.lacksScenario = true
		return
	default:
		own.Saved = true // It is not the built-in scenario that may have its name.
	}
	w.fixed = []baseline.Scenario{own}
	if e := w.Entry(own.Hash); e != nil {
		w.lacksScenario = e.Seeds.Runs == 0
	} else if w.fits {
		s.result.Baseline.Missing = []string{own.Name}
	}
}

// Uncompared returns the algorithms of the campaign that one might expect the baseline to cover, and that it does not:
// other releases with fixes, their variants and, if the campaign lacks that release, all others too.
func (c *Config) Uncompared() (names []string) {
	release := c.release()
	_, hasRelease := c.algorithm(release.Name)
	for _, a := range c.Algorithms {
		hasNoRates := a.Name == model.Fixed().Name // It must not fail at all.
		isLike := a.Release.HasFixSwitches() || !hasRelease
		if c.Baseline != nil && a.Name != release.Name && !hasNoRates && isLike {
			names = append(names, a.Name)
		}
	}
	return names
}

// chooseFixed deals the fixed scenarios to the shards, and notes what the baseline lacks. Campaigns add corpus files
// all the time, so a missing one of those is only worth a warning.
func (s *subject) chooseFixed(all []baseline.Scenario) {
	c, w, compared := s.config, s.watch, s.result.Baseline
	var unrecorded []string
	for i, scenario := range all {
		if scenario.Saved && c.Baseline.Entry(scenario.Hash) == nil {
			unrecorded = append(unrecorded, scenario.Name)
			continue
		}
		e := w.Entry(scenario.Hash)
		if e == nil && w.fits {
			compared.Missing = append(compared.Missing, scenario.Name)
		}
		if (e == nil || e.Seeds.Runs > 0) && i%c.Shards == c.Shard-1 && c.Depth.Includes(scenario) {
			w.fixed = append(w.fixed, scenario)
		}
	}
	for _, kind := range ratedKinds {
		if w.fits && w.Generated[kind].Runs == 0 {
			compared.Missing = append(compared.Missing, baseline.Group{Kind: kind}.String())
		}
	}
	if unrecorded != nil && w.fits {
		c.remark(cli.NotApplicable, "%s lacks the scenario of %s (gyre corpus baseline --missing adds it)", w.Path,
			cli.Printable(cli.Few(unrecorded)))
	}
	if !c.hasDefaultGenerator() || c.Strategy != "portfolio" {
		c.remark(cli.NotApplicable, "the baseline has no rates for scenarios that are generated with these flags: "+
			"only the fixed scenarios are compared")
	}
}

// hasDefaultGenerator reports whether the campaign makes and counts its runs as the recording of a baseline does.
func (c *Config) hasDefaultGenerator() bool {
	g := c.generatorConfig()
	return g.SDKs && !g.OneRelease && !g.FaultFree && len(g.Without)+len(c.Set) == 0 && c.Holds.Name == ""
}

// checkRound returns the round that checks the fixed scenarios.
func (s *subject) checkRound(ctx context.Context) round {
	w, c := s.watch, s.config
	var unedited compare.Side
	if c.Base != nil {
		unedited = c.Base(w.meter.Algorithm)
	}
	s.result.Baseline.Planned = len(w.fixed)
	return round{First: true, Count: uint64(len(w.fixed)), Run: func(n uint64) runResult {
		var check baseline.Check
		var measured *baseline.Entry
		var err error
		scenario := w.fixed[n]
		if stored := c.Baseline.Entry(scenario.Hash); stored != nil && w.fits {
			check, err = w.meter.Check(scenario, stored)
		} else if check, measured, err = w.meter.CheckUnedited(ctx, scenario, stored, unedited); err != nil {
			return runResult{Merge: func(*runResult) error {
				w.addUnchecked(scenario, err)
				return nil
			}}
		}
		return runResult{Err: err, Merge: func(r *runResult) error {
			if s.stopsAtRise() && !s.config.AgainstBase { // How many more have run depends on the workers.
				r.Last = true
				return nil
			}
			if measured != nil {
				w.addMeasured(scenario, measured)
			}
			if check.Runs > 0 {
				s.result.Baseline.Scenarios++
			} else {
				s.result.Baseline.Planned--
			}
			s.result.Baseline.Runs += check.Runs
			w.rises = append(w.rises, check.Rises...)
			s.noteDismissed(check.Dismissed...)
			s.progress()
			if check.Fallen != nil {
				w.problems = append(w.problems, campaign.Problem{
					Outcome: cli.Inconclusive, Name: scenario.Name, Detail: strings.Join(check.Fallen, ", "),
					Reason: "they fail clearly less often than " + w.Path + " says, which would hide a relapse",
					Remedy: FallenRemedy,
				})
			}
			return nil
		}}
	}}
}

// addMeasured adds the counts of a scenario on the unedited model.
func (w *watch) addMeasured(s baseline.Scenario, e *baseline.Entry) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.Put(*e)
	w.measuredRuns.Put(s, e)
}

// addUnchecked adds the problem that a scenario without comparable counts could not be checked in another way.
func (w *watch) addUnchecked(s baseline.Scenario, err error) {
	w.problems = append(w.problems, campaign.Problem{
		Outcome: cli.Inconclusive, Name: s.Name, Detail: err.Error(),
		Reason: w.Path + " has no counts for them that fit, and they cannot be compared with the unedited model",
		Remedy: "Run gyre corpus baseline, and review the difference.",
	})
}

// noteDismissed tells the user of differences that shifted runs have shown to be coincidences.
func (s *subject) noteDismissed(whys ...string) {
	for _, why := range whys {
		s.config.remark(cli.Advice, "no regression: %s.", cli.Printable(why))
	}
}

// addDrill adds the rise of a fresh drill that has failed with an algorithm, unless the list has one like it, or
// shifted steps dismiss it.
func (s *subject) addDrill(rises []baseline.Rise, rise baseline.Rise, a model.Algorithm) []baseline.Rise {
	if slices.ContainsFunc(rises, rise.IsAbout) {
		return rises
	}
	meter := s.watch.meter
	meter.Algorithm = a
	if why, _ := meter.DismissDrill(rise.Example.Drill, rise.Sign); why != "" { // After an error, it counts.
		s.noteDismissed(why)
		return rises
	}
	return append(rises, rise)
}

// isCoincidence reports whether a rise that the search has found in a fixed scenario vanishes with shifted steps.
func (s *subject) isCoincidence(rise baseline.Rise) bool {
	w := s.watch
	i := slices.IndexFunc(w.maker.Scenarios, func(s baseline.Scenario) bool { return s.Name == rise.Scenario })
	if i < 0 || w.Entry(w.maker.Scenarios[i].Hash) == nil {
		return false
	}
	why, _ := w.meter.Dismiss(rise, w.maker.Scenarios[i], w.Entry(w.maker.Scenarios[i].Hash)) // After an error, it counts.
	if why != "" {
		s.noteDismissed(why)
	}
	return why != ""
}

// stopsAtRise reports whether the fixed scenarios have shown the first finding of a campaign that ends at that. A
// resumed campaign has stopped for it once already. A cost that may be the price of a fix is no finding, and only the
// remaining runs can show that the edit does no other harm.
func (s *subject) stopsAtRise() bool {
	w := s.watch
	isViolation := func(r baseline.Rise) bool { return baseline.CostOf(r.Sign) == nil }
	return s.config.StopFirst && !s.config.Resume && len(w.rises) > 0 &&
		(slices.ContainsFunc(w.rises, isViolation) || len(w.cured()) == 0)
}

// ratedKinds are the kinds of generated scenarios whose rates are compared. The first includes the others.
var ratedKinds = []string{"all", kindSDK, kindUpgrade}

// isGenerated reports whether the portfolio generates the scenario of a seed from scratch.
func isGenerated(seed sim.Seed) bool {
	strategy, _ := strategyOf("portfolio", false, false, seed)
	return strategy != "coverage" && strategy != "stories"
}

// generatedGroups returns the groups of a scenario that the portfolio has generated from scratch.
func (c *Config) generatedGroups(p *plan.Plan) (groups []baseline.Group) {
	for _, kind := range append(c.kindsOf(p), ratedKinds[0]) {
		if slices.Contains(ratedKinds, kind) {
			groups = append(groups, baseline.Group{Kind: kind})
		}
	}
	return groups
}

// groupsOf returns the groups to which p, the scenario of a seed, belongs. Runs that depend on each other are in none:
// those that mutate earlier ones, and variations that keep the seed of their scenario. Nor has a baseline rates for
// the strategies busy and hosts.
func (w *watch) groupsOf(c *Config, seed sim.Seed, p *plan.Plan) []baseline.Group {
	strategy, rng := c.strategyOf(seed)
	varied := c.Scenario
	switch {
	case strategy == "coverage" || strategy == "busy" || strategy == "hosts":
		return nil
	case len(c.sites) > 0 || !c.hasDefaultGenerator() || !w.fits:
		return nil
	case varied == nil && strategy == "stories":
		varied = c.baseScenario(&rng)
	case varied == nil && c.Strategy == "portfolio":
		return c.generatedGroups(p)
	}
	if name, ok := w.entries[varied]; ok && p.Seed == seed {
		return []baseline.Group{{Scenario: name, Varied: p.Name != varied.Name}}
	}
	return nil
}

// signs returns what the run of the seed with an algorithm has in a group: the properties that it violates and, in a
// generated scenario, the documented bugs that these are attributed to. Only what one run shows counts.
func (r *seedRecord) signs(algorithm string, g baseline.Group) (signs []string) {
	if g.Scenario != "" && r.Events > baseline.RunEvents { // The recording would have cut the run short.
		return nil
	}
	for _, v := range r.Violations {
		if v.Algorithm != algorithm || v.Extra != "" || v.Rung == verdict.Statistical.String() {
			continue
		}
		signs = append(signs, v.Property)
		if g.Scenario == "" && v.IsDocumented() {
			signs = append(signs, v.Bug)
		}
	}
	return signs
}

// observe counts a seed of the search, which this build has run with the scenario p.
func (s *subject) observe(record *seedRecord, p *plan.Plan) {
	w := s.watch
	if w == nil {
		return
	}
	s.observeDrills(record)
	if s.result.Baseline == nil {
		return
	}
	groups := w.groupsOf(s.config, record.Seed, p)
	for _, g := range groups {
		if w.samples[g] == nil {
			w.samples[g] = &baseline.Sample{Group: g}
		}
		w.samples[g].Add(baseline.Example{Plan: p}, record.signs(w.meter.Algorithm.Name, g))
	}
	if len(groups) > 0 && w.Recorded(groups[0]).Runs > 0 {
		s.result.Baseline.Searched++
	}
}

// regressions returns the findings for all rises so far.
func (s *subject) regressions(ctx context.Context) []*baseline.Regression {
	w := s.watch
	rises := slices.Clone(w.rises)
	byName := func(a, b baseline.Group) int { return cmp.Compare(a.String(), b.String()) }
	for _, g := range slices.SortedFunc(maps.Keys(w.samples), byName) {
		for _, rise := range w.samples[g].Rises(w.Recorded(g)) {
			if !slices.ContainsFunc(w.rises, rise.IsAbout) && !s.isCoincidence(rise) {
				rise.Searched = true
				rises = append(rises, rise)
			}
		}
	}
	all := baseline.Regressions(w.meter.Algorithm.Name, rises)
	all = append(all, baseline.Regressions(model.Fixed().Name, w.risesOfFixed)...)
	for _, r := range all {
		if a, _ := s.config.algorithm(r.Algorithm); s.config.AgainstBase {
			w.CompareWithBase(ctx, r, s.config.Base(a))
		}
	}
	return all
}

func isNew(r *baseline.Regression) bool { return !r.OnBase }

// withoutPriceOfFix returns the regressions, unless only costs have risen and the edit cures a documented bug. Tests of
// those costs would forbid the fix, so the campaign saves none, and fails with a problem that says where a fix belongs.
func (s *subject) withoutPriceOfFix(all []*baseline.Regression) []*baseline.Regression {
	var costs []string
	for _, r := range all {
		if cost := baseline.CostOf(r.Sign()); cost != nil && isNew(r) {
			costs = append(costs, cost.Title)
		}
	}
	if len(all) == 0 || len(costs) < len(all) {
		return all
	}
	w := s.watch
	cured := w.cured()
	if len(cured) == 0 {
		return all
	}
	w.problems = slices.DeleteFunc(w.problems, func(p campaign.Problem) bool { return p.Remedy == FallenRemedy })
	w.problems = append(w.problems, campaign.Problem{
		Outcome: cli.Violated, Remedy: "The edit cures " + cli.Few(cured) + ". " + FallenRemedy,
		Reason: "the baseline cannot weigh a cure against a rise in " + strings.Join(costs, " and "),
	})
	return nil
}

// recoversLater reports whether the named built-in scenario stays in a wrong state for longer than in the baseline. If
// its bug is gone, that is no cure: a mistake that slows the controllers down can hide a race, too.
func (w *watch) recoversLater(name string) bool {
	i := slices.IndexFunc(w.maker.Scenarios, func(s baseline.Scenario) bool { return s.Plan.Name == name })
	if i < 0 || w.Entry(w.maker.Scenarios[i].Hash) == nil {
		return false
	}
	scenario := w.maker.Scenarios[i]
	check, err := w.meter.Check(scenario, w.Entry(scenario.Hash))
	return err != nil || slices.ContainsFunc(check.Rises, func(r baseline.Rise) bool {
		cost := baseline.CostOf(r.Sign)
		return cost != nil && cost.Span != nil
	})
}

// Conclude implements campaign.Concluder. It returns a failure for each regression.
func (s *subject) Conclude(ctx context.Context) (result runResult) {
	w, r, c := s.watch, s.result, s.config
	if w == nil {
		return result
	}
	r.Regressions = s.withoutPriceOfFix(s.regressions(ctx))
	for _, rise := range r.Regressions {
		r.violated[[2]string{rise.Algorithm, rise.Sign()}] = true
	}
	r.Regressions = s.foldRises(r.Regressions)
	for _, rise := range r.Regressions {
		if test := s.testOfRise(rise); test != nil && isNew(rise) && c.Corpus != "" {
			rise.File, rise.Test = test.File, test.Entry
		}
		result.Failures = append(result.Failures,
			&failure{Occurrence: rise.Occurrence(), Case: &Finding{rise: rise}, NeedsNoFile: c.Corpus == ""})
	}
	if c.Baseline == nil {
		return result
	}

	isExcused := func(k *KnownFinding) bool { return k.First.Algorithm == w.Algorithm && k.First.IsDocumented() }
	if w.lacksScenario && slices.ContainsFunc(r.Known, isExcused) {
		w.problems = append(w.problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: c.Scenario.Name,
			Reason: "they fail as with a documented bug, and " + w.Path + " does not say whether they did before",
			Remedy: "Record them with gyre corpus baseline SCENARIO, or give --baseline none.",
		})
	}
	if !s.isMerge {
		s.err = errors.Join(s.err, c.removeRisenFiles())
	}
	return result
}

// testOfRise returns a regression test that fails with the sign of r, or nil.
func (s *subject) testOfRise(r *baseline.Regression) *replay.File {
	return s.findTest(func(test *replay.File) bool {
		return test.Failure != nil && test.Algorithm == r.Algorithm && test.Failure.Sign == r.Sign()
	})
}

// makeTest makes the regression test for a rise, if that needs one.
func (s *subject) makeTest(ctx context.Context, failed *failure) {
	w, f := s.watch, failed.Case
	if failed.File != "" || failed.NeedsNoFile || failed.OnBase {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readRuns()
	maker := w.maker
	maker.Stop = func() bool { return s.config.Shrink < 0 || ctx.Err() != nil }
	if f.rise.Algorithm == model.Fixed().Name {
		maker.Algorithm = model.Fixed()
	}
	f.rise.Test, f.err = maker.Test(f.rise)
	isSame := func(test *replay.File) bool { return f.err == nil && corpus.Key(test.Entry) == corpus.Key(f.rise.Test) }
	if same := s.findTest(isSame); same != nil {
		f.rise.File = same.File
		failed.Occurrence = f.rise.Occurrence()
	}
}
