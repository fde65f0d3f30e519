package runreport

import (
	"errors"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Sound reports whether the verdicts can be relied on.
func (r *Report) Sound() bool {
	return !slices.ContainsFunc(r.Runs, func(o Run) bool { return o.Fault != nil || o.Diverged != "" })
}

// Exit chooses the exit code. Faults of Gyre and nondeterminism count more than the verdicts.
func (r *Report) Exit() error {
	var faults, diverged []error
	violated, unknown := false, r.doubtful()
	for _, o := range r.all() {
		repeat := r.Command(&o.Seed, o.Algorithm)
		switch {
		case o.Fault != nil:
			faults = append(faults, FaultError(o.Outcome, repeat))
		case o.Diverged != "":
			diverged = append(diverged, fmt.Errorf("nondeterminism: %s, seed %s: %s", o.Algorithm.Name, o.Seed, o.Diverged))
		}
		for i := range o.Report.Verdicts {
			if o.Report.Verdicts[i].Advisory {
				continue
			}
			violated = violated || o.Report.Verdicts[i].Status == verdict.Violated
			unknown = unknown || o.Report.Verdicts[i].Status == verdict.Unknown
		}
		unknown = unknown || o.Limit != nil
	}
	switch {
	case len(faults) > 0:
		return cli.Exit(cli.Fault, errors.Join(faults...))
	case len(diverged) > 0:
		return cli.Exit(cli.Diverged, errors.Join(diverged...))
	case r.checksExpectations():
		if len(r.mismatches()) > 0 {
			return cli.Exit(cli.Violated, nil)
		}
		if r.Versions == nil && r.doubtful() || unread(r.Plan, "") != nil { // expectations are about releases of the model
			return cli.Exit(cli.Unknown, nil)
		}
		return nil
	case violated:
		return cli.Exit(cli.Violated, nil)
	case unknown:
		return cli.Exit(cli.Unknown, nil)
	}
	return nil
}

// checksExpectations reports whether the exit code depends on the scenario's expectations. For that the scenario must
// be played as written, and must have expectations for a release that is played.
func (r *Report) checksExpectations() bool {
	if !r.AsWritten {
		return false
	}
	return r.Plain && len(r.Plan.Expect) > 0 || slices.ContainsFunc(r.Runs, func(o Run) bool {
		return slices.ContainsFunc(r.Plan.Expect, func(e plan.Expectation) bool {
			return slices.ContainsFunc(e.Lines, func(l plan.Line) bool { return l.Algorithm == o.Algorithm.Name })
		})
	})
}

func (r *Report) mismatches() []play.Mismatch {
	var all []play.Mismatch
	for _, o := range r.Runs {
		all = append(all, play.Mismatches(o.Outcome)...)
	}
	slices.SortStableFunc(all, func(a, b play.Mismatch) int { return a.Line - b.Line })
	return all
}

// FaultError describes a fault of Gyre, with the command that repeats it.
func FaultError(o *play.Outcome, repeat string) error {
	return cli.Exit(cli.Fault, fmt.Errorf("fault in Gyre itself: %s, seed %s, event %d, at %s: %s\nrepeat it with: %s",
		o.Algorithm.Name, o.Seed, o.Events, sim.Time(o.Virtual), o.Fault.Text, repeat))
}
