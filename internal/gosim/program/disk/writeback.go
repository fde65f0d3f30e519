package disk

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
func (d *Disk) orderBeforeCommit(f *file) {
	for i := range d.journal {
		if c := &d.journal[i]; c.file == f && c.data != nil {
			c.ordered = !d.Strict && !d.NoWriteback
		}
	}
}

// noteClose handles the close of a file. ext4 flushes a file early if it was truncated to zero and rewritten.
func (d *Disk) noteClose(f *file) {
	if f.truncated {
		d.orderBeforeCommit(f)
	}
	f.truncated = false
}

// Writeback makes durable those unsynced changes that ext4 would have written to disk by now of its own accord.
// Metadata (sizes and directory entries) is committed after commitInterval, and data that is ordered before that
// metadata goes with it. Other data is written when it expires.
func (d *Disk) Writeback() error {
	if err := d.ScanMapped(); err != nil {
		return err
	}
	return d.writeExpired()
}

// writeExpired is Writeback for the changes that are in the journal.
func (d *Disk) writeExpired() error {
	if d.Strict || d.NoWriteback {
		return nil
	}
	now := d.Clock()
	d.markExpiredData(now)
	committedUntil := sim.Time(-1) // the time of the newest change of metadata that is due, if any
	resized := map[*file]sim.Time{}
	for i := range d.journal {
		c := &d.journal[i]
		if c.isResize() {
			resized[c.file] = c.when
		}
		at, wasResized := resized[c.file]
		switch {
		case c.data == nil && now.Sub(c.when) >= commitInterval:
			committedUntil = max(committedUntil, c.when)
		case c.expired && wasResized && !d.FirstModel: // An older truncation must not undo the write later.
			committedUntil = max(committedUntil, at)
		}
	}
	isDue := func(c *change) bool {
		beforeCommit := c.when <= committedUntil
		if isMetadata := c.data == nil; isMetadata {
			return beforeCommit
		}
		return c.expired || c.ordered && beforeCommit
	}
	return d.sync(isDue)
}

// markExpiredData marks the unsynced writes that have waited long enough to be flushed. A file is flushed dirtyExpiry
// after its oldest unflushed write, with all that was written to it until then.
func (d *Disk) markExpiredData(now sim.Time) {
	flushAt := map[*file]sim.Time{}
	for i := range d.journal {
		c := &d.journal[i]
		if isMetadata := c.data == nil; isMetadata {
			continue
		}
		// The first write to a file, or the first after a flush, sets the time of the next flush.
		if at, scheduled := flushAt[c.file]; !scheduled || c.when > at {
			flushAt[c.file] = c.when.Add(dirtyExpiry)
		}
		c.expired = now >= flushAt[c.file]
	}
}
