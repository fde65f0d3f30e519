// Package advice tells an operator which bug is behind a failure of the OpenZiti model, and what to upgrade to.
//
// Advice is simulated before it is given. The advised version has passed the scenario with several seeds, and a rolling
// upgrade to it has left the scenario's cluster working. The trials for a large scenario are made in a smaller one that
// fails in the same way, and the advice says so.
package advice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An Adviser advises on the failures of one scenario, which share its trial runs. It is not safe for concurrent use.
type Adviser struct {
	Plan      *plan.Plan
	FirstSeed sim.Seed      // of the seeds that a version has to pass
	Focus     sim.Time      // as in the play.Options of the failures
	Events    uint64        // likewise
	Trials    *doubt.Trials // the caller's cache of runs, or nil
	Budget    uint64        // events of all trials; 0 is ten million

	results    map[setupKey]map[sim.Seed]result
	doubts     map[doubtKey]string
	openBugs   map[string][]string   // by release and property
	lengthened map[string]*plan.Plan // see untilVerdict
	cache      *trial.Cache          // see runner
	spent      uint64                // events of the trials
	refusals   int                   // of trials, by the budget
	parent     *Adviser              // of the whole scenario, if Plan is a smaller one
	reserved   uint64                // events that are kept for the adviser of a smaller scenario
}

// A Failure is a run of the scenario that violates a property.
type Failure struct {
	*play.Outcome
	Property string
	Version  string   // that the run stands for, or empty if it is only a release of the model
	Set      []string // the settings of the run, without those that Version implies
}

// A Diagnosis describes a documented bug to a user whose run has met it.
type Diagnosis struct {
	Name  string `json:"name"`
	Issue string `json:"issue,omitempty"`
	Cause string `json:"cause"`
	Fix   string `json:"fix,omitempty"`
	// Inferred gives the evidence for a bug that the failing version cannot switch off, and that is only likely.
	Inferred string `json:"inferred,omitempty"`
}

// String names the bug and its issue, and says what goes wrong.
func (d Diagnosis) String() string {
	switch {
	case strings.Replace(d.Issue, "#", "-", 1) == d.Name:
		return d.Issue + ": " + d.Cause
	case d.Issue != "":
		return d.Name + ": " + d.Cause + " (" + d.Issue + ")"
	}
	return d.Name + ": " + d.Cause
}

// On runs a scenario in a version of OpenZiti, and advises on its violation of a property.
func On(p *plan.Plan, a model.Algorithm, property string) Advice {
	options := play.Options{Algorithm: a, Events: totalEvents, NoDigest: true, Lean: true, Hush: true}
	e, err := judge.Evaluate(context.Background(), judge.Case{Plan: p, Options: options})
	if err != nil || !e.Outcome.Breaks(property) {
		return Advice{Unnamed: cmp.Or(err, attribution.ErrTooLarge)}
	}
	adviser := &Adviser{Plan: p, FirstSeed: p.Seed, Trials: doubt.NewTrials()}
	return adviser.Advise(Failure{Outcome: e.Outcome.Explain(property).Outcome, Property: property, Version: a.Version})
}

// Advice is what can be said about a failure.
type Advice struct {
	Bugs    []Diagnosis
	Unnamed error    // why Bugs is empty
	Upgrade *Upgrade // nil if later versions have no bearing on the failure, or there are none
	// Smaller is the run of a smaller scenario in which the bugs and the upgrade were looked for, or nil.
	Smaller *play.Outcome
}

// OfBug returns what the catalogue says about a bug that attribution has named. It runs nothing.
func OfBug(name string) Advice {
	bug := describe([]string{name}, "")[0]
	bug.Fix = fixOf(bug, nil)
	return Advice{Bugs: []Diagnosis{bug}}
}

// Texts returns a text for each bug, and for each distinct fix.
func (a Advice) Texts() (bugs, fixes []string) {
	if a.Upgrade != nil {
		fixes = append(fixes, a.Upgrade.Text+".")
	}
	for i, b := range a.Bugs {
		text := b.String()
		switch {
		case b.Inferred == "" || i < len(a.Bugs)-1 && a.Bugs[i+1].Inferred == b.Inferred:
		case i == 0 || a.Bugs[i-1].Inferred != b.Inferred:
			text += ". This is inferred: " + b.Inferred
		default:
			text += ". These are candidates. For each, " + b.Inferred
		}
		bugs = append(bugs, text+".")
		if b.Fix != "" && !slices.Contains(fixes, b.Fix+".") {
			fixes = append(fixes, b.Fix+".")
		}
	}
	return bugs, fixes
}

// olderRelease is all that attribution can say about a bug in a pinned node.
const olderRelease = "older-release"

// Advise names the bugs behind a failure, and looks for a version without it.
func (a *Adviser) Advise(f Failure) Advice {
	s := &search{Adviser: a, failure: f, version: f.releasedAs()}
	if run := a.smallerRun(f); run != nil {
		if advice, ok := a.adviseOnSmaller(s, run); ok {
			return advice
		}
	}
	return s.advise(s.diagnose())
}

// diagnose names the bugs that attribution finds behind the failure.
func (s *search) diagnose() ([]string, error) {
	f := s.failure
	if s.Plan.OwnVersion() != "" && attribution.Covers(f.Algorithm) { // Switches have no effect on pinned nodes.
		return nil, nil
	}
	return s.attribute(s.failingSetup(), f.Outcome)
}

func (s *search) failingSetup() setup {
	f := s.failure
	return setup{s.Plan, f.Algorithm, s.Plan.SettingsFor(f.Version, f.Set...), s.Focus}
}

// attribute names the bugs behind a failing run of a setup, with at most half of the budget that is left. A trial that
// was refused says nothing about its fix, so only a single name then stands, if its fix cures that run. It comes with
// errFewSeeds.
func (s *search) attribute(in setup, failed *play.Outcome) ([]string, error) {
	spared, isCutShort, rerun := s.left()/2, false, s.rerun(s.failure, in.set)
	refusals := s.refusals
	names, err := attribution.Diagnose(failed, s.failure.Property,
		func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
			if s.left() <= spared {
				isCutShort = true
				return nil, trial.ErrExhausted
			}
			return rerun(p, options)
		})
	switch {
	case !isCutShort && s.refusals == refusals:
		return names, err
	case len(names) == 1 && s.withFixes(in, names).isFreeOf(s.isFailure):
		return names, errFewSeeds
	}
	return nil, attribution.ErrTooLarge
}

// errFewSeeds is the evidence for a name that may be that of a fix which only makes the failure rarer.
var errFewSeeds = errors.New("its fix cures this run, but was not tried with all of the usual seeds")

// withFixes returns the result of a setup without some bugs, for the seed of the failure. It is the zero result if they
// have no switches.
func (s *search) withFixes(in setup, bugs []string) result {
	fixed, ok := deciding.WithFixes(in.algorithm, bugs...)
	if !ok {
		return result{}
	}
	in.algorithm = fixed
	return s.try(in, s.failure.Seed)
}

// advise completes the result of diagnose.
func (s *search) advise(names []string, unnamed error) Advice {
	advice := Advice{Bugs: describe(names, ""), Unnamed: unnamed}
	if errors.Is(unnamed, errFewSeeds) {
		advice.Bugs = describe(names, unnamed.Error())
	}
	if s.version != "" && !areClientFaults(names) {
		s.bugs = advice.Bugs
		advice.Upgrade = s.findUpgrade()
		if names == nil || slices.Contains(names, olderRelease) {
			if inferred := s.inferBugs(); inferred != nil {
				advice.Bugs = inferred
				s = &search{Adviser: s.Adviser, failure: s.failure, version: s.version, whole: s.whole, bugs: inferred}
				if u := advice.Upgrade; u != nil && u.To != "" && s.bugCaveat("v"+u.To) != "" {
					advice.Upgrade = s.findUpgrade()
				}
			}
		}
	}
	for i := range advice.Bugs {
		advice.Bugs[i].Fix = fixOf(advice.Bugs[i], advice.Upgrade)
	}
	switch {
	case advice.Bugs != nil:
		advice.Unnamed = nil
	case s.refusals > 0:
		advice.Unnamed = attribution.ErrTooLarge
	case advice.Unnamed == nil:
		advice.Unnamed = errors.New("no experiment has confirmed a documented bug")
	}
	return advice
}

// rerun returns the function that makes the trials of an attribution. A fix for a failure after the first step need not
// cure the start of the cluster, too.
func (a *Adviser) rerun(f Failure, set []string) trial.RunFunc {
	run := a.metered(play.Run, 2) // These runs keep no history, and porcupine does not check them.
	return func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
		options.Set, options.Events, options.Focus = set, a.Events, a.Focus
		o, err := run(p, options)
		if err == nil && o.Stopped && sim.Time(o.Virtual) < a.Focus && !f.isEarly() {
			options.StopAt = ""
			o, err = run(p, options)
		}
		if err != nil || f.isEarly() {
			return o, err
		}
		for i, v := range o.Report.Verdicts {
			if v.Early {
				o.Report.Verdicts[i] = verdict.Verdict{Property: v.Property, Status: verdict.Holds}
			}
		}
		o.Report.IllegalLifeCycle = o.Report.IllegalLifeCycle && !o.Report.LifeCycles.Early
		return o, nil
	}
}

func (f Failure) isEarly() bool { return f.Report.Verdict(f.Property).Early }

// releasedAs returns the version that has failed. It returns "" for a design, and for a release with switches that the
// user has added, since nobody runs those.
func (f Failure) releasedAs() string {
	version := f.Version
	if own := f.Plan.OwnVersion(); own != "" {
		return versionOf(own)
	} else if version == "" {
		version = versionOf(f.Algorithm.Name)
	}
	released, _, ok := model.ForVersion(version)
	if !ok || released.Release != f.Algorithm.Release || !f.Algorithm.Switches().Minus(released.Switches()).Empty() {
		return ""
	}
	return version
}
