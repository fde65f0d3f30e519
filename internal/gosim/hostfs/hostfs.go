// Package hostfs gives each simulated host a file system of its own. The host reads the machine's files, and whatever
// it writes, at any path, stays in memory and is seen by nobody else.
//
// A host's programs are confined by chroot(2) to a tree of overlay mounts, whose lower layers are the machine's
// directories. All that the host has written is in one plain directory, Root.Own, at the path at which it wrote it.
// The tree is mounted inside the sandbox, so it ends with the command even if that is killed.
package hostfs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Paths that a host has and the machine lacks. Package syscall in the overlay knows Home and OwnFiles, too.
const (
	Private  = "/.gyre"          // for the simulator's files; nothing in it counts as a change
	Home     = Private + "/home" // the host's working directory
	OwnFiles = Private + "/own"  // the host's view of Root.Own
)

// A Root is the file system of one host.
type Root struct {
	Path string // the root directory of the host's programs
	Own  string // holds the files that the host has created or changed
	// Shared lists the directories that could not be overlaid. The host can read them, but not write there.
	Shared []string

	dir      string // contains Path, Own and the overlays' work directories
	pristine string // describes Own before the host has written anything
	version  string
}

// idle holds the roots that no run is using. Mounting a tree takes longer than a short run, and most hosts write only
// to their working directory, so their roots are used again.
var idle struct {
	sync.Mutex
	roots []*Root
}

// Open returns a file system with an empty Home, in which the host has changed nothing. The caller must be in the
// sandbox. Overlays cache the machine's files, so a root is used again only with the same version, which must change
// when the programs do. writable names further directories of the machine in which the host may create files, whoever
// owns them.
func Open(version string, writable []string) (*Root, error) {
	if r := takeIdle(version); r != nil {
		return r, nil
	}
	parent, err := Storage()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(parent, "host")
	if err != nil {
		return nil, err
	}
	r := &Root{Path: filepath.Join(dir, "root"), Own: filepath.Join(dir, "own"), dir: dir, version: version}
	err = errors.Join(os.Mkdir(r.Path, 0o755), os.MkdirAll(r.Own+Home, 0o777), r.prepareWritable(writable))
	if err == nil {
		err = r.mount()
	}
	if err != nil {
		r.destroy()
		return nil, fmt.Errorf("mounting a host's file system: %w", err)
	}
	return r, nil
}

// takeIdle returns a file system of the given version that an earlier run has left unchanged, or nil. It destroys those
// of other versions that it comes across.
func takeIdle(version string) *Root {
	idle.Lock()
	defer idle.Unlock()
	for len(idle.roots) > 0 {
		r := idle.roots[len(idle.roots)-1]
		idle.roots = idle.roots[:len(idle.roots)-1]
		if r.version == version {
			return r
		}
		r.destroy()
	}
	return nil
}

// Close discards all that the host has written. Its programs must have ended.
func (r *Root) Close() {
	if r.Changed() || r.emptyPrivate() != nil {
		r.destroy()
		return
	}
	idle.Lock()
	defer idle.Unlock()
	idle.roots = append(idle.roots, r)
}

func (r *Root) emptyPrivate() error {
	return errors.Join(removeEntries(r.Own+Private, filepath.Base(OwnFiles)), os.Mkdir(r.Own+Home, 0o777))
}

func (r *Root) destroy() {
	// Removing the directory while it has mounts would remove the devices that are bound into it.
	if r.unmount() == nil {
		_ = RemoveAll(r.dir)
	}
}

// Changed reports whether the host has written anything outside Private.
func (r *Root) Changed() bool { return r.describe() != r.pristine }

// Revert discards all that the host has written outside the directory Private. The overlays must not be mounted while
// their upper layer, r.Own, is emptied, so it mounts them anew.
func (r *Root) Revert() error {
	if !r.Changed() {
		return nil
	}
	if err := r.unmount(); err != nil {
		return err
	}
	keep := filepath.Base(Private)
	if err := errors.Join(removeEntries(r.Own, keep), RemoveAll(r.overlayScratchDir())); err != nil {
		return err
	}
	return r.mount()
}

// overlayScratchDir holds the directories that the kernel needs for its own use, one for each overlay (the mount option
// workdir). Mounting creates them.
func (r *Root) overlayScratchDir() string { return filepath.Join(r.dir, "work") }

// describe lists the files that the host has written, which are in the directory r.Own, with the attributes that any
// change would alter. It leaves out the simulator's files, below Private. Comparing two lists shows whether the host
// has changed anything.
func (r *Root) describe() string {
	var b strings.Builder
	_ = filepath.WalkDir(r.Own, func(path string, e fs.DirEntry, err error) error {
		if path == r.Own+Private {
			return fs.SkipDir
		}
		var info fs.FileInfo
		if err == nil {
			info, err = e.Info()
		}
		if err != nil {
			fmt.Fprintln(&b, path, err)
			return nil
		}
		fmt.Fprintln(&b, path, uint32(info.Mode()), info.Size(), info.ModTime().UnixNano())
		return nil
	})
	return b.String()
}

// fixedTime is the modification time of the directories and files that a root begins with. It is the same in each run,
// and differs from the time that any change leaves.
var fixedTime = time.Date(2025, 12, 31, 0, 0, 0, 0, time.UTC)

// removeEntries removes everything in dir except the entry named keep.
func removeEntries(dir, keep string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range slices.DeleteFunc(entries, func(e os.DirEntry) bool { return e.Name() == keep }) {
		err = errors.Join(err, RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

// RemoveAll is like os.RemoveAll, but also removes directories that their owner may not write to.
func RemoveAll(path string) error {
	if os.RemoveAll(path) == nil {
		return nil
	}
	_ = filepath.WalkDir(path, func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() {
			_ = os.Chmod(name, 0o700)
		}
		return nil
	})
	return os.RemoveAll(path)
}
