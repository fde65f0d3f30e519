package cause

import (
	"gyre/model"
	"gyre/sim"
)

// dropOrders remembers the last messages that have told each router to drop terminators. A router only posts such a
// drop to its event loop, which runs at the end of the instant, or earlier if another message arrives in that instant.
// That other message may be the answer to the terminator's create, but it is not the cause of the drop.
type dropOrders map[dropOrder]sim.Stamp

type dropOrder struct {
	router sim.NodeID
	why    model.Code // the reason that the router gives for the drop
}

func (x dropOrders) delivered(s sim.Stamp, kind model.Kind) {
	switch kind {
	case model.SessionRemoved:
		x[dropOrder{s.Node, model.WhySession}] = s
	case model.SDKAccess:
		x[dropOrder{s.Node, model.WhyDenied}] = s
	case model.SDKUnbind:
		x[dropOrder{s.Node, model.WhyUnbind}] = s
	case model.SDKBind:
		x[dropOrder{s.Node, model.WhyDuplicate}] = s
	}
}

// causeOf returns the step whose input has made a router drop a terminator in step s, for the given reason.
func (x dropOrders) causeOf(s sim.Stamp, why model.Code) uint64 {
	if order, ok := x[dropOrder{s.Node, why}]; ok && order.At == s.At {
		return order.Step
	}
	return s.Step
}
