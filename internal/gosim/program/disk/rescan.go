package disk

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"

	"gyre/sim"
)

// This file finds the changes that programs cannot report, such as writes to mapped memory, by reading the file.

const (
	pageSize = 4096

	// scanInterval is the precision with which the age of a mapped page is known. Linux, too, looks for expired pages
	// that often (vm.dirty_writeback_centisecs).
	scanInterval = 5 * sim.Second
)

// HasMapped reports whether a program can change a file without a system call. It must then not run ahead of the clock.
func (d *Disk) HasMapped() bool { return len(d.mapped) > 0 }

// BeforeRun must be called before a program of the host resumes. It finds out which mapped pages have become dirty, in
// time for their writeback. Long before a power loss that is not needed, since all of them will have expired by then.
func (d *Disk) BeforeRun() error {
	now := d.Clock()
	isDue := func(f *file) bool { return now.Sub(f.scanned) >= scanInterval }
	if !slices.ContainsFunc(d.mapped, isDue) || d.PowerFailsBy != nil && !d.PowerFailsBy(now.Add(dirtyExpiry)) {
		return nil
	}
	return d.Writeback()
}

// ScanMapped journals the writes to mapped memory. It must be called before a process starts, because that may sync a
// file which another one has changed in this way.
func (d *Disk) ScanMapped() (err error) {
	for _, f := range d.mapped {
		err = errors.Join(err, d.rescan(f))
	}
	d.mapped = slices.DeleteFunc(d.mapped, func(f *file) bool {
		f.isMapped = f.links > 0
		return !f.isMapped
	})
	return err
}

// applyChanged handles a report that f, which has the given inode, has changed in unknown places.
func (d *Disk) applyChanged(f *file, inode uint64) error {
	if d.FirstModel {
		return d.journalDiff(f)
	}
	err := d.rescan(f)
	if d.syncedUnnamed[inode] { // The file has just got its first name.
		delete(d.syncedUnnamed, inode)
		err = errors.Join(err, d.sync(func(c *change) bool { return c.file == f }))
	}
	return err
}

// rescan journals how the live file f differs from what the model knows of it. Mapped pages count as dirty since the
// previous scan, so that none is lost which Linux would have written back.
func (d *Disk) rescan(f *file) error {
	now, dirtySince := d.Clock(), d.Clock()
	if f.isMapped {
		dirtySince, f.scanned = f.scanned, now
	}
	if !d.findName(f) { // The program may have it open still, but nobody will find it again.
		return nil
	}
	live, err := os.Open(d.realPath(f.path()))
	if errors.Is(err, fs.ErrNotExist) { // A native child has removed it.
		return nil
	} else if err != nil {
		return err
	}
	defer live.Close()
	size, err := live.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	writes, err := d.changedPages(f, live, size)
	for _, c := range writes {
		c.when = dirtySince
		err = errors.Join(err, d.journalChange(c))
	}
	if size != f.size {
		err = errors.Join(err, d.journalChange(change{file: f, size: size, when: now}))
	}
	return err
}

// changedPages returns a write for each page of live, a file of the given size, that differs from the durable contents
// of f with its journaled changes applied.
func (d *Disk) changedPages(f *file, live *os.File, size int64) (writes []change, err error) {
	durable, err := os.OpenFile(d.durablePath(f), os.O_CREATE|os.O_RDONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer durable.Close()

	// pages has the pages that are not a hole everywhere, each with the journaled writes to it.
	pages := map[int64][]*change{}
	for _, r := range []*os.File{live, durable} {
		for from, to := nextData(r, 0, size); from < size; from, to = nextData(r, to, size) {
			for page := from / pageSize; page*pageSize < to; page++ {
				pages[page] = nil
			}
		}
	}
	var resizes []*change
	for i := range d.journal {
		switch c := &d.journal[i]; {
		case c.file != f:
		case c.isResize():
			resizes = append(resizes, c)
		case c.data != nil:
			for page := c.offset / pageSize; page*pageSize < min(c.end(), size); page++ {
				pages[page] = append(pages[page], c)
			}
		}
	}

	var havePage, knownPage [pageSize]byte
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		offset := page * pageSize
		have, known := havePage[:min(pageSize, size-offset)], knownPage[:min(pageSize, size-offset)]
		if err := errors.Join(readPadded(live, have, offset), readPadded(durable, known, offset)); err != nil {
			return nil, err
		}
		applyToPage(known, offset, slices.Concat(pages[page], resizes))
		if !bytes.Equal(have, known) {
			writes = append(writes, change{file: f, offset: offset, data: slices.Clone(have)})
		}
	}
	return writes, nil
}

// readPadded fills page from r at offset, and with zeros beyond the end of r.
func readPadded(r io.ReaderAt, page []byte, offset int64) error {
	n, err := r.ReadAt(page, offset)
	clear(page[n:])
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// applyToPage applies writes and resizes, oldest first, to the page of their file that begins at offset.
func applyToPage(page []byte, offset int64, changes []*change) {
	slices.SortFunc(changes, func(a, b *change) int { return a.number - b.number })
	index := func(at int64) int64 { return min(max(0, at-offset), int64(len(page))) }
	for _, c := range changes {
		if c.isResize() {
			clear(page[index(c.size):])
		} else {
			copy(page[index(c.offset):], c.data[max(0, offset-c.offset):])
		}
	}
}

// findName reports whether f has a name. If it has lost the one that f.path returns, findName chooses another.
func (d *Disk) findName(f *file) bool {
	var search func(dir *file) bool
	search = func(dir *file) bool {
		return slices.ContainsFunc(slices.Sorted(maps.Keys(dir.names)), func(name string) bool {
			if dir.names[name] == f {
				f.parent, f.name = dir, name
			}
			return dir.names[name] == f || search(dir.names[name])
		})
	}
	return f.links > 0 && (f.parent.names[f.name] == f || search(d.root) || search(d.outside))
}
