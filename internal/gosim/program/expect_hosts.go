package program

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// StopClients stops the clients before "expect succeeds" commands inspect the servers, because concurrent updates
// would look like inconsistencies. Clients get SIGTERM and are killed after a grace period; then the servers get a
// moment to finish. Clients that listen on a port keep running.
//
// It does nothing while a test program runs, or in a scenario that an earlier release has saved, which reproduces only
// if its clients keep running.
func (w *world) StopClients() error {
	isCommand := func(e scenario.Expectation) bool { return e.Kind == scenario.KindSucceeds }
	if w.judge.HasRunningTests() || w.plan.IsFromEarlierRelease() || !slices.ContainsFunc(w.plan.Expect, isCommand) {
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
	anyRunning := func() bool { return w.judge.Running() && slices.ContainsFunc(clients, w.Up) }
	if _, err := w.timeline.Advance(w.Now().Add(grace), anyRunning); err != nil {
		return err
	}
	for _, id := range clients {
		if w.Up(id) {
			w.Crash(id)
		}
	}
	_, err := w.timeline.Advance(w.Now().Add(drain), w.judge.Running)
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

// StartCheck implements expect.Finale. If the command has the placeholder for the history, the host gets that file.
func (w *world) StartCheck(name string, e scenario.Expectation) (*expect.Host, error) {
	h := &host{name: name, check: &e, group: scenario.Group{Command: e.Text, Client: true}}
	id := w.addMachine(h)
	if strings.Contains(e.Text, scenario.HistoryPlaceholder) {
		text, err := w.judge.HistoryFor(e)
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(h.home(), scenario.HistoryFile), text, 0o666); err != nil {
			return nil, err
		}
		w.normalizeModTimes(h) // The real time of the write must not reach the program.
	}
	w.Start(id)
	return h.judged, nil
}
