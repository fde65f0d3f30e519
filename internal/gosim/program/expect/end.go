package expect

import (
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// Exited decides whether the exit of a program violates a property; exitStatus is the text for the report. Tests and
// "expect succeeds" commands must succeed. Clients may fail, and checkServerFailure has the rules for servers.
func (j *Judge) Exited(h *Host, kind ExitKind, exitStatus string) {
	h.proc.exit = kind
	// A program that exits without having been signaled is done, and is not restarted when the faults end.
	h.finished = h.stopRequests == 0
	failed := h.proc.exit != ExitSuccess
	switch {
	case h.group.Test:
		j.runningTests--
		if failed {
			j.violateByExit(scenario.TestPasses, h, h.exitReason(exitStatus))
		}
	case h.check != nil: // the command of an "expect succeeds"
		h.exited = true
		if failed {
			j.violateByExit(h.check.String(), h, h.exitReason(exitStatus), h.earlierLines...)
		}
	case failed && !h.group.Client:
		j.checkServerFailure(h, exitStatus)
	}
}

// checkServerFailure records a violation for a server that has exited unsuccessfully, unless it was asked to stop, or
// it has merely exited with an error and will be restarted.
func (j *Judge) checkServerFailure(h *Host, exitStatus string) {
	panicked, isRestarted := h.fatal != "" && !j.givesUpOnPeer(h), h.group.Every > 0
	exitedWithError := !panicked && h.proc.exit == ExitError
	diedOfSigterm := h.stopRequests > 0 && h.proc.exit == ExitTerminated
	abortedShutdown := h.stopRequests > 1 && exitedWithError // many servers exit at once on a second signal
	if diedOfSigterm || abortedShutdown {
		return
	}
	if isRestarted && exitedWithError {
		h.lastFailure = h.exitReason(exitStatus) // it counts only if the server is still down at the end of the run
		h.crashLoop.add(j.now().Sub(h.proc.began), h.lastFailure)
		return
	}
	j.violateByExit(scenario.Failed, h, h.exitReason(exitStatus))
}

// Finale is what the final checks need of the hosts.
type Finale interface {
	// ReadBack lets the clients that send files of requests finish.
	ReadBack() error
	StopClients() error
	// StartCheck starts the command of an "expect succeeds" on a new host with the given name.
	StartCheck(name string, e scenario.Expectation) (*Host, error)
}

// RunFinalChecks evaluates the expectations that apply at the end of a run, after the programs have had the settle
// period to recover from the last fault. It may advance virtual time further, to see whether certain output stops
// ("expect rests") and to run check commands ("expect succeeds").
func (j *Judge) RunFinalChecks(hosts Finale) error {
	if err := hosts.ReadBack(); err != nil {
		return err
	}
	if j.plan.IsDryRun {
		j.finishDryRun()
		return nil
	}
	if j.runningTests > 0 && j.Running() {
		j.violateByHang(scenario.TestPasses, "", j.plan.TimeToSettle())
	}
	for _, h := range j.hosts {
		// This server failed and has not been restarted since.
		if h.lastFailure != nil && !j.StaysDown(h) {
			j.violateByExit(scenario.Failed, h, h.lastFailure)
		}
	}
	j.checkRequests()
	for _, e := range j.plan.Expect {
		if e.Kind == scenario.KindRests {
			if err := j.checkQuiescence(e); err != nil {
				return err
			}
		}
	}

	if err := hosts.StopClients(); err != nil {
		return err
	}
	// The remaining expectations are checked after the clients have stopped, until a violation ends the run.
	for i, e := range j.plan.Expect {
		if !j.Running() {
			return nil
		}
		switch {
		case e.Kind == scenario.KindSays && !j.satisfied[e]:
			// Note whether the only thing wrong so far is that the line came before the faults had ended.
			j.Outcome.MatchedTooEarly = len(j.lastMatch[e]) > 0 && len(j.Outcome.Violations) == 0
			j.violate(e.String(), "", "no program printed a matching line after the last fault"+j.earlyMatchHint(e))
			j.Outcome.Violation.IsRefusal, j.Outcome.Violation.RefusedSince = true, j.faultsEnd
		case e.Kind == scenario.KindProgress:
			j.requireSomeProgress(e)
		case e.NamesHosts():
			j.checkHostsMatched(e)
		case j.plan.IsAboutRequests(e) && !j.hasOwnClients(): // checkRequests has checked it.
		case e.IsAboutHistory():
			j.checkHistory(e)
		case e.Kind == scenario.KindSucceeds:
			if err := j.runCheckCommand(hosts, fmt.Sprint("check", i+1), e); err != nil {
				return err
			}
		}
	}
	return nil
}

// runCheckCommand runs the command of an "expect succeeds" on a new host with the given name. It is a violation if the
// command does not exit within the settle period. Its exit status is checked by Exited.
func (j *Judge) runCheckCommand(hosts Finale, name string, e scenario.Expectation) error {
	h, err := hosts.StartCheck(name, e)
	if err != nil {
		return err
	}
	waiting := func() bool { return j.Running() && !h.exited }
	if _, err := j.timeline.Advance(j.now().Add(j.plan.Settle), waiting); err != nil {
		return err
	}
	if !h.exited {
		j.violateByHang(e.String(), h.name, j.plan.Settle)
	}
	return nil
}

// checkHostsMatched evaluates "expect each" or "expect some" at the end of a run: all of the named hosts, or at
// least one, must have printed a matching line. "expect each" excuses the hosts that the scenario leaves down.
func (j *Judge) checkHostsMatched(e scenario.Expectation) {
	names, _ := j.plan.ParseNodesSays(e.Text) // validated by Parse
	if e.Kind == scenario.KindSome {
		if j.countMatchedHosts(e, names) == 0 {
			j.violate(e.String(), "", "none of these hosts printed a matching line")
		}
		return
	}
	for _, h := range j.hosts {
		// h.machine == h leaves out child processes, which share their machine's name.
		owesLine := h.machine == h && slices.Contains(names, h.name) && !j.StaysDown(h)
		if _, said := j.lastMatch[e][h.name]; !said && owesLine {
			text := "never printed a matching line"
			if h.lastLine != "" {
				text += "; last output: " + h.lastLine
			}
			j.violate(e.String(), h.name, text)
		}
	}
}

// countMatchedHosts counts the named hosts that have printed a line matching e.
func (j *Judge) countMatchedHosts(e scenario.Expectation, names []string) (n int) {
	for _, name := range names {
		if _, said := j.lastMatch[e][name]; said {
			n++
		}
	}
	return n
}

// earlyMatchHint returns a remark for an "expect says" that has failed although its line was printed, because that was
// before the last fault ended. It is empty if nobody printed the line.
//
// The remark suggests "expect each" or "expect some", which accept an early line, unless a search found the failure.
// The search has made sure that the expectation holds without faults, so it found a real failure to recover, which
// those weaker forms would hide.
func (j *Judge) earlyMatchHint(e scenario.Expectation) string {
	isSavedFinding := !j.plan.Target.IsZero()
	isRunOfSearch, isFaultFreeRun := j.plan.CollectAll, j.plan.Baseline != nil
	foundBySearch := isSavedFinding || isRunOfSearch && !isFaultFreeRun
	for _, h := range j.hosts {
		at, said := j.lastMatch[e][h.name]
		if !said {
			continue
		}
		remark := fmt.Sprintf(", but %s did at %s", h.name, explain.At(at))
		if foundBySearch {
			return remark
		}
		// Suggest "each" if all hosts that were declared together with h have printed the line.
		kind, names := scenario.KindSome, h.machine.group.Names
		if j.countMatchedHosts(e, names) == len(names) {
			kind = scenario.KindEach
		}
		return remark + fmt.Sprintf(" (if that is enough: expect %s %s says %s)", kind, harness.Join(names), e.Text)
	}
	return ""
}

// checkQuiescence evaluates "expect rests", which says that the programs must stop printing lines that match e within
// the settle period after the last fault. That period has just passed.
//
// It runs the simulation for a second such period, and the expectation holds if no matching line appears. Otherwise it
// is violated, and the run goes on for up to 16 periods only to find out how: the programs are in a livelock, or the
// lines stop too late, or they are not seen to stop at all.
func (j *Judge) checkQuiescence(e scenario.Expectation) error {
	check := j.quiescence[e]
	settle := j.plan.TimeToSettle()
	late := false // a matching line has come after the settle period
	for _, periods := range []sim.Duration{2, 4, 16} {
		linesBefore := check.lines
		// While the simulation advances, check counts the matching lines and sets check.loop if a state recurs.
		keepGoing := func() bool {
			late = late || check.lines > linesBefore
			provenLivelock := late && check.loop != nil
			return j.Running() && !provenLivelock
		}
		_, err := j.timeline.Advance(j.faultsEnd.Add(periods*settle), keepGoing)
		switch {
		case err != nil:
			return err
		case !j.Running(): // The run has ended for another reason.
			return nil
		case !late: // The expectation holds.
			return nil
		case check.loop != nil: // The programs' reported state keeps recurring, which is a livelock.
			j.violateQuiescence(e, evidence.AdversarialLasso, check.loop.String())
			return nil
		case check.lines == linesBefore: // There were late lines in an earlier round, but none in this one.
			j.violateQuiescence(e, evidence.Deadline, fmt.Sprintf("%q: such lines stopped, but not within %s",
				check.latest[len(check.latest)-1], display.Time(settle)))
			return nil
		}
	}
	// The lines went on in every round.
	j.violateQuiescence(e, evidence.Deadline, fmt.Sprintf(
		"%q: %d such lines since the last fault, and they had not stopped after 16 times %s",
		check.latest[len(check.latest)-1], check.lines, display.Time(settle)))
	return nil
}

func (j *Judge) violateQuiescence(e scenario.Expectation, rung evidence.Rung, text string) {
	j.violate(e.String(), j.quiescence[e].host, text)
	j.Outcome.Violation.Rung, j.Outcome.Violation.At = rung.String(), j.quiescence[e].at
}
