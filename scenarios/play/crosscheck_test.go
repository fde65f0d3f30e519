package play_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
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
		t.Fatal("a run without a violation was changed")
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
	if why := o.Why(play.Linearizable); !strings.Contains(why, "is still 0") || o.Porcupine != linear.Illegal {
		t.Errorf("the ruling is %v on: %s", o.Porcupine, why)
	}
}

func TestPorcupineConfirmsViolationsInGeneratedScenarios(t *testing.T) {
	longtest.AtNight(t, "it runs 60 generated scenarios")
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
