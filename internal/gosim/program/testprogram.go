package program

import (
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// announceSettle tells the tests that all faults have ended.
func (w *world) announceSettle() {
	for i, h := range w.hosts {
		if h.group.Test {
			w.writeStdin(sim.NodeID(i+1), fmt.Sprint("settle ", w.plan.Settle))
		}
	}
}

// writeStdin sends a line to the standard input of a program. It returns why that is impossible, or "".
func (w *world) writeStdin(id sim.NodeID, line string) string {
	if !w.Up(id) {
		return "is down"
	}
	w.Command(id, Message{Typed, line})
	return ""
}

// mayUse reports whether a run may apply verb to host, or to any host if host is empty. A test program can inject
// any fault, so the answer is then always true.
func mayUse(p *scenario.Plan, verb, host string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
		return d.Verb == verb && (host == "" || slices.Contains(d.Nodes, host))
	}) || p.HasTest() || verb == "tell" && host == kube.Host && p.HasCluster()
}
