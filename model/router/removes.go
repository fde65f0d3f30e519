package router

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// This file belongs to the fixes for S06 and S36, with which a router uses the id of a terminator again. A remove that
// has had no answer may take effect at any later time, and so may the delete that follows a denial. Either would then
// hit a successor with the same id. Such a successor gets a random id, as in OpenZiti. A later process
// cannot derive that id, and learns it from the controllers.

// reusesIDs reports whether one of those fixes is on.
func (r *Router) reusesIDs() bool {
	return r.cfg.Release >= model.Ziti210 && (r.has(fixComputeIDs) || r.has(fixSaveIDs))
}

// trackRemove remembers a remove request until it is answered.
func (r *Router) trackRemove(m *model.Msg) {
	if m.Kind == model.RemoveRequest && r.reusesIDs() {
		r.unansweredRemoves = append(r.unansweredRemoves, *m)
	}
}

func (r *Router) forgetRemove(reply *model.Msg) {
	r.unansweredRemoves = slices.DeleteFunc(r.unansweredRemoves, func(m model.Msg) bool { return m.Req == reply.Req })
}

// trackDenial remembers that the router has told a controller that it does not host a terminator.
func (r *Router) trackDenial(id model.TermID) {
	if i, isKnown := slices.BinarySearch(r.denied, id); !isKnown && !id.SDK() && r.reusesIDs() {
		r.denied = slices.Insert(r.denied, i, id)
		r.out.Save(fileDenied, uint64(id), model.Msg{Kind: model.Record, Term: id})
	}
}

// offerID lets the registry take an id that a controller has named, unless the controller has not said what it is for.
func (r *Router) offerID(id model.TermID, key hosting.Key) {
	if reg, ok := r.registry.(adopter); ok && key.Service != 0 {
		reg.Adopt(key, id)
	}
}

// adopter is a registry that can recover the id which an earlier process has given to a terminator.
type adopter interface {
	Adopt(key hosting.Key, id model.TermID) bool
}

// fileDenied has a record for each id that the router has denied, since the delete may come after a restart.
const fileDenied sim.File = 2

func (r *Router) loadDenials(disk *sim.Disk[model.Msg]) {
	if disk == nil {
		return
	}
	for _, slot := range disk.Slots(fileDenied) {
		r.denied = append(r.denied, model.TermID(slot))
	}
}

// MayYetBeDeleted reports whether a controller may still delete the row with an id, because of what the router has
// said or is about to say. isDeleting is set if the registry has begun to delete that terminator.
func (e env) MayYetBeDeleted(id model.TermID, isDeleting bool) bool {
	r := e.r
	_, isDenied := slices.BinarySearch(r.denied, id)
	removes := func(m model.Msg) bool { return slices.Contains(core.TermsOf(&m), id) }
	return isDeleting && r.reusesIDs() || isDenied || slices.ContainsFunc(r.unansweredRemoves, removes)
}

// canonRemoves writes the terminators that may yet be deleted to the state fingerprint, each of them once.
func (r *Router) canonRemoves(c *sim.Canon) {
	ids := slices.Clone(r.denied)
	for i := range r.unansweredRemoves {
		ids = append(ids, core.TermsOf(&r.unansweredRemoves[i])...)
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		c.Ref("removing", model.ClassTerm, uint64(id))
	}
}
