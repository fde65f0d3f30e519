package program

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/disk"
	"gyre/sim"
)

// resetDisk discards all that the host has written. It replaces the host's directory with an empty one, or with a copy
// of the scenario's initial files for that host. Those files count as synced, so they survive a simulated power loss.
func (w *world) resetDisk(h *host) {
	dir := h.home()
	err := errors.Join(h.fs.Revert(), hostfs.RemoveAll(dir), os.Mkdir(dir, 0o777))
	if w.plan.Files != "" {
		err = errors.Join(err, disk.CopyFiles(dir, filepath.Join(w.plan.path(w.plan.Files), h.name)))
	}
	w.normalizeModTimes(h)
	if h.disk != nil {
		err = errors.Join(err, h.disk.Load())
	}
	if err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
}

// normalizeModTimes sets the modification time of each of the host's files that carries a real timestamp from this
// run to the host's virtual time. Real timestamps would make later steps nondeterministic.
func (w *world) normalizeModTimes(h *host) {
	now := h.clock(w)
	_ = filepath.WalkDir(h.fs.Own, func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // removed or unreadable
		}
		info, err := e.Info()
		if err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return nil
		}
		modified := info.ModTime()
		// A timestamp is real if it lies between the start of the run and now, give or take a second for coarse clocks.
		if modified.After(w.began.Add(-time.Second)) && modified.Before(time.Now().Add(time.Second)) {
			_ = os.Chtimes(name, now, now)
		}
		return nil
	})
}

// diskFaults returns the directives that inject disk faults: power loss, slow syncs, I/O errors and corruption.
func diskFaults() []harness.Row[*world] {
	return []harness.Row[*world]{
		unplugDirective(),
		slowDiskDirective(),
		diskFaultDirective(overlay.DiskFull, "full-disk", "Their disks are full: no file can grow.", "room on the disk"),
		diskFaultDirective(overlay.ReadOnly, "read-only-disk", "Their disks are read-only (EROFS).",
			"the disk can be written"),
		diskFaultDirective(overlay.NoReads, "failing-reads", "Files cannot be read (EIO).", "files can be read"),
		diskFaultDirective(overlay.NoWrites, "failing-writes", "Files cannot be written (EIO).", "files can be written"),
		diskFaultDirective(overlay.NoSyncs, "failing-syncs",
			"Syncs fail (EIO), and the data that they covered never reaches the disk.", "files can be synced"),
		diskFaultDirective(overlay.BitRot, "wrong-bits", "One bit is flipped in each page that is read from a file.",
			"all bits are right"),
	}
}

// slowDiskDirective returns the directive that delays each sync of a file. Like every fault that is a Level, the delay
// outlives the processes of the host. On returns why the directive had no effect, or "".
func slowDiskDirective() harness.Row[*world] {
	return harness.Row[*world]{
		Usage: "TIME slow-disk NODES by=SPAN [for=SPAN]",
		Text:  "Each sync of a file takes this long; 0s ends the fault.",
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
		Level: true,
	}
}

// diskFaultDirective returns the directive named verb, which sets the bit fault on a host until it ends. help describes
// the directive to the user, and the trace shows endText when the bit is cleared.
func diskFaultDirective(fault overlay.DiskFault, verb, help, endText string) harness.Row[*world] {
	return harness.Row[*world]{
		Usage: harness.Usage("TIME " + verb + " NODES [for=SPAN]"),
		Text:  help,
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
		Level: true, // The fault outlives the host's processes.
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

// optInFault reports whether verb is a fault that correct programs may answer by exiting. By default a search
// injects such a fault only if the scenario itself uses it.
func optInFault(verb string) bool {
	return slices.Contains([]string{
		"wipe", "full-disk", "read-only-disk", "failing-reads", "failing-writes", "failing-syncs", "wrong-bits",
	}, verb)
}
