package program

import (
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/internal/cli"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// unplugAction returns the action that cuts the power of hosts. With after=N the loss is deferred to the Nth
// disk operation, or to the end of the fault if the program performs fewer.
func unplugAction() action {
	return action{
		On: func(w *world, d *harness.Directive, t harness.Target) string {
			h := w.hosts[t.Host-1]
			switch {
			case !w.network.HasPower(t.Host):
				return "has no power"
			// d.Count is the N of after=N.
			case d.Count > 0 && w.Up(t.Host) && !h.hasRealDisk():
				h.pendingPowerLoss = d
				h.proc.control.LosePowerAfter(d.Count)
			default:
				w.losePower(t.Host, d, false /* late */)
			}
			return ""
		},
		End: func(w *world, t harness.Target) {
			if d := w.hosts[t.Host-1].pendingPowerLoss; d != nil { // there was no such operation
				w.losePower(t.Host, d, true /* late */)
			}
		},
	}
}

// losePower powers a host off, discards the changes that it has not synced to disk, and traces what was lost. d is the
// directive that cuts the power. It may let some unsynced changes survive. late means that d was waiting for a disk
// operation that never came.
func (w *world) losePower(id sim.NodeID, d *harness.Directive, late bool) {
	h := w.hosts[id-1]
	h.pendingPowerLoss = nil
	w.traceEvent("unplug", id)
	w.network.PowerOff(id)
	w.Crash(id)
	if h.hasRealDisk() {
		return
	}
	// The operating system would have written old changes by now, even without a sync.
	if err := h.disk.Writeback(); err != nil {
		abortRun("writing back old data", err)
	}

	surviving := w.chooseCrashState(h, d, late)
	lost, err := h.disk.ApplyPowerLoss(surviving)
	if err != nil {
		abortRun("simulating a power loss", err)
	}
	// Undoing changes outside the host's own directory has given real timestamps to directories.
	if h.disk.ChangedOutside() {
		w.normalizeModTimes(h)
	}
	w.reportLostData(h, id, lost)
}

// chooseCrashState returns how much of each unsynced change on h's disk survives the power loss d. The possible
// combinations (crash states) are numbered, and d.State selects one. In state 0 nothing survives.
//
// It enumerates the states only if d asks for another one, or if the plan wants them counted. It then also adds the
// loss to the outcome, with late as in losePower.
func (w *world) chooseCrashState(h *host, d *harness.Directive, late bool) disk.CrashState {
	if mustEnumerate := w.plan.CountCrashStates || d.State > 0; !mustEnumerate {
		return h.disk.NothingPersists()
	}
	states := h.disk.CrashStates()
	last := len(states) - 1
	if d.State > last {
		w.timeline.Skip(scenario.UsageOf("unplug").Print(d), fmt.Sprintf("%s has only disk states 0 to %d", h.name, last))
	}
	w.judge.Outcome.Losses = append(w.judge.Outcome.Losses,
		expect.Loss{Step: stepIndex(w.plan, d), Host: h.name, States: len(states), Late: late})
	return states[min(d.State, last)]
}

// reportLostData traces what host h, whose node is id, has lost with its power, and remembers it for the report of a
// later violation.
func (w *world) reportLostData(h *host, id sim.NodeID, lost []string) {
	const maxLines = 20
	// Drop duplicates, or a file that is replaced often would hide all others.
	seen := map[string]bool{}
	lost = slices.DeleteFunc(lost, func(what string) bool {
		duplicate := seen[what]
		seen[what] = true
		return duplicate
	})
	w.judge.LostPower(h.judged, lost)
	for i, what := range lost {
		if i == maxLines {
			w.traceEvent(fmt.Sprintf("loses %d other things", len(lost)-maxLines), id)
			break
		}
		w.traceEvent("loses "+cli.Printable(what), id)
	}
}

// stepIndex returns the index of d in p.Steps, or -1 if d is not one of them.
func stepIndex(p *scenario.Plan, d *harness.Directive) int {
	for i := range p.Steps {
		if d == &p.Steps[i] {
			return i
		}
	}
	return -1
}
