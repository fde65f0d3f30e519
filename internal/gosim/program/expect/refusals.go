package expect

import (
	"errors"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// This file decides which of the changes that a service refuses in the end are violations.

// CompareRefusals finds out whether the changes that the service refuses after the faults are refused without them too.
// It calls run with the plan for that, at most once for new objects and once for old ones.
func (j *Judge) CompareRefusals(run func(*scenario.Plan) (*Outcome, error)) error {
	p := j.plan
	if p.IsReferenceRun || !j.Running() {
		j.excusedRefusals = j.refusals()
		return nil
	}
	var recovered sim.Time
	rounds := 1
	for _, c := range j.senders {
		at, before := c.Recovery()
		recovered, rounds = max(recovered, at), max(rounds, before)
	}
	if refusals := ofAge(j.refusals(), false); len(refusals) > 0 && !p.Traits.HasNoQuota {
		if err := j.excuseRefusals(refusals, p.ReferenceForWrites(rounds, recovered), run); err != nil {
			return err
		}
	}
	refusals := slices.DeleteFunc(ofAge(j.refusals(), true), j.failsOnNewObjectsToo)
	if len(refusals) == 0 {
		return nil
	}
	for _, m := range refusals { // The objects must get as old as they were when they were first refused.
		recovered = max(recovered, m.Since)
	}
	return j.excuseRefusals(refusals, p.ReferenceForOldObjects(rounds, recovered), run)
}

// excuseRefusals excuses what the run of a reference plan refuses too. The refusals are all of old objects, or all of
// new ones.
func (j *Judge) excuseRefusals(refusals []requests.Mismatch, reference *scenario.Plan,
	run func(*scenario.Plan) (*Outcome, error),
) error {
	var o *Outcome
	switch p := j.plan; {
	case !p.HasFaults() && !p.HasTest(): // The run is its own reference.
		o = &Outcome{RefusedWrites: refusals}
	case !p.HasTest() && !p.HasCluster(): // Their faults are not only those of the plan.
		outcome, err := run(reference)
		if err == nil {
			o = outcome
		} else if !errors.As(err, new(sim.Limit)) {
			return err
		}
	}
	if o == nil || o.Violation != nil || o.Undecided != "" {
		j.excusedRefusals = append(j.excusedRefusals, refusals...)
		j.Outcome.leaveUndecided("read-back",
			cli.Printable(refusals[0].Text)+" after the faults, and no run without faults shows whether it should")
		return nil
	}
	for _, m := range ofAge(o.RefusedWrites, refusals[0].OfOldObject) {
		j.excusedRefusals = append(j.excusedRefusals, m)
		if route := cli.Printable(m.Entry.Route()); m.OfOldObject {
			j.AddCaveat(cli.NotApplicable, route+" is refused for old objects even without faults, so they count as immutable")
		} else {
			j.AddCaveat(cli.NotApplicable, route+" ceases to be acknowledged even without faults, so from then on "+
				`it does not show whether the service recovers, unless you add "quota none"`)
		}
	}
	return nil
}

func (j *Judge) refusals() (all []requests.Mismatch) {
	for _, c := range j.senders {
		all = append(all, c.Refusals()...)
	}
	return all
}

// ofAge returns the refusals of old objects, or those of new ones.
func ofAge(refusals []requests.Mismatch, old bool) []requests.Mismatch {
	return slices.DeleteFunc(slices.Clone(refusals), func(m requests.Mismatch) bool { return m.OfOldObject != old })
}

// failsOnNewObjectsToo reports whether a failure to change an old object only repeats another violation: that the
// service refuses the same change of a new object, or refuses to create one.
func (j *Judge) failsOnNewObjectsToo(m requests.Mismatch) bool {
	explains := func(other requests.Mismatch) bool {
		return other.Entry == m.Entry || other.Entry.Role == hurl.Write && other.Entry.Object == m.Entry.Object
	}
	return m.OfOldObject &&
		slices.ContainsFunc(requests.Unexcused(ofAge(j.refusals(), false), j.excusedRefusals), explains)
}
