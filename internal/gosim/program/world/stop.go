package world

import (
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// The directive stop acts as a supervisor does. It sends SIGTERM, kills the program after a grace period, and starts it
// again only when the fault is over and the program has ended.

// gracePeriod is that of Kubernetes.
const gracePeriod = 30 * sim.Second

// A shutdown is the state of a process that has been asked to stop.
type shutdown struct {
	begun     bool
	startOwed bool // the host was to start meanwhile
}

func stopProgram(w *world, _ *harness.Directive, t harness.Target) string {
	if !w.Up(t.Host) {
		return "is down"
	}
	const sigTerm = "15"
	w.Command(t.Host, Message{Kind: Signal, Text: sigTerm})
	if p := w.hosts[t.Host-1].proc; w.plan.SupervisesStops() {
		p.shutdown, p.restartPeriod = shutdown{begun: true}, 0
		p.runAt(w.Now().Add(gracePeriod), func() {
			w.Crash(t.Host)
			if p.shutdown.startOwed {
				w.Start(t.Host)
			}
		})
	}
	return ""
}

// isShuttingDown reports whether the program of h has been asked to stop, and has yet to end.
func (w *world) isShuttingDown(h *host) bool { return w.Up(h.id) && h.proc.shutdown.begun }

// awaitShutdowns lets time pass until faultsEnd, and further until the programs that are still shutting down then have
// been started again. It returns when the time to settle begins.
func (w *world) awaitShutdowns(faultsEnd sim.Time) (sim.Time, error) {
	if !w.plan.SupervisesStops() || !w.plan.HasDirective("stop") {
		return faultsEnd, nil
	}
	if _, err := w.timeline.Advance(faultsEnd, w.judge.Running); err != nil || !w.judge.Running() {
		return faultsEnd, err
	}
	isOwed := func(h *host) bool { return w.isShuttingDown(h) && h.proc.shutdown.startOwed }
	err := w.advanceWhile(faultsEnd.Add(gracePeriod), func() bool { return slices.ContainsFunc(w.hosts, isOwed) })
	w.judge.EndFaults()
	return w.Now(), err
}
