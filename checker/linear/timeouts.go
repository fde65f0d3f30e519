package linear

import (
	"gyre/model"
	"gyre/sim"
)

// longWait is how long a program must have waited for a terminator before it may give up, as the Go SDK does.
const longWait = sim.Minute

// timeouts finds the binds that programs give up because of a fault that lasts, such as a stalled link. Each of them is
// a cause: the program cannot know of its terminator, so one fault can have it deleted every minute.
type timeouts struct {
	hasFault    func() bool // nil if that is not known
	unconfirmed map[bind]*wait
	givenUp     map[bind]model.ServiceID // until the router hears of it
}

// A bind identifies a program's request for a terminator.
type bind struct {
	conn sim.ConnID
	id   uint64
}

// A wait is that of a program for the confirmation of a bind.
type wait struct {
	service      model.ServiceID
	since        sim.Time
	beganInFault bool
	// inTransit says that the network has the bind or its confirmation. A link can hold them long after its repair.
	inTransit bool
}

// WatchFaults gives the judge a function that reports whether a fault is in force. Without one, only a message
// that is still in the network explains why a program gives up.
func (j *Judge) WatchFaults(inForce func() bool) { j.timeouts.hasFault = inForce }

// sent handles the sending of a bind, of its confirmation, or of an unbind.
func (t *timeouts) sent(now sim.Time, conn sim.ConnID, m *model.Msg) {
	b, hasFault := bind{conn, m.Req}, t.hasFault != nil && t.hasFault()
	switch w := t.unconfirmed[b]; {
	case m.Kind == model.SDKBind:
		t.unconfirmed[b] = &wait{service: m.Service, since: now, beganInFault: hasFault, inTransit: true}
	case w == nil:
	case m.Kind == model.SDKBindSuccess:
		w.inTransit = true
	default:
		delete(t.unconfirmed, b)
		if now.Sub(w.since) >= longWait && (w.beganInFault || hasFault || w.inTransit) {
			t.givenUp[b] = w.service
		}
	}
}

// bindMessageArrived handles a message between a program and a router, and ignores all others.
func (j *Judge) bindMessageArrived(node sim.NodeID, in *sim.Input[model.Msg]) {
	t, b := &j.timeouts, bind{in.Conn, in.Msg.Req}
	switch in.Msg.Kind {
	case model.SDKBind:
		if w := t.unconfirmed[b]; w != nil {
			w.inTransit = false
		}
		j.bindArrived(in.From, node, in.Msg.Service)
	case model.SDKBindSuccess, model.SDKClosed:
		delete(t.unconfirmed, b)
	case model.SDKUnbind:
		if service, ok := t.givenUp[b]; ok {
			delete(t.givenUp, b)
			j.addCause(service, Mark{Name: "a timeout of", Node: in.From})
		}
	default:
	}
}
