package linear

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// Finish returns the results of two checks of the controllers' answers: linearizability, and the session guarantees, by
// which a router never reads a state older than one that it knows. Operations that are still open count as having an
// unknown outcome. By deadline every write of the operator must have taken effect; sim.Never means no deadline.
//
// Finish may be called again after the run has continued. But j.record, the optional history for the external checker
// porcupine, ends with the first call.
func (j *Judge) Finish(deadline sim.Time) (linearizable, sessions Finding) {
	// Counting the open operations and checking the last lookups changes these totals. Restore them afterwards, so that
	// the run can continue.
	savedOutcomes, savedViolations := j.outcomes, j.hosting.violations
	defer func() { j.outcomes, j.hosting.violations = savedOutcomes, savedViolations }()
	for i := range j.routers {
		for _, slot := range j.routers[i].open {
			j.countUnknown(j.routers[i].node, &j.keys.ops[slot])
		}
	}
	j.hosting.finish(j, deadline) // checks that the last lookups show the writes
	j.record = nil
	return j.linearizabilityResult(), j.sessionResult()
}

// linearizabilityResult sums up the checks of the answers about terminators (Registry) and of the lookups of services
// (Hosting).
func (j *Judge) linearizabilityResult() Finding {
	h := &j.hosting
	answers := Finding{
		Judged: j.outcomes.judged + h.reads, Registry: j.registryViolation.count, Hosting: h.violations.count,
		Stale: h.stale + h.unlikeWrite,
	}
	answers.Count = answers.Registry + answers.Hosting
	first := j.firstViolation()
	answers.At, answers.About, answers.Step, answers.LogStep = first.at, first.about, first.step, first.logStep
	answers.Parts = j.summarize(&answers, first)
	answers.Text = answers.Parts.String()
	return answers
}

// sessionResult sums up the checks that no router has read a state older than one that it knew.
func (j *Judge) sessionResult() Finding {
	staleReads := &j.session.violations
	reads := Finding{Judged: j.session.reads, Count: staleReads.count, At: staleReads.at, About: staleReads.about,
		Step: staleReads.step, LogStep: staleReads.logStep}
	switch {
	case reads.Count > 0:
		reads.Parts = verdict.Sentence{What: staleReads.text, More: more(reads.Count-1, staleReads.last, "read")}
	case reads.Judged == 0:
		reads.Parts.What = "no router was told anything"
	default:
		reads.Parts.What = fmt.Sprintf("%d reads, none older than what the router knew", reads.Judged)
	}
	reads.Text = reads.Parts.String()
	return reads
}

// summarize words the result of the linearizability check, which covers the controllers' answers about terminators and
// to service lookups. If result counts violations, it quotes first, the earliest of them. Otherwise it says how many
// answers were checked, and remarks on those that could not be.
func (j *Judge) summarize(result *Finding, first *violation) verdict.Sentence {
	h := &j.hosting
	if result.Judged == 0 {
		return verdict.Sentence{What: "no router and no client was answered"}
	}
	if result.Count > 0 {
		return verdict.Sentence{What: first.text, More: more(result.Count-1, first.last, "answer")}
	}
	text := fmt.Sprintf("%d answers about terminators", j.outcomes.judged)
	if h.reads > 0 {
		text += fmt.Sprintf(" and %d lookups", h.reads)
	}
	summary := verdict.Sentence{What: text + " fit the order of the log"}
	if n := j.outcomes.lost; n > 0 {
		summary.Remark("of %d operations with an unknown outcome %d are in it", n, j.outcomes.tookEffect)
	}
	if h.tooOld > 0 {
		summary.Remark("%d lookups came from an index too old to judge", h.tooOld)
	}
	// A change of a service takes time to show, so these lookups are no violation, although strict linearizability forbids
	// them: they saw an older state than an earlier lookup did (stale), or not yet what was written (unlikeWrite).
	if h.strict.count > 0 {
		summary.Remark("%d lookups fit only because changes take time, the first: %s",
			h.stale+h.unlikeWrite, h.strict.text)
	}
	return summary
}

func more(n uint64, last sim.Time, what string) string {
	switch n {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("one more such %s, at %s", what, formatTime(last))
	default:
		return fmt.Sprintf("%d more such %ss until %s", n, what, formatTime(last))
	}
}

func (j *Judge) nodeName(id sim.NodeID) string { return j.names.Name(sim.Nodes, uint64(id)) }

func (j *Judge) termName(id model.TermID) string { return j.names.Name(model.ClassTerm, uint64(id)) }

func (j *Judge) serviceName(id model.ServiceID) string {
	return j.names.Name(model.ClassService, uint64(id))
}

// formatTime renders a moment, as the trace does.
func formatTime(t sim.Time) string { return t.Clock() }
