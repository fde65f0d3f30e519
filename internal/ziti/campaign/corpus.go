package campaign

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"gyre/checker/verdict"
	"gyre/internal/safefile"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/sim"
)

// store is the corpus folder of a campaign. It has the known findings and gets the new ones.
type store struct {
	dir     string
	journal *os.File
}

// entry is a line of the journal: the result of one seed.
type entry struct {
	Seed    sim.Seed         `json:"seed"`
	Plays   int              `json:"plays"`
	Events  uint64           `json:"events"`
	Virtual sim.Duration     `json:"virtual"`
	Twice   int              `json:"twice,omitempty"`
	Unknown int              `json:"unknown,omitempty"`
	Skipped int              `json:"skipped,omitempty"`
	Shared  int              `json:"shared,omitempty"`
	New     []int            `json:"new,omitempty"` // transitions that no earlier seed had reached
	Buckets []verdict.Bucket `json:"buckets,omitempty"`
}

// open reads the corpus folder and, to resume, the journal of the campaign.
func (r *runner) open() error {
	if _, err := r.read(r.config.Known); err != nil {
		return err
	}
	dir := r.config.Corpus
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !r.config.Resume:
		if err := makeFolder(dir); err != nil {
			return fmt.Errorf("corpus %s: %w", dir, err)
		}
	case err != nil:
		return fmt.Errorf("corpus %s: %w", dir, safefile.Reason(err))
	case !info.IsDir():
		return fmt.Errorf("corpus %s: is not a folder (name one)", dir)
	}
	r.corpus = &store{dir: dir}
	there, err := r.read([]string{dir})
	if err != nil {
		return err
	}
	if err := r.openJournal(there); err != nil {
		return err
	}
	safefile.Sweep(dir, corpus.Extension)
	return nil
}

// makeFolder makes a folder. It does not trust the error fs.ErrNotExist: /proc gives it although it exists.
func makeFolder(dir string) error {
	err, parent := os.Mkdir(dir, 0o777), filepath.Dir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(parent); err != nil {
			return fmt.Errorf("there is no folder %s to make it in (make that first, or name another place)", parent)
		}
		return fmt.Errorf("no folder can be made in %s (name another place)", parent)
	}
	if err != nil {
		return fmt.Errorf("cannot make the folder: %w", safefile.Reason(err))
	}
	return nil
}

// read parses corpus files. The error lists every file that cannot be read, and says what to do. A campaign that is
// resumed does without those. Of a file whose plan is no longer valid the bucket is known all the same.
func (r *runner) read(dirs []string) (whole []corpus.File, err error) {
	paths, err := corpus.Find(dirs)
	if err != nil {
		return nil, err
	}
	var wrong []error
	for _, path := range paths {
		e, err := corpus.Read(path)
		old, stale := corpusfile.Stale(err)
		switch {
		case stale:
			r.know(old.Entry.Bucket(), path)
		case err != nil && r.config.Resume:
			r.note("%v", err)
		case err != nil:
			wrong = append(wrong, err)
		default:
			r.know(e.Bucket(), path)
			whole = append(whole, corpus.File{Path: path, Entry: e})
		}
	}
	return whole, errors.Join(wrong...)
}

// know adds a known bucket. The first file that has it counts.
func (r *runner) know(b verdict.Bucket, path string) {
	if !r.known[b] {
		r.known[b], r.result.Files[b] = true, path
	}
}

// record appends a line to the journal.
func (s *store) record(line any) error {
	text, err := json.Marshal(line)
	if err == nil {
		_, err = s.journal.Write(append(text, '\n'))
	}
	return s.unwritten(err)
}

// tell writes into the journal what is known of a finding.
func (s *store) tell(f *Finding) error {
	return s.record(savedLine{&saved{Bucket: f.Bucket, Seed: f.Seed, File: filepath.Base(f.File), Drawn: f.Drawn,
		Shrunk: f.Shrunk, Gone: f.Gone}})
}

// keep drops what follows so many bytes of the journal, and appends there.
func (s *store) keep(bytes int) error {
	err := s.journal.Truncate(int64(bytes)) // first, so that a crash never leaves a new head above old lines
	if err == nil {
		_, err = s.journal.Seek(int64(bytes), io.SeekStart)
	}
	return err
}

// rewrite replaces a journal of an earlier version. Until the new one is complete, the old one stays.
func (s *store) rewrite(h head, j *Journal) error {
	text, err := h.text()
	if err != nil {
		return err
	}
	path := s.journal.Name()
	s.close()
	if err := safefile.Replace(path, text+j.lines()); err != nil {
		return err
	}
	if s.journal, err = os.OpenFile(path, os.O_RDWR|os.O_APPEND, 0); err == nil {
		err = lock(s.journal)
	}
	if err != nil {
		return fmt.Errorf("corpus %s: cannot write: %w", path, safefile.Reason(err))
	}
	return nil
}

// end marks the campaign in the journal as finished.
func (s *store) end() error {
	_, err := s.journal.WriteString(ended)
	return s.unwritten(err)
}

// unwritten describes an error of the journal.
func (s *store) unwritten(err error) error {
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
