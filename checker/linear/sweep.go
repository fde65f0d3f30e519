package linear

import (
	"fmt"

	"gyre/model"
	"gyre/sim"
)

// sweep has the fewest ups and downs that explain the answers about one service so far.
type sweep struct {
	base     int64
	spent    credit
	lastRead change // the newest state that was read
	hasRead  bool   // lastRead is set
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

// checkPosition checks the number of terminators that lookups saw in one state of a service. Reaching that number from
// the ones seen earlier must not take more creates and deletes than the operator's changes justify (state.credit).
// Otherwise it records a violation. Call it for the states of a service in order, oldest first.
func (h *hosting) checkPosition(j *Judge, id model.ServiceID, service *register, state *change) {
	if state.reads == 0 {
		return
	}
	earlier := &service.sweep // sums up the lookups of earlier states
	justified := earlier.admit(state.count, state.credit)
	if !justified {
		describe := func() string { return j.describeContradiction(id, earlier, state) }
		h.violations.add(state.step, state.logStep, state.when, j.subjectOfState(id, state), describe)
	}
	earlier.lastRead, earlier.hasRead = *state, true // for the description of a later violation
}

// subjectOfState returns what is known of the terminator whose create or delete led to a state of service id.
func (j *Judge) subjectOfState(id model.ServiceID, state *change) About {
	if term := j.keys.find(state.term); term != nil {
		return About{Router: term.router, Service: id, Index: term.n, Term: state.term}
	}
	// The terminator is forgotten by now, but its id still tells the router.
	return About{Router: state.term.Router(), Service: id, Term: state.term}
}

// describeContradiction words the violation that lookups saw the number of terminators of service s change, although
// the operator did nothing that justifies it. It quotes the previous answer, if there was one, then the answer from
// state, and then the create or delete that led to that state.
func (j *Judge) describeContradiction(s model.ServiceID, earlier *sweep, state *change) string {
	firstAnswerFrom := func(c *change) string {
		return fmt.Sprintf("%s listed %s at %s (log index %d)", j.nodeName(c.by), terminators(c.count), formatTime(c.when),
			c.from)
	}
	text := j.serviceName(s) + ": "
	if earlier.hasRead {
		text += firstAnswerFrom(&earlier.lastRead) + "; "
	}
	text += firstAnswerFrom(state) + ", and no change by the operator explains it"
	if state.term != 0 {
		happened := "was deleted"
		if state.termCreated {
			happened = "was created"
		}
		text += fmt.Sprintf(": the row of %s %s at index %d", j.termName(state.term), happened, state.index)
	}
	return text
}

func terminators(n int64) string {
	if n == 1 {
		return "1 terminator"
	}
	return fmt.Sprintf("%d terminators", n)
}

// finish makes the checks that remain at the end of a run, and adds to h.violations. For each service, it checks the
// lookups of the most recent states, and that the service has converged by deadline. It may be called more than once.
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
	if latest.reads == 0 {
		return
	}
	lastReadAt, deadline := latest.last, min(deadline, j.deadlineOf(id))
	if lastReadAt < deadline {
		return
	}
	if j.record != nil { // The history is being recorded for a linearizability checker, which needs this lookup too.
		j.record.overdueLookup(j, id, service)
	}
	if latest.count >= service.wanted && latest.count <= service.wanted+service.tolerated {
		return
	}
	h.violations.add(latest.step, latest.logStep, lastReadAt, About{Service: id}, func() string {
		return fmt.Sprintf("%s: a lookup still lists %s at %s, although the policies ask for %d and the deadline was %s",
			j.serviceName(id), terminators(latest.count), formatTime(lastReadAt), service.wanted, formatTime(deadline))
	})
}
