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

// A Reverted is what is left of a commit in the working tree, as a change whose base is the working tree without that
// commit.
type Reverted struct {
	*Change
	// HasLaterEdits means that later commits have changed the same words, and are reverted there too.
	HasLaterEdits bool
}

// A reversion undoes one commit in the working tree.
type reversion struct {
	temp          string
	later         *Change // from the commit to the working tree
	hasLaterEdits bool
}

// Revert undoes what a commit has done to its Files. It follows files that were renamed since and, in Go files,
// declarations that were moved or renamed. What the commit itself has only moved or commented on stays as it is.
func (b *Base) Revert(ctx context.Context, commit Commit) (Reverted, error) {
	temp, err := os.MkdirTemp("", "gyre-revert")
	if err != nil {
		return Reverted{}, err
	}
	defer os.RemoveAll(temp)
	r, c := &reversion{temp: temp}, &Change{Root: b.root}
	edited, err := b.editsOf(ctx, temp, commit)
	if err == nil {
		r.later, err = b.At(commit.Hash).Change(ctx)
	}
	if err == nil {
		c.Files, err = r.revertAll(ctx, edited)
	}
	if err == nil {
		c.Files, err = divide(ctx, temp, c.Files)
	}
	if err != nil {
		return Reverted{}, fmt.Errorf("%.8s cannot be reverted: %w", commit.Hash, err)
	}
	slices.SortFunc(c.Files, func(a, b *File) int { return strings.Compare(a.Path(), b.Path()) })
	return Reverted{c, r.hasLaterEdits}, nil
}

// editsOf returns the files of a commit, without their hunks.
func (b *Base) editsOf(ctx context.Context, temp string, commit Commit) (files []*File, err error) {
	inParent, inCommit := map[string]bool{}, map[string]bool{}
	for _, f := range commit.Files {
		inParent[f.Path], inCommit[f.Path] = f.Old != "", f.New != ""
	}
	before, after := filepath.Join(temp, "before"), filepath.Join(temp, "after")
	err = errors.Join(b.At(commit.Hash+"^").checkOutSome(ctx, before, before+".index", inParent),
		b.At(commit.Hash).checkOutSome(ctx, after, after+".index", inCommit))
	for _, edited := range commit.Files {
		f, compareErr := compare(edited.Path, before, after, false)
		if err = errors.Join(err, compareErr); f != nil {
			files = append(files, f)
		}
	}
	return files, err
}

// revertAll returns the files of the working tree that differ without the edits, without their hunks.
func (r *reversion) revertAll(ctx context.Context, edited []*File) (files []*File, err error) {
	var goFiles []*File
	for _, f := range edited {
		if r.hasOnlyDeclarations(f) {
			goFiles = append(goFiles, f)
			continue
		}
		reverted, err := r.revertFile(ctx, f)
		if err != nil {
			return nil, err
		}
		if reverted != nil {
			files = append(files, reverted)
		}
	}
	more, err := r.revertDeclarations(ctx, goFiles)
	for _, f := range more {
		if !slices.ContainsFunc(files, func(other *File) bool { return other.Path() == f.Path() }) {
			files = append(files, f)
		}
	}
	return files, err
}

// today returns what has become of a file that the commit has added or edited. NewPath is empty if it is gone.
func (r *reversion) today(f *File) *File {
	if i := slices.IndexFunc(r.later.Files, func(later *File) bool { return later.OldPath == f.NewPath }); i >= 0 {
		return r.later.Files[i]
	}
	return f
}

// isBack reports whether the working tree has a file that the commit lacks.
func (r *reversion) isBack(path string) bool {
	return slices.ContainsFunc(r.later.Files, func(later *File) bool { return later.NewPath == path })
}

// revertFile undoes the edit of a file as a whole. It returns nil if nothing is left of that edit.
func (r *reversion) revertFile(ctx context.Context, f *File) (*File, error) {
	if f.NewPath == "" {
		if r.isBack(f.OldPath) {
			return nil, nil
		}
		return f, nil
	}
	now := r.today(f)
	reverted := &File{NewPath: now.NewPath, New: now.New, Opaque: f.Opaque || now.Opaque}
	if f.OldPath != "" {
		reverted.OldPath = now.NewPath
	}
	switch {
	case now.NewPath == "":
		return nil, nil
	case reverted.Opaque || f.OldPath == "":
		r.hasLaterEdits = r.hasLaterEdits || now != f
		return reverted, nil
	}
	text, isExact, err := undo(ctx, r.temp, f.Old, f.New, now.New)
	if err != nil || bytes.Equal(text, now.New) {
		return nil, err
	}
	reverted.Old, r.hasLaterEdits = text, r.hasLaterEdits || !isExact
	return reverted, nil
}
