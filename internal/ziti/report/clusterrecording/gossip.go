package clusterrecording

import (
	"cmp"
	"slices"
	"strconv"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// show takes a note on the store of a controller of ziti-gossip. A terminator that it shows is drawn like a row.
func (r *Cluster) show(s sim.Stamp, m *model.Msg) {
	if m.Kind == model.NoteStore {
		r.believe(s.At, s.Node, "tombstones", strconv.FormatUint(m.Index, 10))
		return
	}
	b := belief{host: s.Node, place: ledger.Place{Router: m.Router, Service: m.Service, Index: m.N}, term: m.Term}
	if m.Kind == model.NoteHidden {
		r.hide(s.At, b)
		return
	}
	if r.shown == nil {
		r.shown = map[belief]bool{}
	}
	r.shown[b] = true
	r.hold(s.At, b.host, b.place, b.term, row)
}

func (r *Cluster) hide(at sim.Time, b belief) {
	delete(r.shown, b)
	if log := r.logs[b.host]; log != nil {
		if _, stays := log.Row(b.term); stays {
			return
		}
	}
	r.hold(at, b.host, b.place, b.term, "")
}

// loseStore notes that the store of a controller has ended with its process.
func (r *Cluster) loseStore(at sim.Time, node sim.NodeID) {
	var lost []belief
	for b := range r.shown {
		if b.host == node {
			lost = append(lost, b)
		}
	}
	slices.SortFunc(lost, func(a, b belief) int { return cmp.Compare(a.term, b.term) })
	for _, b := range lost {
		r.hide(at, b)
	}
}
