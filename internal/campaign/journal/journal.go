// Package journal keeps the file in which a campaign records its progress, so that it can be resumed after it was
// killed. The file has a record on each line, and only one process has it open. What the records say is up to the
// subject.
package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/gofrs/flock"

	"gyre/internal/safefile"
	"gyre/internal/shard"
)

// A File is an open journal. A nil File belongs to a campaign without a corpus, and records nothing.
type File struct {
	file *os.File
	lock *flock.Flock
}

// Open opens the journal at path and returns the text that it has. Unless the campaign is resumed, a missing file is
// created. The file is locked before it is read, so that no other campaign can append meanwhile.
func Open(path string, resume bool) (j *File, text []byte, err error) {
	flags := os.O_RDWR
	if !resume {
		flags |= os.O_CREATE
	}
	f, err := os.OpenFile(path, flags, 0o666)
	switch {
	case resume && errors.Is(err, fs.ErrNotExist):
		return nil, nil, fmt.Errorf("--resume: %w", missing(path))
	case err != nil:
		return nil, nil, writeError(path, err)
	}
	j = &File{f, flock.New(lockPath(path))}
	locked, err := j.lock.TryLock()
	if err == nil && !locked { // No shard may run twice at once.
		err = errors.New("in use by another campaign (use another --corpus, or --shard)")
	}
	if err == nil {
		text, err = io.ReadAll(f)
	}
	if err != nil {
		j.Close()
		return nil, nil, fmt.Errorf("corpus %s: %w", path, safefile.Reason(err))
	}
	return j, text, nil
}

// lockPath returns the file whose lock stands for a journal. On Windows, a lock also keeps its owner from the file.
func lockPath(journal string) string {
	if runtime.GOOS == "windows" {
		return journal + ".lock"
	}
	return journal
}

// Read returns the path and the text of a campaign's journal in the directory corpus. If part is the whole campaign
// and the corpus has only the journal of a single shard, that one is meant.
func Read(corpus, campaign string, part shard.Shard) (path string, text []byte, err error) {
	path = filepath.Join(corpus, part.JournalName(campaign))
	if _, err := os.Stat(path); part.Count <= 1 && err != nil {
		entries, _ := os.ReadDir(corpus)
		entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !isOfShard(e.Name(), campaign) })
		if len(entries) > 1 {
			return "", nil, fmt.Errorf("%s has the journals of %d shards (select one with --shard, as in 2/8)", corpus,
				len(entries))
		}
		if len(entries) == 1 {
			path = filepath.Join(corpus, entries[0].Name())
		}
	}
	text, err = os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil, missing(path)
	} else if err != nil {
		return "", nil, fmt.Errorf("%s: %w", path, safefile.Reason(err))
	}
	return path, text, nil
}

func isOfShard(file, campaign string) bool {
	var s shard.Shard
	_, err := fmt.Sscanf(strings.TrimPrefix(file, campaign), "-%d-of-%d.journal", &s.Index, &s.Count)
	return err == nil && s.JournalName(campaign) == file
}

func missing(path string) error {
	return fmt.Errorf("%s is missing: there is no campaign to resume (omit --resume)", path)
}

// Scan passes each line of text from offset on to parse, until that reports a line that is not valid. It returns the
// offset of that line, or else of the end. It ignores a last line without a newline, which a killed campaign may leave.
func Scan(text []byte, offset int, parse func(line []byte) (valid bool)) (end int) {
	for line := range bytes.Lines(text[offset:]) {
		content, complete := bytes.CutSuffix(line, []byte("\n"))
		if !complete || !parse(content) {
			break
		}
		offset += len(line)
	}
	return offset
}

// Lines returns the lines with which Append would add the records.
func Lines(records ...any) string {
	var b strings.Builder
	for _, record := range records {
		if err := json.NewEncoder(&b).Encode(record); err != nil {
			panic(err) // Records are plain data.
		}
	}
	return b.String()
}

// Path returns the path of the journal.
func (j *File) Path() string { return j.file.Name() }

// Append adds a line with the record as JSON.
func (j *File) Append(record any) error {
	if j == nil {
		return nil
	}
	return writeError(j.file.Name(), json.NewEncoder(j.file).Encode(record))
}

// Truncate keeps the first size bytes of the journal, and appends text to them.
func (j *File) Truncate(size int, text string) error {
	err := j.file.Truncate(int64(size)) // first, so that a crash never leaves a new header above old lines
	if err == nil {
		_, err = j.file.Seek(int64(size), io.SeekStart)
	}
	if err == nil {
		_, err = j.file.WriteString(text)
	}
	return writeError(j.file.Name(), err)
}

// Replace gives the journal another text. That is atomic, so a crash leaves one of the two intact.
func (j *File) Replace(text string) error {
	path := j.file.Name()
	j.Close()
	if err := safefile.Replace(path, text); err != nil {
		return err
	}
	reopened, _, err := Open(path, true)
	if err == nil {
		*j = *reopened
	}
	return err
}

// Close closes the journal, which lets another process open it.
func (j *File) Close() {
	if j != nil {
		j.file.Close()
		_ = j.lock.Close()
	}
}

func writeError(path string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("corpus %s: cannot write: %w", path, safefile.Reason(err))
}
