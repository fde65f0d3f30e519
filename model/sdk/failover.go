package sdk

import (
	"gyre/model"
	"gyre/sim"
)

// This file has the fault HangsWithoutControllers. If its controller refuses the connection, sdk-golang tries all the
// others at once. It takes them from a channel that is never closed, so if they fail too, the calling goroutine blocks
// for ever (TryTransportForF in edge-apis/pool.go, before 7f9d028). A timeout of the first controller does not start
// that loop. Two goroutines of ziti/ziti.go make requests: listenerManager.run, which also binds, and runRefreshes,
// which renews the login and polls the services.

// failover is the state of a client with that fault.
type failover struct {
	failed        int      // controllers that have failed the current request
	polledAt      sim.Time // when runRefreshes last polled the services, or lost its connection
	refresherHung bool     // runRefreshes is blocked
}

// mayHang reports whether the client has the fault and knows several controllers, which it learns at its first login.
func (h *Host) mayHang() bool {
	return len(h.api.ctrls) > 1 && h.api.firstLoginAt != 0 && h.has(model.HangsWithoutControllers)
}

// nextServicePoll returns when runRefreshes polls the services. A poll is simulated only where it can hang, which it
// cannot while a controller is connected.
func (h *Host) nextServicePoll() sim.Time {
	if h.api.conn != 0 || h.api.refresherHung || !h.mayHang() {
		return sim.Never
	}
	return nextTickAfter(h.api.firstLoginAt, goServicePoll, h.api.polledAt)
}

// failOver handles a failed request by dialing the next controller, or by hanging if none is left. refused says that
// the request has not timed out. It returns false if the failure is an ordinary one.
func (h *Host) failOver(refused bool) bool {
	state := &h.api
	if !h.mayHang() || !refused && state.failed == 0 {
		return false
	}
	state.failed++
	if state.failed < len(state.ctrls) {
		state.inflight = true
		h.dialOrSend()
		return true
	}
	switch l := h.listenerOf(state.listenerID); {
	case state.requestKind == model.AskLogin: // It holds authAttemptLock, which every other login needs.
		state.hung = true
	case state.requestKind != model.AskSession:
		state.refresherHung = true
	case l == nil: // The listener was closed meanwhile.
	case h.config.Client.Tunneler && h.isFullyBound(l): // This request stands for a tunneler's poll of its services.
		state.refresherHung, l.refreshAt = true, h.now.Add(refreshIdle)
	default:
		l.hung = true
	}
	return true
}

// isFullyBound reports whether a listener is bound at each router that the program has chosen.
func (h *Host) isFullyBound(l *listener) bool {
	for i := range h.routers {
		if r := &h.routers[i]; r.chosen && !h.isBound(l, r.node) {
			return false
		}
	}
	return true
}

// canon writes nothing until the fault acts, so that the hashes of other runs do not depend on it.
func (f *failover) canon(c *sim.Canon) {
	if f.failed > 0 || f.refresherHung {
		c.Int("failed", int64(f.failed))
		c.Flag("refresher hung", f.refresherHung)
	}
}
