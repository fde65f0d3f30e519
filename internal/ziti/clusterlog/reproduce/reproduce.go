package reproduce

import (
	"fmt"
	"time"

	"gyre/checker/verdict"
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

// Scenario makes the scenario. It tries first what the log shows. If the model does not do the same, it tries a broken
// connection to each controller, and then a restart of the router. Last it tries the release of the known bug that the
// finding looks like. If the log is that of one controller only, there may have been others, so it tries the same with
// three.
func (l *Log) Scenario() (*Result, error) {
	l.names()
	r, err := l.search()
	if err == nil && !r.Violated() && len(l.controllers) == 1 {
		l.controllers = append(l.controllers, "without a log", "without a log, too")
		return l.search()
	}
	return r, err
}

func (l *Log) search() (*Result, error) {
	d := &draft{log: l}
	router := d.node(l.finding.Router)
	triggers := []string{""}
	for i := range l.controllers {
		triggers = append(triggers, fmt.Sprintf("break %s<->ctl%d", router, i+1))
	}
	triggers = append(triggers, "restart "+router)
	if d.spins() && l.finding.Period < time.Second {
		d.near = latencyFar / timesFarther
	}
	var first *Result
	for _, a := range l.releases() {
		if first != nil {
			bug, _ := known.Nearest(l.finding)
			d.bug = bug.Name
		}
		for _, d.trigger = range triggers {
			r, err := d.play(a)
			if err != nil {
				return nil, err
			}
			if r.Violated() {
				return d.tune(a, r)
			}
			if first == nil {
				first = r
			}
		}
	}
	return first, nil
}

// releases returns the release of the cluster, and that of the nearest known bug if it is another one.
func (l *Log) releases() []model.Algorithm {
	a, _, ok := model.ForVersion(l.version)
	if !ok || l.finding.Host != l.finding.Router && a.Release < model.Ziti210 {
		a, _ = model.LookupAlgorithm("ziti-2.1.0")
	}
	list := []model.Algorithm{a}
	if bug, _ := known.Nearest(l.finding); bug != nil && bug.Release != a.Name {
		b, ok := model.LookupAlgorithm(bug.Release)
		sim.Assert(ok, "known bug %s: no release %s", bug.Name, bug.Release)
		list = append(list, b)
	}
	return list
}

func (d *draft) play(a model.Algorithm) (*Result, error) {
	text := d.text()
	p, err := plan.Parse("reproduced", text)
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, text)
	}
	o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true, UntilRest: true})
	if err != nil {
		return nil, err
	}
	return &Result{play.Update(text, o), d.log.finding.Verdict.Property, o}, nil
}

// tune changes the latency to the leader until the model is as fast as the cluster was. A turn takes two requests, so a
// difference in its period is that of four ways.
func (d *draft) tune(a model.Algorithm, best *Result) (*Result, error) {
	const tries, ways = 3, 4
	off := func(r *Result) sim.Duration {
		return sim.Duration(d.log.finding.Period.Microseconds()) - r.verdict().Period
	}
	for range tries {
		if d.near == 0 {
			break
		}
		d.near = max(d.near+off(best)/ways, sim.Millisecond) / 100 * 100
		r, err := d.play(a)
		if err != nil {
			return nil, err
		}
		if !r.Violated() || max(off(r), -off(r)) >= max(off(best), -off(best)) {
			break
		}
		best = r
	}
	return best, nil
}
