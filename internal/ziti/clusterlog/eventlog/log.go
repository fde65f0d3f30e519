package eventlog

import (
	"cmp"
	"container/heap"
	"hash/maphash"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Log is the event log of a cluster: all files of all its controllers, in any number of pieces.
type Log struct {
	Files   []*File
	Passed  []string // files of folders that are no event logs
	Doubles uint64   // changes that were in the log more than once

	names  []string
	jumble map[string]bool // files that must be sorted
	stdin  io.Reader
	heads  heads
	recent *recent
	follow *Follower // nil if the log has ended
}

// Open finds the files that names stand for. A name is a file, a folder, or "-" for stdin.
func Open(names []string, stdin io.Reader) *Log {
	l := &Log{names: names, stdin: stdin, recent: newRecent()}
	l.find(names)
	return l
}

// Again opens the same files once more, after all events have been read. It sorts those that it has found in another
// order than that of time.
func (l *Log) Again() *Log {
	again := &Log{names: l.names, jumble: map[string]bool{}, recent: newRecent()}
	for _, f := range l.Files {
		again.jumble[f.Name] = f.Jumbled()
	}
	again.find(l.names)
	return again
}

// Show replaces the names of the files in what is printed.
func (l *Log) Show(names func(string) string) {
	for _, f := range l.Files {
		f.Shown = names(f.Name)
	}
	for i, name := range l.Passed {
		l.Passed[i] = names(name)
	}
}

// Title returns the name to print.
func (f *File) Title() string { return cmp.Or(f.Shown, f.Name) }

// Jumbled reports whether a file is to be sorted.
func (l *Log) Jumbled() bool { return slices.ContainsFunc(l.Files, (*File).Jumbled) }

func (l *Log) find(names []string) {
	for _, name := range names {
		info, err := os.Stat(name)
		switch {
		case name == "-":
			l.add(name, false)
		case err != nil:
			l.Files = append(l.Files, &File{Name: name, Err: err})
		case info.IsDir():
			l.folder(name)
		default:
			l.add(name, false)
		}
	}
	if slices.ContainsFunc(l.heads, func(f *File) bool { return !Undated(f.next.Time) }) {
		l.heads = slices.DeleteFunc(l.heads, func(f *File) bool {
			if Undated(f.next.Time) {
				f.bad(ErrUndated, 1, false)
			}
			return Undated(f.next.Time)
		})
	}
}

// folder adds the files below a folder. Links are left out, because they mostly lead to a file of the same folder. The
// folder itself may be a link, which only a slash at its end resolves.
func (l *Log) folder(root string) {
	err := filepath.WalkDir(strings.TrimSuffix(root, "/")+"/", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			l.Files = append(l.Files, &File{Name: path, Err: err})
		} else if d.Type().IsRegular() {
			l.add(path, true)
		}
		return nil
	})
	if err != nil {
		l.Files = append(l.Files, &File{Name: root, Err: err})
	}
}

// add reads the first event of a file, so that the file can take its place among the others. It closes the file again
// until its turn comes, because a log may have hundreds of them.
func (l *Log) add(name string, fromFolder bool) {
	if l.follow.unchanged(name) {
		return
	}
	f := &File{Name: name, follow: l.follow}
	f.Err = f.open(l.stdin)
	if f.Err != nil {
		l.Files = append(l.Files, f)
		return
	}
	event := f.read()
	if event && l.jumble[name] {
		f.sort()
		l.Files, l.heads = append(l.Files, f), append(l.heads, f)
		return
	}
	if !event {
		f.done()
	}
	if !event && fromFolder && !f.Lost() {
		l.Passed = append(l.Passed, name)
		return
	}
	l.Files = append(l.Files, f)
	if !event {
		return
	}
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() { // a pipe cannot be read twice
		f.close()
		*f = File{Name: name, follow: l.follow, next: Event{Time: f.next.Time}}
	}
	l.heads = append(l.heads, f)
}

// Lost reports whether events that may matter could not be read.
func (l *Log) Lost() bool { return slices.ContainsFunc(l.Files, (*File).Lost) }

// Lost is the same for one file.
func (f *File) Lost() bool {
	return f.Err != nil || slices.ContainsFunc(f.Bad, func(b Bad) bool { return b.Lost })
}

// Events returns all events of all files, ordered by time. An event is valid until the next one.
func (l *Log) Events() iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		heap.Init(&l.heads)
		for len(l.heads) > 0 {
			f := l.heads[0]
			switch {
			case f.lines == nil && !f.isSorted: // its turn has come
				f.Err = f.open(nil)
			case l.recent.has(&f.next):
				l.Doubles++
			case !yield(&f.next):
				f.done()
				return
			}
			f.done()
			if f.Err == nil && f.read() {
				heap.Fix(&l.heads, 0)
			} else {
				f.done()
				heap.Pop(&l.heads)
			}
		}
	}
}

// Late counts the changes that came after later ones. They were merged by time, and the clocks of their controllers
// differ, or the files are of different clusters.
func (l *Log) Late() uint64 { return l.recent.late }

// heads is a heap of files, ordered by the time of their next events.
type heads []*File

func (h heads) Len() int           { return len(h) }
func (h heads) Less(i, j int) bool { return h[i].next.Time.Before(h[j].next.Time) }
func (h heads) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *heads) Push(f any)        { *h = append(*h, f.(*File)) }
func (h *heads) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// recent knows the newest changes, to find those that are in the log more than once: several controllers may write the
// same change, a file may be there twice, and a controller that was killed may write its last change again.
type recent struct {
	seed     maphash.Seed
	now, old map[uint64]struct{} // hashes of changes

	index uint64 // the highest so far
	late  uint64 // changes that came after one with a higher index
}

func newRecent() *recent { return &recent{seed: maphash.MakeSeed()} }

// recentMax is how many changes are known at least. The busiest known log has 130 a second.
const recentMax = 1 << 16

// has notes an event and reports whether it is a change that is known already. Controllers agree on the index of a
// change. Without an index, only the copies of one file agree, on the id of the change.
func (r *recent) has(e *Event) bool {
	if !e.Replicated() {
		return false
	}
	id := e.ID
	if e.Index == 0 {
		id = e.Change
	}
	change := maphash.String(r.seed, id) + maphash.Comparable(r.seed, e.Index<<2|uint64(e.Kind))
	if _, known := r.now[change]; known {
		return true
	}
	if _, known := r.old[change]; known {
		return true
	}
	if r.now == nil || len(r.now) == recentMax {
		r.now, r.old = make(map[uint64]struct{}, recentMax), r.now
	}
	r.now[change] = struct{}{}
	if e.Index > 0 && e.Index < r.index {
		r.late++
	}
	r.index = max(r.index, e.Index)
	return false
}
