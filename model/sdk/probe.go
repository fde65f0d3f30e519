package sdk

import (
	"gyre/model"
	"gyre/sim"
)

// An SDK measures the latency of each channel, and closes one over which nothing has come since it asked
// (LatencyCheckInterval in ziti/ziti.go, LATENCY_INTERVAL in library/channel.c). ziti-sdk-jvm asks every minute, and
// waits for the answer for ever (S82).
const (
	probeEveryGo = 30 * sim.Second
	probeEveryC  = 1 * sim.Minute
	probeWait    = 10 * sim.Second
)

// sendProbes sends a latency probe over every open channel, and arms the timers for its timeout and for the next
// round. It does nothing where the scenario needs no probes, or where they have no effect.
func (h *Host) sendProbes() {
	if !h.config.Probes || h.config.Client.Kind == model.JVMClient && !h.has(fixProbeTimesOut) {
		return
	}
	for i := range h.routers {
		if r := &h.routers[i]; r.connected() {
			r.probeUnanswered = true
			h.out.Send(r.conn, model.Msg{Kind: model.Heartbeat})
		}
	}
	every := probeEveryGo
	if h.config.Client.Kind == model.CClient || h.config.Client.Kind == model.JVMClient {
		every = probeEveryC
	}
	h.out.Arm(timerProbeTimeout, probeWait)
	h.out.Arm(timerProbe, every)
}

// closeSilent closes the channels whose routers have not answered.
func (h *Host) closeSilent() {
	for i := range h.routers {
		r := &h.routers[i]
		mayBeSlow := r.roundTrip > 0 && h.now.Sub(r.heardAt) <= r.roundTrip+probeEveryC+probeWait
		if r.probeUnanswered && !mayBeSlow && (h.config.Client.Kind != model.JVMClient || h.applies(fixProbeTimesOut)) {
			h.closeChannel(r)
			r.failedDials++
		}
	}
	h.makeMoreListeners()
}

// measureRoundTrip fixes S85. It is called when a dial has succeeded, which shows how long a probe's answer will take.
func (h *Host) measureRoundTrip(r *router) {
	r.heardAt, r.roundTrip = h.now, 0
	if took := h.now.Sub(r.dialedAt); took > probeWait/2 && h.applies(fixWaitForSlowLink) {
		r.roundTrip = took
	}
}
