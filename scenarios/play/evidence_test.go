package play_test

import (
	"os"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The router deletes its terminator at each renewal of its subscription. No create causes that, so only a delete after
// the end of all reactions proves the spin.
func TestChurnAtTheEndOfAShortRunIsNotKnownToHold(t *testing.T) {
	for settle, want := range map[string]verdict.Status{"25m": verdict.Unknown, "3h": verdict.Violated} {
		p := plantest.Parse(t, "# churn.\n\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n\nsettle "+settle+"\n")
		o := plantest.Play(t, p, "ziti-2.1.0+B05+B06", play.Options{Lean: true, NoDigest: true})
		if v := o.Report.Verdict("no-spin"); v.Status != want {
			t.Errorf("settle %s: %s (%s), want %s", settle, v.Status, v.Text, want)
		}
	}
}

// ctl2 is thirty seconds behind when the router repeats a create there. It forwards the create, the leader answers that
// the row exists, and ctl2 passes that on.
func TestCreateThatTheLogConfirmsIsNoStaleRead(t *testing.T) {
	p := plantest.Parse(t, `# a duplicate create at a follower that lags.

cluster controllers=3 routers=1
service web on rtr1
seed 4

0s       disconnect rtr1->ctl3
1s       elect ctl1
31s      toggle web on rtr1 every=580ms until=37s380ms
35s700ms crash leader
36s700ms start ctl1
36s790ms elect ctl1
40s90ms  crash leader
47s90ms  lag ctl2 by=30s
47s90ms  delete web on rtr1
47s90ms  break rtr1<->ctl2
52s390ms cut ctl2->rtr1
54s590ms crash leader
56s50ms  heal ctl2->rtr1
57s50ms  start controllers
1m27s50ms settle 1s
`)
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{Lean: true, NoDigest: true})
	if v := o.Report.Verdict("session-reads"); v.Status != verdict.Holds {
		t.Errorf("%s: %s", v.Status, v.Text)
	}
}

// The router takes its policies from a controller that has left the cluster, in some of these seeds.
func TestChannelToANonMemberExcusesAnOutageOnlyWhileItLasts(t *testing.T) {
	const start = "# a controller that has left.\n\ncluster controllers=2 routers=1\nservices 2 on rtr1\nseed 3\n\n" +
		"6m22s leave ctl1\n6m24s disconnect rtr1->ctl1\n7m24s connect rtr1->ctl1\n"
	const deletion = "9m delete svc1 on rtr1\n12m settle 1s\n" // the release does not create it again (S03)
	for _, c := range []struct {
		steps string
		want  verdict.Status
	}{
		{"10m8s toggle svc2 on rtr1 every=2s until=10m30s\n12m8s settle 1s\n", verdict.Unknown},
		{"8m disconnect rtr1->ctl1\n" + deletion, verdict.Violated},
		{"8m join ctl1\n" + deletion, verdict.Violated},
	} {
		plantest.FindSeed(t, plantest.Parse(t, start+c.steps), func(p *plan.Plan) bool {
			o := plantest.Play(t, p, "ziti-2.1.0", play.Options{Lean: true, NoDigest: true})
			v := o.Report.Verdict("reachable")
			if v.Status != c.want && (v.Status != verdict.Holds || c.want != verdict.Unknown) {
				t.Fatalf("%s (%s), want %s:\n%s", v.Status, v.Text, c.want, p)
			}
			return v.Status == c.want
		})
	}
}

// Three of five voters die before ctl2 has the last entry.
func TestLagWithoutAQuorumIsNoViolation(t *testing.T) {
	p := plantest.Parse(t, `# the quorum is lost for good.

cluster controllers=5 routers=1

1s       elect ctl1
30s      cut ctl2<->controllers for=10s
31s      host web on rtr1
35s      crash ctl1,ctl3,ctl4
settle 20m without=ctl1,ctl3,ctl4
`)
	o := plantest.Play(t, p, "reference", play.Options{Lean: true, NoDigest: true})
	if v := o.Report.Verdict("replicated"); v.Status != verdict.Unknown {
		t.Errorf("%s: %s", v.Status, v.Text)
	}
}

// The router drops its subscription for one that finds the send queue full. It ignores the updates that still come.
func TestUpdatesOfADroppedSubscriptionAreNoReads(t *testing.T) {
	p := plantest.Parse(t, `# a subscription that cannot be sent.

cluster controllers=3 routers=2
services 15 on rtr2 terminators=3
seed 5113413
set latency=400ms
set jitter=400ms
link ctl1<->routers latency=140ms jitter=14ms
link ctl2<->routers latency=5ms jitter=500us
link ctl3<->routers latency=5ms jitter=500us

17s      toggle svc7 on rtr2 every=5s until=1m7s
29s970ms toggle svc2 on rtr2 every=20s until=55s770ms
29s970ms toggle svc4 on rtr2 every=20s until=55s770ms
29s970ms toggle svc3 on routers every=20s until=55s770ms
32s970ms toggle svc13 on rtr2 every=8s600ms until=1m15s970ms
38s270ms pause rtr2
1m8s270ms crash leader
1m18s270ms settle 1s
`)
	o := plantest.Play(t, p, "reference", play.Options{Lean: true, NoDigest: true})
	if v := o.Report.Verdict("session-reads"); v.Status != verdict.Holds {
		t.Errorf("%s: %s", v.Status, v.Text)
	}
}

// ctl1 refuses the leader's connections until it notices that the old one is dead, and the router takes its policies
// from there. The minute that the router has for new2 begins only then.
func TestHalfOpenConnectionOfControllersIsAFaultUntilItIsReplaced(t *testing.T) {
	p := plantest.Parse(t, `# a follower with a half-open connection to the leader.

cluster controllers=4 routers=1
services 2 on routers
seed 8039190
connect manual

0s connect routers->ctl1
10s connect routers->ctl2
1m59s454ms cut ctl1 | ctl2,ctl3,ctl4
2m1s454ms heal
4m15s100ms cut ctl1,rtr1 | ctl2,ctl3,ctl4
4m15s405ms bind new2 on rtr1
4m16s28ms half-open ctl4->ctl1
4m18s405ms allow new2 on rtr1
4m25s100ms heal ctl1,rtr1 | ctl2,ctl3,ctl4
settle 5m
`)
	o := plantest.Play(t, p, "reference", play.Options{Lean: true, NoDigest: true})
	if v := o.Report.Verdict("reachable"); v.Status != verdict.Holds {
		t.Errorf("%s: %s", v.Status, v.Text)
	}
}

// Each terminator is closed while its create is under way, and is deleted when the answer comes. The operator's changes
// have long taken effect at the leader, so no outside event lies between the create and the delete.
func TestRouterThatLearnsLateOfPoliciesDoesNotSpin(t *testing.T) {
	text, err := os.ReadFile("testdata/late-policies.txt")
	if err != nil {
		t.Fatal(err)
	}
	o := plantest.Play(t, plantest.Parse(t, string(text)), "ziti-2.1.0", play.Options{Lean: true, NoDigest: true})
	if v := o.Report.Verdict("no-spin"); v.Status == verdict.Violated || o.Report.Deletes < 20 {
		t.Errorf("%s after %d deletes: %s", v.Status, o.Report.Deletes, v.Text)
	}
}
