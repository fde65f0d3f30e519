package baseline

import (
	"fmt"
	"slices"

	"gyre/internal/campaign/rate"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file tells a regression from a coincidence. All seeds of a fixed scenario have their steps at the same times, so
// they all meet the periodic timers of the nodes in the same phase. An edit that only moves a timer can then change
// every run, although the model is no worse. So a rise has to hold with the steps shifted, too. See README.md.

const (
	shiftedRuns  = 16  // of a scenario or a drill
	movedBugRuns = 256 // the most that look for a violation whose window has moved away from the steps
)

// shift returns the delay of the n-th shifted run. Multiples of the golden ratio spread evenly over the phases of every
// timer. The range skips the half minute around the original steps, and its return with the next lease of five minutes.
func shift(n int) sim.Duration {
	const least, span, step = 31 * sim.Second, 240_000, 148_327 // milliseconds
	return least + sim.Duration(n*step%span)*sim.Millisecond
}

// shifted returns the n-th shifted run of s, or nil if it has no steps to shift. Steps during the start of the cluster
// are meant to meet that, so they stay, and so do those that follow them without a pause.
func (s *Scenario) shifted(n int) *plan.Plan {
	const start, pause = 10 * sim.Second, sim.Minute
	earliest := sim.Time(start)
	for _, step := range s.Plan.Steps {
		if step.At >= earliest {
			return drill.ShiftSteps(s.seeded(n), step.At, shift(n))
		}
		earliest = step.At.Add(pause)
	}
	return nil
}

// isAbove is the test for a difference that is already suspected, so it asks for far less evidence than hasRisen.
func isAbove(a, b rate.Count) bool { return a.PValue(b) < suspicion }

// count makes runs, and counts those that have a sign.
func (m Meter) count(sign string, runs int, nth func(int) *plan.Plan, usual map[string]int) (c rate.Count, err error) {
	for ; c.Runs < runs; c.Runs++ {
		o, err := m.run(nth(c.Runs), CostOf(sign) != nil)
		if err != nil {
			return c, err
		}
		if slices.Contains(SignsOf(o, usual), sign) {
			c.Hits++
		}
	}
	return c, nil
}

// Dismiss returns why a rise in the fixed scenario s is a coincidence, or "" if it is a regression. It is a coincidence
// if the recorded model does the same harm when the steps are shifted, and the present one is then no worse. Harm that
// merely needs one moment is not enough, since a new race does too.
func (m Meter) Dismiss(r Rise, s Scenario, e *Entry) (why string, err error) {
	if e.Shifted.Runs == 0 {
		return "", nil
	}
	if ok, err := m.isRecordedAtOtherTimes(r, s, e); !ok {
		return "", err
	}
	before := e.Shifted.count(r.Sign)
	now, err := m.count(r.Sign, shiftedRuns, s.shifted, e.ShiftedUsual)
	if err != nil || isAbove(now, before) {
		return "", err
	}
	if ok, err := m.mayDismiss(r.Sign, r.Example.Plan); !ok {
		return "", err
	}
	return fmt.Sprintf("%s in %s (%s runs). The baseline has that too when the steps are shifted, and such runs are no "+
		"worse now", r.Sign, r.Group, r.Now), nil
}

// isRecordedAtOtherTimes reports whether the recorded shifted runs have the harm of a rise.
func (m Meter) isRecordedAtOtherTimes(r Rise, s Scenario, e *Entry) (bool, error) {
	recorded := e.Shifted.count(r.Sign)
	if isAbove(recorded, e.Seeds.count(r.Sign)) || recorded.Hits > 0 && mayComeFromTimer(r.Sign, r.Now) {
		return true, nil
	}
	cost := CostOf(r.Sign)
	if cost == nil || e.ShiftedUsual[cost.Name] <= e.Usual[cost.Name] {
		return false, nil
	}
	excess, err := m.count(r.Sign, shiftedRuns, s.seeded, e.ShiftedUsual) // The present cost may be usual at other times.
	return err == nil && !isAbove(excess, recorded), err
}

// mayComeFromTimer reports whether a timer that has moved can explain a sign in so many runs. A timer only changes how
// long something takes, and most seeds meet it alike. Anything else that needs one moment is a race, and may be new.
func mayComeFromTimer(sign string, c rate.Count) bool {
	return (!isProperty(sign) || sign == "reachable") && 2*c.Hits >= c.Runs
}

func isProperty(sign string) bool {
	return IsViolation(sign) && !slices.Contains(drill.LimitNames, sign)
}

// mayDismiss reports whether the sign of the run p is one that the release may have at some time: a cost, a limit of a
// drill, or a violation that a documented bug explains. Any other violation is a bug, however narrow its window is.
func (m Meter) mayDismiss(sign string, p *plan.Plan) (bool, error) {
	if !isProperty(sign) {
		return true, nil
	}
	o, err := m.run(p, false)
	if err != nil || !o.Breaks(sign) {
		return false, err
	}
	return judge.Causes(o, m.Run, sign)[0].IsKnown(), nil
}

// dismissFall returns why the rarity of a violation in the seeds of s is a coincidence, or "" if it is not. It is one
// if shifted runs still have the violation, and no less often than the recorded ones.
func (m Meter) dismissFall(sign string, s Scenario, e *Entry) (why string, err error) {
	if e.Shifted.Runs == 0 {
		return "", nil
	}
	now, err := m.count(sign, shiftedRuns, s.shifted, nil)
	if err != nil || isAbove(e.Shifted.count(sign), now) {
		return "", err
	}
	for now.Hits == 0 && now.Runs < movedBugRuns {
		more, err := m.count(sign, 1, func(int) *plan.Plan { return s.shifted(now.Runs) }, nil)
		if err != nil {
			return "", err
		}
		now.Hits, now.Runs = more.Hits, now.Runs+1
	}
	if now.Hits == 0 {
		return "", nil
	}
	return fmt.Sprintf("less %s in %s. With the steps shifted, %s runs still violate it", sign, e.Name, now), nil
}

// DismissDrill returns why the failure of a drill is a coincidence, or "" if it is a regression. It is a coincidence if
// the drill passes with every shift, although most seeds fail at its own times. A failure that only needs a rare
// seed is a regression.
func (m Meter) DismissDrill(d *drill.Drill, failure string) (why string, err error) {
	for n := range shiftedRuns {
		f, _, err := judge.Drill(d.Shifted(shift(n), d.Plan.Seed+sim.Seed(n)), m.Algorithm, m.Run)
		if f != nil || err != nil {
			return "", err
		}
	}
	own := rate.Count{Runs: shiftedRuns}
	for n := range sim.Seed(shiftedRuns) {
		f, _, err := judge.Drill(d.Shifted(0, d.Plan.Seed+n), m.Algorithm, m.Run)
		if err != nil {
			return "", err
		}
		if f != nil && f.Name == failure {
			own.Hits++
		}
	}
	if !mayComeFromTimer(failure, own) {
		return "", nil
	}
	if ok, err := m.mayDismiss(failure, d.Plan); !ok {
		return "", err
	}
	return fmt.Sprintf("%s in drill %s (%s runs). It passes with the steps shifted", failure, d.Seed, own), nil
}
