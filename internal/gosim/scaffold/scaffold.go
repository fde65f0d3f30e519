// Package scaffold writes the first files with which a project uses Gyre, for the command gyre init.
package scaffold

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/safefile"
)

// A Proposal is what Gyre would add to a project.
type Proposal struct {
	Files    []File   // the scenario, if there is one, comes first
	Notes    []string // what Gyre has had to guess or leave out
	Commands []string // to run next, in the project's directory

	lines    []string // of the scenario
	packages []string // of Debian, for its real servers
}

func (p *Proposal) add(format string, args ...any) {
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

func (p *Proposal) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(p.Notes, text) {
		p.Notes = append(p.Notes, text)
	}
}

func (p *Proposal) scenarioFile(path string) File {
	return File{Path: path, Text: strings.Join(p.lines, "\n") + "\n"}
}

// A File is a file to be created.
type File struct {
	Path string // relative to the project's directory, with slashes
	Text string
	// Summary says what the file does, if its text is too long to be shown or of no interest.
	Summary string
}

// A kind recognizes one kind of project in dir, and proposes its files. It returns nil for any other project. It may
// show the progress of a build on w.
type kind func(dir string, w io.Writer) (*Proposal, error)

// Propose returns the files for the project in dir. It changes nothing there.
func Propose(dir string, w io.Writer) (*Proposal, error) {
	if _, err := os.ReadDir(dir); err != nil {
		return nil, fmt.Errorf("%s: %w", dir, safefile.Bare(err))
	}
	for _, propose := range []kind{proposeForOperator, proposeForModule} {
		p, err := propose(dir, w)
		if err != nil {
			return nil, err
		}
		if p != nil {
			return p, p.addWorkflow(dir)
		}
	}
	return nil, fmt.Errorf("%s has no go.mod: run gyre init in the root of a Go module, or name that directory", dir)
}

// Create writes the file into the project in dir. It reports false, and changes nothing, if the name is taken.
func (f File) Create(dir string) (created bool, err error) {
	path := filepath.Join(dir, filepath.FromSlash(f.Path))
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return false, err
	}
	if err = safefile.Create(path, f.Text); errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	return err == nil, err
}
