package router

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// This file belongs to the fix for S36. A remove that has had no answer may take effect at any later time, and would
// then delete a successor with the same computed id. Such a successor gets a random id, as in OpenZiti.

// trackRemove remembers a remove request until it is answered.
func (r *Router) trackRemove(m *model.Msg) {
	if m.Kind == model.RemoveRequest && !r.cfg.UpToRevision5 && r.has(fixComputeIDs) {
		r.unansweredRemoves = append(r.unansweredRemoves, *m)
	}
}

func (r *Router) forgetRemove(reply *model.Msg) {
	r.unansweredRemoves = slices.DeleteFunc(r.unansweredRemoves, func(m model.Msg) bool { return m.Req == reply.Req })
}

func (r *Router) mayYetBeRemoved(id model.TermID) bool {
	removes := func(m model.Msg) bool { return slices.Contains(core.TermsOf(&m), id) }
	return slices.ContainsFunc(r.unansweredRemoves, removes)
}

// canonRemoves writes the terminators that may yet be removed to the state fingerprint, each of them once.
func (r *Router) canonRemoves(c *sim.Canon) {
	var seen []model.TermID
	for i := range r.unansweredRemoves {
		for _, id := range core.TermsOf(&r.unansweredRemoves[i]) {
			if !slices.Contains(seen, id) {
				seen = append(seen, id)
				c.Ref("removing", model.ClassTerm, uint64(id))
			}
		}
	}
}
