package modellog_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// hidden reports whether an event log need not show a spin: the terminator undid itself a few times only, or a few
// times in a row between edits, or edits and connections came as fast as it did. The simulator knows what caused each
// delete. The log does not, and a delete after an edit may be a reaction to it.
func hidden(v *verdict.Verdict, findings []oscillation.Finding) bool {
	const few = 10 // five prove it, but terminators of one service are hard to tell apart
	return v.Deletes < few || v.Length > 2*v.Period*sim.Duration(v.Deletes) ||
		slices.ContainsFunc(findings, func(f oscillation.Finding) bool { return f.Turns-f.Causes[oscillation.Nothing] >= 3 })
}

// TestLogCheckAgreesWithSimulation compares the verdicts on simulated runs with those on their event logs.
//
// Both judge no-spin. The log must never show an oscillation that the simulator does not see, and it may miss one only
// if it cannot show it. It must not speak of two processes with one identity if there are none.
//
// Both judge own-delete, and must agree.
//
// The simulator judges no-missing and no-orphan at the end of the run. So what the log says is still wrong at its end
// must be wrong in the run. The log does not show what is wanted, so it cannot find everything that is missing.
func TestLogCheckAgreesWithSimulation(t *testing.T) {
	both, missed, n := 0, 0, 0
	compare := func(p *plan.Plan, a model.Algorithm) {
		if p.Plays(a) != nil {
			return
		}
		o, findings := judge(t, p, a)
		v := o.Report.Verdict("no-spin")
		for _, f := range findings {
			if f.Twins && len(p.Twins) == 0 {
				t.Errorf("%s, seed %s, %s: %s: %s", p.Name, p.Seed, a.Name, f.Names, f.Text())
			}
			known := f.Verdict.Status == verdict.Violated && (f.Going || f.Verdict.Property == oscillation.OwnDelete)
			if !f.Oscillates() && known && !isWrongInRun(o, f.Verdict.Property) {
				t.Errorf("%s, seed %s, %s: the log says that %s is violated: %s: %s", p.Name, p.Seed, a.Name, f.Verdict.Property,
					f.Names, f.Text())
			}
		}
		foreign := slices.ContainsFunc(findings,
			func(f oscillation.Finding) bool { return f.Verdict.Property == oscillation.OwnDelete })
		if !foreign && o.Report.Verdict(oscillation.OwnDelete).Status == verdict.Violated {
			t.Errorf("%s, seed %s, %s: the log does not show that a router deletes what is not its own", p.Name, p.Seed, a.Name)
		}
		spins := v.Status == verdict.Violated
		told := len(findings) > 0 && findings[0].Oscillates()
		n++
		switch {
		case spins && told:
			both++
		case spins && hidden(&v, findings):
			missed++
		case told && proves(t, p, a):
			both++
		case spins != told:
			log := "nothing"
			if len(findings) > 0 {
				log = fmt.Sprintf("%s from %s: %s", findings[0].Names, findings[0].From.Format("15:04:05.000"), findings[0].Text())
			}
			t.Errorf("%s, seed %s, %s: the simulator says %s %s\nthe log says %s", p.Name, p.Seed, a.Name, v.Status, v.Text, log)
		}
	}
	compare(plantest.Builtin(t, "cloned-disk"), plantest.Algorithm(t, "ziti-2.1.0+B27+B41"))
	for _, text := range longtest.Every(6, plantest.Corpus(t)) {
		e, err := corpusfile.Parse("corpus", text)
		if err != nil {
			t.Fatal(err)
		}
		compare(e.Plan, plantest.Algorithm(t, e.Algorithm))
	}
	generated := func(seed sim.Seed, a model.Algorithm) {
		c := generate.Config{Controllers: 3, Routers: 3, Services: 5, SDKs: a.Release >= model.Ziti210}
		compare(generate.Plan(seed, c), a)
	}
	generated(202, plantest.Algorithm(t, "ziti-1.1.8")) // all terminators of a service are replaced at once
	generated(802, plantest.Algorithm(t, "ziti-1.1.8")) // an operator takes a service away and deletes what is left
	generated(720, plantest.Algorithm(t, "ziti-1.0.0")) // an operator edits policies while a terminator spins
	generated(835, plantest.Algorithm(t, "ziti-2.1.0")) // an operator deletes the terminator of a disconnected router
	all := append(model.Algorithms(), plantest.Algorithm(t, "ziti-2.1.0+B05+B06"),
		plantest.Algorithm(t, "ziti-2.1.0+B29+B30"))
	for seed := range longtest.OrAtNight(longtest.Or[sim.Seed](10, 100), 1000) {
		generated(seed, all[int(seed)%len(all)])
	}
	t.Logf("%d runs, %d with an oscillation in both, %d with one that the log hides", n, both, missed)
	if both < 3 {
		t.Errorf("only %d runs oscillate: the test says little", both)
	}
}

// isWrongInRun reports whether a run confirms what its log says about a property. The simulator does not judge the
// terminators of routers that the scenario leaves without a channel. The log rightly shows those as missing.
func isWrongInRun(o *play.Outcome, property string) bool {
	status := o.Report.Verdict(property).Status
	return status == verdict.Violated || property == "no-missing" && status == verdict.NotJudged
}

// proves reports whether the simulator proves a spin if the run is longer. A slow one takes hours, because the
// simulator waits until nothing can be a reaction to an event from outside.
func proves(t *testing.T, p *plan.Plan, a model.Algorithm) bool {
	longer := p.Clone()
	longer.Settle += 2 * sim.Hour
	o, _ := judge(t, longer, a)
	return o.Report.Verdict("no-spin").Status == verdict.Violated
}

// judge runs a plan and lets the judge of real clusters read its event log.
func judge(t *testing.T, p *plan.Plan, a model.Algorithm) (*play.Outcome, []oscillation.Finding) {
	t.Helper()
	var log []byte
	write := func(_ sim.NodeID, line []byte) { log = append(log, line...) }
	o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true,
		Observers: []sim.Observer[model.Msg]{modellog.Events(p, a.Release, write)}})
	if err != nil {
		t.Fatal(err)
	}
	j := oscillation.New()
	for e := range eventlog.Open([]string{"-"}, bytes.NewReader(log)).Events() {
		j.Add(e)
	}
	return o, j.Findings()
}
