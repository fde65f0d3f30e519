package play_test

import (
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A lastRun is a play.Runner that keeps the options of its last run.
type lastRun struct{ play.Options }

func (r *lastRun) Run(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	r.Options = o
	return play.Run(p, o)
}

func TestSupposedTCPTimeoutsAreLeftOutOnlyIfNoneCanExpire(t *testing.T) {
	for lines, mayExpire := range map[string]bool{
		"1m cut rtr1<->ctl1 for=149s":                            false,
		"1m cut rtr1<->ctl1 for=150s":                            true,
		"1m cut rtr1<->ctl1 for=2m\n2m stall rtr1<->ctl1 for=2m": true,
		"1m cut rtr1<->ctl1\n5m heal":                            true,
		"1m half-open rtr1->ctl1":                                true,
		"set latency=1s\n1500ms cut rtr1<->ctl1 for=10s":         true, // during the handshake
	} {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice web on rtr1\n"+lines+"\nsettle 20m\n")
		timeouts, last := play.Supposed{TCPTimeouts: true}, &lastRun{}
		o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
		o.Trials = last
		if _, err := o.Supposing(timeouts); err != nil || last.Supposed.TCPTimeouts != mayExpire {
			t.Errorf("%s: run with timeouts: %t, error: %v", lines, last.Supposed.TCPTimeouts, err)
		}
		if !mayExpire && plantest.Play(t, p, "ziti-2.1.0", play.Options{Supposed: timeouts}).Digest != o.Digest {
			t.Errorf("%s: the timeouts change the run", lines)
		}
	}
}
