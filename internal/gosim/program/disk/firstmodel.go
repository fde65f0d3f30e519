package disk

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
)

// journalDiff is the rescan of the first model. It replaces the journal entries of f by the pages in which its live
// contents differ from the durable ones, followed by its size.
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

	var livePage, durablePage [pageSize]byte
	for offset := int64(0); ; offset += pageSize {
		liveLen, err := io.ReadFull(live, livePage[:])
		durableLen, _ := io.ReadFull(durable, durablePage[:])
		if liveLen > 0 && !bytes.Equal(livePage[:liveLen], durablePage[:durableLen]) {
			write := change{file: f, offset: offset, data: slices.Clone(livePage[:liveLen]), when: d.Clock()}
			if err := d.journalChange(write); err != nil {
				return err
			}
		}
		switch {
		case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
			f.size = -1 // so that the size counts as changed
			return d.journalChange(change{file: f, size: offset + int64(liveLen), when: d.Clock()})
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
