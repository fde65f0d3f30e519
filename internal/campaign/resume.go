package campaign

import (
	"fmt"
	"path/filepath"

	"gyre/internal/campaign/journal"
)

// A Resumable is a subject whose campaigns keep a journal. The subject says what the records are. The campaign locks
// the file, protects an unfinished campaign, says when a run counts (see Result.Commit), and records the end.
type Resumable interface {
	// Begin returns the header of a new journal, which is to replace the text old. If old is of a campaign that has not
	// ended, progress says how far that has come, as in "with 7 seeds done". An error means that old must be kept.
	Begin(old []byte) (header, progress string, err error)
	// Restore takes up the campaign whose journal has the given text. The journal goes on with the first keep bytes of
	// that text, followed by more.
	Restore(text []byte) (keep int, more string, err error)
	// ResumeCommand returns the shell command that continues the campaign.
	ResumeCommand() string
	// EndRecord returns the last record of a campaign that was not interrupted, or nil if that is to be resumed even so.
	EndRecord() any
}

// OpenJournal opens the journal at path, and either resumes its campaign or begins a new one. If there is no error, the
// caller must call Run, which closes the journal.
func (c *Campaign[C]) OpenJournal(path string, resume bool, subject Resumable) error {
	file, text, err := journal.Open(path, resume)
	if err != nil {
		return err
	}
	if resume {
		err = restore(file, text, subject)
	} else {
		err = begin(file, text, subject)
	}
	if err != nil {
		file.Close()
		return err
	}
	c.journal, c.resumable = file, subject
	return nil
}

func begin(file *journal.File, old []byte, subject Resumable) error {
	header, progress, err := subject.Begin(old)
	switch {
	case err != nil:
		return err
	case progress != "":
		return fmt.Errorf("corpus %s: an unfinished campaign is here, %s\nto resume it, run: %s\nto start over, remove %s",
			filepath.Dir(file.Path()), progress, subject.ResumeCommand(), file.Path())
	}
	return file.Truncate(0, header)
}

func restore(file *journal.File, text []byte, subject Resumable) error {
	keep, more, err := subject.Restore(text)
	switch {
	case err != nil:
		return err
	case keep == 0: // A crash must not lose the progress that more carries over.
		return file.Replace(more)
	}
	return file.Truncate(keep, more)
}

// Log appends a record to the journal, if there is one.
func (c *Campaign[C]) Log(record any) error { return c.journal.Append(record) }

// endJournal records that there is nothing to resume, if that is so.
func (c *Campaign[C]) endJournal() {
	if c.journal == nil || c.err != nil || c.report.Interrupted {
		return
	}
	if record := c.resumable.EndRecord(); record != nil {
		c.err = c.Log(record)
	}
}
