package checker

import (
	"gyre/checker/verdict"
	"gyre/internal/zitibase/wanted"
	"gyre/model"
	"gyre/sim"
)

// Report has the verdicts on a run, and some numbers.
type Report struct {
	Verdicts []verdict.Verdict // in the order of Properties

	Creates uint64 // rows that were created
	Deletes uint64 // rows that were deleted
	NoOps   uint64 // applied creates and deletes that changed nothing
	Needed  uint64 // creates and deletes that changes of policy made necessary
	Causes  uint64 // outside events: directives, faults, commands

	// Answers and LifeCycles are the two parts of the verdict on linearizable. They have no Property and no causes.
	Answers, LifeCycles verdict.Verdict `json:"-"`
	// IllegalLifeCycle is set if the log has a delete that nothing explains, so that LifeCycles is violated.
	IllegalLifeCycle bool `json:"-"`

	Harm Harm `json:"-"`
	// Forbidden has the terminators that routers still ask for at the end, and that the policies do not allow.
	Forbidden []model.TermID `json:"-"`

	Dark []model.ServiceID // services that somebody should host and no client can reach at the end, ascending

	Requests uint64          // create and remove requests that routers sent
	Churn    uint64          // creates and deletes per cause, in thousandths
	Waste    uint64          // creates and deletes beyond the needed ones, per cause, in thousandths
	Worst    verdict.Subject // the terminator with most creates and deletes
	WorstOps uint64

	// Confirmations has the times of the requests that only confirm terminators, slowly. They are a cost, and no storm.
	Confirmations []sim.Time `json:"-"`

	Quiet       sim.Time     // the last outside event
	convergedAt sim.Time     // first time in the desired set since Quiet
	Recovered   sim.Time     `json:"-"` // the latest return to the desired set, which a reaction may leave at first
	Settled     bool         // Settle was called, so Quiet really is the last one
	Exempt      []sim.NodeID // routers down or without a channel at the end, ascending
	Reaction    Bound        // counted from Quiet: what goes wrong later is no reaction to an outside event
	Bound       Bound        // counted from Quiet: the deadline for the desired set
	Dropped     uint64       // lasso claims that a later period refuted, because canonical state left something out

	wantedHolder // see wanted.Of
}

// wantedHolder makes the name of the embedded field unexported.
type wantedHolder = wanted.Holder

// Judged returns the names of the properties that had something to judge.
func (r *Report) Judged() []string {
	names := []string{}
	for i := range r.Verdicts {
		if r.Verdicts[i].Status != verdict.NotJudged {
			names = append(names, r.Verdicts[i].Property)
		}
	}
	return names
}

// Verdict returns the verdict on the named property; its status is zero if there is no such property.
func (r *Report) Verdict(property string) verdict.Verdict {
	for i := range r.Verdicts {
		if r.Verdicts[i].Property == property {
			return r.Verdicts[i]
		}
	}
	return verdict.Verdict{}
}

// Took returns how long after the last outside event the desired set was first reached; 0 if it was already reached,
// and false if it never was.
func (r *Report) Took() (sim.Duration, bool) {
	if r.convergedAt == sim.Never {
		return 0, false
	}
	return max(0, r.convergedAt.Sub(r.Quiet)), true
}

// HasNeedlessDeletes reports whether the run violates one of the properties that find by causes what an illegal life
// cycle shows by counting.
func (r *Report) HasNeedlessDeletes() bool {
	return r.Verdict("no-spin").Status == verdict.Violated || r.Verdict("stays-converged").Status == verdict.Violated
}
