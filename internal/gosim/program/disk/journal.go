// Package disk models what survives of a host's files when its power fails.
package disk

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// A Disk models what would survive of a host's files after a power loss. It keeps the durable state, and a journal
// of the later changes, which may or may not have reached the disk.
type Disk struct {
	Config
	root          *file                  // the working directory
	outside       *file                  // the root directory, as far as the host has touched it
	adopted       []*file                // the machine's files below outside
	inodes        map[uint64]*file       // the live files
	journal       []change               // oldest first
	dirtyBytes    int                    // bytes of data in the journal
	changes       int                    // that have ever entered the journal
	syncs         map[uint64]pendingSync // by their tickets
	syncedUnnamed map[uint64]bool        // the inodes that were synced before they had a name
	mapped        []*file                // the files that a program has mapped, shared and writable
	count         int                    // files in DurableDir
}

// Config describes the disk of a host.
type Config struct {
	LiveDir     string       // the host's directory, as programs see it
	DurableDir  string       // a directory in which the model keeps the durable contents of each file
	FS          *hostfs.Root // nil if the model covers only LiveDir
	Strict      bool         // only what a sync guarantees is durable
	NoWriteback bool         // the system never writes changes back by itself
	FirstModel  bool         // keep the crash states with which earlier releases saved their findings
	Clock       func() sim.Time

	// PowerFailsBy reports whether the power may fail between now and the given time. If it is nil, it always may.
	PowerFailsBy func(sim.Time) bool
}

// New returns the model of a disk. Call Load before its first use.
func New(c Config) *Disk { return &Disk{Config: c} }

// maxDirtyBytes limits the unsynced data in the journal. Linux, too, starts writeback when there is too much.
const maxDirtyBytes = 64 << 20

// file is a file, a directory or a symbolic link.
type file struct {
	mode  fs.FileMode       // the durable one
	attrs map[string][]byte // its extended attributes when the power last failed
	time  time.Time         // when it was changed, if that is known
	// name of its durable contents in DurableDir, if any; for a symlink, the target
	data         string
	size         int64            // as the program sees it
	durableNames map[string]*file // the durable entries of a directory
	names        map[string]*file // the entries that the program sees
	links        int              // the number of names that the program sees
	durableLinks int              // the number of durable names
	truncated    bool             // truncated to zero since it was opened
	isMapped     bool
	scanned      sim.Time // when a mapped file was last read
	parent       *file    // the directory that last contained it
	name         string   // its name there

	// original is set for a directory of the machine. It has the machine's file, or nil, for each name that was looked up.
	original  map[string]*file
	untouched bool // it is a file of the machine, and the host has no copy of it
}

// change is one journal entry: an atomic update of directory entries, or a write to one file, its new size or its new
// mode.
type change struct {
	names []dirUpdate

	file   *file
	offset int64  // of the data in the file
	data   []byte // the bytes written; nil for a change of metadata
	size   int64
	mode   *fs.FileMode // nil unless the mode changes
	lost   bool         // a sync failed, so the change will never become durable

	number  int // counts the changes of the disk from 1
	when    sim.Time
	ordered bool // data that ext4 writes before the next metadata commit
	expired bool // data that has been dirty long enough for writeback
}

func (c *change) isResize() bool { return c.file != nil && c.data == nil && c.mode == nil }

// end returns the offset that follows the data of a write.
func (c *change) end() int64 { return c.offset + int64(len(c.data)) }

// dirUpdate points a name in a directory at another file, or removes the name if to is nil.
type dirUpdate struct {
	dir     *file
	name    string
	to, was *file
}

// Load resets the model so that the current contents of the host's directory are durable.
func (d *Disk) Load() error {
	d.inodes = map[uint64]*file{}
	d.forgetVolatile()
	d.forgetOutside()
	err := errors.Join(os.RemoveAll(d.DurableDir), os.Mkdir(d.DurableDir, 0o777))
	if err == nil {
		d.root, err = d.loadTree(d.LiveDir)
	}
	return err
}

// forgetVolatile drops what the kernel has only in memory.
func (d *Disk) forgetVolatile() {
	for _, f := range d.mapped {
		f.isMapped = false
	}
	d.journal, d.dirtyBytes, d.mapped = nil, 0, nil
	d.syncs, d.syncedUnnamed = map[uint64]pendingSync{}, map[uint64]bool{}
}

// loadTree adds the file at path, and everything below it, to the model as durable. Hard links to one inode share
// a file.
func (d *Disk) loadTree(path string) (*file, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return nil, err
	}
	inode := overlay.Inode(info)
	if f := d.inodes[inode]; f != nil {
		return f, nil
	}
	f := &file{mode: info.Mode(), size: info.Size()}
	d.inodes[inode] = f
	switch {
	case info.Mode().IsRegular():
		return f, copyFile(d.durablePath(f), path)
	case info.Mode()&fs.ModeSymlink != 0:
		f.data, err = os.Readlink(path)
		return f, err
	case !info.IsDir():
		return f, nil
	}
	f.durableNames, f.names = map[string]*file{}, map[string]*file{}
	list, err := os.ReadDir(path)
	for _, e := range list {
		child, childErr := d.loadTree(filepath.Join(path, e.Name()))
		err = errors.Join(err, childErr)
		if child != nil {
			f.linkDurably(e.Name(), child)
		}
	}
	return f, err
}

// durablePath returns the path of the real file that holds the durable contents of f, assigning one on first use.
func (d *Disk) durablePath(f *file) string {
	if f.data == "" {
		d.count++
		f.data = strconv.Itoa(d.count)
	}
	return filepath.Join(d.DurableDir, f.data)
}

// link points name in directory f at target, or removes the name if target is nil. It changes only what the program
// sees, not what would survive a power loss.
func (f *file) link(name string, target *file) {
	if was := f.names[name]; was != nil {
		was.links--
	}
	if target == nil {
		delete(f.names, name)
		return
	}
	f.names[name] = target
	target.links++
	target.parent, target.name = f, name
}

// ApplyRecord updates the model with one file operation that the program reports for the file with the given inode.
// Changes enter the journal, and syncs make them durable. For a write, body has the offset in eight bytes and then the
// data. For a resize, it has the new size.
func (d *Disk) ApplyRecord(kind overlay.Kind, inode uint64, body []byte) error {
	f := d.inodes[inode]
	switch {
	case kind == overlay.EntriesChanged:
		d.journalNames(body)
	case kind == overlay.SyncBegan:
		ticket, from, to := overlay.ParseSync(body)
		d.syncs[ticket] = pendingSync{inode: inode, from: from, to: to, lastChange: d.changes}
	case kind == overlay.Synced:
		return d.finishSync(inode)
	case f == nil: // a file that the model does not track, such as one that a native child has made
	case kind == overlay.Wrote:
		offset, data := int64(binary.LittleEndian.Uint64(body)), body[8:]
		return d.journalChange(change{file: f, offset: offset, data: slices.Clone(data), when: d.Clock()})
	case kind == overlay.Resized:
		return d.applyResize(f, int64(binary.LittleEndian.Uint64(body)))
	case kind == overlay.ModeChanged:
		d.applyMode(f, overlay.FileMode(binary.LittleEndian.Uint64(body)))
	case kind == overlay.Mapped && !f.isMapped:
		f.isMapped, f.scanned, d.mapped = true, d.Clock(), append(d.mapped, f)
	case kind == overlay.Changed:
		return d.applyChanged(f, inode)
	case kind == overlay.SyncFailed:
		return d.failSync(f)
	}
	return nil
}

// applyMode journals that f has a new mode.
func (d *Disk) applyMode(f *file, mode fs.FileMode) {
	if d.FirstModel { // Another entry in the journal would change the numbers of the crash states.
		f.mode = mode
		return
	}
	d.append(change{file: f, mode: &mode, when: d.Clock()})
}

func (d *Disk) append(c change) {
	d.changes++
	c.number = d.changes
	d.journal = append(d.journal, c)
	d.dirtyBytes += len(c.data)
}

// applyResize journals that f has a new size. The special size overlay.Closing reports instead that f is being closed,
// which makes ext4 flush it early if it was truncated to zero.
func (d *Disk) applyResize(f *file, size int64) error {
	switch {
	case size == overlay.Closing:
		d.noteClose(f)
	case size != f.size:
		f.truncated = size == 0
		return d.journalChange(change{file: f, size: size, when: d.Clock()})
	}
	return nil
}

// journalChange appends a write or resize to the journal. If that leaves too much dirty data, the oldest changes
// become durable until half of the limit remains.
func (d *Disk) journalChange(c change) error {
	if c.data == nil {
		c.file.size = c.size
	} else {
		c.file.size = max(c.file.size, c.end())
	}
	d.append(c)
	if d.dirtyBytes <= maxDirtyBytes {
		return nil
	}
	return d.sync(func(*change) bool { return d.dirtyBytes > maxDirtyBytes/2 })
}

// sync removes the selected changes from the journal, oldest first, and makes them durable. Changes lost to a
// failed sync are discarded instead.
func (d *Disk) sync(selected func(*change) bool) error {
	var err error
	var remaining []change
	for i := range d.journal {
		c := &d.journal[i]
		if !selected(c) {
			remaining = append(remaining, *c)
			continue
		}
		d.dirtyBytes -= len(c.data)
		if !c.lost {
			// After a durable resize, older writes beyond the new end must not extend the file again.
			if c.isResize() {
				remaining = d.truncateWrites(remaining, c)
			}
			err = errors.Join(err, d.persist(c, 0, len(c.data)))
		}
	}
	d.journal = remaining
	return err
}

// truncateWrites cuts the writes in older off at the new end of a resized file.
func (d *Disk) truncateWrites(older []change, resize *change) []change {
	for i := range older {
		if c := &older[i]; c.file == resize.file && c.data != nil && c.end() > resize.size {
			kept := int(max(0, resize.size-c.offset))
			d.dirtyBytes -= len(c.data) - kept
			c.data = c.data[:kept]
		}
	}
	return slices.DeleteFunc(older, func(c change) bool { return c.data != nil && len(c.data) == 0 })
}

// persist applies change c to the durable state. Of a write it applies only c.data[from:to], which models torn
// writes.
func (d *Disk) persist(c *change, from, to int) error {
	for _, e := range c.names {
		if was := e.dir.durableNames[e.name]; was != nil {
			was.durableLinks--
		}
		delete(e.dir.durableNames, e.name)
		if e.to != nil {
			e.dir.durableNames[e.name] = e.to
			e.to.durableLinks++
		}
	}
	if c.mode != nil {
		c.file.mode = *c.mode
	}
	if c.data == nil && !c.isResize() {
		return nil
	}
	f, err := os.OpenFile(d.durablePath(c.file), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if c.data == nil {
		err = f.Truncate(c.size)
	} else {
		_, err = f.WriteAt(c.data[from:to], c.offset+int64(from))
	}
	return errors.Join(err, f.Close())
}

// journalNames journals a create, link, remove or rename as one atomic change. body lists the affected names and the
// inodes they now refer to, with 0 for a name that was removed. A rename lists the old name first.
func (d *Disk) journalNames(body []byte) {
	var c change
	for len(body) > 0 {
		var entry overlay.Entry
		entry, body = overlay.NextEntry(body)
		d.addNameUpdate(&c, entry)
	}
	c.when = d.Clock()
	if len(c.names) > 0 {
		d.append(c)
	}
}

// addNameUpdate handles a report that the name entry.Name in a directory refers to entry.Inode, or was removed if that
// is 0. It updates the directory as the program sees it, and adds the update to the journal entry c, which may make it
// durable later. A rename takes two calls with the same c, the first for the old name.
func (d *Disk) addNameUpdate(c *change, entry overlay.Entry) {
	isNewNameOfRename := len(c.names) > 0
	var unlinked *file // in a rename, the file that has just lost its old name
	if isNewNameOfRename {
		unlinked = c.names[0].was
	}
	dir := d.inodes[entry.Dir]
	if isOutside(entry.Name) { // of the host's working directory
		dir, entry = d.resolveOutside(entry, unlinked)
	}
	if dir == nil || dir.names == nil { // a directory that the model does not track
		return
	}
	previous, target := dir.names[entry.Name], d.inodes[entry.Inode]
	isRemoval := entry.Inode == 0
	if unchanged := previous == target && (target != nil || isRemoval); unchanged {
		return
	}

	// The system reuses inode numbers, so an inode without a name is a new file, unless it is being renamed.
	hasName := target != nil && target.links != 0
	isRenamed := isNewNameOfRename && unlinked == target
	if isNewFile := !isRemoval && !hasName && !isRenamed; isNewFile {
		target = d.trackNewFile(dir, entry)
	}
	c.names = append(c.names, dirUpdate{dir: dir, name: entry.Name, to: target, was: previous})
	// When a file replaces another, ext4 writes its data before the rename.
	if target != nil && previous != nil {
		d.orderBeforeCommit(target)
	}
	dir.link(entry.Name, target)
}

// trackNewFile adds to the model the file, directory or symbolic link that the program has created in dir.
func (d *Disk) trackNewFile(dir *file, entry overlay.Entry) *file {
	f := &file{mode: entry.Mode}
	if entry.Mode.IsDir() {
		f.durableNames, f.names = map[string]*file{}, map[string]*file{}
	} else if entry.Mode&fs.ModeSymlink != 0 {
		f.data, _ = os.Readlink(filepath.Join(d.realPath(dir.path()), entry.Name)) // fails if it is gone already
	}
	d.inodes[entry.Inode] = f
	return f
}
