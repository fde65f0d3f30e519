package clusterrecording

import (
	"strconv"

	"gyre/checker/view"
	"gyre/internal/report/recording"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

// wrongCounter counts the terminators that are missing or too many, compared with what the policies want.
type wrongCounter struct {
	track        recording.Track
	view         *view.View
	countByPlace []int // by place
	count        int
}

func newWrongCounter(cfg *model.Config) *wrongCounter {
	w := &wrongCounter{track: recording.Track{Kind: recording.Curve, About: "terminators missing or too many"},
		view: view.New(cfg)}
	w.view.Changed = w.recount
	for i := range cfg.Genesis {
		w.view.Begin(&cfg.Genesis[i])
		w.sample()
	}
	return w
}

// recount updates the number of missing or surplus terminators after a change in one place (a router's slot for a
// service). w.countByPlace keeps each place's share of the total, w.count.
func (w *wrongCounter) recount(place int32) {
	for int(place) >= len(w.countByPlace) {
		w.countByPlace = append(w.countByPlace, 0)
	}
	p := &w.view.Places[place]
	existing := len(p.Rows)
	var wrong int
	switch {
	case p.Want == ledger.Unwanted: // All are surplus.
		wrong = existing
	case p.Want == ledger.Wanted && existing == 0: // One is missing.
		wrong = 1
	default: // All but one are surplus.
		wrong = max(0, existing-1)
	}
	w.count += wrong - w.countByPlace[place]
	w.countByPlace[place] = wrong
}

// sample notes the count after an event.
func (w *wrongCounter) sample() { w.track.Set(w.view.Now, strconv.Itoa(w.count)) }
