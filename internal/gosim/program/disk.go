package program

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// furnish gives a host an empty disk, or one with the files that the plan has for it.
func (w *world) furnish(h *host) {
	dir := filepath.Join(w.dir, h.name)
	err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o777))
	if w.plan.Files != "" {
		err = errors.Join(err, copyFiles(dir, filepath.Join(w.plan.path(w.plan.Files), h.name)))
	}
	w.stamp(h)
	if h.disk != nil {
		err = errors.Join(err, h.disk.load())
	}
	if err != nil {
		fail("the files of "+h.name, err)
	}
}

// stamp gives what was changed in real time the simulated one: what a program wrote last, for instance.
func (w *world) stamp(h *host) {
	now := h.clock(w)
	_ = filepath.WalkDir(filepath.Join(w.dir, h.name), func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // it is gone, or nobody may look
		}
		info, err := e.Info()
		if err == nil && info.Mode()&fs.ModeSymlink == 0 && info.ModTime().After(w.began.Add(-time.Second)) &&
			info.ModTime().Before(time.Now().Add(time.Second)) {
			_ = os.Chtimes(name, now, now)
		}
		return nil
	})
}

// copyFiles copies the regular files below a folder, if it exists.
func copyFiles(to, from string) error {
	return filepath.WalkDir(from, func(name string, e fs.DirEntry, err error) error {
		at := filepath.Join(to, strings.TrimPrefix(name, from))
		switch {
		case errors.Is(err, fs.ErrNotExist) && name == from:
			return nil
		case err != nil:
			return err
		case e.IsDir():
			return os.MkdirAll(at, 0o777)
		case e.Type().IsRegular():
			return copyFile(at, name)
		}
		return nil
	})
}

// copyFile gives the file to the contents of another one.
func copyFile(to, from string) error {
	r, err := os.Open(from)
	if err != nil {
		return err
	}
	defer r.Close()
	w, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(w, r)
	return errors.Join(err, w.Close())
}

// diskFaults returns the directives for disks.
func diskFaults() []harness.Row[*world] {
	fit := func(w *world, id sim.NodeID, what string) {
		w.happens(what, id)
		for _, other := range w.family(w.hosts[id-1]) {
			if w.Up(other) {
				w.hosts[other-1].life.fit()
			}
		}
	}
	all := []harness.Row[*world]{unplug(), {
		Usage: "TIME slow-disk NODES by=SPAN [for=SPAN]",
		Text:  "To sync a file takes this long; 0s ends it.",
		On: func(w *world, d *harness.Directive, t harness.Target) string {
			w.hosts[t.Host-1].slow = d.Span
			fit(w, t.Host, "slow-disk by="+d.Span.String())
			return ""
		},
		End: func(w *world, t harness.Target) {
			w.hosts[t.Host-1].slow = 0
			fit(w, t.Host, "slow-disk off")
		},
		Level: true,
	}}
	for _, f := range []struct {
		verb, text, over string
		fault            overlay.DiskFault
	}{
		{"full-disk", "Their disks are full: no file can grow.", "room on the disk", overlay.Full},
		{"read-only-disk", "Nothing on their disks can be changed (EROFS).", "the disk can be written", overlay.ReadOnly},
		{"failing-reads", "Files cannot be read (EIO).", "files can be read", overlay.NoReads},
		{"failing-writes", "Files cannot be written (EIO).", "files can be written", overlay.NoWrites},
		{"failing-syncs", "Files cannot be synced (EIO), and what they should have synced never will be.",
			"files can be synced", overlay.NoSyncs},
		{"wrong-bits", "In each page that is read from a file, one bit is wrong.", "all bits are right", overlay.WrongBytes},
	} {
		all = append(all, harness.Row[*world]{
			Usage: harness.Usage("TIME " + f.verb + " NODES [for=SPAN]"), Text: f.text, Level: true,
			On: func(w *world, _ *harness.Directive, t harness.Target) string {
				w.hosts[t.Host-1].faults |= f.fault
				fit(w, t.Host, f.verb)
				return ""
			},
			End: func(w *world, t harness.Target) {
				w.hosts[t.Host-1].faults &^= f.fault
				fit(w, t.Host, f.over)
			},
		})
	}
	return all
}

// demanding are faults that many programs answer by giving up, and rightly so. A search draws them only if the scenario
// has them.
func demanding(verb string) bool {
	return slices.Contains([]string{
		"wipe", "full-disk", "read-only-disk", "failing-reads", "failing-writes", "failing-syncs", "wrong-bits",
	}, verb)
}
