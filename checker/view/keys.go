package view

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// Clients encrypt their calls for the key in a terminator's row. So no call can work through a row with a key that its
// program no longer has.

// SetValues handles a host's note that it has changed the values of its terminators.
func (v *View) SetValues(host sim.NodeID, note *model.Msg) {
	if key := attr.Of(note.Body).Key; key != v.keys[note.N] {
		if v.keys == nil {
			v.keys = map[uint16]uint32{}
		}
		v.keys[note.N] = key
		v.eachPlaceOf(host, v.placeChanged)
	}
}

// Updated handles a write of the values of a row.
func (v *View) Updated(id model.TermID) {
	if i := v.Term(id); v.keys != nil && i >= 0 && v.Terms[i].Row {
		v.placeChanged(v.Terms[i].Place)
	}
}

// resetKeys handles the end of a process. The next one starts with the initial values.
func (v *View) resetKeys(host sim.NodeID) {
	if v.keys != nil {
		v.eachPlaceOf(host, func(i int32) {
			delete(v.keys, v.Places[i].Index)
			v.placeChanged(i)
		})
	}
}

// HasCurrentKey reports whether some row that is hosted at p has the key of its host.
func (v *View) HasCurrentKey(p *Place) bool {
	return v.keys == nil || slices.ContainsFunc(p.Rows, func(i int32) bool {
		row, _ := v.Log.Row(v.Terms[i].ID)
		return v.Hosts(&v.Terms[i]) && row.Values.Key == v.keys[p.Index]
	})
}
