package program

import "gyre/sim"

// What ext4 writes to the disk although nobody asks for it: names and sizes every five seconds, and data that have
// waited for half a minute. Besides, many programs replace a file without a sync. For their sake, it writes the data of
// a file that takes the place of another, or was cut to nothing and written again, before the next names and sizes. See
// auto_da_alloc in ext4(5).

const (
	commit  = 5 * sim.Second
	expires = 30 * sim.Second
)

// hurry says that the data of a file are soon on the disk.
func (d *disk) hurry(f *file) {
	for i := range d.journal {
		if c := &d.journal[i]; c.of == f && c.data != nil {
			c.soon = !d.strict && !d.lazy
		}
	}
}

// closed notes that a program has closed a file.
func (d *disk) closed(f *file) {
	if f.cut {
		d.hurry(f)
	}
	f.cut = false
}

// writeback writes what has waited long enough. When the oldest data of a file have, all that were there then go
// together.
func (d *disk) writeback() error {
	if d.strict || d.lazy {
		return nil
	}
	now, goes := d.clock(), map[*file]sim.Time{} // when the data of a file are written next
	last := sim.Time(-1)                         // the last commit was after this change
	for i := range d.journal {
		c := &d.journal[i]
		if c.data == nil {
			if now.Sub(c.when) >= commit {
				last = c.when
			}
			continue
		}
		if at, waits := goes[c.of]; !waits || c.when > at {
			goes[c.of] = c.when.Add(expires)
		}
		c.old = now >= goes[c.of]
	}
	return d.sync(func(c *change) bool {
		if c.data != nil {
			return c.old || c.soon && c.when <= last
		}
		return c.when <= last
	})
}
