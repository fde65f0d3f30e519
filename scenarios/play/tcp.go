package play

import (
	"gyre/internal/harness"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// These are the defaults of Linux.
const (
	keepAliveProbes   = 9                // tcp_keepalive_probes
	retransmitTimeout = 925 * sim.Second // follows from tcp_retries2
)

// connTimeouts returns the TCP timeouts of node's end of a connection with peer. Routers enable keep-alive on the
// connections that they accept (processConn in tls/listener.go of openziti/transport, 35f09a3), and have no other way
// to notice that a program is gone. Controllers and routers watch each other with heartbeats, so their timeouts are
// simulated only if a run supposes them.
func (r *runner) connTimeouts(node, peer sim.NodeID) sim.ConnTimeouts {
	p := r.plan
	routerToProgram := !p.IsController(node) && !p.IsSDK(node) && p.IsSDK(peer)
	if !routerToProgram && !r.options.Supposed.TCPTimeouts {
		return sim.ConnTimeouts{}
	}
	return sim.ConnTimeouts{Idle: (1 + keepAliveProbes) * r.config.Params.KeepAlive, Unacked: retransmitTimeout}
}

// hasLongSilence reports whether the cuts and stalls of the scenario may last as long as one of TCP's timeouts.
func (o *Outcome) hasLongSilence() bool {
	from, until := sim.Never, sim.Time(0)
	for i := range o.Plan.Steps {
		if d := &o.Plan.Steps[i]; plan.EffectsOf(d)&harness.SilencesLink != 0 {
			if d.For == 0 || d.Until != 0 {
				return true
			}
			from, until = min(from, d.At), max(until, d.At.Add(d.For))
		}
	}
	return from < until && until.Sub(from) >= min((1+keepAliveProbes)*o.params.KeepAlive, retransmitTimeout)
}
