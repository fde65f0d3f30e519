package clusterrecording

import (
	"strconv"

	"gyre/checker/ledger"
	"gyre/checker/view"
	"gyre/internal/report/recording"
	"gyre/model"
)

// wrong counts the terminators that are missing or too many, compared with what the policies want.
type wrong struct {
	track  recording.Track
	view   *view.View
	places []int // by place
	count  int
}

func newWrong(cfg *model.Config) *wrong {
	w := &wrong{track: recording.Track{Kind: recording.Curve, About: "terminators missing or too many"}, view: view.New(cfg)}
	w.view.Changed = w.recount
	for i := range cfg.Genesis {
		w.view.Begin(&cfg.Genesis[i])
		w.note()
	}
	return w
}

// recount compares what a place has with what is wanted.
func (w *wrong) recount(place int32) {
	for int(place) >= len(w.places) {
		w.places = append(w.places, 0)
	}
	p := &w.view.Places[place]
	n := len(p.Rows)
	switch {
	case p.Want == ledger.Wanted && n == 0:
		n = 1
	case p.Want != ledger.Unwanted:
		n = max(0, n-1)
	}
	w.count += n - w.places[place]
	w.places[place] = n
}

// note notes the count after an event.
func (w *wrong) note() { w.track.Set(w.view.Now, strconv.Itoa(w.count)) }
