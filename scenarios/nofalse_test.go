package scenarios_test

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var (
	alarmCount = flag.Uint64("gyre.alarms", 0,
		"how many seeds of each kind TestNoFalseAlarm runs, from -gyre.seed on (0: a sample)")
	alarmKind = flag.String("gyre.alarms.kind", "", "run one kind of plans only: fault-free or settled")
)

// alarmFreeKind describes one kind of scenarios for TestNoFalseAlarm. Nine in ten scenarios are small.
type alarmFreeKind struct {
	name      string
	faultFree bool
}

func (k alarmFreeKind) plan(seed sim.Seed) *plan.Plan {
	c := generate.Config{Controllers: 3, Routers: 3, Services: 5}
	if seed%10 == 0 {
		c = generate.Config{}
	}
	c.FaultFree, c.OneRelease, c.Settle = k.faultFree, true, model.Ideal
	c.Busy = seed%3 == 0
	return generate.Plan(seed, c)
}

// TestNoFalseAlarm runs generated scenarios with the algorithm that is right by construction, so no property may be
// violated. The first kind of scenarios has no faults. In the second kind every fault ends before the settle phase.
// Nine in ten scenarios have up to three controllers, three routers and five services. The others are as large as
// package generate makes them. Use -gyre.alarms for more scenarios.
func TestNoFalseAlarm(t *testing.T) {
	first := parseFirstSeed(t)
	if *alarmCount == 0 {
		*alarmCount = longtest.Or[uint64](5, 300)
	}
	for _, kind := range []alarmFreeKind{{"fault-free", true}, {"settled", false}} {
		if *alarmKind != "" && *alarmKind != kind.name {
			continue
		}
		t.Run(kind.name, func(t *testing.T) {
			d, start, events := &generate.Distribution{}, time.Now(), uint64(0)
			judged := map[string]int{}
			for i := range *alarmCount {
				p := kind.plan(first + sim.Seed(i))
				d.Add(p)
				o := runExpectingNoAlarm(t, p, play.Options{Algorithm: model.IdealAlgorithm(), NoDigest: true})
				events += o.Events
				for _, name := range o.Report.Judged() {
					judged[name]++
				}
				if (i+1)%5000 == 0 {
					t.Logf("%d seeds, %d events, %s", i+1, events, time.Since(start).Round(time.Second))
				}
			}
			t.Logf("%d seeds, %d events, %s\n%s", *alarmCount, events, time.Since(start).Round(time.Millisecond), d)
			for _, p := range checker.Properties() {
				t.Logf("%-16s had something to judge in %d", p.Name, judged[p.Name])
				isOutOfReach := p.Name == "valid-delete"
				if judged[p.Name] == 0 && !isOutOfReach && *alarmCount >= 100 {
					t.Errorf("%s: never had anything to judge", p.Name)
				}
			}
		})
	}
}

// runExpectingNoAlarm runs a scenario and reports an error if there is any alarm.
func runExpectingNoAlarm(t *testing.T, p *plan.Plan, options play.Options) *play.Outcome {
	t.Helper()
	o, err := play.Run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	for _, what := range alarms(o) {
		t.Errorf("seed %s: %s\nrepeat: gyre run FILE --algorithm ideal, with\n%s", p.Seed, what, p)
	}
	return o
}

// alarms lists everything that an outcome complains about.
func alarms(o *play.Outcome) []string {
	var list []string
	if o.Fault != nil {
		list = append(list, "fault: "+o.Fault.Text)
	}
	if o.Limit != nil {
		list = append(list, "limit: "+o.Limit.Error())
	}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated || v.Status == verdict.Unknown {
			list = append(list, fmt.Sprintf("%s: %s %s: %s", v.Property, v.Status, v.Rung, v.Text))
		}
	}
	return list
}

// TestUnconnectedRouterIsNoViolation: a router that nobody tells of a controller hosts nothing, and no algorithm is to
// blame for that.
func TestUnconnectedRouterIsNoViolation(t *testing.T) {
	p, err := plan.Parse("alone", "# alone: nobody connects the router.\n\ncluster controllers=1 routers=1\n"+
		"service web on rtr1\nseed 1\nconnect manual\n\nsettle 30m\n")
	if err != nil {
		t.Fatal(err)
	}
	runExpectingNoAlarm(t, p, play.Options{Algorithm: model.IdealAlgorithm(), NoDigest: true})
}

// TestIdealCatchesUp runs the scenarios in which campaigns have found a mistake of the algorithm ideal, or a false
// alarm.
func TestIdealCatchesUp(t *testing.T) {
	for name, text := range map[string]string{
		"lost change": "cluster controllers=1 routers=1\nservices 10 on rtr1\nseed 1\n\n0s retire services on rtr1\n" +
			"1s stall rtr1<->ctl1\n1s host services on rtr1\n11s settle 2m\n",
		"source left": "cluster controllers=2 routers=1\nseed 13419\n\n0s leave ctl2\n0s host web on rtr1\n2m settle 1s\n",
		"denied": "cluster controllers=1 routers=1\nservice web on rtr1\nseed 5\n\n0s watch web every=100ms until=10s\n" +
			"5s deny web on rtr1\nsettle 1m\n",
		"never a leader": "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n\n0s crash ctl1\n" +
			"5s restart rtr1 down=5s\n1m45s settle 15m\n",
		"one worker": "cluster controllers=2 routers=1\nservices 10 on rtr1\nseed 1\nset latency=400ms\n" +
			"set forward-workers=1\n\n0s disconnect rtr1->ctl1\n10s crash rtr1\nsettle 15m\n",
		"told of nobody": "cluster controllers=2 routers=1\nseed 1\nconnect manual\n\n0s connect rtr1->ctl2\n" +
			"0s host web on rtr1\n1s disconnect rtr1->ctl2\n1s crash rtr1\nsettle 10m\n",
		"only one that left": "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n\n0s disconnect rtr1->ctl1\n" +
			"0s leave ctl2\nsettle 10m\n",
		"old state": "cluster controllers=2 routers=1\nseed 1\n\n0s lag ctl2 by=2m\n0s host web on rtr1\n" +
			"10s restart ctl1\n5m50s settle 1s\n",
		"end of a lag": "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1326\n\n5s disconnect rtr1->leader\n" +
			"5s lag ctl1 by=50s for=15m1s\n5s restart rtr1 down=16s\nsettle 30m\n",
	} {
		p, err := plan.Parse(name, "# story: as it was found.\n\n"+text)
		if err != nil {
			t.Fatal(err)
		}
		runExpectingNoAlarm(t, p, play.Options{Algorithm: model.IdealAlgorithm(), NoDigest: true})
	}
}
