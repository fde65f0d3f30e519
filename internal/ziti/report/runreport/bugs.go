package runreport

import (
	"errors"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// bugsOf returns the documented bugs behind the violation that describes a run best. If the run has a violation and
// no bug was found, the error says why.
func (r *Report) bugsOf(run int) ([]attribution.Diagnosis, error) {
	summary := r.summarizeWithCaveats(run, r.mainProperty())
	if !summary.Fails || summary.Main.Status != verdict.Violated || r.planned == nil {
		return nil, nil
	}
	planned := r.planned[run]
	if planned.Order != nil {
		return nil, errors.New("the schedule of --order fits no run with a fix")
	}
	rerun := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Set, o.Events = planned.Set, planned.Events
		return play.Run(p, o)
	}
	bugs, err := attribution.Diagnose(r.all()[run].Outcome, summary.Main.Property, rerun)
	if bugs == nil && err == nil {
		err = errors.New("no experiment has confirmed a documented bug")
	}
	for i := range bugs {
		bugs[i].Fix = PlainVersions(bugs[i].Fix)
	}
	return bugs, err
}

// printBugs names the documented bugs behind the failure of a group, with their causes and fixes.
func (r *Report) printBugs(g *runGroup) {
	bugs, err := r.bugsOf(g.run)
	for _, b := range bugs {
		if r.Verbose { // The failure itself is not described above.
			b.Name += " in " + g.name
		}
		r.printRemark("  bug", b.Name+": "+b.Cause+".")
		if b.Fix != "" {
			r.printRemark("  fix", b.Fix+".")
		}
	}
	if err != nil && !r.Verbose {
		r.printRemark("  bug", "not named: "+err.Error()+".")
	}
	r.printNeedOfRaft(g.run)
}
