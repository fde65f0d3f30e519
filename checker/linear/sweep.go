package linear

import (
	"fmt"

	"gyre/model"
	"gyre/sim"
)

// sweep has the fewest ups and downs that explain the answers about one service so far.
type sweep struct {
	base   int64
	spent  credit
	before change // the newest position that was read
	any    bool
}

// admit reports whether the operator's changes to a service can explain count, the number of its terminators that a
// lookup saw. These changes allow the number to have gone up limit.ups times and down limit.downs times since it was
// w.base.
//
// w.spent keeps the fewest ups and downs that explain the lookups so far. The fewest leave the most room for later
// lookups, so no search is needed.
func (w *sweep) admit(count int64, limit credit) bool {
	netChange := count - w.base
	// Find the smallest pair, not below w.spent, whose difference is netChange.
	ups := max(w.spent.ups, w.spent.downs+netChange)
	downs := ups - netChange
	if ups <= limit.ups && downs <= limit.downs {
		w.spent = credit{ups, downs}
		return true
	}
	// Shift the base to match count, so that only a further unexplained change is reported again.
	w.base += netChange - (w.spent.ups - w.spent.downs)
	return false
}

// checkPosition checks the lookups that read one state of the service id, and records a violation in h.relaxed if the
// operator's changes cannot explain the number of terminators that they saw. state.credit says how often these changes
// allowed the number to rise and fall until then. A state that nobody read is skipped.
func (h *hosting) checkPosition(j *Judge, id model.ServiceID, service *register, state *change) {
	if state.reads == 0 {
		return
	}
	if !service.sweep.admit(state.count, state.credit) {
		about := About{Service: id, Term: state.term}
		// state.term is the terminator whose create or delete led to this state. Its id may be forgotten by now.
		if k := j.keys.find(state.term); k != nil {
			about.Router, about.Index = k.router, k.n
		} else {
			about.Router = state.term.Router()
		}
		h.relaxed.add(state.step, state.logStep, state.when, about,
			func() string { return j.describeContradiction(id, &service.sweep, state) })
	}
	// Remember this state as the last one that was read, for the description of a later violation.
	service.sweep.before, service.sweep.any = *state, true
}

// describeContradiction describes two answers to lookups whose difference no change by the operator explains.
func (j *Judge) describeContradiction(s model.ServiceID, earlier *sweep, state *change) string {
	text := j.serviceName(s) + ": "
	// earlier.before is the previous state that a lookup read, if there was one.
	if earlier.any {
		text += fmt.Sprintf("%s answered %d at %s, from index %d; ", j.nodeName(earlier.before.by), earlier.before.count,
			formatTime(earlier.before.when), earlier.before.from)
	}
	text += fmt.Sprintf("%s answered %d at %s, from index %d, and no change by the operator explains it",
		j.nodeName(state.by),
		state.count, formatTime(state.when), state.from)
	if state.term != 0 {
		cameOrWent := "went"
		if state.termCreated {
			cameOrWent = "came"
		}
		text += fmt.Sprintf(": the row of %s %s at index %d", j.termName(state.term), cameOrWent, state.index)
	}
	return text
}

// finish makes the checks that remain at the end of a run, and adds the violations to h.relaxed. For each service, it
// checks the lookups of the most recent states, and that the service has converged by deadline. It may be called more
// than once.
func (h *hosting) finish(j *Judge, deadline sim.Time) {
	for s := range h.services {
		h.checkRecentStates(j, model.ServiceID(s))
		h.checkConverged(j, model.ServiceID(s), deadline)
	}
}

// checkRecentStates checks the lookups of the states that are still in the window of a service. They stay there and
// may be checked again, so it undoes the progress that the checks record in service.sweep.
func (h *hosting) checkRecentStates(j *Judge, id model.ServiceID) {
	service := &h.services[id]
	saved := service.sweep
	for i := range service.window {
		h.checkPosition(j, id, service, &service.window[i])
	}
	service.sweep = saved
}

// checkConverged checks that the final state of a service has as many terminators as the operator's policies ask for,
// if a lookup read that state at or after deadline. Terminators that the policies merely tolerate may exist or not.
func (h *hosting) checkConverged(j *Judge, id model.ServiceID, deadline sim.Time) {
	service := &h.services[id]
	if len(service.window) == 0 {
		return
	}
	latest := &service.window[len(service.window)-1]
	readAfterDeadline := latest.reads > 0 && latest.last >= deadline
	if !readAfterDeadline {
		return
	}
	if j.record != nil { // The history is being recorded for a linearizability checker, which needs this lookup too.
		j.record.overdueLookup(j, id, service)
	}
	if latest.count >= service.wanted && latest.count <= service.wanted+service.tolerated {
		return
	}
	h.relaxed.add(latest.step, latest.logStep, latest.last, About{Service: id}, func() string {
		return fmt.Sprintf("%s: the answer is still %d at %s, where %d was written, past the bound of converge, at %s",
			j.serviceName(id), latest.count, formatTime(latest.last), service.wanted, formatTime(deadline))
	})
}
