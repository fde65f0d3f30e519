package play_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

const unwatchedSpin = `cluster controllers=2 routers=1
service web on rtr1
seed 3
link ctl2<->rtr1 latency=30ms
1s elect ctl1
settle 15s
`

var quickly = play.Options{NoDigest: true, Lean: true, Hush: true}

func TestSpinIsNotLinearizableWhateverElseHappens(t *testing.T) {
	for name, steps := range map[string]string{
		"nothing":                 "",
		"many changes before":     "4s toggle web on rtr1 every=100ms until=7s\n8s host web on rtr1\n",
		"many faults before":      "2s skew ctl2 by=1ms for=5ms every=10ms until=5s\n",
		"clients call":            "2s call web at ctl1 every=50ms until=15s\n",
		"another router restarts": "2s restart rtr2 down=20ms every=50ms until=15s\n",
		"another service changes": "2s allow db on rtr1\n9s touch db every=50ms until=15s\n",
	} {
		p := plantest.Parse(t, strings.NewReplacer("settle 15s", steps+"15s settle 1ms", "routers=1", "routers=2").Replace(unwatchedSpin))
		o := plantest.Play(t, p, "ziti-1.0.0", quickly).CrossCheck()
		if v := o.Report.Verdict(play.Linearizable); v.Problem != verdict.Oscillates || o.Porcupine != linear.Illegal {
			t.Errorf("%s: %d deletes, porcupine finds them %s: %s", name, o.Report.Deletes, o.Porcupine, v.Text)
		}
	}
}

// In these scenarios, the effects of many changes arrive long after the last of them.
func TestBacklogIsNoOscillation(t *testing.T) {
	const (
		toggle = "1m toggle web on rtr1 every=500ms until=1m6s\n"
		router = "service web on rtr1\n"
	)
	for name, text := range map[string]string{
		"late policies":    router + "59s slow controllers->rtr1 by=4s for=1m\n" + toggle,
		"late requests":    router + "59s stall rtr1->controllers for=9s\n" + toggle,
		"late edits":       router + "59s slow controllers->rtr1 by=4s for=1m\n1m touch web every=1s until=1m9s\n",
		"late followers":   router + "59s lag followers by=1m for=5m\n59s disconnect rtr1->leader\n1m toggle web on rtr1 every=9s until=2m\n",
		"late listeners":   "sdk web via rtr1\n59s slow sdk1->rtr1 by=4s for=1m\n1m rebind sdk1 every=500ms until=1m3s\n",
		"queued timeouts":  "sdk web via rtr1\n1.5s pause rtr1 for=4m\n",
		"queued listeners": "sdk web via rtr1\n59s pause rtr1 for=1m\n1m rebind sdk1 every=500ms until=1m3s\n",
		"queued creates":   "sdk web via rtr1\n59s crash controllers for=5s\n1m rebind sdk1 every=500ms until=1m3s\n",
	} {
		controllers := "3"
		if strings.HasPrefix(name, "queued") { // The router's requests wait for its only channel.
			controllers = "1"
		}
		p := plantest.Parse(t, "cluster controllers="+controllers+" routers=1\n"+text+"settle 1m\n")
		for _, algorithm := range []string{"ziti-2.1.0", "reference", "ideal"} {
			if p.Plays(plantest.Algorithm(t, algorithm)) != nil {
				continue
			}
			if o := plantest.Play(t, p, algorithm, quickly); o.Breaks(play.Linearizable) {
				t.Errorf("%s, %s: %s", name, algorithm, o.Why(play.Linearizable))
			}
		}
	}
}

// The program gives up its unconfirmed bind every minute. It would get a slow answer if it waited for longer.
func TestOnlyAFaultThatBlocksAnswersExplainsRepeatedTimeouts(t *testing.T) {
	for line, isExplained := range map[string]bool{
		"1m stall rtr1->sdk1 for=9m":       true,
		"1m slow rtr1->sdk1 by=70s for=9m": false,
		"1m slow sdk1->rtr1 by=70s for=9m": false,
		"1m slow rtr1->sdk1 by=4m for=5m":  false,
	} {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\nsdk web via rtr1\n"+line+"\n61s rebind sdk1\n21m settle 1m\n")
		o := plantest.Play(t, p, "ziti-2.1.0", quickly)
		if o.Report.Deletes < 3 || o.Breaks(play.Linearizable) == isExplained {
			t.Errorf("%s: %d deletes: %s", line, o.Report.Deletes, o.Why(play.Linearizable))
		}
	}
}

func TestOneSpinIsOneFailure(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, unwatchedSpin), "ziti-1.0.0", quickly)
	if !o.Breaks(play.Linearizable) || slices.Contains(o.Violated(), play.Linearizable) {
		t.Errorf("beside no-spin, the run violates %v", o.Violated())
	}
	o.Report.Verdicts = []verdict.Verdict{o.Report.Verdict(play.Linearizable)}
	check.Equal(t, "if the other properties miss it", o.Violated(), []string{play.Linearizable})
}

func TestStoredExpectationOfLinearizableKeepsItsMeaning(t *testing.T) {
	written := play.Summary(plantest.Play(t, plantest.Parse(t, unwatchedSpin), "reference", quickly), play.Linearizable)
	for _, c := range []struct {
		scenario, expected string
		mismatches         int
	}{
		{unwatchedSpin, "holds", 0}, {unwatchedSpin, written, 1}, {unwatchedSpin, "violated", 0}, {watchedSpin, "holds", 1},
	} {
		p := plantest.Parse(t, c.scenario+"expect linearizable\n----\nziti-1.0.0 "+c.expected+"\n")
		check.Equal(t, c.expected, len(play.Mismatches(plantest.Play(t, p, "ziti-1.0.0", quickly))), c.mismatches)
	}
}

// The two checks for oscillation share nothing, so each checks the other.
func TestEverySpinIsAnIllegalLifeCycle(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the corpus and, at night, every built-in scenario in every release")
	spins := 0
	run := func(p *plan.Plan, algorithm string) {
		o := plantest.Play(t, p, algorithm, play.Options{NoDigest: true, Lean: true, Hush: true, Record: true, Events: 400_000})
		if !o.Breaks("no-spin") {
			return
		}
		spins++
		_, ruling := o.Recorder.Oscillation(linear.About(o.Report.Verdict("no-spin").Subject), linear.Steps)
		if !o.Breaks(play.Linearizable) || ruling == linear.Legal {
			t.Errorf("%s in %s: porcupine finds the life cycle %s: %s", p.Name, algorithm, ruling, o.Why("no-spin"))
		}
	}
	// With package corpus, Go would compile much of the campaign again for these tests.
	files, err := filepath.Glob("../../corpus/*.trace")
	check.Must(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		check.Must(t, err)
		e, err := corpusfile.Parse(file, string(text))
		check.Must(t, err)
		if e.Property == "no-spin" || longtest.IsNight() {
			run(e.Plan, e.Algorithm)
		}
	}
	for _, f := range longtest.OrAtNight(nil, slices.Concat(scenarios.Builtin(), scenarios.BugStories())) {
		p := plantest.Builtin(t, f.Name)
		for _, a := range p.Algorithms() {
			run(p, a.Name)
		}
	}
	t.Logf("%d spins", spins)
	if spins == 0 {
		t.Error("nothing has spun")
	}
}

// The router wakes up to changes from a subscription that has ended, and gets them again from another controller.
func TestReplayedChangesExplainDeletes(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=2 routers=1\nservice web on rtr1\nset send-queue=1\n"+
		"link ctl2<->routers latency=100ms\n0s toggle web on rtr1 every=5s until=5s\n0s toggle web on rtr1 every=1s until=0s\n"+
		"100ms pause rtr1\n"+strings.Repeat("100ms toggle web on rtr1 every=1s until=100ms\n", 3)+"30s100ms settle 10s\n")
	most := uint64(0)
	for range 20 {
		p.Seed++
		o := plantest.Play(t, p, "ziti-1.8.0", quickly)
		most = max(most, o.Report.Deletes)
		if o.Breaks(play.Linearizable) {
			t.Errorf("seed %s: %s", p.Seed, o.Why(play.Linearizable))
		}
	}
	if most < 2 {
		t.Errorf("no run has more than %d deletes", most)
	}
}

// At this latency a cycle takes two seconds, so only a few fit between two causes.
func TestSlowSpinFailsTheRunBetweenCausesThatReachIt(t *testing.T) {
	for _, step := range []string{"touch web", "transfer", "restart leader down=1s"} {
		p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\nset latency=300ms\nlink controllers<->controllers latency=200ms\n"+
			"link ctl1<->rtr1 latency=200ms\n0s crash rtr1\n1m start rtr1\n1m "+step+" every=10s until=5m\n5m settle 1ms\n")
		o := plantest.Play(t, p, "ziti-1.1.8", quickly)
		if !o.Report.IllegalLifeCycle || o.Report.Verdict(play.Linearizable).Advisory {
			t.Errorf("%s: %d deletes pass: %s", step, o.Report.Deletes, o.Why(play.Linearizable))
		}
		check.Equal(t, step+" in the reference", plantest.Play(t, p, "reference", quickly).Breaks(play.Linearizable), false)
	}
}

func TestIllegalLifeCycleIsNotAdvisoryBesideAWrongAnswer(t *testing.T) {
	r := plantest.Play(t, plantest.Parse(t, watchedSpin), "ziti-1.0.0", quickly).Report
	check.Equal(t, "answers", r.Answers.Status, verdict.Violated)
	if v := r.Verdict(play.Linearizable); v.Advisory || !strings.Contains(v.Text, "was deleted 2 times") {
		t.Errorf("advisory %t: %s", v.Advisory, v.Text)
	}
}

func TestPorcupineDecidesAServiceOnManyRouters(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=20\nservice web on routers\nsettle 20s\n")
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{Record: true}).CrossCheck()
	check.Equal(t, "ruling", o.Porcupine, linear.Legal)
}

func TestIllegalLifeCycleIsExplainedByItsCycle(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, unwatchedSpin), "ziti-1.0.0", quickly).Explain(play.Linearizable)
	if cycle := o.Report.Verdict(play.Linearizable).Dispute; cycle == nil || cycle.Stale == nil {
		t.Errorf("the cycle is %+v, want one that begins with a stale answer", cycle)
	}
	check.Equal(t, "the relapse", o.BeginsWithStaleAnswer("stays-converged"), true)
	check.Equal(t, "class", o.Buckets[0].Class, verdict.Oscillates)
}

func TestContradictionIsAboutTheTerminatorThatSpins(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=2\nservice web on rtr1\nservice db on rtr2\nseed 1\n"+
		"set latency=300ms\nlink controllers<->controllers latency=200ms\nlink ctl1<->rtr1 latency=200ms\n1s elect ctl1\n1s crash rtr1\n1m start rtr1\nsettle 3m\n")
	o := plantest.Play(t, p, "ziti-1.1.8", quickly).CrossCheck()
	check.Equal(t, "the first illegal delete", play.Subject(o.Names, o.Report.LifeCycles.Subject), "rtr2 db")
	check.Equal(t, "the contradiction", o.Contradiction().Name(o.Names), "web on rtr1")
}
