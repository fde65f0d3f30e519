package program

import (
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// recordMatch notes that a program has printed a matching line, at whatever time.
func (w *world) recordMatch(e scenario.Expectation, h *host) {
	if w.lastMatch[e] == nil {
		w.lastMatch[e] = map[string]sim.Time{}
	}
	w.lastMatch[e][h.name] = w.Now()
}

// checkHostsMatched evaluates "expect each" or "expect some" at the end of a run: all of the named hosts, or at
// least one, must have printed a matching line. "expect each" excuses the hosts that the scenario leaves down.
func (w *world) checkHostsMatched(e scenario.Expectation) {
	names, _ := w.plan.ParseNodesSays(e.Text) // validated by Parse
	if e.Kind == scenario.KindSome {
		if w.countMatchedHosts(e, names) == 0 {
			w.violate(e.String(), "", "none of these hosts printed a matching line")
		}
		return
	}
	for _, h := range w.hosts {
		// h.machine == h leaves out child processes, which share their machine's name.
		owesLine := h.machine == h && slices.Contains(names, h.name) && !w.staysDown(h)
		if _, said := w.lastMatch[e][h.name]; !said && owesLine {
			text := "never printed a matching line"
			if h.lastLine != "" {
				text += "; last output: " + h.lastLine
			}
			w.violate(e.String(), h.name, text)
		}
	}
}

// countMatchedHosts counts the named hosts that have printed a line matching e.
func (w *world) countMatchedHosts(e scenario.Expectation, names []string) (n int) {
	for _, name := range names {
		if _, said := w.lastMatch[e][name]; said {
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
func (w *world) earlyMatchHint(e scenario.Expectation) string {
	isSavedFinding := !w.plan.Target.IsZero()
	isRunOfSearch, isFaultFreeRun := w.plan.CollectAll, w.plan.Baseline != nil
	foundBySearch := isSavedFinding || isRunOfSearch && !isFaultFreeRun
	for _, h := range w.hosts {
		at, said := w.lastMatch[e][h.name]
		if !said {
			continue
		}
		remark := fmt.Sprintf(", but %s did at %s", h.name, at)
		if foundBySearch {
			return remark
		}
		// Suggest "each" if all hosts that were declared together with h have printed the line.
		kind, names := scenario.KindSome, h.machine.group.Names
		if w.countMatchedHosts(e, names) == len(names) {
			kind = scenario.KindEach
		}
		return remark + fmt.Sprintf(" (if that is enough: expect %s %s says %s)", kind, harness.Join(names), e.Text)
	}
	return ""
}

// stopClients stops the clients before "expect succeeds" commands inspect the servers, because concurrent updates
// would look like inconsistencies. Clients get SIGTERM and are killed after a grace period; then the servers get a
// moment to finish. Clients that listen on a port keep running.
//
// It does nothing while a test program runs, or in a scenario that an earlier release has saved, which reproduces only
// if its clients keep running.
func (w *world) stopClients() error {
	isCommand := func(e scenario.Expectation) bool { return e.Kind == scenario.KindSucceeds }
	if w.runningTests > 0 || w.plan.IsFromEarlierRelease() || !slices.ContainsFunc(w.plan.Expect, isCommand) {
		return nil
	}
	w.finalChecks = true
	var stopping []sim.NodeID
	for _, h := range w.hosts {
		if w.Up(h.id) && h.isPureClient() {
			stopping = append(stopping, h.id)
			// Cancel the client's periodic restart, and send SIGTERM (15).
			h.proc.restartPeriod = 0
			w.Command(h.id, Message{Signal, "15"})
		}
	}
	// A client that restarts periodically may have ended a moment ago, and left the servers with work to finish.
	restarts := func(g scenario.Group) bool { return g.Client && g.Every > 0 }
	if len(stopping) == 0 && !slices.ContainsFunc(w.plan.Groups, restarts) {
		return nil
	}
	return w.awaitClientExit(stopping)
}

// awaitClientExit runs the simulation until the clients have exited or a grace period is over, kills those that are
// left, and then gives the servers a moment to finish the last requests.
func (w *world) awaitClientExit(clients []sim.NodeID) error {
	const grace, drain = 10 * sim.Second, sim.Second
	anyRunning := func() bool { return w.running() && slices.ContainsFunc(clients, w.Up) }
	if _, err := w.timeline.Advance(w.Now().Add(grace), anyRunning); err != nil {
		return err
	}
	for _, id := range clients {
		if w.Up(id) {
			w.Crash(id)
		}
	}
	_, err := w.timeline.Advance(w.Now().Add(drain), w.running)
	return err
}

// isPureClient reports whether h runs an ordinary client that serves nothing, so that it can be stopped before the
// final checks. A UDP socket on an ephemeral port does not count as serving.
func (h *host) isPureClient() bool {
	// A key of h.proc.ports has the port number in its low 16 bits, and udpBit set for UDP.
	const portRange, udpBit = 1 << 16, 1 << 17
	runsFinalCheck, isChildProcess := h.check != nil, h.machine != h
	if !h.group.Client || h.group.Test || runsFinalCheck || isChildProcess {
		return false
	}
	for port, open := range h.proc.ports {
		isEphemeralUDP := port&udpBit != 0 && port%portRange >= firstEphemeralPort
		if open && !isEphemeralUDP {
			return false
		}
	}
	return true
}

// firstEphemeralPort is the lowest port that the system assigns by itself.
const firstEphemeralPort = 32768
