package explanation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"gyre/internal/explain"
	"gyre/model"
	"gyre/sim"
)

// A channelLog is the part of an eventLog that explains why a router has no control channel.
type channelLog struct {
	connected map[place]bool // for each channel that a router has dialled, and has not been told to forget
	crashed   map[sim.NodeID]bool
}

func newChannelLog() channelLog {
	return channelLog{connected: map[place]bool{}, crashed: map[sim.NodeID]bool{}}
}

func (l *eventLog) channelInput(s sim.Stamp, in *sim.Input[model.Msg]) {
	ch := place{router: s.Node, ctrl: in.From}
	switch _, isChannel := l.connected[ch]; {
	case in.Kind == sim.Command && in.Msg.Kind == model.OpDisconnect:
		delete(l.connected, place{router: s.Node, ctrl: in.Msg.Peer})
	case in.Kind == sim.DialFailed && isChannel:
		l.add(s.At, s.Node, ch, explain.Event, "fails to reach "+l.node(ch.ctrl))
	}
}

func (l *eventLog) channelEffect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	ch := place{router: s.Node, ctrl: m.Peer}
	switch _, isChannel := l.connected[ch]; {
	case e.Kind == sim.Dial && m.Kind == model.OpConnect:
		l.connected[ch] = false
		l.add(s.At, s.Node, ch, explain.Event, "dials "+l.node(ch.ctrl))
	case m.Kind == model.NoteChannel && m.Flags&model.On != 0:
		l.connected[ch] = true
		l.add(s.At, s.Node, ch, explain.Event, "has a channel to "+l.node(ch.ctrl))
	case m.Kind == model.NoteChannel && isChannel:
		l.connected[ch] = false
		l.add(s.At, s.Node, ch, explain.Event, "loses its channel to "+l.node(ch.ctrl))
	}
}

// missingChannel returns the events of the first channel that a running router lacks to a running member of the
// cluster.
func (l *eventLog) missingChannel() (summary string, events []event) {
	byNodes := func(a, b place) int { return cmp.Or(cmp.Compare(a.router, b.router), cmp.Compare(a.ctrl, b.ctrl)) }
	for _, ch := range slices.SortedFunc(maps.Keys(l.connected), byNodes) {
		isMember := l.members == nil || slices.Contains(l.members, ch.ctrl)
		if !l.connected[ch] && isMember && !l.crashed[ch.router] && !l.crashed[ch.ctrl] {
			return fmt.Sprintf("What happened to the channel from %s to %s", l.node(ch.router), l.node(ch.ctrl)),
				l.byPlace[ch]
		}
	}
	return "", nil
}
