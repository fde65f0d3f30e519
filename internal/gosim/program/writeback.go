package program

import "gyre/sim"

// This file models what ext4 writes without a sync: names and sizes every five seconds, and data that has been dirty
// for 30 seconds. Because many programs replace a file without syncing, ext4 also writes the data of a file that
// replaces another, or was truncated and rewritten, before the next metadata commit. See auto_da_alloc in ext4(5).

const (
	commitInterval = 5 * sim.Second
	dirtyExpiry    = 30 * sim.Second
)

// orderBeforeCommit marks the dirty data of f to be written before the next metadata commit, as ext4's
// auto_da_alloc does.
func (d *disk) orderBeforeCommit(f *file) {
	for i := range d.journal {
		if c := &d.journal[i]; c.file == f && c.data != nil {
			c.ordered = !d.strict && !d.noWriteback
		}
	}
}

// noteClose handles the close of a file. ext4 flushes a file early if it was truncated to zero and rewritten.
func (d *disk) noteClose(f *file) {
	if f.truncated {
		d.orderBeforeCommit(f)
	}
	f.truncated = false
}

// writeback makes durable those unsynced changes that ext4 would have written to disk by now of its own accord.
// Metadata is committed after commitInterval, and data that is ordered before that metadata goes with it. Other data
// expires dirtyExpiry after the file's oldest unwritten change, together with all that was written to the file until
// then.
func (d *disk) writeback() error {
	if d.strict || d.noWriteback {
		return nil
	}
	now, flushAt := d.clock(), map[*file]sim.Time{} // when the data of a file are written next
	committed := sim.Time(-1)                       // time of the newest committed metadata change
	for i := range d.journal {
		c := &d.journal[i]
		// A change without data is metadata: a resize, or an update of directory entries.
		if c.data == nil {
			if now.Sub(c.when) >= commitInterval {
				committed = c.when
			}
			continue
		}
		// The first write to a file, or the first after a flush, sets the time of the next flush.
		if at, waits := flushAt[c.file]; !waits || c.when > at {
			flushAt[c.file] = c.when.Add(dirtyExpiry)
		}
		c.expired = now >= flushAt[c.file]
	}
	// Sync the changes that are due.
	return d.sync(func(c *change) bool {
		if c.data != nil {
			return c.expired || c.ordered && c.when <= committed
		}
		return c.when <= committed
	})
}
