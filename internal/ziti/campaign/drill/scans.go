package drill

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// scans observes the periodic scans of the routers. A scan queues the remove of each closed terminator once more, even
// if the first is still under way (S20). It shows as a timer that expires and is at once armed for another period.
type scans struct {
	last     map[sim.NodeID]sim.Time
	closedAt map[model.TermID]sim.Time // when a router began to delete the terminator

	now     sim.Time
	expired []nodeTimer // at now
}

const scanPeriod = sim.Minute // No drill changes that setting.

type nodeTimer struct {
	node  sim.NodeID
	timer sim.TimerID
}

func newScans() scans {
	return scans{last: map[sim.NodeID]sim.Time{}, closedAt: map[model.TermID]sim.Time{}}
}

func (s *scans) input(stamp sim.Stamp, in *sim.Input[model.Msg]) {
	if stamp.At != s.now {
		s.now, s.expired = stamp.At, s.expired[:0]
	}
	if in.Kind == sim.Expire {
		s.expired = append(s.expired, nodeTimer{stamp.Node, in.Timer})
	}
}

func (s *scans) effect(stamp sim.Stamp, e *sim.Effect[model.Msg]) {
	switch {
	case e.Kind == sim.Arm && e.After == scanPeriod && slices.Contains(s.expired, nodeTimer{stamp.Node, e.Timer}):
		s.last[stamp.Node] = stamp.At
	case e.Kind == sim.Note && e.Msg.Kind == model.NoteState && e.Msg.State == model.Deleting:
		s.closedAt[e.Msg.Term] = stamp.At
	}
}
