package play

import "gyre/sim"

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
