package clusterrecording

import (
	"cmp"
	"slices"
	"strconv"

	"gyre/internal/zitibase/ledger"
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
	key := termKey{host: s.Node, place: ledger.Place{Router: m.Router, Service: m.Service, Index: m.N}, term: m.Term}
	if m.Kind == model.NoteHidden {
		r.hide(s.At, key)
		return
	}
	if r.inGossipStore == nil {
		r.inGossipStore = map[termKey]bool{}
	}
	r.inGossipStore[key] = true
	r.setTerminator(s.At, key.host, key.place, key.term, stateInDatabase)
}

func (r *Cluster) hide(at sim.Time, key termKey) {
	delete(r.inGossipStore, key)
	if log := r.logs[key.host]; log != nil {
		if _, inDatabase := log.Row(key.term); inDatabase {
			return
		}
	}
	r.setTerminator(at, key.host, key.place, key.term, "")
}

// loseStore hides every terminator in the gossip store of a controller whose process has ended, in order of id so
// that the recording is deterministic.
func (r *Cluster) loseStore(at sim.Time, node sim.NodeID) {
	var lost []termKey
	for key := range r.inGossipStore {
		if key.host == node {
			lost = append(lost, key)
		}
	}
	slices.SortFunc(lost, func(a, b termKey) int { return cmp.Compare(a.term, b.term) })
	for _, key := range lost {
		r.hide(at, key)
	}
}
