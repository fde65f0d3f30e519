package expect

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

type printedLine struct {
	at   sim.Time
	text string
}

// models returns the consistency models that the plan expects.
func models(p *scenario.Plan) (all []history.Model) {
	for _, e := range p.Expect {
		if m, ok := history.FindModel(e.Kind); ok {
			all = append(all, m)
		}
	}
	return all
}

// hasOwnChecker reports whether the history goes to a program of the user.
func hasOwnChecker(p *scenario.Plan) bool {
	return p.KeepHistory || slices.ContainsFunc(p.Expect, func(e scenario.Expectation) bool {
		return e.Kind == scenario.KindSucceeds && strings.Contains(e.Text, scenario.HistoryPlaceholder)
	})
}

// recordHistory adds a line that h printed to the history of operations, if the line begins with "call" or "return" and
// the scenario checks that history. A process counts as a client from its first call on.
func (j *Judge) recordHistory(h *Host, at sim.Time, line string) {
	if !history.IsEvent(line) {
		return
	}
	hasModel := len(models(j.plan)) > 0
	if !hasModel && !hasOwnChecker(j.plan) {
		return
	}
	if client := h.proc.client; client != nil {
		j.history.Record(*client, at, line)
		return
	}

	// A server may log "call to n2 failed". So its call of an unknown operation is held back until a return follows.
	isCall := strings.Fields(line)[0] == "call"
	mayBeLogLine := isCall && hasModel && !h.group.Client && !history.IsKnownCall(line)
	switch {
	case mayBeLogLine:
		h.proc.heldBackCall = &printedLine{at, line}
	case isCall:
		j.addClient(h, printedLine{at, line})
	case h.proc.heldBackCall != nil: // this line is its return
		j.addClient(h, *h.proc.heldBackCall, printedLine{at, line})
	}
}

// addClient makes the current process of h a client, and records the first lines of its history.
func (j *Judge) addClient(h *Host, lines ...printedLine) {
	h.proc.client = &history.Client{ID: j.clients, Name: h.name}
	j.clients++
	for _, line := range lines {
		j.history.Record(*h.proc.client, line.at, line.text)
	}
}

// checkHistory checks the clients' recorded operations against the consistency model that e names, at the end of a run.
// It records a violation or, in the outcome, why there is no verdict.
func (j *Judge) checkHistory(e scenario.Expectation) {
	recorded, outcome := &j.history, &j.Outcome
	checker, _ := e.Checker() // validated by Parse
	checker.FaultsEnd = j.faultsEnd
	if j.faultsEnd != sim.Never {
		checker.FaultsEnd = j.faultsEnd.Add(j.plan.BackoffAfter(j.plan.LongestOutage()))
	}
	var result history.Result
	err := recorded.Validate(models(j.plan)...)
	if err == nil {
		result, err = checker.Check(recorded)
	}
	switch v := result.Violation; {
	case err != nil: // the clients' lines cannot be interpreted
		outcome.Tangled = cmp.Or(outcome.Tangled, cli.Printable(err.Error()))
	case result.Unknown != "": // the checker has no verdict
		outcome.leaveUndecided("undecided-"+e.Kind, e.String()+": "+cli.Printable(result.Unknown))
	case v == nil && result.Omitted != "":
		outcome.Omit(PartialCheck, e.String()+": "+cli.Printable(result.Omitted))
	case v == nil && result.Note != "": // the model holds, with a caveat
		j.AddCaveat(cli.Limit, e.String()+": "+result.Note)
	case v == nil: // the model holds
	// The model is violated, but a client printed a return without a call, so the history may be wrong and not the system.
	// Scenarios saved by an earlier release keep their violation, so that they still reproduce.
	case recorded.StrayReturn != "" && !j.plan.IsFromEarlierRelease():
		outcome.Tangled = recorded.StrayReturn +
			" printed a return with no call pending\nA client must run one operation at a time."
	default:
		for _, v := range result.All() {
			j.violateHistory(e, v)
		}
	}
}

// violateHistory records a violation of a consistency model, with the calls and returns of the operations that it
// involves.
func (j *Judge) violateHistory(e scenario.Expectation, v *history.Violation) {
	violation := &Violation{Property: e.String(), Host: v.Op.Client.Name, Text: v.Text, Because: v.Lines, Class: v.Class}
	violation.OfHistory = true
	if e.Kind == "linearizable" { // Earlier releases did not name its anomalies.
		violation.Class, violation.Anomaly = "", v.Class
	}
	for _, op := range v.Ops {
		violation.Involved = append(violation.Involved, Moment{op.Client.Name, op.Call.At},
			Moment{op.Client.Name, op.Return.At})
	}
	j.Violate(violation)
	violation.At = v.Op.Return.At // Violate has set the present time, which is the end of the run
}

// summarizeHistory completes the outcome of a run, however it has ended.
func (j *Judge) summarizeHistory() {
	j.Outcome.Answered = j.history.Share()
	if j.plan.KeepHistory {
		j.Outcome.History = &j.history
	}
}

// HistoryFor returns the clients' recorded operations as JSON, for the user's checker that e runs. If the history is
// malformed or has no completed operation, it also records in the outcome why the run has no verdict.
func (j *Judge) HistoryFor(e scenario.Expectation) ([]byte, error) {
	if err := j.history.Validate(); err != nil {
		j.Outcome.Tangled = err.Error()
	}
	if j.history.Share().Completed == 0 {
		j.Outcome.leaveUndecided("empty-history", e.String()+": no operation completed")
	}
	var text bytes.Buffer
	err := j.history.WriteJSON(&text)
	return text.Bytes(), err
}
