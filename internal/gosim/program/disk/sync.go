package disk

import (
	"math"
	"slices"
)

// A pendingSync is a sync that waits for the disk.
type pendingSync struct {
	inode      uint64 // 0 for the whole disk
	from, to   int64  // the range of the file
	lastChange int    // the number of the newest change when it began
}

// finishSync makes durable what the sync with the given ticket covers. A sync that was not announced has its inode as
// the ticket, and covers all changes until now.
func (d *Disk) finishSync(ticket uint64) error {
	s, announced := d.syncs[ticket]
	if !announced {
		s = pendingSync{inode: ticket, to: math.MaxInt64, lastChange: d.changes}
	}
	delete(d.syncs, ticket)
	f := d.inodes[s.inode]
	switch {
	case s.inode == 0:
		return d.sync(func(c *change) bool { return c.number <= s.lastChange })
	case f == nil:
		d.syncedUnnamed[s.inode] = true
		return nil
	}

	// Each write in the range takes along the older ones that it overlaps, which would otherwise undo it later.
	outside := map[int]bool{}
	for _, c := range slices.Backward(d.journal) {
		switch {
		case c.file != f || c.data == nil || c.number > s.lastChange:
		case c.offset < s.to && c.end() > s.from:
			s.from, s.to = min(s.from, c.offset), max(s.to, c.end())
		case !c.ordered:
			outside[c.number] = true
		}
	}
	return d.sync(func(c *change) bool {
		return c.number <= s.lastChange && !outside[c.number] && d.coveredBySync(c, f)
	})
}

// coveredBySync reports whether a sync of f makes change c durable. Every disk syncs f's own changes. A strict
// disk adds only the entries of f if it is a directory, while ext4 commits all metadata.
func (d *Disk) coveredBySync(c *change, f *file) bool {
	switch {
	case c.file == f:
		return true
	case d.Strict:
		return slices.ContainsFunc(c.names, func(e dirUpdate) bool { return e.dir == f })
	}
	return c.data == nil || c.ordered // ext4 has one journal for all metadata
}

// failSync handles a failed sync of f. Linux marks the dirty pages as clean, so their data never becomes durable, even
// if a later sync succeeds. Metadata, and data that was written back before, are not affected.
func (d *Disk) failSync(f *file) (err error) {
	if !d.FirstModel {
		err = d.writeExpired()
	}
	for i := range d.journal {
		if c := &d.journal[i]; c.file == f && (c.data != nil || d.FirstModel) {
			c.lost = true
		}
	}
	return err
}
