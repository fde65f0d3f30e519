package program

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/overlay"
)

// A part of a change is what has got to the disk of it when the power fails.
type part = byte

const (
	nothing part = iota
	whole
	firstHalf // of the data
	lastHalf
)

// StatesMax limits how many states of a disk are told apart after a loss of power.
const StatesMax = 1000

// states returns what may have got to the disk of each change in the journal, up to StatesMax: first nothing at all,
// then the data of one file, or of all but one, as Linux writes file by file. Then all but one change, the first ones,
// the first ones and half of the next, and any others.
func (d *disk) states() [][]part {
	n := len(d.journal)
	var all [][]part
	seen := map[string]bool{}
	add := func(pick func(i int) part) (more bool) {
		parts := make([]part, n)
		for i := range parts {
			parts[i] = pick(i)
		}
		d.allow(parts)
		if !seen[string(parts)] {
			seen[string(parts)] = true
			all = append(all, parts)
		}
		return len(all) < StatesMax
	}
	first := func(most int, then part) func(int) part {
		return func(i int) part {
			switch {
			case i < most:
				return whole
			case i == most:
				return then
			}
			return nothing
		}
	}
	more := add(first(0, nothing))
	for _, one := range d.waitingFiles() {
		more = more && add(func(i int) part { return d.journal[i].written(d.journal[i].of == one) }) &&
			add(func(i int) part { return d.journal[i].written(d.journal[i].of != one) })
	}
	for left := 0; left < n && more; left++ {
		more = add(func(i int) part {
			if i == left {
				return nothing
			}
			return whole
		})
	}
	for most := 0; most < n && more; most++ {
		more = add(first(most, whole)) && add(first(most, firstHalf)) && add(first(most, lastHalf))
	}
	for set := 0; set < 1<<min(n, 20) && more; set++ {
		more = add(func(i int) part { return part(set >> i & 1) })
	}
	return all
}

// waitingFiles returns the files that have data in the journal, in the order in which they were first written.
func (d *disk) waitingFiles() (all []*file) {
	seen := map[*file]bool{nil: true} // changes of names have none
	for _, c := range d.journal {
		if !seen[c.of] {
			seen[c.of] = true
			all = append(all, c.of)
		}
	}
	return all
}

// written returns the part of a change if the data of its file are on the disk, or not. Names always are.
func (c *change) written(data bool) part {
	if data || c.of == nil {
		return whole
	}
	return nothing
}

// allow takes from what may have got to the disk what cannot have, or makes no difference.
func (d *disk) allow(parts []part) {
	ordered, longer := true, map[*file]bool{} // files whose latest cut is not on the disk, so nothing later is
	for i := range d.journal {
		c := &d.journal[i]
		switch {
		case c.lost || c.data == nil && !ordered || c.data != nil && longer[c.of]:
			parts[i] = nothing
		case parts[i] > whole && c.sector() == 0:
			parts[i] = whole
		}
		if c.data == nil && parts[i] == nothing && !d.strict {
			ordered, longer[c.of] = false, true
		}
	}
	for i := range d.journal {
		if c := &d.journal[i]; parts[i] != nothing && !d.strict {
			for _, e := range c.names {
				if e.to != nil && e.was != nil { // the system writes the data of a file before it replaces another
					d.first(parts[:i], e.to)
				}
			}
		}
	}
	named := map[*file]bool{}
	for i := range d.journal {
		if c := &d.journal[i]; parts[i] != nothing {
			for _, e := range c.names {
				named[e.to] = true
			}
		}
	}
	for i := range d.journal {
		if f := d.journal[i].of; f != nil && f.kept == 0 && !named[f] {
			parts[i] = nothing // nobody will find the file
		}
	}
}

// first says that all older data of a file are on the disk.
func (d *disk) first(parts []part, f *file) {
	for i := range parts {
		if c := &d.journal[i]; c.of == f && !c.lost {
			parts[i] = whole
		}
	}
}

// sector returns where data may be torn: disks write sectors of 512 bytes whole. It is 0 if they may not.
func (c *change) sector() int {
	const size = 512
	if middle := (c.at + int64(len(c.data))/2) / size * size; middle > c.at {
		return int(middle - c.at)
	}
	return 0
}

// lose takes the power from the disk. parts says what has got there of each change in the journal. The folder of the
// program gets what is on the disk. It returns what is lost, for people.
func (d *disk) lose(parts []part) (lost []string, err error) {
	bytes := map[*file]int{}
	var files []*file // in bytes, in order
	for i, p := range parts {
		c := &d.journal[i]
		from, to := 0, len(c.data)
		switch p {
		case nothing:
			to = 0
		case firstHalf:
			to = c.sector()
		case lastHalf:
			from = c.sector()
		}
		if p != nothing {
			err = errors.Join(err, d.write(c, from, to))
		} else if c.data == nil {
			lost = append(lost, c.String())
		}
		if less := len(c.data) - (to - from); less > 0 && c.of.kept > 0 {
			if bytes[c.of] == 0 {
				files = append(files, c.of)
			}
			bytes[c.of] += less
		}
	}
	for _, f := range files {
		lost = append(lost, fmt.Sprintf("%d bytes of %s", bytes[f], f.path()))
	}
	d.journal, d.waiting = nil, 0
	for _, f := range d.now {
		if info, err := os.Lstat(filepath.Join(d.files, f.path())); err == nil {
			f.time = info.ModTime()
		}
	}
	for _, f := range d.now {
		f.links = 0
	}
	d.now = map[uint64]*file{}
	list, wrong := os.ReadDir(d.files)
	for _, e := range list {
		wrong = errors.Join(wrong, os.RemoveAll(filepath.Join(d.files, e.Name())))
	}
	return lost, errors.Join(err, wrong, d.restore(d.root, d.files))
}

// String says what is lost with a change.
func (c *change) String() string {
	if c.of != nil {
		return fmt.Sprintf("that %s has %d bytes", c.of.path(), c.size)
	}
	last := c.names[len(c.names)-1]
	name := filepath.Join(last.folder.path(), last.name)
	switch first := c.names[0]; {
	case last.to == nil:
		return "that " + name + " was removed"
	case len(c.names) == 1:
		return "the new name " + name
	default:
		return fmt.Sprintf("that %s was renamed to %s", filepath.Join(first.folder.path(), first.name), name)
	}
}

// restore makes a file, and all that is in it, as it is on the disk.
func (d *disk) restore(f *file, path string) (err error) {
	switch {
	case f.links > 0: // it has another name
		return os.Link(filepath.Join(d.files, f.path()), path)
	case f.mode.IsDir():
		if f != d.root {
			err = os.Mkdir(path, 0o777)
		}
		f.names = map[string]*file{}
		for _, name := range slices.Sorted(maps.Keys(f.synced)) {
			inner := f.synced[name]
			err = errors.Join(err, d.restore(inner, filepath.Join(path, name)))
			f.link(name, inner)
		}
	case f.mode&fs.ModeSymlink != 0:
		err = os.Symlink(f.data, path)
	case !f.mode.IsRegular(): // a socket, on which nobody listens any more
		return nil
	case f.data == "":
		err = os.WriteFile(path, nil, 0o600)
	default:
		err = copyFile(path, filepath.Join(d.data, f.data))
	}
	info, wrong := os.Lstat(path)
	if err = errors.Join(err, wrong); err != nil {
		return err
	}
	f.size = info.Size()
	d.now[overlay.Inode(info)] = f
	if f == d.root || f.mode&fs.ModeSymlink != 0 {
		return nil
	}
	return errors.Join(os.Chmod(path, f.mode.Perm()), os.Chtimes(path, f.time, f.time))
}
