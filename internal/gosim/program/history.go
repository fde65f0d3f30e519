package program

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/history"
	"gyre/sim"
)

// historyPlaceholder, in the command of "expect succeeds", stands for historyFile, which then has the history as JSON.
const (
	historyPlaceholder = "{history}"
	historyFile        = "history.jsonl"
)

// A historyRecorder collects the call and return lines of all programs.
type historyRecorder struct {
	history.History
	clientIDs map[*process]int
	// tentative has the last line of each server that began with "call" but may be a log message.
	tentative map[*process]printedLine
}

type printedLine struct {
	at   sim.Time
	text string
}

// historyExpectations returns the usage and description of the expectations about the history.
func historyExpectations() (all [][2]string) {
	for _, m := range history.Models() {
		all = append(all, [2]string{m.Usage(), m.Text})
	}
	return all
}

// isAboutHistory reports whether the expectation names a consistency model.
func (e Expectation) isAboutHistory() bool {
	_, ok := history.FindModel(e.Kind)
	return ok
}

// checker returns the checker of an expectation about the history.
func (e Expectation) checker() (*history.Checker, error) {
	m, _ := history.FindModel(e.Kind)
	return m.NewChecker(e.Text)
}

// models returns the consistency models that the plan expects.
func (p *Plan) models() (all []history.Model) {
	for _, e := range p.Expect {
		if m, ok := history.FindModel(e.Kind); ok {
			all = append(all, m)
		}
	}
	return all
}

// hasOwnChecker reports whether the history goes to a program of the user.
func (p *Plan) hasOwnChecker() bool {
	return p.KeepHistory || slices.ContainsFunc(p.Expect, func(e Expectation) bool {
		return e.Kind == kindSucceeds && strings.Contains(e.Text, historyPlaceholder)
	})
}

// recordHistory adds a line that h printed to the history of operations, if the line begins with "call" or "return" and
// the scenario checks that history. A process counts as a client from its first call on.
func (w *world) recordHistory(h *host, at sim.Time, line string) {
	if !history.IsEvent(line) {
		return
	}
	recorder, hasModel := &w.history, len(w.plan.models()) > 0
	if !hasModel && !w.plan.hasOwnChecker() {
		return
	}
	if recorder.clientIDs == nil {
		recorder.clientIDs, recorder.tentative = map[*process]int{}, map[*process]printedLine{}
	}
	if id, isClient := recorder.clientIDs[h.proc]; isClient {
		recorder.Record(history.Client{ID: id, Name: h.name}, at, line)
		return
	}

	// A server may log "call to n2 failed". So its call of an unknown operation is held back until a return follows.
	isCall := strings.Fields(line)[0] == "call"
	mayBeLogLine := isCall && hasModel && !h.group.Client && !history.IsKnownCall(line)
	heldBackCall, hasHeldBackCall := recorder.tentative[h.proc]
	switch {
	case mayBeLogLine:
		recorder.tentative[h.proc] = printedLine{at, line}
	case isCall:
		recorder.addClient(h, printedLine{at, line})
	case hasHeldBackCall: // this line is its return
		recorder.addClient(h, heldBackCall, printedLine{at, line})
	}
}

// addClient makes the current process of h a client, and records the first lines of its history.
func (r *historyRecorder) addClient(h *host, lines ...printedLine) {
	client := history.Client{ID: len(r.clientIDs), Name: h.name}
	r.clientIDs[h.proc] = client.ID
	for _, line := range lines {
		r.Record(client, line.at, line.text)
	}
}

// checkHistory checks the clients' recorded operations against the consistency model that e names, at the end of a run.
// It records a violation or, in the outcome, why there is no verdict.
func (w *world) checkHistory(e Expectation) {
	recorded, outcome := &w.history.History, &w.outcome
	checker, _ := e.checker() // validated by Parse
	checker.FaultsEnd = w.faultsEnd
	var result history.Result
	err := recorded.Validate(w.plan.models()...)
	if err == nil {
		result, err = checker.Check(recorded)
	}
	switch v := result.Violation; {
	case err != nil: // the clients' lines cannot be interpreted
		outcome.Tangled = cmp.Or(outcome.Tangled, cli.Printable(err.Error()))
	case result.Unknown != "": // the checker has no verdict
		outcome.leaveUndecided("undecided-"+e.Kind, e.String()+": "+cli.Printable(result.Unknown))
	case v == nil && result.Note != "": // the model holds, with a caveat
		outcome.Unjudged = append(outcome.Unjudged, e.String()+": "+result.Note)
	case v == nil: // the model holds
	// The model is violated, but a client printed a return without a call, so the history may be wrong and not the system.
	// Scenarios saved by an earlier release keep their violation, so that they still reproduce.
	case recorded.StrayReturn != "" && !w.plan.isFromEarlierRelease():
		outcome.Tangled = recorded.StrayReturn +
			" printed a return with no call pending\nA client must run one operation at a time."
	default:
		for _, v := range result.All() {
			w.violateHistory(e, v)
		}
	}
}

// violateHistory records a violation of a consistency model, with the calls and returns of the operations that it
// involves.
func (w *world) violateHistory(e Expectation, v *history.Violation) {
	violation := &Violation{Property: e.String(), Host: v.Op.Client.Name, Text: v.Text, Because: v.Lines, Class: v.Class}
	if e.Kind == "linearizable" { // Earlier releases did not name its anomalies.
		violation.Class, violation.Anomaly = "", v.Class
	}
	for _, op := range v.Ops {
		violation.Involved = append(violation.Involved, Moment{op.Client.Name, op.Call.At},
			Moment{op.Client.Name, op.Return.At})
	}
	w.recordViolation(violation)
	violation.At = v.Op.Return.At // recordViolation has set the present time, which is the end of the run
}

// summarizeHistory completes the outcome of a run, however it has ended.
func (w *world) summarizeHistory() {
	w.outcome.Answered = w.history.Share()
	if w.plan.KeepHistory {
		w.outcome.History = &w.history.History
	}
}

// provideHistory prepares the input for a history checker of the user's, which runs on host h. If h's command has the
// placeholder for the history file, it writes the clients' recorded operations as JSON into h's directory. If the
// history is malformed or has no completed operation, it also records in the outcome why the run has no verdict.
func (w *world) provideHistory(h *host) error {
	if !strings.Contains(h.group.Command, historyPlaceholder) {
		return nil
	}
	if err := w.history.Validate(); err != nil {
		w.outcome.Tangled = err.Error()
	}
	if w.history.Share().Completed == 0 {
		w.outcome.leaveUndecided("empty-history", h.check.String()+": no operation completed")
	}
	var text bytes.Buffer
	if err := w.history.WriteJSON(&text); err != nil {
		return err
	}
	defer w.normalizeModTimes(h) // The real time of the write must not reach the program.
	return os.WriteFile(filepath.Join(h.home(), historyFile), text.Bytes(), 0o666)
}
