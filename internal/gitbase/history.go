package gitbase

import (
	"bytes"
	"context"
	"fmt"
	"strings"
)

// A Commit is one step of the history.
type Commit struct {
	Hash, Subject string
	Parents       []string
	Files         []CommitFile // those that differ from the first parent
}

// A CommitFile is a file that a commit adds, deletes or edits. One that is renamed is deleted and added.
type CommitFile struct {
	Path     string // as in File
	Old, New string // the names of its blobs; empty on the side that lacks the file
}

// Later returns the commits that HEAD has and the base lacks, also those of merged branches. The newest comes first,
// and each comes before its parents.
func (b *Base) Later(ctx context.Context) (commits []Commit, err error) {
	if b.missing != nil {
		return nil, b.missing
	}
	out, err := rawGit(ctx, b.root, nil, nil, "-c", "log.showSignature=false", "log", "--date-order", "--root",
		"--diff-merges=first-parent", "--no-renames", "--no-relative", "--raw", "--no-abbrev", "-z",
		"--format=%x01%H %P%x01%s", b.Commit+"..HEAD", "--")
	if err != nil {
		return nil, fmt.Errorf("the history cannot be read: %w", err)
	}
	blob := func(name string) string {
		if strings.Trim(name, "0") == "" {
			return ""
		}
		return name
	}
	for fields := paths(out); len(fields) > 0; fields = fields[1:] {
		header, isHeader := strings.CutPrefix(fields[0], "\x01")
		names, subject, _ := strings.Cut(header, "\x01")
		switch words := strings.Fields(names); {
		case isHeader:
			commits = append(commits, Commit{Hash: words[0], Parents: words[1:], Subject: subject})
		case len(words) == 5 && len(fields) > 1: // :OLDMODE NEWMODE OLDBLOB NEWBLOB STATUS, and then the path
			fields = fields[1:]
			last := &commits[len(commits)-1]
			last.Files = append(last.Files, CommitFile{fields[0], blob(words[2]), blob(words[3])})
		}
	}
	return commits, nil
}

// Blobs returns the texts of both sides of the files, by the names of their blobs. That of a submodule is its commit.
func (b *Base) Blobs(ctx context.Context, files []CommitFile) (map[string][]byte, error) {
	texts, request := map[string][]byte{}, new(bytes.Buffer)
	for _, f := range files {
		for _, name := range []string{f.Old, f.New} {
			if name != "" && texts[name] == nil {
				texts[name] = []byte(name)
				fmt.Fprintln(request, name)
			}
		}
	}
	out, err := rawGit(ctx, b.root, nil, request, "cat-file", "--batch")
	if err != nil {
		return nil, fmt.Errorf("the history cannot be read: %w", err)
	}
	for len(out) > 0 {
		var header []byte
		header, out, _ = bytes.Cut(out, []byte("\n"))
		if words := bytes.Fields(header); len(words) == 3 { // NAME TYPE SIZE, unless the object is missing
			size := number(words[2])
			texts[string(words[0])], out = out[:size:size], out[size+1:]
		}
	}
	return texts, nil
}

// Root returns the top of the working tree.
func (b *Base) Root() string { return b.root }

// At returns another commit of the same repository as a base.
func (b *Base) At(commit string) *Base { return &Base{Commit: commit, root: b.root} }
