package fuzz

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"gyre/internal/safefile"
)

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

// makeDir creates dir with its parents, and explains a failure. A file system such as /proc returns fs.ErrNotExist.
func makeDir(dir string) error {
	err := os.MkdirAll(dir, 0o777)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot create a directory in %s (choose another path)", filepath.Dir(dir))
	}
	if err != nil {
		return fmt.Errorf("cannot create the directory: %w", safefile.Reason(err))
	}
	return nil
}

// recordFinding appends the state of a finding to the journal, unless the journal has it.
func (s *subject) recordFinding(f *Finding) error {
	record := f.record()
	if f.journaled == record {
		return nil
	}
	f.journaled = record
	return s.campaign.Log(findingLine{&record})
}
