package gitbase

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A Commit is one step of the history.
type Commit struct {
	Hash, Subject string
	Paths         []string // of the files that it changes, as in File
}

// Later returns the commits of HEAD that follow the base, newest first. A merge stands for the commits that it brings.
func (b *Base) Later(ctx context.Context) (commits []Commit, err error) {
	if b.missing != nil {
		return nil, b.missing
	}
	out, err := rawGit(ctx, b.root, nil, nil, "-c", "log.showSignature=false", "log", "--first-parent", "-m",
		"--no-renames", "--no-relative", "--name-only", "-z", "--format=%x01%H %s", b.Commit+"..HEAD", "--")
	if err != nil {
		return nil, fmt.Errorf("the history cannot be read: %w", err)
	}
	for _, field := range paths(out) {
		if header, ok := strings.CutPrefix(field, "\x01"); ok {
			hash, subject, _ := strings.Cut(header, " ")
			commits = append(commits, Commit{Hash: hash, Subject: subject})
		} else if last := len(commits) - 1; last >= 0 {
			commits[last].Paths = append(commits[last].Paths, strings.TrimPrefix(field, "\n"))
		}
	}
	return commits, nil
}

// Root returns the top of the working tree.
func (b *Base) Root() string { return b.root }

// At returns another commit of the same repository as a base.
func (b *Base) At(commit string) *Base { return &Base{Commit: commit, root: b.root} }

// Revert returns what is left of a commit in the working tree, as a change whose base is the working tree without that
// commit. Where later edits have touched the same lines, they count as part of the commit.
func (b *Base) Revert(ctx context.Context, commit Commit) (*Change, error) {
	temp, err := os.MkdirTemp("", "gyre-revert")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	c := &Change{Root: b.root}
	err = errors.Join(b.At(commit.Hash+"^").checkOutExisting(ctx, temp, "before", commit.Paths),
		b.At(commit.Hash).checkOutExisting(ctx, temp, "after", commit.Paths))
	for _, path := range commit.Paths {
		var f *File
		if err == nil {
			f, err = b.revertFile(ctx, temp, path)
		}
		if f != nil {
			c.Files = append(c.Files, f)
		}
	}
	if err == nil {
		c.Files, err = divide(ctx, temp, c.Files)
	}
	if err != nil {
		return nil, fmt.Errorf("%.8s cannot be reverted: %w", commit.Hash, err)
	}
	slices.SortFunc(c.Files, func(a, b *File) int { return strings.Compare(a.Path(), b.Path()) })
	return c, nil
}

// checkOutExisting writes those of the paths that the base has to the directory name in temp.
func (b *Base) checkOutExisting(ctx context.Context, temp, name string, wanted []string) error {
	all, err := rawGit(ctx, b.root, nil, nil, "ls-tree", "-r", "-z", "--name-only", "--full-tree", b.Commit)
	if err != nil {
		return err
	}
	inBase := map[string]bool{}
	for _, path := range wanted {
		inBase[path] = false
	}
	for _, path := range paths(all) {
		if _, isWanted := inBase[path]; isWanted {
			inBase[path] = true
		}
	}
	return b.checkOutSome(ctx, filepath.Join(temp, name), filepath.Join(temp, name+".index"), inBase)
}

// revertFile compares a file of the working tree with the same file without the step from its version in temp/before to
// that in temp/after. It returns nil if they are equal.
func (b *Base) revertFile(ctx context.Context, temp, path string) (*File, error) {
	before, after := filepath.Join(temp, "before"), filepath.Join(temp, "after")
	now, nowErr := readVersion(filepath.Join(b.root, path), false)
	then, thenErr := readVersion(filepath.Join(after, path), false)
	f, err := compare(path, before, b.root, false)
	switch err = errors.Join(err, nowErr, thenErr); {
	case err != nil || f == nil:
		return nil, err
	case now.exists != then.exists: // A later commit has removed the file, or has brought it back.
		return nil, nil
	case f.Opaque || then.opaque || f.OldPath == "" || bytes.Equal(now.content, then.content):
		return f, nil
	}
	f.Old, err = rawGit(ctx, b.root, nil, nil, "merge-file", "--stdout", "--theirs", "--",
		filepath.Join(b.root, path), filepath.Join(after, path), filepath.Join(before, path))
	if err != nil || bytes.Equal(f.Old, f.New) {
		return nil, err
	}
	return f, nil
}
