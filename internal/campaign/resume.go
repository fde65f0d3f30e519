package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"gyre/internal/campaign/journal"
	"gyre/internal/cli"
	"gyre/internal/shard"
)

// A Resumable is a subject whose campaigns keep a journal. The subject says what the records are. The campaign locks
// the file, decides whether it may be resumed or replaced, says when a run counts (see Result.Commit), and records the
// end.
type Resumable interface {
	// Header returns the beginning of a new journal, and the identity of the code that it tests. That is empty if it is
	// not known.
	Header() (text, build string)
	// ReadJournal parses a journal. One that it cannot parse may be replaced, unless the error is ErrJournalVersion.
	ReadJournal(text []byte) (*Journal, error)
	// ResumeCommand returns the shell command that continues the campaign.
	ResumeCommand() string
	// EndRecord returns the last record of a campaign that was not interrupted, or nil if that is to be resumed even so.
	EndRecord() any
}

// ErrJournalVersion means that a journal has a format which this release does not know.
var ErrJournalVersion = errors.New("unsupported journal version")

// A Journal is what an earlier campaign has recorded, in terms that do not depend on its subject.
type Journal struct {
	Flags      []string // of its command
	Seeds      int      // that it has finished
	Unfinished bool     // it has made progress, and has not ended
	Matches    bool     // each of its seeds generates the same cases as in this campaign
	Build      string   // see Resumable.Header

	// Restore takes up that campaign. Unless sameBuild is set, its seeds say nothing about the present code. The journal
	// goes on with the first keep bytes of its text, followed by more.
	Restore func(sameBuild bool) (keep int, more string)
}

// ResumeCommand returns the shell command that continues one shard of a campaign. The paths of the scenario and of the
// corpus are empty if they are the defaults.
func ResumeCommand(scenario, corpus string, part shard.Shard) string {
	command := "gyre fuzz"
	if scenario != "" {
		command += " " + cli.QuotePath(scenario)
	}
	command += " --resume"
	if corpus != "" {
		command += " --corpus " + cli.QuotePath(corpus)
	}
	if part.Count > 1 {
		command += fmt.Sprintf(" --shard %d/%d", part.Index, part.Count)
	}
	return command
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

func begin(file *journal.File, text []byte, subject Resumable) error {
	switch old, err := subject.ReadJournal(text); {
	case errors.Is(err, ErrJournalVersion) && len(text) > 0:
		return err
	case err == nil && old.Unfinished:
		return fmt.Errorf("corpus %s: an unfinished campaign is here, with %s done\n%s", filepath.Dir(file.Path()),
			cli.Plural(old.Seeds, "seed"), choices(file, old, subject))
	}
	header, _ := subject.Header()
	return file.Truncate(0, header)
}

func restore(file *journal.File, text []byte, subject Resumable) error {
	old, err := subject.ReadJournal(text)
	if err != nil {
		return fmt.Errorf("--resume: %w", err)
	}
	if !old.Matches {
		return fmt.Errorf("--resume: a flag or the scenario has changed since the campaign began\n%s\n"+
			"if the scenario has been edited, restore it or start over",
			choices(file, old, subject))
	}
	_, build := subject.Header()
	keep, more := old.Restore(build != "" && build == old.Build)
	if keep == 0 { // A crash must not lose the progress that more carries over.
		return file.Replace(more)
	}
	return file.Truncate(keep, more)
}

// choices tells the user what to do with a journal that is in the way.
func choices(file *journal.File, old *Journal, subject Resumable) string {
	return fmt.Sprintf("its flags: %s\nto resume it unchanged, run: %s\nto start over, remove %s",
		cmp.Or(strings.Join(old.Flags, " "), "none"), subject.ResumeCommand(), file.Path())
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
