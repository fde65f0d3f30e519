package judge

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/study/doubt"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file says when a scenario is inconclusive although no violation counts.

// A Claim is what the use Run says about a run. It decides which doubts matter.
type Claim struct {
	Version  string // of OpenZiti, for which the run stands; empty if it only tests a release of the model
	Property string // that the scenario is about; its violation fails the run even if it is advisory

	IsOneOfMany      bool // the run is one of many seeds or versions
	ComparesVersions bool // a release of the model stands for the version that it was written from
	HasExpectations  bool // the expectations of the scenario decide, in place of the rules
}

// fails reports whether a run fails, unless a doubt excuses that.
func (c Claim) fails(o *play.Outcome) bool {
	return o.Fault != nil || o.Limit != nil || slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
		return v.Status == verdict.Violated && (!v.Advisory || v.Property == c.Property)
	})
}

// Doubts returns why the result of a run may not be that of OpenZiti. It may run the scenario several times more.
func (c Claim) Doubts(o *play.Outcome) []doubt.Doubt {
	version := c.Version
	if !c.fails(o) {
		return doubt.Of(o, version)
	}
	if version == "" && c.ComparesVersions { // A gap must not fail a comparison of versions through one of their models.
		version = doubt.SourceOf(o.Algorithm.Release)
	}
	all := slices.Concat(doubt.Violations(o, version), doubt.UnknownVersions(o.Plan, version))
	if c.IsOneOfMany { // Races take reruns, and cannot change the result of a run that fails.
		return all
	}
	return append(all, doubt.Races(o.Plan, o, version)...)
}

// MayEndInOutage reports whether a run has signs of an outage at its end, and would otherwise pass.
func (c Claim) MayEndInOutage(o *play.Outcome) bool {
	if !doubt.MayEndInOutage(o) || o.Plan == nil || c.fails(o) {
		return false
	}
	if c.HasExpectations {
		return !slices.ContainsFunc(o.Plan.Expect, func(e plan.Expectation) bool { return e.Property == "reachable" })
	}
	// Otherwise the run was too short to tell, and says so.
	return !slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool { return isUnknown(v) && !v.Advisory })
}

// Outage returns the services that no client can reach at the end of a run that would otherwise pass. The properties
// excuse an outage while a fault lasts, but such a run is no success. Finding them takes a replay.
func (c Claim) Outage(o *play.Outcome) []string {
	if !c.MayEndInOutage(o) {
		return nil
	}
	return doubt.UnreachableAtEnd(o)
}

// ScenarioDoubts returns the doubts about a run that hold whichever version is tested: its scenario names an unknown
// version, or it ends in the outage that Claim.Outage has found.
func ScenarioDoubts(p *plan.Plan, outage []string) []doubt.Doubt {
	return slices.Concat(doubt.UnknownVersions(p, ""), doubt.OfOutage(outage))
}

func isUnknown(v verdict.Verdict) bool { return v.Status == verdict.Unknown }

// Inconclusive lists what keeps a scenario from passing, apart from its violations.
type Inconclusive struct {
	Doubts   []doubt.Doubt
	Limit    *sim.Limit        // of the simulator, which has ended the run
	Verdicts []verdict.Verdict // that are unknown, or that are violations which depend on a gap of the model

	// IsCounted means that a built-in property lacks a verdict that the use does not demand. A search only counts such
	// runs, unless it has no others.
	IsCounted bool
}

// Inconclusive returns what the longest run of the scenario owes and lacks.
func (e *Evaluation) Inconclusive() Inconclusive {
	last := e.Last()
	lacks := Inconclusive{Limit: last.UnexplainedLimit(), Verdicts: last.undecidedChecks()}
	switch o, all := last.Outcome, last.Undecided(); {
	case e.judge.Use != Run && e.judge.testsRegistry:
		lacks.Verdicts = all
	case e.judge.Use != Run:
		lacks.IsCounted = all != nil
	case o.Fault == nil && !doubt.Violates(o, last.Doubts()):
		// The doubts say why a violation is undecided.
		lacks.Verdicts = slices.DeleteFunc(all, func(v verdict.Verdict) bool { return !isUnknown(v) })
		for _, d := range slices.Concat(ScenarioDoubts(o.Plan, last.outage()), last.Doubts()) {
			if !slices.ContainsFunc(lacks.Doubts, func(other doubt.Doubt) bool { return other.Why == d.Why }) {
				lacks.Doubts = append(lacks.Doubts, d)
			}
		}
	}
	return lacks
}
