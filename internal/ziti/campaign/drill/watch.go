package drill

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// A watch observes in a run what the checker's report does not tell.
type watch struct {
	calmFrom sim.Time // from then on no request needs to be repeated

	lastWork sim.Time // of the last message that a cluster at rest does not send
	lastKind model.Kind
	lastNode sim.NodeID
	asked    map[model.TermID]model.Kind // the latest request since calmFrom
	repeated sim.Time                    // when one was repeated; 0 if none was
	calls    []call
	reached  [stages]sim.Time // when the work of each stage of a recovery was last done

	connected map[channel]bool
	forgotten map[channel]bool // by order of the operator
}

type channel struct{ router, ctrl sim.NodeID }

type call struct {
	op     sim.OpID
	at     sim.Time
	result model.Code
}

// Restart implements play.Restarter.
func (w *watch) Restart() {
	*w = watch{
		calmFrom: w.calmFrom, asked: map[model.TermID]model.Kind{},
		connected: map[channel]bool{}, forgotten: map[channel]bool{},
	}
}

func (w *watch) Event(sim.Time, sim.Outside) {}

func (w *watch) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Kind != sim.Command {
		return
	}
	switch in.Msg.Kind {
	case model.OpCall:
		w.calls = append(w.calls, call{op: in.Op, at: s.At})
	case model.OpDisconnect, model.OpConnect:
		w.forgotten[channel{s.Node, in.Msg.Peer}] = in.Msg.Kind == model.OpDisconnect
	}
}

func (w *watch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if e.Kind == sim.Reply {
		if i := slices.IndexFunc(w.calls, func(c call) bool { return c.op == e.Op }); i >= 0 {
			w.calls[i].result = m.Code
		}
	}
	if e.Kind != sim.Send && e.Kind != sim.Note {
		return
	}
	switch m.Kind {
	case model.NoteChannel:
		w.connected[channel{s.Node, m.Peer}] = m.Flags&model.On != 0
		w.reached[connected] = s.At
	case model.CreateRequest, model.RemoveRequest:
		w.noteRequest(s.At, m)
	case model.SDKBind:
		w.reached[bound] = s.At
	case model.NoteLeader:
		w.reached[elected] = s.At
	case model.ValidateRequest, model.SDKInspect:
	default:
		return
	}
	w.lastWork, w.lastKind, w.lastNode = s.At, m.Kind, s.Node
}

// describeLastWork says what was done at lastWork, and by whom.
func (w *watch) describeLastWork(names *model.Names) string {
	what := " sent a " + w.lastKind.String()
	switch w.lastKind {
	case model.NoteChannel:
		what = " opened or closed a control channel"
	case model.NoteLeader:
		what = " gained or lost the leadership"
	default:
	}
	return names.Nodes[w.lastNode] + what
}

func (w *watch) noteRequest(at sim.Time, m *model.Msg) {
	if at < w.calmFrom {
		return
	}
	ids := []model.TermID{m.Term}
	if batch, ok := m.Body.(*model.TermList); ok {
		ids = batch.Terms
	}
	for _, id := range ids {
		// The end of a channel removes a program's terminator once more, if its unbind has not been answered yet.
		if w.asked[id] == m.Kind && (m.Kind == model.CreateRequest || !id.SDK()) {
			w.repeated = at
		}
		w.asked[id] = m.Kind
	}
}
