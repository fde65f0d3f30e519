package sdk_test

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestChannelIsClosedIfNothingFollowsAProbe(t *testing.T) {
	for _, c := range []struct {
		name           string
		kind           model.ClientKind
		every          sim.Duration
		answered       bool
		probes, closed int
	}{
		{"sdk-golang", model.GoClient, 30 * sim.Second, false, 1, 1},
		{"sdk-golang, answered", model.GoClient, 30 * sim.Second, true, 1, 0},
		{"ziti-sdk-c", model.CClient, sim.Minute, false, 1, 1},
		{"ziti-sdk-jvm", model.JVMClient, sim.Minute, false, 0, 0},
	} {
		r := newRigFor(model.SDKHost{Via: []sim.NodeID{2}, Probes: true, Client: model.Client{Kind: c.kind}}, model.BugsOf())
		r.up(5)
		r.run(sim.Time(c.every + 10*sim.Second - 1))
		if c.answered {
			r.deliver(5, model.Msg{Kind: model.HeartbeatReply})
		}
		early := len(r.closed)
		r.run(sim.Time(c.every + 10*sim.Second))
		if probes := len(r.sentOf(model.Heartbeat)); probes != c.probes || early != 0 || len(r.closed) != c.closed {
			t.Errorf("%s: %d probes, and %d channels closed, %d of them early; want %d and %d", c.name, probes,
				len(r.closed), early, c.probes, c.closed)
		}
	}
}
