// Package disk models what survives of a host's files when its power fails.
package disk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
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
	liveDir     string           // the host's directory, as programs see it
	durableDir  string           // holds the durable contents of each file
	strict      bool             // only what a sync guarantees is durable
	noWriteback bool             // the system never writes changes back by itself
	root        *file            // the working directory
	outside     *file            // the root directory, as far as the host has touched it
	adopted     []*file          // the machine's files below outside
	fs          *hostfs.Root     // nil if the model covers only liveDir
	inodes      map[uint64]*file // the live files
	journal     []change         // oldest first
	dirtyBytes  int              // bytes of data in the journal
	clock       func() sim.Time
	count       int // files in durableDir
}

// Config describes the disk of a host.
type Config struct {
	LiveDir     string       // the host's directory, as programs see it
	DurableDir  string       // a directory in which the model keeps the durable contents of each file
	FS          *hostfs.Root // nil if the model covers only LiveDir
	Strict      bool         // only what a sync guarantees is durable
	NoWriteback bool         // the system never writes changes back by itself
	Clock       func() sim.Time
}

// New returns the model of a disk. Call Load before its first use.
func New(c Config) *Disk {
	return &Disk{
		liveDir: c.LiveDir, durableDir: c.DurableDir, fs: c.FS, strict: c.Strict, noWriteback: c.NoWriteback, clock: c.Clock,
	}
}

// maxDirtyBytes limits the unsynced data in the journal. Linux, too, starts writeback when there is too much.
const maxDirtyBytes = 64 << 20

// file is a file, a directory or a symbolic link.
type file struct {
	mode fs.FileMode
	time time.Time // when it was changed, if that is known
	// name of its durable contents in durableDir, if any; for a symlink, the target
	data         string
	size         int64            // as the program sees it
	durableNames map[string]*file // the durable entries of a directory
	names        map[string]*file // the entries that the program sees
	links        int              // the number of names that the program sees
	durableLinks int              // the number of durable names
	truncated    bool             // truncated to zero since it was opened
	parent       *file            // the directory that last contained it
	name         string           // its name there

	// original is set for a directory of the machine. It has the machine's file, or nil, for each name that was looked up.
	original  map[string]*file
	untouched bool // it is a file of the machine, and the host has no copy of it
}

// change is one journal entry: either an atomic update of directory entries, or a write to or resize of one file.
type change struct {
	names []dirUpdate

	file   *file
	offset int64  // of the data in the file
	data   []byte // the bytes written; nil for a resize
	size   int64
	lost   bool // a sync failed, so the change will never become durable

	when    sim.Time
	ordered bool // data that ext4 writes before the next metadata commit
	expired bool // data that has been dirty long enough for writeback
}

// dirUpdate points a name in a directory at another file, or removes the name if to is nil.
type dirUpdate struct {
	dir     *file
	name    string
	to, was *file
}

// Load resets the model so that the current contents of the host's directory are durable.
func (d *Disk) Load() error {
	d.inodes, d.journal, d.dirtyBytes = map[uint64]*file{}, nil, 0
	d.forgetOutside()
	err := errors.Join(os.RemoveAll(d.durableDir), os.Mkdir(d.durableDir, 0o777))
	if err == nil {
		d.root, err = d.loadTree(d.liveDir)
	}
	return err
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
	return filepath.Join(d.durableDir, f.data)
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
// Changes enter the journal, and syncs make them durable. A sync of inode 0 covers the whole disk. For a write, body
// has the offset in eight bytes and then the data. For a resize, it has the new size.
func (d *Disk) ApplyRecord(kind overlay.Kind, inode uint64, body []byte) error {
	f := d.inodes[inode]
	switch {
	case kind == overlay.EntriesChanged:
		d.journalNames(body)
	case kind == overlay.Synced && inode == 0:
		return d.sync(func(*change) bool { return true })
	case f == nil: // a file that the model does not track, such as one that a native child has made
	case kind == overlay.Synced:
		return d.sync(func(c *change) bool { return d.coveredBySync(c, f) })
	case kind == overlay.Wrote:
		offset, data := int64(binary.LittleEndian.Uint64(body)), body[8:]
		return d.journalChange(change{file: f, offset: offset, data: slices.Clone(data)})
	case kind == overlay.Resized:
		return d.applyResize(f, int64(binary.LittleEndian.Uint64(body)))
	// The file changed in unknown places, for example through a memory mapping.
	case kind == overlay.Changed:
		return d.journalDiff(f)
	// After a failed sync, the pending changes of the file never become durable, even if a later sync succeeds.
	case kind == overlay.SyncFailed:
		for i := range d.journal {
			if d.journal[i].file == f {
				d.journal[i].lost = true
			}
		}
	}
	return nil
}

// applyResize journals that f has a new size. The special size overlay.Closing reports instead that f is being closed,
// which makes ext4 flush it early if it was truncated to zero.
func (d *Disk) applyResize(f *file, size int64) error {
	switch {
	case size == overlay.Closing:
		d.noteClose(f)
	case size != f.size:
		f.truncated = size == 0
		return d.journalChange(change{file: f, size: size})
	}
	return nil
}

// coveredBySync reports whether a sync of f makes change c durable. Every disk syncs f's own changes. A strict
// disk adds only the entries of f if it is a directory, while ext4 commits all metadata.
func (d *Disk) coveredBySync(c *change, f *file) bool {
	switch {
	case c.file == f:
		return true
	case d.strict:
		return slices.ContainsFunc(c.names, func(e dirUpdate) bool { return e.dir == f })
	}
	return c.data == nil || c.ordered // ext4 has one journal for all metadata
}

// journalChange appends a write or resize to the journal. If that leaves too much dirty data, the oldest changes
// become durable until half of the limit remains.
func (d *Disk) journalChange(c change) error {
	c.when = d.clock()
	if c.data == nil {
		c.file.size = c.size
	} else {
		c.file.size = max(c.file.size, c.offset+int64(len(c.data)))
	}
	d.journal = append(d.journal, c)
	d.dirtyBytes += len(c.data)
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
			if c.file != nil && c.data == nil {
				remaining = d.dropTruncatedWrites(remaining, c)
			}
			err = errors.Join(err, d.persist(c, 0, len(c.data)))
		}
	}
	d.journal = remaining
	return err
}

// dropTruncatedWrites removes from older the writes that lie entirely beyond the new end of a resized file.
func (d *Disk) dropTruncatedWrites(older []change, size *change) []change {
	return slices.DeleteFunc(older, func(c change) bool {
		gone := c.file == size.file && c.data != nil && c.offset >= size.size
		if gone {
			d.dirtyBytes -= len(c.data)
		}
		return gone
	})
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
	// The change affects only directory entries.
	if c.file == nil {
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

// journalDiff replaces the journal entries of f by the pages in which its live contents differ from the durable
// ones, followed by its size. It is needed when the individual writes are not known, as with memory-mapped files.
func (d *Disk) journalDiff(f *file) error {
	d.discardChanges(f)

	live, err := os.Open(d.realPath(f.path()))
	if errors.Is(err, fs.ErrNotExist) { // the program has it open still, but nobody will find it again
		return nil
	} else if err != nil {
		return err
	}
	defer live.Close()
	durable, err := os.OpenFile(d.durablePath(f), os.O_CREATE|os.O_RDONLY, 0o600)
	if err != nil {
		return err
	}
	defer durable.Close()

	const pageSize = 4096
	var livePage, durablePage [pageSize]byte
	for offset := int64(0); ; offset += pageSize {
		liveLen, err := io.ReadFull(live, livePage[:])
		durableLen, _ := io.ReadFull(durable, durablePage[:])
		if liveLen > 0 && !bytes.Equal(livePage[:liveLen], durablePage[:durableLen]) {
			write := change{file: f, offset: offset, data: slices.Clone(livePage[:liveLen])}
			if err := d.journalChange(write); err != nil {
				return err
			}
		}
		switch {
		case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
			f.size = -1 // so that the size counts as changed
			return d.journalChange(change{file: f, size: offset + int64(liveLen)})
		case err != nil:
			return err
		}
	}
}

// discardChanges removes the writes and resizes of f from the journal.
func (d *Disk) discardChanges(f *file) {
	for _, c := range d.journal {
		if c.file == f {
			d.dirtyBytes -= len(c.data)
		}
	}
	d.journal = slices.DeleteFunc(d.journal, func(c change) bool { return c.file == f })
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
	c.when = d.clock()
	if len(c.names) > 0 {
		d.journal = append(d.journal, c)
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
