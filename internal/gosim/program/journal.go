package program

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

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// disk knows what would be left of the files of a host if it lost its power: what is on the disk, and a journal of what
// was done since and may not have got there.
type disk struct {
	files   string // the folder of the host
	data    string // a folder with what is on the disk of each file
	strict  bool   // nothing is kept but what a sync has promised, see Disk
	lazy    bool   // the system writes nothing by itself
	root    *file
	now     map[uint64]*file // by inode
	journal []change         // oldest first
	waiting int              // bytes in it
	clock   func() sim.Time
	count   int // files in data
}

// waitingMost limits what waits to be synced. Linux writes by itself, too, when it is too much.
const waitingMost = 64 << 20

// file is a file, a folder or a symbolic link.
type file struct {
	mode   fs.FileMode
	time   time.Time        // when it was changed, if that is known
	data   string           // its name in the folder data, when something of it is on the disk; the target of a link
	size   int64            // as the program sees it
	synced map[string]*file // of a folder: the names that are on the disk
	names  map[string]*file // and those that the program sees
	links  int              // the number of names that the program sees
	kept   int              // and of those on the disk
	cut    bool             // to nothing, since it was opened
	in     *file            // the folder in which it was last
	as     string           // and its name there
}

// change is something that a program did to its disk. It changes names, or else a file.
type change struct {
	names []entry

	of   *file
	at   int64  // where the data begin
	data []byte // written there; nil if the file has got another size
	size int64
	lost bool // a sync has failed: it will never be on the disk

	when sim.Time
	soon bool // data that the system writes before the next names and sizes
	old  bool // data that have waited for half a minute
}

// entry says that a name leads to another file now, or to none.
type entry struct {
	folder  *file
	name    string
	to, was *file
}

// load takes what is in the folder of the host as synced.
func (d *disk) load() error {
	d.now, d.journal, d.waiting = map[uint64]*file{}, nil, 0
	err := errors.Join(os.RemoveAll(d.data), os.Mkdir(d.data, 0o777))
	if err == nil {
		d.root, err = d.read(d.files)
	}
	return err
}

// read takes a file, and all that is in it, as synced.
func (d *disk) read(path string) (*file, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return nil, err
	}
	number := overlay.Inode(info)
	if f := d.now[number]; f != nil {
		return f, nil
	}
	f := &file{mode: info.Mode(), size: info.Size()}
	d.now[number] = f
	switch {
	case info.Mode().IsRegular():
		return f, copyFile(d.place(f), path)
	case info.Mode()&fs.ModeSymlink != 0:
		f.data, err = os.Readlink(path)
		return f, err
	case !info.IsDir():
		return f, nil
	}
	f.synced, f.names = map[string]*file{}, map[string]*file{}
	list, err := os.ReadDir(path)
	for _, e := range list {
		inner, wrong := d.read(filepath.Join(path, e.Name()))
		err = errors.Join(err, wrong)
		if inner != nil {
			f.synced[e.Name()] = inner
			inner.kept++
			f.link(e.Name(), inner)
		}
	}
	return f, err
}

// place returns the file with the synced data of f.
func (d *disk) place(f *file) string {
	if f.data == "" {
		d.count++
		f.data = strconv.Itoa(d.count)
	}
	return filepath.Join(d.data, f.data)
}

// link lets a name lead to another file, or to none.
func (f *file) link(name string, to *file) {
	if was := f.names[name]; was != nil {
		was.links--
	}
	if to == nil {
		delete(f.names, name)
		return
	}
	f.names[name] = to
	to.links++
	to.in, to.as = f, name
}

// path returns where a file is below the folder of the host, or was last.
func (f *file) path() string {
	if f.in == nil {
		return ""
	}
	return filepath.Join(f.in.path(), f.as)
}

// note takes a record of what the program did.
func (d *disk) note(kind overlay.Kind, inode uint64, body []byte) error {
	f := d.now[inode]
	switch {
	case kind == overlay.Names:
		d.rename(body)
	case kind == overlay.Synced && inode == 0:
		return d.sync(func(*change) bool { return true })
	case f == nil: // it is elsewhere
	case kind == overlay.Synced:
		return d.sync(func(c *change) bool { return d.promised(c, f) })
	case kind == overlay.Wrote:
		return d.add(change{of: f, at: int64(binary.LittleEndian.Uint64(body)), data: slices.Clone(body[8:])})
	case kind == overlay.Sized:
		switch size := int64(binary.LittleEndian.Uint64(body)); {
		case size == overlay.Closing:
			d.closed(f)
		case size != f.size:
			f.cut = size == 0
			return d.add(change{of: f, size: size})
		}
	case kind == overlay.Changed:
		return d.compare(f)
	case kind == overlay.Lost:
		for i := range d.journal {
			if d.journal[i].of == f {
				d.journal[i].lost = true
			}
		}
	}
	return nil
}

// promised reports whether a sync of a file or folder says that a change is on the disk.
func (d *disk) promised(c *change, f *file) bool {
	switch {
	case c.of == f:
		return true
	case d.strict:
		return slices.ContainsFunc(c.names, func(e entry) bool { return e.folder == f })
	}
	return c.data == nil || c.soon // the file system has one journal of all that is not data
}

// rename takes what one or two names lead to now.
func (d *disk) rename(body []byte) {
	var c change
	for len(body) > 0 {
		var e overlay.Entry
		e, body = overlay.NextEntry(body)
		folder, to := d.now[e.Folder], d.now[e.Inode]
		if folder == nil || folder.names == nil || folder.names[e.Name] == to && (to != nil || e.Inode == 0) {
			continue
		}
		moved := len(c.names) > 0 && c.names[0].was == to
		if e.Inode != 0 && !moved && (to == nil || to.links == 0) {
			to = &file{mode: e.Mode}
			if e.Mode.IsDir() {
				to.synced, to.names = map[string]*file{}, map[string]*file{}
			} else if e.Mode&fs.ModeSymlink != 0 {
				to.data, _ = os.Readlink(filepath.Join(d.files, folder.path(), e.Name)) // fails if it is gone already
			}
			d.now[e.Inode] = to
		}
		c.names = append(c.names, entry{folder, e.Name, to, folder.names[e.Name]})
		if to != nil && folder.names[e.Name] != nil {
			d.hurry(to)
		}
		folder.link(e.Name, to)
	}
	c.when = d.clock()
	if len(c.names) > 0 {
		d.journal = append(d.journal, c)
	}
}

// add puts a change of a file into the journal.
func (d *disk) add(c change) error {
	c.when = d.clock()
	if c.data == nil {
		c.of.size = c.size
	} else {
		c.of.size = max(c.of.size, c.at+int64(len(c.data)))
	}
	d.journal = append(d.journal, c)
	d.waiting += len(c.data)
	if d.waiting <= waitingMost {
		return nil
	}
	return d.sync(func(*change) bool { return d.waiting > waitingMost/2 })
}

// sync takes changes from the journal to the disk.
func (d *disk) sync(promised func(*change) bool) error {
	var err error
	var left []change
	for i := range d.journal {
		c := &d.journal[i]
		if !promised(c) {
			left = append(left, *c)
			continue
		}
		d.waiting -= len(c.data)
		if !c.lost {
			if c.of != nil && c.data == nil {
				left = d.cut(left, c)
			}
			err = errors.Join(err, d.write(c, 0, len(c.data)))
		}
	}
	d.journal = left
	return err
}

// cut takes from older changes the data that a new size has removed.
func (d *disk) cut(older []change, size *change) []change {
	return slices.DeleteFunc(older, func(c change) bool {
		gone := c.of == size.of && c.data != nil && c.at >= size.size
		if gone {
			d.waiting -= len(c.data)
		}
		return gone
	})
}

// write puts a change on the disk; of data, only a part.
func (d *disk) write(c *change, from, to int) error {
	for _, e := range c.names {
		if was := e.folder.synced[e.name]; was != nil {
			was.kept--
		}
		delete(e.folder.synced, e.name)
		if e.to != nil {
			e.folder.synced[e.name] = e.to
			e.to.kept++
		}
	}
	if c.of == nil {
		return nil
	}
	f, err := os.OpenFile(d.place(c.of), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if c.data == nil {
		err = f.Truncate(c.size)
	} else {
		_, err = f.WriteAt(c.data[from:to], c.at+int64(from))
	}
	return errors.Join(err, f.Close())
}

// compare finds out how a file was changed. Only the program's own view of it says that, as when it writes in memory.
func (d *disk) compare(f *file) error {
	d.journal = slices.DeleteFunc(d.journal, func(c change) bool {
		if c.of == f {
			d.waiting -= len(c.data)
		}
		return c.of == f
	})
	now, err := os.Open(filepath.Join(d.files, f.path()))
	if errors.Is(err, fs.ErrNotExist) { // the program has it open still, but nobody will find it again
		return nil
	} else if err != nil {
		return err
	}
	defer now.Close()
	old, err := os.OpenFile(d.place(f), os.O_CREATE|os.O_RDONLY, 0o600)
	if err != nil {
		return err
	}
	defer old.Close()
	const page = 4096
	var a, b [page]byte
	for at := int64(0); ; at += page {
		n, err := io.ReadFull(now, a[:])
		before, _ := io.ReadFull(old, b[:])
		if n > 0 && !bytes.Equal(a[:n], b[:before]) {
			err = errors.Join(err, d.add(change{of: f, at: at, data: slices.Clone(a[:n])}))
		}
		switch {
		case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
			f.size = -1 // so that it counts as another one
			return d.add(change{of: f, size: at + int64(n)})
		case err != nil:
			return err
		}
	}
}
