package simtest

import (
	"slices"

	finding "gyre/internal/finding/byline"
	"gyre/internal/testkit/failfile"
	"gyre/sim"
)

// A savedPlan is a plan from a file, or a variant of one. It implements failfile.Scenario.
type savedPlan[M sim.Canonical] struct {
	subject *subject[M]
	plan    *Plan
}

func (s *subject[M]) parseSaved(file finding.Saved) (failfile.Scenario, error) {
	p, err := s.parse(file.Body)
	return savedPlan[M]{s, p}, err
}

func (p savedPlan[M]) Run() failfile.Result {
	return p.subject.result(p.plan, p.subject.check(p.plan, checkOptions{twice: true}))
}

// Vary returns a random variant of the saved plan, to test whether its bug is fixed or merely missed. It changes the
// times of the directives, which datagrams are lost, and often the seed.
func (p savedPlan[M]) Vary(rng *sim.Stream) failfile.Scenario {
	variant := p.plan.clone()
	variant.Steps = failfile.VarySteps(rng, variant.Steps, p.subject.config.Longest)
	for i := range variant.Steps {
		if d := &variant.Steps[i]; isLoss(d) && rng.Chance(1, 2) {
			// Count is the number of datagrams that pass before one is lost. Choose any from 0 to two more than before.
			d.Count, d.For = int(rng.Below(uint64(d.Count)+3)), lossWindow
		}
	}
	if rng.Chance(3, 4) {
		variant.Seed = sim.Seed(rng.Below(1_000_000))
	}
	// The world of another seed may lack a host or an operation that the plan names.
	if _, err := p.subject.parse(variant.String()); err != nil {
		variant.Seed = p.plan.Seed
	}
	return savedPlan[M]{p.subject, variant}
}

// result converts the outcome of plan p for the code that saves and reports findings. It identifies each violation by
// the classes of faults that it needs, which takes a few more runs. The expensive shrinking is left to the Explain
// function, which is called on demand.
func (s *subject[M]) result(p *Plan, o *outcome) failfile.Result {
	r := failfile.Result{Doubt: o.doubt}
	for _, v := range o.violations {
		essential := s.dropNeedlessClasses(p, v)
		r.Failures = append(r.Failures, failfile.Failure{
			Occurrence: occurrence(essential, v),
			Explain: func(shrink bool) failfile.Explanation {
				if shrink {
					return s.shrinkAndExplain(p, essential, v)
				}
				return explanation(s.describe(p, v), v)
			},
		})
		if v.property == Stuck {
			r.Halt = "a step that does not return cannot be stopped, so no run can follow it"
		}
	}
	return r
}

// shrinkAndExplain shrinks plan p while it still has violation v, and describes the result. essential is p without the
// classes of faults (crashes, delays and so on) that v does not need.
func (s *subject[M]) shrinkAndExplain(p, essential *Plan, v *violation) failfile.Explanation {
	runs := 0
	minimize := func(p *Plan) *Plan {
		small, n := s.shrink(p, v, s.config.Budget)
		runs += n
		return s.dropNeedlessClasses(small, v)
	}
	small := minimize(p)
	// A plan can expose two bugs with one symptom. Shrinking must not slip to the other one, which may be known.
	needed := essential.faultClasses()
	if slices.ContainsFunc(small.faultClasses(), func(c faultClass) bool { return !slices.Contains(needed, c) }) {
		small = minimize(essential)
	}
	// Try to do without further classes of faults, by moving the remaining faults in time.
	for {
		retimed, ok := s.retimeWithoutAClass(small, v)
		if !ok {
			break
		}
		small = minimize(retimed)
	}
	f := s.describe(small, v)
	f.From, f.Plays = len(p.Steps), runs
	return explanation(f, v)
}

// explanation prepares the finding f, which describes the violation v, for printing and saving.
func explanation(f *Finding, v *violation) failfile.Explanation {
	// The rerun has shown that the test's own code is at fault.
	if f.Property != v.property {
		v = builtinViolation(f.Property, f.Text)
	}
	return failfile.Explanation{Occurrence: occurrence(f.Plan, v), Scenario: f.Plan.String(), Details: f.String()}
}

// doubt is called when a saved failure has not recurred in this outcome of its plan. It says why that does not prove
// the bug fixed, or returns "" if it does. cause is the saved description of the failure. It begins with the name of
// the check that failed, unless it is that of a panic, and is empty for a plan that was written by hand.
func (o *outcome) doubt(cause string) string {
	if o.stopped {
		return "the run ended early: " + o.last().symptom
	}
	isSavedCheck := func(name string) bool { return cause == name || causeBegins(cause, name+":") }
	if slices.ContainsFunc(o.violations, func(v *violation) bool { return isSavedCheck(v.property) }) {
		return "the same check fails in another way"
	}
	causeNamesCheck := cause != "" && !causeBegins(cause, Panic+" in ")
	builtinChecks := []string{Determinism, Incomplete, Stuck, Limit}
	checkExists := slices.ContainsFunc(slices.Concat(o.checks, builtinChecks), isSavedCheck)
	if causeNamesCheck && !checkExists {
		return "the test no longer has the check that failed"
	}
	if len(o.missed) > 0 {
		return "a directive had no effect: " + o.missed[0]
	}
	return ""
}
