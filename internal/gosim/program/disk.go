package program

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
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
		err = errors.Join(err, disk.CopyFiles(dir, filepath.Join(w.plan.Path(w.plan.Files), h.name)))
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
