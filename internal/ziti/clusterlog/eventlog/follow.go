package eventlog

import (
	"bytes"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Follower reads a log that still grows, a piece at a time. It knows each file by its first line. So it goes on at the
// right place when a file is rotated, renamed, compressed or truncated, and also after a restart.
type Follower struct {
	Read map[uint64]int64 // how much of each file has been read, by the hash of its first line

	names  []string
	recent *recent
	states map[string]fileState // of the files when they were last read
}

// fileState tells whether a file has changed.
type fileState struct {
	size int64
	time time.Time
}

// Follow returns a follower of the files that names stand for. read is what a follower has read before, or nil.
func Follow(names []string, read map[uint64]int64) *Follower {
	if read == nil {
		read = map[uint64]int64{}
	}
	return &Follower{Read: read, names: names, recent: newRecent(), states: map[string]fileState{}}
}

// More returns what has been added to the log since the last call. Read all its events before the next call.
func (f *Follower) More() *Log {
	l := &Log{recent: f.recent, follow: f}
	l.find(f.names)
	for _, name := range f.names {
		l.rotated(name)
	}
	return l
}

// rotated looks for the file that used to have this name, to read its last lines. It has another name now, but the same
// first line. In a folder all files are read anyway.
func (l *Log) rotated(name string) {
	info, err := os.Stat(name)
	if err != nil || info.IsDir() {
		return
	}
	stem := strings.TrimSuffix(name, filepath.Ext(name))
	files, _ := filepath.Glob(strings.NewReplacer("*", "?", "[", "?").Replace(stem) + "*")
	for _, other := range files {
		if other == name || l.follow.unchanged(other) {
			continue
		}
		f := &File{Name: other, follow: l.follow}
		if err := f.open(nil); err != nil {
			continue
		}
		f.close()
		if _, known := l.follow.Read[f.first]; known {
			delete(l.follow.states, other)
			l.add(other, true)
		}
	}
}

// unchanged reports whether a file is as it was when it was last read, and notes how it is now.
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

// done notes how far the file has been read.
func (f *File) done() {
	if f.follow != nil && f.first != 0 {
		f.follow.Read[f.first] = f.whole
	}
}

// firstMax is how much of the first line tells files apart. It has a time and often an id.
const firstMax = 512

// skip moves to the place up to which a followed file has been read. plain is the file if it is not compressed.
func (f *File) skip(plain *os.File) error {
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
	f.first = hash.Sum64()
	f.offset = f.follow.Read[f.first]
	defer func() { f.whole = f.offset }()
	if plain == nil {
		_, err := io.CopyN(io.Discard, f.lines, f.offset)
		return err
	}
	if info, err := plain.Stat(); err != nil || info.Size() < f.offset {
		f.offset = 0
	}
	_, err := plain.Seek(f.offset, io.SeekStart)
	f.lines.Reset(plain)
	return err
}
