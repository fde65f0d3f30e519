package eventlog

import (
	"bytes"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"gyre/internal/textfile"
)

// A Follower reads a growing log incrementally. It identifies each file by its first line, so it continues at the
// right place after a file is rotated, renamed, compressed or truncated, and after a restart.
type Follower struct {
	Read map[uint64]int64 // how much of each file has been read, by the hash of its first line

	names  []string
	recent *dedupSet
	states map[string]fileState // of the files when they were last read
}

// fileState tells whether a file has changed.
type fileState struct {
	size int64
	time time.Time
}

// Follow returns a Follower of the named files and directories. read is the Read field of an earlier Follower, or
// nil. A Follower cannot read stdin, so no name may be "-".
func Follow(names []string, read map[uint64]int64) *Follower {
	if read == nil {
		read = map[uint64]int64{}
	}
	return &Follower{Read: read, names: names, recent: newDedupSet(), states: map[string]fileState{}}
}

// More returns what has been added to the log since the last call. Read all its events before the next call.
func (f *Follower) More() *Log {
	l := &Log{recent: f.recent, follow: f}
	l.addPaths(f.names)
	for _, name := range f.names {
		l.addRotated(name)
	}
	return l
}

// addRotated adds to a followed log the file that had this name before a log rotation, so that its last lines are read.
// That file has a similar name, and a first line that the follower has seen before. Directories need no such search,
// since all their files are read.
func (l *Log) addRotated(name string) {
	info, err := os.Stat(name)
	if err != nil || info.IsDir() {
		return
	}
	stem := strings.TrimSuffix(name, filepath.Ext(name))
	// Replace glob characters in the name by "?", so that each matches just one character.
	files, _ := filepath.Glob(strings.NewReplacer("*", "?", "[", "?").Replace(stem) + "*")
	for _, other := range files {
		if other == name || l.follow.unchanged(other) {
			continue
		}
		f := &File{Name: other, follow: l.follow}
		// Opening the file sets f.firstLineHash.
		if err := f.open(nil); err != nil {
			continue
		}
		f.close()
		if _, known := l.follow.Read[f.firstLineHash]; known {
			// The call of unchanged above recorded the file's state. Forget that, or addFile would skip the file.
			delete(l.follow.states, other)
			const fromDir = true // The user did not name it, so it may have no events.
			l.addFile(other, fromDir)
		}
	}
}

// unchanged reports whether a file has the same size and modification time as at the last call, and records the
// current ones. It returns false if f is nil.
func (f *Follower) unchanged(name string) bool {
	if f == nil {
		return false
	}
	info, err := os.Stat(name)
	if err != nil {
		return false
	}
	now := fileState{info.Size(), info.ModTime()}
	same := f.states[name] == now
	f.states[name] = now
	return same
}

// saveOffset tells the Follower, if there is one, how far the file has been read.
func (f *File) saveOffset() {
	if f.follow != nil && f.firstLineHash != 0 {
		f.follow.Read[f.firstLineHash] = f.resumeOffset
	}
}

// firstMax is how many bytes of the first line identify a file. They include a time and often an id.
const firstMax = 512

// seekToResume skips the part of a followed (growing) file that was read before. The file is identified by a hash of
// its first line, because a log rotation changes its name. seekable is the open file, or nil if it cannot seek, as when
// it is compressed. A file that has shrunk is read from the start.
func (f *File) seekToResume(seekable *os.File) error {
	if f.follow == nil {
		return nil
	}
	first, _ := f.lines.Peek(firstMax)
	if i := bytes.IndexByte(first, '\n'); i >= 0 {
		first = first[:i]
	} else if len(first) < firstMax {
		return nil // the first line is not complete yet
	}
	hash := fnv.New64a()
	hash.Write(first)
	f.firstLineHash = hash.Sum64()
	f.offset = f.follow.Read[f.firstLineHash]
	defer func() { f.resumeOffset = f.offset }()

	if seekable == nil {
		_, err := io.CopyN(io.Discard, f.lines, f.offset)
		return err
	}
	if info, err := seekable.Stat(); err != nil || info.Size() < f.offset {
		f.offset = 0
	}
	_, err := seekable.Seek(f.offset, io.SeekStart)
	f.lines.Reset(textfile.WithNewlines(seekable))
	return err
}
