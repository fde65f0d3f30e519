package scenarios_test

import (
	"fmt"
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/parallel"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steps"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const (
	lastingFrom = 2 * sim.Minute
	lastingFor  = 2 * sim.Hour
)

// lastingScenario draws one fault that lasts from the table of verbs, with a strength just below or above one of the
// model's timeouts, and one step that comes while it is in force. It returns nil if the parser refuses them.
func lastingScenario(seed sim.Seed, hasPrograms bool) *plan.Plan {
	rng := seed.Stream("lasting")
	t := steps.Targets{
		Controllers: []string{"ctl1"}, Routers: []string{"rtr1"}, Hosted: [][2]string{{"web", "rtr1"}}, NewService: "db",
		All: true,
	}
	text := "cluster controllers=1 routers=1\nservice web on rtr1\n"
	if rng.Chance(2, 3) {
		t.Controllers, t.Peers = []string{"ctl1", "ctl2", "controllers"}, []string{"controllers"}
		text = "cluster controllers=3 routers=1\nservice web on rtr1\n"
	}
	if hasPrograms {
		t.Programs, t.Hosted = []string{"sdks"}, append(t.Hosted, [2]string{"app", "sdks"})
		text += fmt.Sprintf("sdk app via rtr1 x=%d\n", 1+2*rng.Below(2))
	}
	text += fmt.Sprintf("seed %d\n1s elect ctl1\n", seed)
	if t.Peers != nil && rng.Chance(1, 3) { // The router then has to write through a follower.
		text += fmt.Sprintf("1m cut rtr1<->ctl1 for=%s\n", lastingFrom+lastingFor)
	}
	var faults, triggers [][]steps.Step
	for _, verb := range steps.Verbs() {
		all, weight := t.Steps(&verb), 0
		if verb.Usage.Has("for=") {
			weight = 1
		}
		if verb.Usage.Has("by=") || verb.Usage.Has("x=") { // It has several strengths.
			weight *= 4
		}
		if len(all) > 0 {
			faults = append(faults, slices.Repeat([][]steps.Step{all}, weight)...)
		}
		if len(all) > 0 && verb.Ends == "" && !verb.Quiet && verb.Usage.Verb() != "upgrade" { // A release has bugs.
			triggers = append(triggers, all)
		}
	}
	timeouts := slices.DeleteFunc(slices.Clone(steps.Timeouts()), func(d sim.Duration) bool { return d > 2*sim.Minute })
	fault := steps.StandardTiming()
	fault.Span, fault.Delay = lastingFor, pickFrom(&rng, timeouts)*pickFrom(&rng, []sim.Duration{8, 12})/10
	fault.Factor = int(fault.Delay / model.DefaultParams().HandlerMax)
	text += pickFrom(&rng, pickFrom(&rng, faults)).At(lastingFrom, fault) + "\n"
	text += pickFrom(&rng, pickFrom(&rng, triggers)).At(lastingFrom+sim.Minute, steps.StandardTiming())
	p, _ := plan.Parse("lasting", text+"\nsettle 1s\n")
	return p
}

func pickFrom[T any](rng *sim.Stream, all []T) T { return all[rng.Below(uint64(len(all)))] }

// lateWrites counts the writes of routers and controllers that succeed in the last third of a lasting fault. It knows
// nothing of the checker.
type lateWrites struct {
	index uint64
	count int
}

func (*lateWrites) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*lateWrites) Event(sim.Time, sim.Outside)            {}

func (w *lateWrites) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	entry, isEntry := e.Msg.Body.(*model.Entry)
	if !isEntry || e.Msg.Kind != model.NoteApplied || e.Msg.Index <= w.index {
		return
	}
	w.index = e.Msg.Index
	age := s.At.Sub(0) - lastingFrom
	if entry.Origin != model.ByOperator && e.Msg.Code == model.OK && lastingFor*2/3 < age && age < lastingFor {
		w.count++
	}
}

// No run passes whose writes go on for as long as a fault lasts, unless no answer can reach the host. The correct
// algorithms have no such writes. Nor does a run pass that does far more harm than ziti-fixed.
func TestNoPassingRunKeepsWriting(t *testing.T) {
	const fewWrites = 5
	night, _ := longtest.NightNumber()
	algorithms := []string{model.Newest().Name, model.Newest().Name, "ziti-fixed", "ideal", "reference"}
	for failure := range parallel.Each(longtest.OrAtNight(longtest.Or(20, 200), 2000), func(i int) string {
		a := plantest.Algorithm(t, algorithms[i%len(algorithms)])
		p, writes := lastingScenario(sim.Seed(night)<<32+sim.Seed(i), a.Release < model.Reference), new(lateWrites)
		if p == nil {
			return ""
		}
		o, err := play.Run(p, play.Options{
			Algorithm: a, NoDigest: true, Lean: true, Record: true, Events: 3_000_000,
			Observers: []sim.Observer[model.Msg]{writes},
		})
		if err != nil {
			return err.Error()
		}
		isUnanswered := len(o.Report.Harm.Loops) > 0 && o.Report.Harm.Loops[len(o.Report.Harm.Loops)-1].IsUnanswered
		switch o = o.CrossCheck(); {
		case o.Fault != nil:
			return fmt.Sprintf("%s: %s\n%s", a.Name, o.Fault.Text, p)
		case a.Name != model.Newest().Name && (o.Breaks("no-spin") || o.Report.IllegalLifeCycle):
			return fmt.Sprintf("%s oscillates: %s\n%s", a.Name, o.Why("no-spin"), p)
		case writes.count > fewWrites && !o.Breaks("no-spin") && !isUnanswered && o.Limit == nil:
			return fmt.Sprintf("%s passes with %d late writes:\n%s", a.Name, writes.count, p)
		case passes(o) && isFarWorseThanFixed(t, o):
			return fmt.Sprintf("%s passes with far more harm than ziti-fixed has, %+v:\n%s", a.Name, o.Report.Harm, p)
		}
		return ""
	}) {
		if failure != "" {
			t.Error(failure)
		}
	}
}

// isFarWorseThanFixed reports whether a release has minutes more outage, or many more deletes, with each of some seeds.
func isFarWorseThanFixed(t *testing.T, o *play.Outcome) bool {
	if o.Algorithm.Name != model.Newest().Name || !exceeds(o, new(play.Outcome)) {
		return false
	}
	for n := range sim.Seed(4) {
		p := o.Plan.Clone()
		p.Seed += n
		if n > 0 {
			o = runQuickly(t, p, o.Algorithm.Name)
		}
		if !exceeds(o, runQuickly(t, p, "ziti-fixed")) {
			return false
		}
	}
	return true
}

// Each of these loops is found by no-spin and by porcupine, however strong its fault is, and ends with all fixes.
func TestStrongerFaultHidesNoLoop(t *testing.T) {
	const follower = "cluster controllers=3 routers=1\nservice web on rtr1\n1s elect ctl1\n1m cut rtr1<->ctl1 for=2h\n"
	for _, scenario := range []string{
		"cluster controllers=1 routers=1\nsdk web via rtr1 x=3\n2m lag ctl1 by=%ds for=2h\n3m restart sdks\n",
		follower + "2m lag ctl1 by=%ds for=2h\n3m precedence web on rtr1 to failed\n",
		// The router deletes a terminator that has never had a row.
		"cluster controllers=1 routers=1\n1m58s host web on rtr1\n1m59s retire web on rtr1\n1m59s lag ctl1 by=%ds for=2h\n",
	} {
		for _, lag := range longtest.Every(2, []int{20, 29, 31, 70, 130}) {
			p := plantest.Parse(t, fmt.Sprintf(scenario, lag)+"settle 45m\n")
			o := plantest.Play(t, p, model.Newest().Name, play.Options{Lean: true, Hush: true, Record: true}).CrossCheck()
			if !o.Breaks("no-spin") || !o.Report.IllegalLifeCycle || o.Contradiction() == nil {
				t.Errorf("no-spin: %s\nlinearizable: %s\n%s", o.Why("no-spin"), o.Why(play.Linearizable), p)
			}
			if fixed := runQuickly(t, p, "ziti-fixed"); slices.ContainsFunc(fixed.Report.Verdicts, isFailure) {
				t.Errorf("ziti-fixed violates %v:\n%s", fixed.Violated(), p)
			}
		}
	}
}

func TestLoopThatAFaultsEndCutsShortIsRunForLonger(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice web on rtr1\n"+
		"2m lag ctl1 by=6s for=3m\n3m retire web on rtr1\nsettle 45m\n")
	for algorithm, goesOn := range map[string]bool{model.Newest().Name: true, "ziti-fixed": false} {
		o := runQuickly(t, p, algorithm)
		check.Equal(t, algorithm+", in one run", o.Report.Verdict("no-spin").Status, verdict.Holds)
		isEndless := func(r *excuse.Result) bool { return r.Outcome == excuse.Refuted && r.Without.Breaks("no-spin") }
		check.Equal(t, algorithm, slices.ContainsFunc(excuse.Test(o, play.Options{}, play.Run), isEndless), goesOn)
	}
}

func TestRowWithAnOldKeyIsAnOutage(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nsdk web via rtr1\n1m rekey sdk1\n5m restart sdk1\nsettle 45m\n")
	for algorithm, isDown := range map[string]bool{"ziti-2.1.0": true, "ziti-2.1.0-S74": false} {
		check.Equal(t, algorithm, runQuickly(t, p, algorithm).Breaks("reachable"), isDown)
	}
}

// Each delete that times out here is written all the same, and its answer waits for half an hour behind earlier edits.
func TestCorrectAlgorithmsOutwaitABacklog(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=2 routers=1\nservice web on rtr1\n1s elect ctl1\n1m disconnect rtr1->ctl1\n"+
		"2m lag ctl2 by=61s for=2h\n2m retire web on rtr1\n2m1s touch-identity rtr1 every=1s until=2m30s\nsettle 45m\n")
	for _, algorithm := range []string{"ideal", "reference"} {
		if o := runQuickly(t, p, algorithm); !passes(o) {
			t.Errorf("%s violates %v: %s", algorithm, o.Violated(), o.Why("no-spin"))
		}
	}
}
