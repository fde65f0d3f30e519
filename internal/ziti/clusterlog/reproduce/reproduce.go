package reproduce

import (
	"fmt"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/clusterlog/known"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Result is a scenario, and what the model does in it.
type Result struct {
	Text     string
	Property string // that the cluster has violated
	Outcome  *play.Outcome
}

// Violated reports whether the model violates the property, too.
func (r *Result) Violated() bool { return r.verdict().Status == verdict.Violated }

func (r *Result) verdict() verdict.Verdict { return r.Outcome.Report.Verdict(r.Property) }

// Scenario builds a scenario that reproduces the finding in the model, or else the best attempt. If the log has
// only one controller and nothing reproduces, it tries again with three, because the other logs may just be
// missing.
func (l *Log) Scenario() (*Result, error) {
	l.resolveNames()
	r, err := l.search()
	if err == nil && !r.Violated() && len(l.controllers) == 1 {
		l.controllers = append(l.controllers, "without a log", "without a log, too")
		return l.search()
	}
	return r, err
}

// search looks for a scenario in which the model violates the same property as the real cluster. It first tries only
// what the log shows. Then it adds one fault as a trigger: a broken connection to each controller in turn, and then a
// restart of the router. It does all this with the cluster's own release, and then with that of the most similar known
// bug. If no scenario violates the property, it returns the first that it tried.
func (l *Log) search() (*Result, error) {
	candidate := &draft{log: l}
	// If the finding is a fast create-and-delete loop, its period depends on the latency to the leader. Start with a
	// short latency, which tuneLatency refines.
	if candidate.spins() && l.finding.Period < time.Second {
		candidate.leaderLatency = latencyFar / timesFarther
	}
	var first *Result
	for i, release := range l.releases() {
		if isOfKnownBug := i > 0; isOfKnownBug { // The scenario's comment names that bug.
			bug, _ := known.Nearest(l.finding)
			candidate.bug = bug.Name
		}
		for _, trigger := range candidate.triggers() {
			candidate.trigger = trigger
			result, err := candidate.run(release)
			if err != nil {
				return nil, err
			}
			if result.Violated() {
				return candidate.tuneLatency(release, result)
			}
			if first == nil {
				first = result
			}
		}
	}
	return first, nil
}

// triggers returns the faults that the search adds to the log, in the order in which it tries them. The first is none.
func (d *draft) triggers() []string {
	router := d.nodeName(d.log.finding.Router)
	triggers := []string{""}
	for i := range d.log.controllers {
		triggers = append(triggers, fmt.Sprintf("break %s<->ctl%d", router, i+1))
	}
	return append(triggers, "restart "+router)
}

// releases returns the releases of the model in which to try to reproduce the finding: the cluster's own, then that of
// the most similar known bug. The newest stands in for an unknown version, and for one whose model lacks the SDKs that
// the finding needs.
func (l *Log) releases() []model.Algorithm {
	own, _, ok := model.ForVersion(l.version)
	lacksSDKs := l.finding.Host != l.finding.Router && own.Release < model.Ziti210
	if !ok || lacksSDKs {
		own = model.Newest()
	}
	list := []model.Algorithm{own}
	if bug, _ := known.Nearest(l.finding); bug != nil && bug.Release != own.Name {
		withBug, ok := model.LookupAlgorithm(bug.Release)
		sim.Assert(ok, "known bug %s: no release %s", bug.Name, bug.Release)
		list = append(list, withBug)
	}
	return list
}

// run runs the draft with one algorithm, and returns its text with the expected result filled in.
func (d *draft) run(a model.Algorithm) (*Result, error) {
	text := d.text()
	p, err := plan.Parse("reproduced", text)
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, text)
	}
	o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true, Hush: true})
	if err != nil {
		return nil, err
	}
	property := d.log.finding.Verdict.Property
	found := o.Report.Verdict(property)
	for _, v := range o.Report.Verdicts { // The scenario is to pass as it is written.
		isOther := v.Status == verdict.Violated && v.Property != property && o.CountsAsFailure(&v)
		if isOther && found.Status == verdict.Violated && !judge.IsWeakerForm(&v, &found, &o.Report.Harm) {
			text += "\nexpect " + v.Property + "\n"
		}
	}
	return &Result{play.Update(text, o), property, o}, nil
}

// tuneLatency adjusts the latency between routers and leader, in up to three steps, so that the model's
// create-and-delete loop has about the period seen in the real cluster. best is a run that violates the property.
// tuneLatency returns the run with the closest period that still does.
func (d *draft) tuneLatency(a model.Algorithm, best *Result) (*Result, error) {
	if setsLatency := d.leaderLatency != 0; !setsLatency {
		return best, nil
	}
	const (
		tries               = 3
		oneWayTripsPerCycle = 4                     // A cycle takes two round trips.
		unit                = 100 * sim.Microsecond // Latencies are rounded down to this, to keep the scenario readable.
	)
	realPeriod := sim.Duration(d.log.finding.Period.Microseconds())
	periodError := func(r *Result) sim.Duration { return realPeriod - r.verdict().Period }
	abs := func(x sim.Duration) sim.Duration { return max(x, -x) }
	for range tries {
		corrected := max(d.leaderLatency+periodError(best)/oneWayTripsPerCycle, sim.Millisecond)
		d.leaderLatency = corrected / unit * unit
		r, err := d.run(a)
		if err != nil {
			return nil, err
		}
		if improved := r.Violated() && abs(periodError(r)) < abs(periodError(best)); !improved {
			break
		}
		best = r
	}
	return best, nil
}
