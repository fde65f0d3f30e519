// Package verdict defines the results of checking a property: whether it holds, how strong the evidence for a
// violation is, and what caused it. Simulated runs and logs of real clusters use the same types.
package verdict

import (
	"gyre/model"
	"gyre/sim"
)

func word(words []string, n int) string {
	if n < len(words) && words[n] != "" {
		return words[n]
	}
	return "?"
}

// Subject is the terminator a verdict is about. The zero value means that there is none.
type Subject struct {
	Router  sim.NodeID
	Service model.ServiceID
	Index   uint16
	Term    model.TermID // its newest id
}

// Verdict is the result for one property of a run.
type Verdict struct {
	Property string
	Status   Status
	Rung     Rung         // of a violation
	At       sim.Time     // when the property was first violated
	Period   sim.Duration // of a spin: typical span between two creates; of a lasso: the exact period
	Length   sim.Duration // of a spin: from the first delete to the last create or delete
	Going    bool         // of a spin: it had not stopped when the run ended
	Growth   uint64       // of a damped spin: ratio of each period to the previous one, in thousandths; else 0
	Creates  uint64       // of the subject, while it spun
	Deletes  uint64
	Subject  Subject
	Text     string   // one or two sentences for people
	Parts    Sentence // of Text; see Say and Sentence
	Problem  string   // of a property AtRest: what is wrong with the subject, in a word: no-row, unhosted-row, ...
	Loop     *Loop    // of a lasso
	Fairness string   // of an adversarial lasso: which random choices would have to repeat for ever
	Factor   uint64   // of a deadline: it was still missed at this many times the bound, 4 or 16
	Over     bool     // of a deadline: when the run continued, the problem was over, or an outside event came
	Forks    uint64   // repetitions with other random numbers from the last outside event on
	Escaped  uint64   // those of them in which the property is not violated
	Evidence Evidence // of a violation: where package explain begins
	Breaches uint64   // how often an event came that must never come

	// Advisory means that the property judges single answers and not the state that the system reaches. Such a verdict
	// decides nothing about a run and is shown only on request, unless a scenario expects something of the property.
	Advisory bool

	// Early is set if the property was violated only before the time that was given to Checker.Focus.
	Early bool `json:"-"`

	// Unchecked is set if the status is NotJudged although the run may have had what the property forbids. Otherwise
	// that status means that nothing happened which could have violated the property.
	Unchecked bool `json:"-"`

	// NoQuorum is set if the status is Unknown because a deadline was missed while the cluster could write nothing.
	NoQuorum bool
	// NotOwed is set if the status is Unknown because the cluster, or the channels of a router, allowed no repair at the
	// end. More time would not help.
	NotOwed bool `json:"-"`

	// The cause of a violation. Package explain fills this in from a recording of the run, and adds to Text.
	Step    uint64   // the step that violated the property; of a deadline: the last step that mattered; 0 if there is none
	Chain   []Link   // the steps that led to it, newest first
	Class   string   // of a property AtRest: the actions that led to it, oldest first: created>refused>dropped
	Dispute *Dispute // of a spin: one cycle of it
}

// Oscillates is the Problem of a violation of linearizable in which the log creates and deletes a terminator more
// often than changes and faults explain.
const Oscillates = "oscillates"

// Excess is the Problem of a harm that the deadlines tolerate, but that a correct algorithm does not suffer.
const Excess = "excess"

// OwnCheck is the Problem of a violation of a user's own check, and so begins the class of its bucket.
const OwnCheck = "check"

// Loop says when the state of the world repeated.
type Loop struct {
	At        sim.Time // when the first period began
	Period    sim.Duration
	Event     uint64 // number of the event after which it began
	Events    uint64 // of one period
	State     uint64 // hash of the canonical state
	Confirmed uint64 // further periods that were the same
}

// CallsFail is the Problem of a service whose calls keep failing although a healthy host is there.
const CallsFail = "calls-fail"
