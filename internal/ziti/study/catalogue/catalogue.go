// Package catalogue describes and demonstrates OpenZiti's bugs: those of its history, which model.Catalogue lists, and
// the recent ones in open.yaml. It runs the scenario of each bug twice: with an algorithm that has the bug, and with
// one that does not.
package catalogue

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Shown holds the two runs that demonstrate a bug.
type Shown struct {
	Bug        model.BugInfo
	With       *play.Outcome
	Without    *play.Outcome // by the algorithm without the bug
	Violations []Failed      // violated with the bug, in the usual order of the properties
}

// Failed is a violated property.
type Failed struct {
	Property string
	Rung     string
	Event    uint64 // number of the event at which it was violated
}

// Score marks a bug that violates no property. It makes the run slower or busier, at least by scoreFactor.
const Score = "score"

const scoreFactor = 3

// NoOps takes the place of a property in the catalogue. The bug adds creates or deletes to the log that change nothing,
// and their number is compared.
const NoOps = "no-ops"

// Show runs the scenario of a bug with and without the bug. It returns an error if the scenario cannot run, or if
// the results contradict the catalogue entry.
func Show(bug model.BugInfo) (*Shown, error) {
	file, ok := scenarios.Load(bug.Scenario)
	if !ok {
		return nil, fmt.Errorf("%s: no scenario is called %q", bug.Bug, bug.Scenario)
	}
	plan, err := plan.Parse(file.Name, file.Text)
	if err != nil {
		return nil, err
	}
	shown := &Shown{Bug: bug}
	if shown.With, err = runWith(plan, bug.ShownIn()); err != nil {
		return nil, err
	}
	if shown.Without, err = runWith(plan, bug.HoldsIn()); err != nil {
		return nil, err
	}
	if shown.Violations, err = locateViolations(shown.With); err != nil {
		return nil, err
	}
	return shown, shown.check()
}

// runWith runs p with the named algorithm.
func runWith(p *plan.Plan, algorithm string) (*play.Outcome, error) {
	a, err := plan.Algorithm(algorithm)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.Name, err)
	}
	return runToEnd(p, play.Options{Algorithm: a})
}

// runToEnd is like play.Run, but returns an internal fault or an exceeded limit as an error.
func runToEnd(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	algorithm := options.Algorithm.Name
	o, err := play.Run(p, options)
	switch {
	case err != nil:
		return nil, err
	case o.Fault != nil:
		return nil, fmt.Errorf("%s, %s: %s", p.Name, algorithm, o.Fault.Text)
	case o.Limit != nil:
		return nil, fmt.Errorf("%s, %s: %w", p.Name, algorithm, *o.Limit)
	}
	return o, nil
}

// locateViolations returns the violated properties of a run. It includes advisory properties, which normally decide
// nothing, if the scenario has an expectation for them. Verdicts carry only a time, so it repeats the run to find the
// number of the event at which each was violated.
func locateViolations(o *play.Outcome) ([]Failed, error) {
	var list []Failed
	var times []sim.Time
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		relevant := o.CountsAsFailure(v) || o.Plan.Expects(v.Property)
		if v.Status == verdict.Violated && relevant {
			list = append(list, Failed{Property: v.Property, Rung: v.Rung.String()})
			times = append(times, v.At)
		}
	}
	if len(list) == 0 {
		return nil, nil
	}
	options := play.Options{Algorithm: o.Algorithm, NoChecks: true, NoDigest: true}
	steering.Of(&options).After = func(w steering.World) {
		for i := range list {
			if located := list[i].Event != 0; !located && w.Now() >= times[i] {
				list[i].Event = w.Events()
			}
		}
	}
	_, err := play.Run(o.Plan, options)
	return list, err
}

// check verifies a bug's catalogue entry against its two runs. The run with the bug must violate the stated
// property with the stated kind of evidence (Rung), and the run without the bug must not. A bug whose evidence is
// only a worse measurement (Score) is left to checkScore.
func (s *Shown) check() error {
	bug := &s.Bug
	if bug.Rung == Score {
		return s.checkScore()
	}
	v := s.With.Report.Verdict(bug.Property)
	if v.Status != verdict.Violated || v.Rung.String() != bug.Rung {
		return fmt.Errorf("%s: %s in %s is %s %s, the catalogue says violated %s", bug.Bug, bug.Property,
			s.With.Algorithm.Name, v.Status, v.Rung, bug.Rung)
	}
	if v := s.Without.Report.Verdict(bug.Property); v.Status != verdict.Holds && v.Status != verdict.NotJudged {
		return fmt.Errorf("%s: %s in %s is %s: %s", bug.Bug, bug.Property, s.Without.Algorithm.Name, v.Status, v.Text)
	}
	return nil
}

func (s *Shown) checkScore() error {
	slow, quick := s.Score()
	if slow < scoreFactor*quick || slow == 0 {
		return fmt.Errorf("%s: %s: it is %d in %s and %d in %s, not %d times as much", s.Bug.Bug, s.Bug.Property, slow,
			s.With.Algorithm.Name, quick, s.Without.Algorithm.Name, scoreFactor)
	}
	return nil
}

// Score measures the harm of a bug, in the run with the bug and in the run without. The measure depends on the
// bug's property: milliseconds to converge for "converges", requests by routers for "no-storm", writes without
// effect for NoOps, and otherwise the number of creates and deletes.
func (s *Shown) Score() (with, without int64) {
	buggy, fixed := &s.With.Report, &s.Without.Report
	switch s.Bug.Property {
	case "converges":
		slow, _ := buggy.Took()
		quick, _ := fixed.Took()
		return int64(slow / sim.Millisecond), int64(quick / sim.Millisecond)
	case "no-storm":
		return int64(buggy.Requests), int64(fixed.Requests)
	case NoOps:
		return int64(buggy.NoOps), int64(fixed.NoOps)
	default:
		return int64(buggy.Creates + buggy.Deletes), int64(fixed.Creates + fixed.Deletes)
	}
}

// Measured names the measurement that shows a bug which violates no property.
func Measured(i *model.BugInfo) string {
	switch i.Property {
	case "converges":
		return "slower"
	case "no-storm":
		return "more requests"
	case NoOps:
		return "more creates and deletes that change nothing"
	}
	return "more creates and deletes"
}
