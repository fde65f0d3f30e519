package play

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/steering"
	"gyre/sim"
)

// The deadline grows with the settings, without bound. So the continuation of a run may take only reconfirmWork times
// the events of the run itself, or reconfirmEvents if that is more.
const (
	reconfirmWork   = 100
	reconfirmEvents = 3_000_000
)

// reconfirm tells a slow system from a stuck one. If the run missed its deadline for converging, reconfirm continues it
// to 4 and then 16 times the allowed time and checks again. If a limit ends the run first, the verdicts are marked as
// unconfirmed.
func (r *runner) reconfirm() {
	allowed := max(reconfirmEvents, reconfirmWork*r.final.events)
	r.lastEvent = r.final.events + allowed
	for _, factor := range [...]uint64{4, 16} {
		if !r.report.Reconfirms() {
			return
		}
		quiet, timeAllowed := r.report.Quiet, r.report.Bound.Length
		target := quiet.Add(timeAllowed * sim.Duration(factor))
		if target > r.cluster.Now() {
			r.runUntil(target)
		}
		if r.limit != nil {
			r.report.Unconfirmed(factor, r.limit.Error())
			r.limit = nil
			return
		}
		if r.cluster.Events() >= r.lastEvent {
			r.report.Unconfirmed(factor, fmt.Sprintf("that takes more than %d events", allowed))
			return
		}
		later := r.checker.Finish(r.cluster.Now())
		r.report.Reconfirm(factor, &later)
	}
}

// runForks measures how much a violation depends on timing. It reruns the scenario n times, reseeding the
// network's delays after the last external event while nodes keep their random streams, and records in each
// violated verdict how many reruns violate it too. Reruns that hit an assertion or a limit do not count.
func runForks(o *Outcome, options Options, n uint64) error {
	// The reruns need only verdicts: no reruns of their own, no observers and no digest.
	options.Reconfirm, options.Forks, options.Observers = false, 0, nil
	options.NoDigest, options.Hush = true, true
	violated := make([]uint64, len(o.Report.Verdicts))
	runs := uint64(0)
	stream, lastEvent := o.Seed.Stream("forks"), o.Report.Quiet
	for range n {
		steering.Of(&options).Fork = &steering.Fork{At: lastEvent, Seed: sim.Seed(stream.Next())}
		other, err := Run(o.Plan, options)
		if err != nil {
			return err
		}
		if other.Fault != nil || other.Limit != nil {
			continue
		}
		runs++
		for k := range other.Report.Verdicts {
			if other.Report.Verdicts[k].Status == verdict.Violated {
				violated[k]++
			}
		}
	}
	o.Report.Forked(runs, violated)
	return nil
}
