package program

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// parseNodesSays validates the text of an "each" or "some" expectation, "NODES says REGEXP", and returns the host
// names.
func (p *Plan) parseNodesSays(text string) ([]string, error) {
	nodes, pattern, ok := strings.Cut(text, " says ")
	if !ok || strings.TrimSpace(pattern) == "" {
		return nil, errors.New("write expect each c1..c4 says done, or expect some n1..n3 says leader")
	}
	names, err := harness.Names("NODES", strings.TrimSpace(nodes), p.Hosts())
	if err == nil {
		_, err = regexp.Compile(strings.TrimSpace(pattern))
	}
	return names, err
}

// namesHosts reports whether the expectation names hosts.
func (e Expectation) namesHosts() bool { return e.Kind == kindEach || e.Kind == kindSome }

// pattern returns the regular expression of an expectation.
func (e Expectation) pattern() string {
	if _, text, ok := strings.Cut(e.Text, " says "); ok && (e.namesHosts() || e.Kind == kindProgress) {
		return strings.TrimSpace(text)
	}
	if e.Kind == kindProgress {
		return answeredPattern
	}
	return e.Text
}

// recordMatch notes that a program has printed a matching line, at whatever time.
func (w *world) recordMatch(e Expectation, h *host) {
	if w.lastMatch[e] == nil {
		w.lastMatch[e] = map[string]sim.Time{}
	}
	w.lastMatch[e][h.name] = w.Now()
}

// checkHostsMatched evaluates "expect each" or "expect some" at the end of a run: all of the named hosts, or at
// least one, must have printed a matching line. "expect each" excuses the hosts that the scenario leaves down.
func (w *world) checkHostsMatched(e Expectation) {
	names, _ := w.plan.parseNodesSays(e.Text) // validated by Parse
	if e.Kind == kindSome {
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
func (w *world) countMatchedHosts(e Expectation, names []string) (n int) {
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
func (w *world) earlyMatchHint(e Expectation) string {
	isSavedFinding := !w.plan.Target.IsZero()
	isRunOfSearch, isFaultFreeRun := w.plan.collectAll, w.plan.baseline != nil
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
		kind, names := kindSome, h.machine.group.Names
		if w.countMatchedHosts(e, names) == len(names) {
			kind = kindEach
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
	isCommand := func(e Expectation) bool { return e.Kind == kindSucceeds }
	if w.runningTests > 0 || w.plan.isFromEarlierRelease() || !slices.ContainsFunc(w.plan.Expect, isCommand) {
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
	restarts := func(g Group) bool { return g.Client && g.Every > 0 }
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
