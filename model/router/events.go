package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// A channelEvent is an event of a control channel on its way to the hosting registry, which listens to them.
type channelEvent struct {
	kind hosting.Event
	ctrl sim.NodeID
}

// postEvent hands an event to the listener without waiting for it (notifyOfChange in router/env/ctrls.go). At 804f55abb
// each event gets a goroutine of its own, so a later one may overtake it. With upstream's fix the events wait in one
// queue, and a single goroutine delivers them (router/env/ctrl_event_queue.go, 64e8910a8).
func (r *Router) postEvent(e channelEvent) {
	if r.has(fixOrdersEvents) {
		r.queuedEvents = append(r.queuedEvents, e)
		if len(r.queuedEvents) > 1 { // eventDelivered starts it when its turn has come.
			return
		}
	}
	r.startDelivery(e)
}

// startDelivery lets a goroutine deliver an event. B56 supposes that the one which reports a lost connection is slow.
func (r *Router) startDelivery(e channelEvent) {
	if e.kind == hosting.Disconnected && r.has(bugHearsDisconnectLate) {
		r.schedule(lateListener, actionLateDisconnect, e.ctrl)
		return
	}
	r.deferEvent(e)
}

func (r *Router) deferEvent(e channelEvent) {
	r.out.Defer(laneEvents, model.Msg{Kind: model.Task, Code: model.Code(e.kind), Peer: e.ctrl})
}

// eventDelivered starts the next queued event once the listener has returned. A reconnectNotice shares the lane, but
// never was in the queue.
func (r *Router) eventDelivered(code model.Code) {
	if code == reconnectNotice || len(r.queuedEvents) == 0 {
		return
	}
	r.queuedEvents = r.queuedEvents[1:]
	if len(r.queuedEvents) > 0 {
		r.startDelivery(r.queuedEvents[0])
	}
}
