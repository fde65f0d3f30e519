package program

import (
	"gyre/harness"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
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
			row.On = func(w *world, d *harness.Directive, _ harness.Target) string { return w.cluster.Direct(d) }
		}
	}
	return rows
}

func tellProgram(w *world, d *harness.Directive, t harness.Target) string {
	return w.writeStdin(t.Host, scenario.ToldLine(d))
}

func stopProgram(w *world, _ *harness.Directive, t harness.Target) string {
	if !w.Up(t.Host) {
		return "is down"
	}
	const sigTerm = "15"
	w.Command(t.Host, Message{Signal, sigTerm})
	return ""
}

func upgradeProgram(w *world, d *harness.Directive, t harness.Target) string {
	w.hosts[t.Host-1].program = d.Word
	if w.Up(t.Host) {
		w.Crash(t.Host)
	}
	return ""
}

func startProgram(w *world, _ *harness.Directive, t harness.Target) string {
	if w.Up(t.Host) {
		return "is up"
	}
	w.Start(t.Host)
	return ""
}
