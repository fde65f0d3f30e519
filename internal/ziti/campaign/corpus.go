package campaign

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
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/sim"
)

// A store is the corpus directory of a campaign, with its open journal.
type store struct {
	dir     string
	journal *os.File
}

// A seedRecord is the journal line with the result of one seed.
type seedRecord struct {
	Seed    sim.Seed     `json:"seed"`
	Plays   int          `json:"plays"`
	Events  uint64       `json:"events"`
	Virtual sim.Duration `json:"virtual"`
	Twice   int          `json:"twice,omitempty"`
	Unknown int          `json:"unknown,omitempty"`
	Skipped int          `json:"skipped,omitempty"`
	Shared  int          `json:"shared,omitempty"`
	New     []int        `json:"new,omitempty"` // transitions that no earlier seed had reached
	// Violations have no bug in the journals of earlier releases.
	Violations []attribution.Violation `json:"buckets,omitempty"`
}

// openCorpus prepares the corpus, the directory in which findings are saved. It creates the directory if
// necessary, loads the findings that are already known, and opens the journal (the progress log used to resume).
// It also removes temporary files that a killed campaign left behind.
func (r *runner) openCorpus() error {
	if _, err := r.loadKnown(r.config.Known); err != nil {
		return err
	}
	dir := r.config.Corpus
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !r.config.Resume:
		if err := makeDir(dir); err != nil {
			return fmt.Errorf("corpus %s: %w", dir, err)
		}
	case err != nil:
		return fmt.Errorf("corpus %s: %w", dir, safefile.Reason(err))
	case !info.IsDir():
		return fmt.Errorf("corpus %s: is not a directory", dir)
	}
	r.corpus = &store{dir: dir}
	existing, err := r.loadKnown([]string{dir})
	if err != nil {
		return err
	}
	if err := r.openJournal(existing); err != nil {
		return err
	}
	safefile.Sweep(dir, corpus.Extension)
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

// loadKnown reads the saved findings under dirs and adds them to r.known, so that the campaign does not report them as
// new. It returns the valid files. A file whose scenario no longer parses is added, but not returned. The error lists
// every unreadable file; a resumed campaign only warns about them.
func (r *runner) loadKnown(dirs []string) (valid []corpus.File, err error) {
	paths, err := corpus.Find(dirs)
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, path := range paths {
		e, err := corpus.Read(path)
		old, stale := corpusfile.Stale(err)
		switch {
		case stale:
			r.known.Add(corpus.File{Path: path, Entry: old.Entry})
		case err != nil && r.config.Resume:
			r.warnf("%v", err)
		case err != nil:
			errs = append(errs, err)
		default:
			r.known.Add(corpus.File{Path: path, Entry: e})
			valid = append(valid, corpus.File{Path: path, Entry: e})
		}
	}
	return valid, errors.Join(errs...)
}

// record appends a line to the journal.
func (s *store) record(line any) error {
	text, err := json.Marshal(line)
	if err == nil {
		_, err = s.journal.Write(append(text, '\n'))
	}
	return s.writeError(err)
}

// recordFinding appends the current state of a finding to the journal.
func (s *store) recordFinding(f *Finding) error {
	return s.record(findingLine{&findingRecord{
		Violation: f.Violation, Seed: f.Seed, File: filepath.Base(f.File), Drawn: f.Drawn, Shrunk: f.Shrunk, Gone: f.Gone,
	}})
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
	if s.journal != nil {
		s.journal.Close()
	}
}
