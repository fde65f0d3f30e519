package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
)

// persisted says how much of a journaled change reached the disk before a power loss.
type persisted = byte

const (
	persistedNone persisted = iota
	persistedAll
	persistedHead // the first half of the data
	persistedTail
)

// sectorSize is the amount of data that a disk writes atomically.
const sectorSize = 512

// A CrashState says how much of each unsynced change survives a power loss.
type CrashState []persisted

// NothingPersists returns the first of the crash states, without enumerating the others.
func (d *Disk) NothingPersists() CrashState { return make(CrashState, len(d.journal)) }

// StatesMax limits how many crash states of a disk are enumerated for one power loss.
const StatesMax = 1000

// CrashStates enumerates up to StatesMax distinct states that a power loss could leave, the likely ones first. Each
// says how much of every entry of the journal of unsynced changes persisted. Saved scenarios refer to states by index,
// so the order must not change.
func (d *Disk) CrashStates() []CrashState {
	n := len(d.journal)
	var all []CrashState
	seen := map[string]bool{}
	// add records the state in which partOf(i) of journal entry i persisted, and reports whether there is room for more.
	add := func(partOf func(i int) persisted) (hasRoom bool) {
		parts := make([]persisted, n)
		for i := range parts {
			parts[i] = partOf(i)
		}
		d.normalizeCrashState(parts)
		if !seen[string(parts)] {
			seen[string(parts)] = true
			all = append(all, parts)
		}
		return len(all) < StatesMax
	}

	// Nothing persists.
	hasRoom := add(persistedUpTo(0, persistedNone))

	// The data of one file persists, or that of all but one, since Linux writes back file by file.
	for _, dirty := range d.dirtyFiles() {
		onlyThisFile := func(i int) persisted { return d.journal[i].persistedIf(d.journal[i].file == dirty) }
		allOtherFiles := func(i int) persisted { return d.journal[i].persistedIf(d.journal[i].file != dirty) }
		hasRoom = hasRoom && add(onlyThisFile) && add(allOtherFiles)
	}

	// All but one change persists.
	for omitted := 0; omitted < n && hasRoom; omitted++ {
		hasRoom = add(persistedExcept(omitted))
	}

	// A prefix of the journal persists, whose last write may be torn.
	for last := 0; last < n && hasRoom; last++ {
		hasRoom = add(persistedUpTo(last, persistedAll)) &&
			add(persistedUpTo(last, persistedHead)) &&
			add(persistedUpTo(last, persistedTail))
	}

	// Any subset persists. Bit i of subset is the part of entry i: 0 is persistedNone, and 1 is persistedAll.
	const maxSubsetBits = 20
	for subset := 0; subset < 1<<min(n, maxSubsetBits) && hasRoom; subset++ {
		hasRoom = add(func(i int) persisted { return persisted(subset >> i & 1) })
	}
	return all
}

// persistedUpTo describes a crash state by how much of journal entry i persisted: all of those before last, lastPart of
// that one, and nothing of the later ones.
func persistedUpTo(last int, lastPart persisted) func(i int) persisted {
	return func(i int) persisted {
		switch {
		case i < last:
			return persistedAll
		case i == last:
			return lastPart
		}
		return persistedNone
	}
}

// persistedExcept describes a crash state by how much of journal entry i persisted: nothing of the omitted one, and all
// of every other.
func persistedExcept(omitted int) func(i int) persisted {
	return func(i int) persisted {
		if i == omitted {
			return persistedNone
		}
		return persistedAll
	}
}

// dirtyFiles returns the files that have changes in the journal, in order of their first change.
func (d *Disk) dirtyFiles() (all []*file) {
	seen := map[*file]bool{nil: true} // changes of names have none
	for _, c := range d.journal {
		if !seen[c.file] && c.mode == nil {
			seen[c.file] = true
			all = append(all, c.file)
		}
	}
	return all
}

// persistedIf returns persistedAll if data is true or c changes only names or a mode, and persistedNone otherwise.
func (c *change) persistedIf(data bool) persisted {
	if data || c.file == nil || c.mode != nil {
		return persistedAll
	}
	return persistedNone
}

// normalizeCrashState adjusts a candidate state of the disk after a power loss so that the file system could have
// produced it, and so that equivalent states compare equal. parts[i] says how much of entry i of the journal of
// unsynced changes has persisted, and is changed in place.
func (d *Disk) normalizeCrashState(parts []persisted) {
	d.dropImpossibleChanges(parts)
	if !d.Strict { // a strict disk, unlike ext4, guarantees no order
		d.persistDataBeforeRenames(parts)
	}
	d.dropChangesOfUnnamedFiles(parts)
}

// dropImpossibleChanges corrects a candidate state of the disk after a power loss, in which parts[i] says how much of
// journal entry i persisted. Changes lost to a failed sync never persist, and only writes that span sectors can be
// torn. On ext4, losing a change of metadata loses all later ones, and losing a resize loses the file's later writes.
func (d *Disk) dropImpossibleChanges(parts []persisted) {
	isExt4 := !d.Strict
	metadataLost, resizeLost := false, map[*file]bool{}
	for i := range d.journal {
		c := &d.journal[i]
		isMetadata := c.data == nil
		followsLoss := isMetadata && metadataLost || !isMetadata && resizeLost[c.file]
		isTorn := parts[i] == persistedHead || parts[i] == persistedTail
		switch {
		case c.lost || followsLoss:
			parts[i] = persistedNone
		case isTorn && c.tearOffset() == 0: // the write cannot be torn
			parts[i] = persistedAll
		}
		if isExt4 && isMetadata && parts[i] == persistedNone {
			metadataLost = true
			resizeLost[c.file] = resizeLost[c.file] || c.isResize()
		}
	}
}

// persistDataBeforeRenames adds to a crash state the data of each file that replaces another in it, since ext4 writes
// that data before the rename.
func (d *Disk) persistDataBeforeRenames(parts []persisted) {
	for i := range d.journal {
		if parts[i] == persistedNone {
			continue
		}
		for _, e := range d.journal[i].names {
			if replacesFile := e.to != nil && e.was != nil; replacesFile {
				d.persistEarlierChanges(parts[:i], e.to)
			}
		}
	}
}

// dropChangesOfUnnamedFiles removes from a crash state the changes of files that neither had a durable name nor get one
// in that state. Nobody can observe them.
func (d *Disk) dropChangesOfUnnamedFiles(parts []persisted) {
	named := map[*file]bool{}
	for i := range d.journal {
		if c := &d.journal[i]; parts[i] != persistedNone {
			for _, e := range c.names {
				named[e.to] = true
			}
		}
	}
	for i := range d.journal {
		if f := d.journal[i].file; f != nil && f.durableLinks == 0 && !named[f] {
			parts[i] = persistedNone
		}
	}
}

// persistEarlierChanges marks all changes of f that parts covers as persisted, except those lost to a failed sync.
func (d *Disk) persistEarlierChanges(parts []persisted, f *file) {
	for i := range parts {
		if c := &d.journal[i]; c.file == f && !c.lost {
			parts[i] = persistedAll
		}
	}
}

// tearOffset returns the offset in c.data, near its middle, at which the write can be torn, or 0 if there is none.
func (c *change) tearOffset() int {
	if middle := (c.offset + int64(len(c.data))/2) / sectorSize * sectorSize; middle > c.offset {
		return int(middle - c.offset)
	}
	return 0
}

// ApplyPowerLoss simulates a power loss. parts[i] says how much of entry i of the journal of unsynced changes reaches
// the disk: all, nothing, or the head or tail of a torn write. The rest is discarded, and the host's files, in its
// directory and outside it, are rebuilt from what is durable. It returns descriptions of what was lost, for the trace.
func (d *Disk) ApplyPowerLoss(parts CrashState) (lost []string, err error) {
	lostBytes := map[*file]int{}
	var damaged []*file // the keys of lostBytes, in order
	newest := d.newestWritesOnDisk(parts)
	for i, part := range parts {
		c := &d.journal[i]
		missing := len(c.data)
		switch {
		case c.data != nil:
			for _, r := range c.survivingRanges(part, newest) {
				err = errors.Join(err, d.persist(c, r.from, r.to))
				missing -= r.to - r.from
			}
		case part == persistedNone:
			lost = append(lost, c.String())
		default:
			err = errors.Join(err, d.persist(c, 0, 0))
		}
		if missing > 0 {
			if lostBytes[c.file] == 0 {
				damaged = append(damaged, c.file)
			}
			lostBytes[c.file] += missing
		}
	}
	for _, f := range damaged {
		// Lost data is worth reporting only if its file has a name that survives.
		if f.durableLinks > 0 {
			lost = append(lost, fmt.Sprintf("%d bytes of %s", lostBytes[f], f.path()))
		}
	}

	d.forgetVolatile()
	err = errors.Join(err, d.rebuildLiveDir(), d.restoreOutside())
	return lost, err
}

// A sector is a part of a file, given by its index.
type sector struct {
	file  *file
	index int64
}

// newestWritesOnDisk returns for each sector the number of the newest write to it that persists in a crash state. Linux
// writes a sector from its cache, so the sector then has the older writes, too. POSIX does not promise that.
func (d *Disk) newestWritesOnDisk(parts CrashState) map[sector]int {
	if d.Strict || d.FirstModel {
		return nil
	}
	newest := map[sector]int{}
	for i, part := range parts {
		c := &d.journal[i]
		from, to := c.persistedRange(part)
		for at := from; at < to; at = c.nextSector(at) {
			newest[c.sectorAt(at)] = c.number
		}
	}
	return newest
}

// sectorAt returns the sector to which c.data[i] was written.
func (c *change) sectorAt(i int) sector { return sector{c.file, (c.offset + int64(i)) / sectorSize} }

// nextSector returns the index in c.data at which the sector after that of c.data[i] begins, or len(c.data).
func (c *change) nextSector(i int) int {
	return min(len(c.data), i+sectorSize-int((c.offset+int64(i))%sectorSize))
}

type byteRange struct{ from, to int }

// survivingRanges returns the ranges of c.data that reach the disk: the given part, and whatever shares a sector with a
// newer write that does.
func (c *change) survivingRanges(part persisted, newest map[sector]int) (ranges []byteRange) {
	from, to := c.persistedRange(part)
	for at := 0; at < len(c.data); at = c.nextSector(at) {
		switch last := len(ranges) - 1; {
		case (at < from || at >= to) && (c.lost || newest[c.sectorAt(at)] <= c.number):
		case last >= 0 && ranges[last].to == at:
			ranges[last].to = c.nextSector(at)
		default:
			ranges = append(ranges, byteRange{at, c.nextSector(at)})
		}
	}
	return ranges
}

// persistedRange returns the range of c.data that reaches the disk if the given part of c persists.
func (c *change) persistedRange(part persisted) (from, to int) {
	switch part {
	case persistedNone:
		return 0, 0
	case persistedHead:
		return 0, c.tearOffset()
	case persistedTail:
		return c.tearOffset(), len(c.data)
	}
	return 0, len(c.data)
}

// rebuildLiveDir replaces the contents of the host's directory by what is durable. Files keep their modification times
// and extended attributes.
func (d *Disk) rebuildLiveDir() error {
	for _, f := range d.inodes {
		path := d.realPath(f.path())
		if info, err := os.Lstat(path); err == nil {
			f.time = info.ModTime()
			if f.links > 0 && f.mode&fs.ModeSymlink == 0 {
				f.attrs = readAttributes(path)
			}
		}
	}
	for _, f := range d.inodes {
		f.links = 0 // restore counts the names again
	}
	d.inodes = map[uint64]*file{}
	entries, removeErr := os.ReadDir(d.LiveDir)
	for _, e := range entries {
		removeErr = errors.Join(removeErr, hostfs.RemoveAll(filepath.Join(d.LiveDir, e.Name())))
	}
	return errors.Join(removeErr, d.restore(d.root, d.LiveDir))
}

// String describes a lost metadata change for the trace, as the object of "loses".
func (c *change) String() string {
	switch {
	case c.mode != nil:
		return fmt.Sprintf("that %s has the mode %v", c.file.path(), *c.mode)
	case c.isResize():
		return fmt.Sprintf("that %s has %d bytes", c.file.path(), c.size)
	}
	// The change updates one directory entry or, for a rename, two.
	last := c.names[len(c.names)-1]
	name := filepath.Join(last.dir.path(), last.name)
	switch first := c.names[0]; {
	case last.to == nil:
		return "that " + name + " was removed"
	case len(c.names) == 1:
		return "the new name " + name
	default:
		return fmt.Sprintf("that %s was renamed to %s", filepath.Join(first.dir.path(), first.name), name)
	}
}

// restore recreates the file or directory f at path after a power loss, with the contents, entries, mode and time that
// were durable. It registers the new inodes in d.inodes. A file that was already restored under another name becomes a
// hard link.
func (d *Disk) restore(f *file, path string) (err error) {
	isRestored, isSymlink := f.links > 0, f.mode&fs.ModeSymlink != 0
	switch {
	case isRestored:
		return os.Link(d.realPath(f.path()), path)
	case f.mode.IsDir():
		err = d.restoreDir(f, path)
	case isSymlink:
		target := f.data
		err = os.Symlink(target, path)
	case f.mode.IsRegular():
		err = d.restoreContents(f, path)
	case f.mode&fs.ModeNamedPipe != 0:
		err = makeFIFO(path)
	default: // a socket, on which nobody listens any more
		return nil
	}

	// The file has a new inode. If it lies outside the host's directory, that is the inode of the host's own copy.
	info, statErr := os.Lstat(d.ownCopyPath(path))
	if err = errors.Join(err, statErr); err != nil {
		return err
	}
	f.size = info.Size()
	d.inodes[overlay.Inode(info)] = f
	// The root was not recreated. For a link, Chmod and Chtimes would change its target.
	if f == d.root || isSymlink {
		return nil
	}
	return errors.Join(writeAttributes(path, f.attrs), os.Chmod(path, f.mode), os.Chtimes(path, f.time, f.time))
}

// restoreDir recreates the directory dir at path, unless it is the root, and restores each of its durable entries.
func (d *Disk) restoreDir(dir *file, path string) (err error) {
	if dir != d.root {
		err = os.Mkdir(path, 0o777)
	}
	dir.names = map[string]*file{}
	for _, name := range slices.Sorted(maps.Keys(dir.durableNames)) {
		child := dir.durableNames[name]
		err = errors.Join(err, d.restore(child, filepath.Join(path, name)))
		dir.link(name, child)
	}
	return err
}

// restoreContents writes the durable contents of the regular file f to path, or an empty file if it has none.
func (d *Disk) restoreContents(f *file, path string) error {
	durableCopy := f.data
	if durableCopy == "" {
		return os.WriteFile(path, nil, 0o600)
	}
	return copyFile(path, filepath.Join(d.DurableDir, durableCopy))
}
