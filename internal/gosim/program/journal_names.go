package program

import (
	"gyre/internal/gosim/overlay"
	"io/fs"
	"os"
	"path/filepath"
)

// This file journals the changes of directories.

// journalNames journals a create, link, remove or rename as one atomic change. body lists the affected names and the
// inodes they now refer to, with 0 for a name that was removed. A rename lists the old name first.
func (d *disk) journalNames(body []byte) {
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
func (d *disk) addNameUpdate(c *change, entry overlay.Entry) {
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
func (d *disk) trackNewFile(dir *file, entry overlay.Entry) *file {
	f := &file{mode: entry.Mode}
	if entry.Mode.IsDir() {
		f.durableNames, f.names = map[string]*file{}, map[string]*file{}
	} else if entry.Mode&fs.ModeSymlink != 0 {
		f.data, _ = os.Readlink(filepath.Join(d.realPath(dir.path()), entry.Name)) // fails if it is gone already
	}
	d.inodes[entry.Inode] = f
	return f
}
