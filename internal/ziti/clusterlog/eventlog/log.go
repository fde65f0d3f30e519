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
)

// Log is the event log of a cluster: all files of all its controllers, in any number of pieces.
type Log struct {
	Files   []*File
	Passed  []string // files in directories that are not logs
	Doubles uint64   // changes that were in the log more than once

	names     []string
	needsSort map[string]bool // files that must be sorted
	stdin     io.Reader
	mergeHeap fileHeap
	recent    *dedupSet
	follow    *Follower // nil if the log has ended
}

// Open opens a log. Each name is a file, a directory, or "-" for stdin.
func Open(names []string, stdin io.Reader) *Log {
	l := &Log{names: names, stdin: stdin, recent: newDedupSet()}
	l.addPaths(names)
	if slices.ContainsFunc(names, IsStream) {
		for _, f := range l.Files {
			f.readOnce = true
		}
	}
	return l
}

// IsStream reports whether name is "-" for stdin, a pipe, or something else that cannot be read twice.
func IsStream(name string) bool {
	info, err := os.Stat(name)
	return name == "-" || err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

// Again reopens the same files after all events have been read. Files that proved to be out of time order are
// sorted this time. The log must not include a stream; see IsStream.
func (l *Log) Again() *Log {
	again := &Log{names: l.names, needsSort: map[string]bool{}, recent: newDedupSet()}
	for _, f := range l.Files {
		again.needsSort[f.Name] = f.Jumbled()
	}
	again.addPaths(l.names)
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

// Jumbled reports whether any file needs sorting; see Again.
func (l *Log) Jumbled() bool { return slices.ContainsFunc(l.Files, (*File).Jumbled) }

// addPaths adds the named files and directories to the log; "-" is standard input. If any file has timestamps with
// dates, the files whose timestamps have none are dropped, because they cannot be merged by time.
func (l *Log) addPaths(names []string) {
	const fromDir = false // These files were named, rather than found in a directory.
	for _, name := range names {
		info, err := os.Stat(name)
		switch {
		case name == "-":
			l.addFile(name, fromDir)
		case err != nil:
			l.Files = append(l.Files, &File{Name: name, Err: err})
		case info.IsDir():
			visited := map[string]bool{}
			firstVisit(name, visited)
			l.addDir(name, visited)
		default:
			l.addFile(name, fromDir)
		}
	}
	l.dropUndatedFiles()
}

// dropUndatedFiles takes the files whose timestamps have no dates out of the merge, and notes that in each of them.
// It does nothing if no file has dates, since all times are then comparable.
func (l *Log) dropUndatedFiles() {
	hasDates := func(f *File) bool { return !Undated(f.next.Time) } // f.next is the file's first event
	if !slices.ContainsFunc(l.mergeHeap, hasDates) {
		return
	}
	var dated fileHeap
	for _, f := range l.mergeHeap {
		if hasDates(f) {
			dated = append(dated, f)
		} else {
			const line = 1
			f.countBad(ErrUndated, line, mayMatter(f.Name))
		}
	}
	l.mergeHeap = dated
}

// mayMatter reports whether the named file may have an event that is not ignored. Another program's JSON has none.
func mayMatter(name string) bool {
	f := &File{Name: name}
	if IsStream(name) || f.open(nil) != nil {
		return true
	}
	for f.read() {
		if f.next.Kind != Ignored {
			f.close()
			return true
		}
	}
	return f.Lost()
}

// addDir adds the regular files below root, and those to which its symbolic links lead. It adds no file twice.
func (l *Log) addDir(root string, visited map[string]bool) {
	entries, err := os.ReadDir(root)
	if err != nil {
		l.Files = append(l.Files, &File{Name: root, Err: err})
	}
	for _, entry := range entries {
		path := filepath.Join(root, entry.Name())
		info, err := os.Stat(path)
		if err != nil {
			if isBrokenLink := entry.Type()&fs.ModeSymlink != 0; !isBrokenLink || mayBeLog(path) {
				l.Files = append(l.Files, &File{Name: path, Err: err})
			}
			continue
		}
		if !firstVisit(path, visited) {
			continue
		}
		if info.IsDir() {
			l.addDir(path, visited)
		} else if info.Mode().IsRegular() {
			const fromDir = true
			l.addFile(path, fromDir)
		}
	}
}

// firstVisit adds the file to which path leads to visited, and reports whether it is new there.
func firstVisit(path string, visited map[string]bool) bool {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	isNew := !visited[path]
	visited[path] = true
	return isNew
}

// addFile adds a file to the log, whose files are merged by time. It reads the first event to learn when the file
// begins. fromDir says that the file was found in a directory, and so may be no log at all.
func (l *Log) addFile(name string, fromDir bool) {
	if l.follow.unchanged(name) { // The log is followed, and the file has nothing new.
		return
	}
	f := &File{Name: name, fromDir: fromDir, follow: l.follow}
	f.Err = f.open(l.stdin)
	if f.Err != nil {
		l.Files = append(l.Files, f)
		return
	}
	if hasEvent := f.read(); !hasEvent {
		l.addEventless(f)
		return
	}

	switch {
	case l.needsSort[name]:
		f.sort() // This reads all its events into memory.
	case IsStream(name): // A pipe cannot be read twice, so it stays open.
	default:
		f.closeUntilItsTurn()
	}
	l.Files = append(l.Files, f)
	l.mergeHeap = append(l.mergeHeap, f)
}

// addEventless lists a file that has been read to its end without yielding an event. One that was merely found in a
// directory is listed as skipped, unless it has errors of OpenZiti, or seems to have events that could not be read.
func (l *Log) addEventless(f *File) {
	f.saveOffset() // If the log is followed, the next poll resumes from here.
	if f.fromDir && !mayBeLog(f.Name) {
		f.Bad = slices.DeleteFunc(f.Bad, Bad.isNotText)
	}
	if f.fromDir && !f.Lost() && !f.HasErrors() {
		l.Passed = append(l.Passed, f.Name)
	} else {
		l.Files = append(l.Files, f)
	}
}

// closeUntilItsTurn closes the file, because a log may have hundreds. Of what was read it keeps only the time of the
// first event, which tells the merge when to open the file again.
func (f *File) closeUntilItsTurn() {
	f.close()
	*f = File{Name: f.Name, fromDir: f.fromDir, follow: f.follow, next: Event{Time: f.next.Time}}
}

// Lost reports whether events that may matter could not be read.
func (l *Log) Lost() bool { return slices.ContainsFunc(l.Files, (*File).Lost) }

// Lost reports whether events of this file that may matter could not be read.
func (f *File) Lost() bool {
	return f.Err != nil || slices.ContainsFunc(f.Bad, func(b Bad) bool { return b.Lost })
}

// Events merges the events of all files by time and drops duplicate changes. Each event is valid only until the
// next one is yielded.
func (l *Log) Events() iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		heap.Init(&l.mergeHeap)
		for len(l.mergeHeap) > 0 {
			f := l.mergeHeap[0] // the file whose next event, f.next, is the earliest
			closedUntilItsTurn := f.lines == nil && !f.isSorted
			switch {
			case closedUntilItsTurn: // f.next has only a time (see addFile), so the event is read again below
				f.Err = f.open(nil)
			case l.recent.isDuplicate(&f.next):
				l.Doubles++
			default:
				if !yield(&f.next) {
					f.saveOffset()
					return
				}
			}
			l.advanceEarliestFile()
		}
	}
}

// advanceEarliestFile reads the next event of the file at the top of the merge heap, or drops the file from the merge
// if it has none. It saves the file's offset, from which the next poll resumes if the log is followed.
func (l *Log) advanceEarliestFile() {
	f := l.mergeHeap[0]
	f.saveOffset() // before the read, since the event that it finds has not been delivered yet
	if f.Err == nil && f.read() {
		heap.Fix(&l.mergeHeap, 0)
		return
	}
	f.saveOffset()
	heap.Pop(&l.mergeHeap)
}

// Late counts the changes that were yielded after one with a higher raft index. That happens if the controllers'
// clocks differ or the files are from different clusters.
func (l *Log) Late() uint64 { return l.recent.late }

// A fileHeap is a heap of files, ordered by the time of their next events.
type fileHeap []*File

func (h fileHeap) Len() int           { return len(h) }
func (h fileHeap) Less(i, j int) bool { return h[i].next.Time.Before(h[j].next.Time) }
func (h fileHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *fileHeap) Push(f any)        { *h = append(*h, f.(*File)) }
func (h *fileHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// A dedupSet remembers recent changes to detect duplicates. Several controllers may log the same change, a file
// may be given twice, and a killed controller may log its last change again.
type dedupSet struct {
	seed         maphash.Seed
	current, old map[uint64]struct{} // two generations of change hashes

	index uint64 // the highest so far
	late  uint64 // changes that came after one with a higher index
}

func newDedupSet() *dedupSet { return &dedupSet{seed: maphash.MakeSeed()} }

// recentMax is the size of a generation, and so the least number of changes remembered. The busiest known log has
// 130 per second.
const recentMax = 1 << 16

// isDuplicate reports whether e is a change of the controllers' shared database that was seen recently, as happens when
// several files log the same change. Otherwise it remembers the change. Changes are identified by their entity and raft
// index, on which all controllers agree. Without an index it uses the change's id, which matches only between copies of
// one file.
func (r *dedupSet) isDuplicate(e *Event) bool {
	if !e.Replicated() {
		return false
	}
	id := e.ID
	if e.Index == 0 {
		id = e.Change
	}
	// To save memory, only a hash of id, index and kind is stored. The three kinds of changes fit in two bits.
	change := maphash.String(r.seed, id) + maphash.Comparable(r.seed, e.Index<<2|uint64(e.Kind))
	if _, known := r.current[change]; known {
		return true
	}
	if _, known := r.old[change]; known {
		return true
	}
	r.remember(change, e.Index)
	return false
}

// remember adds the hash of a new change to the set. index is its raft index, or 0 if that is unknown. It also counts
// the changes that arrive after one with a higher index, for a warning about clocks.
func (r *dedupSet) remember(change, index uint64) {
	// Two generations of hashes bound the memory: when the current one is full, the old one is dropped.
	if r.current == nil || len(r.current) == recentMax {
		r.current, r.old = make(map[uint64]struct{}, recentMax), r.current
	}
	r.current[change] = struct{}{}

	if index > 0 && index < r.index {
		r.late++
	}
	r.index = max(r.index, index)
}
