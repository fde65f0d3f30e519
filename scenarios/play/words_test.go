package play_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func planOf(t *testing.T, lines string) *plan.Plan {
	t.Helper()
	return plantest.Parse(t, "# a word of the language.\n\ncluster controllers=3 routers=1\n"+lines+"\n")
}

// TestSettleWithoutLeavesNodesBroken: what is broken at a node outlasts the timeline, and the others converge beside
// it.
func TestSettleWithoutLeavesNodesBroken(t *testing.T) {
	const head = "service web on rtr1\nseed 1\n\n2m crash ctl3\n3m restart rtr1\n"
	beside := plantest.Play(t, planOf(t, head+"settle 45m without=ctl3"), "ziti-2.1.0", play.Options{})
	after := plantest.Play(t, planOf(t, head+"settle 45m"), "ziti-2.1.0", play.Options{})
	if got := play.Summary(beside, "converges"); got != "holds" || beside.Digest == after.Digest {
		t.Errorf("beside a dead controller: %s, digests %x and %x", got, beside.Digest, after.Digest)
	}
	alone := plantest.Play(t, planOf(t, head+"settle 45m without=ctl1,ctl2,ctl3"), "ziti-2.1.0", play.Options{})
	if got := play.Summary(alone, "converges"); got != "holds" {
		t.Errorf("two controllers that were never broken: %s", got)
	}
	p := planOf(t, head+"settle 45m without=ctl3")
	if text := p.String(); !strings.Contains(text, "settle 45m without=ctl3") || plantest.Parse(t, text).Broken[0] != "ctl3" {
		t.Errorf("printed as %s", text)
	}
}

// TestMixedVersionsRefuseWrites: while controllers run two versions of OpenZiti nothing can be written, even if the
// model has one release for both.
func TestMixedVersionsRefuseWrites(t *testing.T) {
	for word, skipped := range map[string]int{"1.3.1": 2, "ziti-1.1.8": 0} {
		p := planOf(t, "service web on rtr1\nseed 1\n\n2m upgrade ctl1 "+word+"\n4m host db on rtr1\n6m upgrade ctl2,ctl3 "+
			word+"\nsettle 45m")
		if o := plantest.Play(t, p, "ziti-1.1.8", play.Options{}); len(o.Skipped) != skipped {
			t.Errorf("%s: skipped %v", word, o.Skipped)
		}
	}
}

// TestListenTwice: a program that listens already is left alone, and the run says so.
func TestListenTwice(t *testing.T) {
	for steps, idle := range map[string]int{"5m listen sdk1": 1, "5m unlisten sdk1\n6m listen sdk1": 0} {
		o := plantest.Play(t, planOf(t, "sdk web via rtr1\nseed 1\n\n"+steps+"\nsettle 5m"), "ziti-2.1.0", play.Options{})
		if len(o.Idle) != idle {
			t.Errorf("%s: idle %v", steps, o.Idle)
		}
	}
}

// TestVersionOfAnSDKIsReportedAsIdle: a version line pins only controllers and routers.
func TestVersionOfAnSDKIsReportedAsIdle(t *testing.T) {
	for nodes, idle := range map[string]int{"sdk1": 1, "rtr1,sdks": 1, "rtr1": 0, "all": 0} {
		p := planOf(t, "sdk web via rtr1\nversion "+nodes+" ziti-2.1.0\nseed 1\n\nsettle 1s")
		if o := plantest.Play(t, p, "ziti-2.1.0", play.Options{}); len(o.Idle) != idle {
			t.Errorf("version %s: idle %v", nodes, o.Idle)
		}
	}
}

// TestCallDeletesUnknownTerminator: a call to a terminator that its router does not know deletes it, and the next
// terminator takes the call. A call to a service without terminators is reported in OpenZiti's words.
func TestCallDeletesUnknownTerminator(t *testing.T) {
	f, _ := scenarios.Load("hung-up")
	for more, want := range map[string]string{"": "violated", "10m call web at ctl1\n": "holds"} {
		p := plantest.Parse(t, strings.Replace(f.Text, "settle", more+"settle", 1))
		if got := play.Summary(plantest.Play(t, p, "ziti-2.1.0+B10+B18", play.Options{}), "no-orphan"); !strings.HasPrefix(got, want) {
			t.Errorf("%q: no-orphan %s, want %s", more, got, want)
		}
	}
	for lines, want := range map[string]string{
		"service web on rtr1\nseed 1\n\n5m call web at ctl1":                        "",
		"service web on rtr1\nseed 1\n\n5m retire web on rtr1\n6m call web at ctl1": "service has no terminators",
		"service web on rtr1\nseed 1\n\n5m crash rtr1\n6m call web at ctl1":         "service has no online terminators",
	} {
		o := plantest.Play(t, planOf(t, lines+"\nsettle 5m"), "ziti-2.1.0", play.Options{})
		if got := strings.Join(o.Skipped, " "); (want == "") != (got == "") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", lines, got, want)
		}
	}
}
