package disk

import (
	"errors"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
)

// A host may write anywhere, and the power-loss model covers all of it. Outside the host's working directory the model
// starts out empty, and adopts a file or directory of the machine, as durable, when the host first touches its name.

// isOutside reports whether a path of the model is outside the host's working directory.
func isOutside(name string) bool { return path.IsAbs(name) }

// forgetOutside resets the model to a host that has written nothing outside its working directory.
func (d *Disk) forgetOutside() {
	d.outside, d.adopted = newDir(), nil
	d.outside.name, d.outside.original = "/", map[string]*file{}
}

func newDir() *file {
	return &file{mode: os.ModeDir | 0o755, names: map[string]*file{}, durableNames: map[string]*file{}}
}

// resolveOutside prepares the disk model for a change that a program has made outside its working directory. There the
// host sees the files of the real machine, which the model learns about only when they are first changed.
//
// e is the changed directory entry, with an absolute path as its name. previous is the file that the same change has
// just unlinked, as in a rename, or nil. The results are the model's directory that has the entry, and e with only its
// base name.
func (d *Disk) resolveOutside(e overlay.Entry, previous *file) (*file, overlay.Entry) {
	dir := d.outsideDir(path.Dir(e.Name))
	if e.Dir != 0 { // the directory's inode, if the program has reported it
		d.inodes[e.Dir] = dir
	}
	e.Name = path.Base(e.Name)
	d.adopt(dir, e.Name) // If the real machine has a file of that name, add it to the model.

	// Writing to or renaming a file of the real machine gives the host its own copy, with an inode that the model has
	// not seen. Map that inode to the file that was copied.
	copied := previous
	if copied == nil {
		copied = dir.names[e.Name]
	}
	isNewInode := e.Inode != 0 && d.inodes[e.Inode] == nil
	if isNewInode && copied != nil && copied.untouched {
		d.inodes[e.Inode], copied.untouched = copied, false
	}
	return dir, e
}

// outsideDir returns the directory at an absolute path. One that neither the machine nor the model has was made by a
// native child, and counts as durable.
func (d *Disk) outsideDir(name string) *file {
	if name == "/" {
		return d.outside
	}
	parent, base := d.outsideDir(path.Dir(name)), path.Base(name)
	d.adopt(parent, base)
	if dir := parent.names[base]; dir == nil || !dir.mode.IsDir() {
		parent.linkDurably(base, newDir())
	}
	return parent.names[base]
}

// adopt makes the disk model aware of a file that the host has inherited from the real machine, so that a power loss
// can bring it back. It looks up name in dir on the machine and, if the file exists, adds it to the model as durable.
// It does nothing if the name was looked up before, or if dir does not exist on the machine (dir.original is nil).
func (d *Disk) adopt(dir *file, name string) {
	if _, seen := dir.original[name]; seen || dir.original == nil {
		return
	}
	dir.original[name] = nil // looked up, and not found so far
	onMachine := path.Join(dir.path(), name)
	info, err := os.Lstat(onMachine)
	if err != nil {
		return
	}
	f := &file{mode: info.Mode(), size: info.Size(), time: info.ModTime(), untouched: true}
	switch {
	case info.IsDir():
		f.names, f.durableNames, f.original = map[string]*file{}, map[string]*file{}, map[string]*file{}
	case info.Mode()&os.ModeSymlink != 0:
		f.data, _ = os.Readlink(onMachine)
	case info.Mode().IsRegular():
		// Keep a copy of the contents. If they cannot be read, the host can only remove the file, and no copy is needed.
		_ = copyFile(d.durablePath(f), onMachine)
	}
	dir.original[name], d.adopted = f, append(d.adopted, f)
	dir.linkDurably(name, f)
}

// restoreOutside rebuilds the host's files outside its working directory after a power loss. It reverts them to those
// of the real machine, and then repeats the changes that were durable.
func (d *Disk) restoreOutside() error {
	if d.FS == nil { // the host has no file system of its own
		return nil
	}
	for _, f := range d.adopted {
		f.links = 0 // the names of files from the real machine are counted again below
	}
	if err := d.FS.Revert(); err != nil {
		return err
	}
	return d.restoreMachineDir(d.outside, d.FS.Path)
}

// restoreMachineDir repeats, after a power loss, the host's durable changes to a directory that also exists on the real
// machine. The directory is at dirPath, and has just been reverted to its original contents.
func (d *Disk) restoreMachineDir(dir *file, dirPath string) (err error) {
	// Remove the original entries that the host has durably deleted or replaced.
	for name, f := range dir.original {
		if f != nil && dir.durableNames[name] != f {
			err = errors.Join(err, hostfs.RemoveAll(path.Join(dirPath, name)))
		}
	}

	// Rebuild the entries that the program sees from the durable ones.
	dir.names = map[string]*file{}
	for _, name := range slices.Sorted(maps.Keys(dir.durableNames)) {
		f, filePath := dir.durableNames[name], path.Join(dirPath, name)
		switch isOriginal := f == dir.original[name]; {
		case isOriginal && f.mode.IsDir():
			err = errors.Join(err, d.restoreMachineDir(f, filePath))
		case isOriginal && f.untouched: // it is as it should be
		default: // The host has created or changed it, so write its durable contents.
			err = errors.Join(err, hostfs.RemoveAll(filePath), d.restore(f, filePath))
		}
		dir.link(name, f)
	}

	// The program reports its changes by inode. If the host has its own copy of the directory, register that copy's.
	if info, statErr := os.Lstat(d.ownCopyPath(dirPath)); statErr == nil {
		d.inodes[overlay.Inode(info)] = dir
	}
	return err
}

// linkDurably gives target a name in directory f that survives a power loss.
func (f *file) linkDurably(name string, target *file) {
	f.durableNames[name] = target
	target.durableLinks++
	f.link(name, target)
}

// path returns the current or last path of f. It is relative if f is in the host's working directory.
func (f *file) path() string {
	if f.parent == nil {
		return f.name
	}
	return path.Join(f.parent.path(), f.name)
}

// realPath returns the real path at which the simulator sees a path of the model as the host does.
func (d *Disk) realPath(name string) string {
	if isOutside(name) {
		return d.FS.Path + name
	}
	return path.Join(d.LiveDir, name)
}

// ownCopyPath returns where the host's own copy is of the file at a path that realPath returned.
func (d *Disk) ownCopyPath(visible string) string {
	if d.FS != nil && strings.HasPrefix(visible, d.FS.Path) {
		return d.FS.Own + visible[len(d.FS.Path):]
	}
	return visible
}

// ChangedOutside reports whether the host has touched a file of the machine, outside its working directory.
func (d *Disk) ChangedOutside() bool { return len(d.adopted) > 0 }
