package world

import (
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// An action carries out a directive. On applies it to one host or link, and returns why that has no effect, or "" if it
// has one. End, if there is one, undoes it.
type action struct {
	On  func(w *world, d *harness.Directive, t harness.Target) string
	End func(w *world, t harness.Target)
}

// actions returns, by verb, what the general directives of package scenario do, unless they act on any harness.World.
func actions() map[string]action {
	return map[string]action{
		"unplug":         unplugAction(),
		"slow-disk":      slowDiskAction(),
		"full-disk":      diskFaultAction(overlay.DiskFull, "full-disk", "room on the disk"),
		"read-only-disk": diskFaultAction(overlay.ReadOnly, "read-only-disk", "the disk can be written"),
		"failing-reads":  diskFaultAction(overlay.NoReads, "failing-reads", "files can be read"),
		"failing-writes": diskFaultAction(overlay.NoWrites, "failing-writes", "files can be written"),
		"failing-syncs":  diskFaultAction(overlay.NoSyncs, "failing-syncs", "files can be synced"),
		"wrong-bits":     diskFaultAction(overlay.BitRot, "wrong-bits", "all bits are right"),
		"tell":           {On: tellProgram},
		"stop":           {On: stopProgram},
		"upgrade":        {On: upgradeProgram},
		"start":          {On: startProgram},

		scenario.LoseMessage:   loseMessageAction(),
		scenario.Overlap:       overlapAction(),
		scenario.CrashOnCommit: crashOnCommitAction(),
	}
}

// directives returns all directives with their actions.
func directives() []harness.Row[*world] {
	rows, byVerb := scenario.AllDirectives[*world](), actions()
	for i := range rows {
		row := &rows[i]
		if a, ok := byVerb[row.Usage.Verb()]; ok {
			row.On, row.End = a.On, a.End
		} else if scenario.IsClusterVerb(row.Usage.Verb()) {
			row.On = func(w *world, d *harness.Directive, _ harness.Target) string { return w.extension.Direct(d) }
		}
	}
	return rows
}

func tellProgram(w *world, d *harness.Directive, t harness.Target) string {
	return w.writeStdin(t.Host, scenario.ToldLine(d))
}

func upgradeProgram(w *world, d *harness.Directive, t harness.Target) string {
	w.hosts[t.Host-1].program = d.Word
	if w.Up(t.Host) {
		w.Crash(t.Host)
	}
	return ""
}

func startProgram(w *world, _ *harness.Directive, t harness.Target) string {
	if w.Up(t.Host) && !w.isShuttingDown(w.hosts[t.Host-1]) {
		return "is up"
	}
	w.Start(t.Host)
	return ""
}

// writeStdin sends a line to the standard input of a program. It returns why that is impossible, or "".
func (w *world) writeStdin(id sim.NodeID, line string) string {
	if !w.Up(id) {
		return "is down"
	}
	w.Command(id, Message{Kind: Typed, Text: line})
	return ""
}

// slowDiskAction returns the action that delays each sync of a file. Like every fault that is a Level, the delay
// outlives the processes of the host. On returns why the directive had no effect, or "".
func slowDiskAction() action {
	return action{
		On: func(w *world, d *harness.Directive, t harness.Target) string {
			if w.hosts[t.Host-1].hasRealDisk() {
				return realDisk
			}
			w.hosts[t.Host-1].syncDelay = d.Span
			w.announceDiskFault(t.Host, "slow-disk by="+d.Span.String())
			return ""
		},
		End: func(w *world, t harness.Target) {
			w.hosts[t.Host-1].syncDelay = 0
			w.announceDiskFault(t.Host, "slow-disk off")
		},
	}
}

// diskFaultAction returns the action of the directive verb, which sets the bit fault on a host until it ends. The
// trace shows endText when the bit is cleared.
func diskFaultAction(fault overlay.DiskFault, verb, endText string) action {
	return action{
		On: func(w *world, _ *harness.Directive, t harness.Target) (whyNoEffect string) {
			if w.hosts[t.Host-1].hasRealDisk() {
				return realDisk
			}
			w.hosts[t.Host-1].faults |= fault
			w.announceDiskFault(t.Host, verb)
			return ""
		},
		End: func(w *world, t harness.Target) {
			w.hosts[t.Host-1].faults &^= fault
			w.announceDiskFault(t.Host, endText)
		},
	}
}

// announceDiskFault writes a change of the disk faults of host id to the trace, and passes the current faults on to all
// programs that run on that machine.
func (w *world) announceDiskFault(id sim.NodeID, change string) {
	w.traceEvent(change, id)
	for _, other := range w.colocated(w.hosts[id-1]) {
		if p := w.hosts[other-1].proc; w.Up(other) && p.control != nil {
			p.sendDiskFaults()
		}
	}
}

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
			case d.Count > 0 && w.Up(t.Host) && !h.keepsUnsyncedData():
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

// powerFailsBy reports whether h may lose its power between now and t. A test program may cut it at any time.
func (w *world) powerFailsBy(h *host, t sim.Time) bool {
	isDue := func(d harness.Directive) bool { return d.Verb == "unplug" && w.Now() <= d.At && d.At <= t }
	return h.pendingPowerLoss != nil || w.plan.HasTest() || slices.ContainsFunc(w.plan.Steps, isDue)
}

// losePower powers a host off, discards the changes that it has not synced to disk, and traces what was lost. d is the
// directive that cuts the power. It may let some unsynced changes survive. late means that d was waiting for a disk
// operation that never came.
func (w *world) losePower(id sim.NodeID, d *harness.Directive, late bool) {
	h := w.hosts[id-1]
	h.pendingPowerLoss = nil
	w.traceEvent("unplug", id)
	w.tallyPowerLoss(h)
	w.network.PowerOff(id)
	w.Crash(id)
	if h.syncsInC {
		w.judge.Outcome.Omit(expect.SkippedLine,
			"unplug "+h.name+" loses no data, since C code syncs its files (write crash)")
	}
	if h.keepsUnsyncedData() {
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
