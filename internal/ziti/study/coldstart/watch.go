package coldstart

import (
	"gyre/checker/view"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A startWatch observes a replay until a client can first reach a service.
type startWatch struct {
	view    *view.View
	service model.ServiceID

	wanted              bool     // somebody should host the service from the start
	reachedAt           sim.Time // sim.Never while no client could reach it
	failedWithoutLeader bool     // a controller has refused its create for good, because it had no leader
	leaderlessStep      uint64   // the newest step in which a create of the service found no leader
}

// watchStart replays a run until a client reaches the service, but not beyond the time until.
func watchStart(o *play.Outcome, service model.ServiceID, until sim.Time) *startWatch {
	w := &startWatch{service: service, reachedAt: sim.Never}
	play.Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		w.view = view.New(cfg)
		w.view.Changed = w.placeChanged
		for i := range cfg.Genesis {
			e := &cfg.Genesis[i]
			w.view.Begin(e)
			w.wanted = w.wanted || e.Verb == model.Bind && e.Service == service
		}
		return w
	}, func() bool { return !w.wanted || w.reachedAt != sim.Never || w.view.Now > until })
	return w
}

// Input implements sim.Observer.
func (w *startWatch) Input(s sim.Stamp, in *sim.Input[model.Msg]) { w.view.Input(s, in) }

// Event implements sim.Observer.
func (w *startWatch) Event(at sim.Time, e sim.Outside) { w.view.Event(at, e) }

// Effect implements sim.Observer.
func (w *startWatch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	w.view.Effect(s, e)
	switch m := &e.Msg; {
	case m.Kind == model.NoteWhy && m.Service == w.service && m.Code == model.Leaderless:
		w.leaderlessStep = s.Step
	case m.Kind == model.CreateReply && m.Code == model.Failed && s.Step == w.leaderlessStep:
		w.failedWithoutLeader = true
	}
}

// placeChanged notes when the service first has a terminator that its router hosts.
func (w *startWatch) placeChanged(i int32) {
	if p := &w.view.Places[i]; p.Service == w.service && p.Hosted > 0 {
		w.reachedAt = min(w.reachedAt, w.view.Now)
	}
}
