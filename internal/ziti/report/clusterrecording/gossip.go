package clusterrecording

import (
	"cmp"
	"slices"
	"strconv"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// recordGossipNote records a change of a controller's gossip store: its number of tombstones, or a terminator that
// it now lists or hides. A listed terminator is drawn like one in the controller's database.
func (r *Cluster) recordGossipNote(s sim.Stamp, m *model.Msg) {
	if m.Kind == model.NoteStore {
		r.setState(s.At, s.Node, "tombstones", strconv.FormatUint(m.Index, 10))
		return
	}
	b := termKey{host: s.Node, place: ledger.Place{Router: m.Router, Service: m.Service, Index: m.N}, term: m.Term}
	if m.Kind == model.NoteHidden {
		r.hide(s.At, b)
		return
	}
	if r.shown == nil {
		r.shown = map[termKey]bool{}
	}
	r.shown[b] = true
	r.setTerminator(s.At, b.host, b.place, b.term, row)
}

func (r *Cluster) hide(at sim.Time, b termKey) {
	delete(r.shown, b)
	if log := r.logs[b.host]; log != nil {
		if _, stays := log.Row(b.term); stays {
			return
		}
	}
	r.setTerminator(at, b.host, b.place, b.term, "")
}

// loseStore hides every terminator in the gossip store of a controller whose process has ended, in order of id so
// that the recording is deterministic.
func (r *Cluster) loseStore(at sim.Time, node sim.NodeID) {
	var lost []termKey
	for b := range r.shown {
		if b.host == node {
			lost = append(lost, b)
		}
	}
	slices.SortFunc(lost, func(a, b termKey) int { return cmp.Compare(a.term, b.term) })
	for _, b := range lost {
		r.hide(at, b)
	}
}
