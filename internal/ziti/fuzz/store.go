package fuzz

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"gyre/internal/safefile"
	"gyre/internal/shard"
)

// A store is the open journal of a campaign. It is nil if the campaign has no corpus, and then records nothing.
type store struct{ journal *os.File }

// prepareDir checks the corpus directory, in which findings are saved, and creates it unless the campaign is resumed.
func (c *Config) prepareDir() error {
	info, err := os.Stat(c.Corpus)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !c.Resume:
		if err := makeDir(c.Corpus); err != nil {
			return fmt.Errorf("corpus %s: %w", c.Corpus, err)
		}
	case err != nil:
		return fmt.Errorf("corpus %s: %w", c.Corpus, safefile.Reason(err))
	case !info.IsDir():
		return fmt.Errorf("corpus %s: is not a directory", c.Corpus)
	}
	return nil
}

// makeDir creates dir and explains a failure. fs.ErrNotExist does not prove that the parent is missing: /proc
// returns it too.
func makeDir(dir string) error {
	parent := filepath.Dir(dir)
	err := os.Mkdir(dir, 0o777)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(parent); err != nil {
			return fmt.Errorf("parent directory %s does not exist (create it, or choose another path)", parent)
		}
		return fmt.Errorf("cannot create a directory in %s (choose another path)", parent)
	}
	if err != nil {
		return fmt.Errorf("cannot create the directory: %w", safefile.Reason(err))
	}
	return nil
}

// openJournal creates the journal or, when resuming, opens the existing one. The file is locked before it is read, so
// that no other campaign can append meanwhile. It returns the text that the journal has.
func (c *Config) openJournal() (s *store, text []byte, err error) {
	path := c.journalPath()
	flags := os.O_RDWR | os.O_CREATE
	if c.Resume {
		flags = os.O_RDWR
	}
	f, err := os.OpenFile(path, flags, 0o644)
	switch {
	case c.Resume && errors.Is(err, fs.ErrNotExist):
		return nil, nil, fmt.Errorf("--resume: %s is missing: there is no campaign to resume (omit --resume)", path)
	case err != nil:
		return nil, nil, fmt.Errorf("corpus %s: cannot write: %w", path, safefile.Reason(err))
	}
	if err := shard.Lock(f); err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("corpus %s: in use by another campaign (use another --corpus, or --shard)", path)
	}
	if text, err = io.ReadAll(f); err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("corpus %s: %w", path, safefile.Reason(err))
	}
	return &store{journal: f}, text, nil
}

// reset replaces text, the contents of the journal, by the header of a new campaign.
func (s *store) reset(h header, text []byte) error {
	if err := checkOverwritable(s.journal.Name(), text); err != nil {
		return err
	}
	head, err := h.encode()
	if err != nil {
		return err
	}
	if err = s.truncate(0); err == nil {
		_, err = s.journal.WriteString(head)
	}
	return s.writeError(err)
}

// record appends a line to the journal.
func (s *store) record(line any) error {
	if s == nil {
		return nil
	}
	text, err := json.Marshal(line)
	if err == nil {
		_, err = s.journal.Write(append(text, '\n'))
	}
	return s.writeError(err)
}

// recordFinding appends the state of a finding to the journal, unless the journal has it.
func (s *store) recordFinding(f *Finding) error {
	record := f.record()
	if s == nil || f.journaled == record {
		return nil
	}
	f.journaled = record
	return s.record(findingLine{&record})
}

// truncate cuts the journal to the given size and moves the write position to its end.
func (s *store) truncate(bytes int) error {
	err := s.journal.Truncate(int64(bytes)) // first, so that a crash never leaves a new head above old lines
	if err == nil {
		_, err = s.journal.Seek(int64(bytes), io.SeekStart)
	}
	return err
}

// rewrite replaces a journal (the campaign's progress log) of an earlier version with one in the current format, then
// reopens and locks it. The replacement is atomic, so a crash leaves one of the two intact.
func (s *store) rewrite(h header, j *Journal) error {
	text, err := h.encode()
	if err != nil {
		return err
	}
	path := s.journal.Name()
	s.close()
	if err := safefile.Replace(path, text+j.encodeRecords()); err != nil {
		return err
	}
	if s.journal, err = os.OpenFile(path, os.O_RDWR|os.O_APPEND, 0); err == nil {
		err = shard.Lock(s.journal)
	}
	if err != nil {
		return fmt.Errorf("corpus %s: cannot write: %w", path, safefile.Reason(err))
	}
	return nil
}

// markEnded marks the campaign in the journal as finished.
func (s *store) markEnded() error {
	if s == nil {
		return nil
	}
	_, err := s.journal.WriteString(endedLine)
	return s.writeError(err)
}

// writeError adds the journal's path to a write error. It returns nil for nil.
func (s *store) writeError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("corpus %s: cannot write: %w", s.journal.Name(), safefile.Reason(err))
}

func (s *store) close() {
	if s != nil && s.journal != nil {
		s.journal.Close()
	}
}
