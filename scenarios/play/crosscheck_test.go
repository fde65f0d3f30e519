package play_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/play"
	"gyre/sim"
)

const watchedSpin = `# A client watches the spin.
cluster controllers=2 routers=1
service web on rtr1
seed 3
link ctl2<->rtr1 latency=30ms
1s elect ctl1
2s watch web every=70ms until=20s
settle 30s
`

func TestCrossCheckConfirmsTheSpinWithOrWithoutARecording(t *testing.T) {
	for _, record := range []bool{false, true} {
		o := plantest.Play(t, plantest.Parse(t, watchedSpin), "ziti-1.0.0", play.Options{Record: record}).CrossCheck()
		if o.Porcupine != linear.Illegal || o.Fault != nil {
			t.Errorf("recorded %v: the ruling is %v, the fault %v", record, o.Porcupine, o.Fault)
		}
	}
}

func TestCrossCheckTurnsAFalseAlarmIntoAFault(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, watchedSpin), "reference", play.Options{})
	if o.CrossCheck() != o {
		t.Fatal("a run without a violation or a recording was changed")
	}
	i := slices.IndexFunc(o.Report.Verdicts, func(v verdict.Verdict) bool { return v.Property == play.Linearizable })
	o.Report.Verdicts[i].Status, o.Report.Verdicts[i].Subject.Service = verdict.Violated, 1
	if fault := o.CrossCheck().Fault; fault == nil || !strings.Contains(fault.Text, "porcupine") {
		t.Errorf("the fault is %v", fault)
	}
}

func TestConfirmIsUndecidedWithoutBudget(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, watchedSpin), "ziti-1.0.0", play.Options{Record: true})
	if got := o.Recorder.Confirm(linear.About{Service: 1}, 1); got != linear.Undecided {
		t.Errorf("the ruling is %v", got)
	}
}

// In this scenario the operator deletes a terminator that ziti-1.0.0 never creates again. Every answer agrees with the
// log, so only the deadline makes the history illegal.
func TestCrossCheckConfirmsAMissedDeadline(t *testing.T) {
	p := plantest.Parse(t, "# deleted\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n"+
		"5m delete web on rtr1\n5m watch web every=1m until=2h\n6m settle 2h\n")
	o := plantest.Play(t, p, "ziti-1.0.0", play.Options{}).CrossCheck()
	if why := o.Why(play.Linearizable); !strings.Contains(why, "still lists 0") || o.Porcupine != linear.Illegal {
		t.Errorf("the ruling is %v on: %s", o.Porcupine, why)
	}
}

func TestPorcupineConfirmsViolationsInGeneratedScenarios(t *testing.T) {
	longtest.BeforeMerge(t, "it runs 60 generated scenarios")
	rulings := map[linear.Ruling]int{}
	for seed := range sim.Seed(60) {
		p := generate.Plan(seed, generate.Config{})
		if p.Plays(plantest.Algorithm(t, "ziti-1.1.8")) != nil {
			continue
		}
		o := plantest.Play(t, p, "ziti-1.1.8", play.Options{Record: true, NoDigest: true, Lean: true, Hush: true}).CrossCheck()
		if o.Fault != nil {
			t.Errorf("seed %v: %v", seed, o.Fault)
		}
		rulings[o.Porcupine]++
	}
	t.Logf("%d confirmed, %d undecided", rulings[linear.Illegal], rulings[linear.Undecided])
	if rulings[linear.Illegal] == 0 {
		t.Error("no scenario had a violation to confirm")
	}
}

func TestCrossCheckConfirmsAPass(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, watchedSpin), "reference", play.Options{Record: true}).CrossCheck()
	if o.Porcupine != linear.Legal || o.Fault != nil || o.Contradiction() != nil {
		t.Errorf("the ruling is %v, the fault %v", o.Porcupine, o.Fault)
	}
	if _, ruling := o.Recorder.Verify(1); ruling != linear.Undecided {
		t.Errorf("without enough steps, the ruling is %v", ruling)
	}
	o.Recorder.Histories()[0].Cut = true
	if ruling := o.CrossCheck().Porcupine; ruling != linear.Undecided {
		t.Errorf("with an incomplete history, the ruling is %v", ruling)
	}
}

func TestCrossCheckTurnsAFalsePassIntoAFault(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, watchedSpin), "ziti-1.0.0", play.Options{Record: true})
	i := slices.IndexFunc(o.Report.Verdicts, func(v verdict.Verdict) bool { return v.Property == play.Linearizable })
	o.Report.Verdicts[i].Status = verdict.Holds
	if fault := o.CrossCheck().Fault; fault == nil || !strings.Contains(fault.Text, "is not linearizable") {
		t.Errorf("the fault is %v", fault)
	}
}

func TestContradictionHasOnlyTheOperationsThatMatter(t *testing.T) {
	staleYes, _ := scenarios.AtPath("scenarios/suspects/S12-stale-yes.txt")
	for _, c := range []struct{ scenario, algorithm, want string }{
		{watchedSpin, "ziti-1.0.0", "bind rtr1; create rtr1#1; delete rtr1#1; create rtr1#1; delete rtr1#1"},
		{unwatchedSpin, "ziti-1.0.0", "bind rtr1; create rtr1#1; delete rtr1#1; create rtr1#1; delete rtr1#1"},
		{staleYes, "ziti-2.1.0", "remove: ok (change 2 of the row); create: ok (wrote nothing)"},
	} {
		o := plantest.Play(t, plantest.Parse(t, c.scenario), c.algorithm, play.Options{Record: true, Lean: true}).CrossCheck()
		h := o.Contradiction()
		var operations []string
		for i := range h.Ops {
			_, text := h.Describe(i, o.Names)
			operations = append(operations, text)
		}
		check.Equal(t, "operations", strings.Join(operations, "; "), c.want)
		check.Equal(t, "ruling", h.Check(linear.Ordered, linear.Steps), linear.Illegal)
		h.Ops = h.Ops[:len(h.Ops)-1]
		check.Equal(t, "ruling without the last", h.Check(linear.Ordered, linear.Steps), linear.Legal)
	}
}

// BenchmarkCrossCheck reports how much longer a campaign's run takes if porcupine checks it.
func BenchmarkCrossCheck(b *testing.B) {
	took, seed := map[bool]time.Duration{}, sim.Seed(0)
	for b.Loop() {
		seed++
		p := generate.Plan(seed, generate.Config{OneRelease: true})
		for _, record := range []bool{seed%2 == 0, seed%2 != 0} {
			start := time.Now()
			o := plantest.Play(b, p, "ziti-2.1.0", play.Options{Record: record, NoDigest: true, Lean: true, Hush: true})
			if !o.Breaks(play.Linearizable) {
				o.CrossCheck()
			}
			took[record] += time.Since(start)
		}
	}
	b.ReportMetric(took[true].Seconds()/took[false].Seconds(), "checked/unchecked")
}
