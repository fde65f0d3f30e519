package gitbase

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"gyre/internal/gocmd"
)

// A Subset is the base with some of the hunks of a change.
type Subset struct {
	Change *Change
	Has    func(*Hunk) bool
}

func (s Subset) hasAll(f *File) bool {
	return !slices.ContainsFunc(f.Hunks, func(h *Hunk) bool { return !s.Has(h) })
}

// File returns the path of f in the subset, which is empty if that lacks the file, and its text unless it is opaque.
func (s Subset) File(f *File) (path string, text []byte) {
	switch {
	case s.hasAll(f):
		return f.NewPath, f.New
	case !slices.ContainsFunc(f.Hunks, s.Has):
		return f.OldPath, f.Old
	}
	path = f.OldPath
	before, after := Lines(f.Old), Lines(f.New)
	var lines [][]byte
	next := 1
	for _, h := range f.Hunks {
		switch {
		case !s.Has(h):
		case h.Kind == Rename:
			path = f.NewPath
		default:
			lines = append(append(lines, before[next-1:h.Old.Start-1]...), after[h.New.Start-1:h.New.End-1]...)
			next = h.Old.End
		}
	}
	return path, bytes.Join(append(lines, before[next-1:]...), nil)
}

// Overlay writes a file for go build -overlay to the empty directory dir, and returns its path. With it, the go command
// sees the subset in place of the working tree, and reuses what it has compiled. Opaque files stay as they are.
func (s Subset) Overlay(dir string) (string, error) {
	files, hidden := map[string]string{}, []string(nil)
	for _, f := range s.Change.Files {
		if f.Opaque || s.hasAll(f) {
			continue
		}
		if f.NewPath != "" {
			hidden = append(hidden, s.Change.Abs(f.NewPath))
		}
		if path, text := s.File(f); path != "" {
			files[s.Change.Abs(path)] = string(text)
		}
	}
	return gocmd.WriteOverlay(dir, "", files, hidden...)
}

// Apply turns the copy of the base, to which Dir leads, into a subset. All calls must be for the same change, and
// nothing else may use the copy meanwhile. Files that are no part of the change stay, such as those of a build.
func (b *Base) Apply(ctx context.Context, s Subset) error {
	if _, err := b.Dir(ctx, b.root); err != nil {
		return err
	}
	// A root keeps a symbolic link in the copy from leading a write elsewhere.
	root, err := os.OpenRoot(b.tree())
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }() // It has no data to write.
	original := func(i int) string { return filepath.Join(b.temp, "original-"+strconv.Itoa(i)) }
	for i, f := range s.Change.Files {
		if f.OldPath != "" && !b.isPatched {
			err = errors.Join(err, os.Rename(filepath.Join(b.tree(), f.OldPath), original(i)))
		}
	}
	b.isPatched = true
	for _, f := range s.Change.Files {
		for _, path := range []string{f.OldPath, f.NewPath} {
			if path != "" {
				_ = root.RemoveAll(path) // It fails if a directory on the way is a file in the previous subset.
			}
		}
	}
	for i, f := range s.Change.Files {
		from := original(i)
		if s.hasAll(f) {
			from = s.Change.Abs(f.NewPath)
		}
		if path, text := s.File(f); path != "" {
			err = errors.Join(err, b.place(ctx, root, filepath.FromSlash(path), from, f.Opaque, text))
		}
	}
	return err
}

// place writes a file of the copy, with the mode of the file from. It has the content of that if it is opaque, and
// otherwise the given text.
func (b *Base) place(ctx context.Context, root *os.Root, path, from string, opaque bool, text []byte) error {
	info, err := os.Lstat(from)
	if err = errors.Join(err, root.MkdirAll(filepath.Dir(path), 0o777)); err != nil {
		return err
	}
	to := filepath.Join(b.tree(), path)
	switch {
	case info.IsDir():
		return os.CopyFS(to, os.DirFS(from))
	case info.Mode().Type() == fs.ModeSymlink:
		target, err := os.Readlink(from)
		return errors.Join(err, root.Symlink(target, path), b.redirectLink(filepath.Join(b.root, path), to))
	case opaque:
		return copyFile(root, path, from, info.Mode().Perm())
	}
	err = root.WriteFile(path, text, info.Mode().Perm())
	if name := filepath.Base(path); err == nil && (name == "go.mod" || name == "go.work") &&
		!b.isVendored(filepath.Dir(to)) {
		b.redirectModules(ctx, filepath.Dir(filepath.Join(b.root, path)), to)
	}
	return err
}

func copyFile(root *os.Root, path, from string, mode fs.FileMode) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

// Line returns the text of the n-th line that the subset has in the file at an absolute path, and where that line is
// in the working tree, or would be. isChanged is false, and the rest is zero, if the change does not touch the file.
func (s Subset) Line(path string, n int) (inWorkingTree int, text string, isChanged bool) {
	for _, f := range s.Change.Files {
		name, content := s.File(f)
		if name == "" || s.Change.Abs(name) != path {
			continue
		}
		if lines := Lines(content); n >= 1 && n <= len(lines) {
			text = string(lines[n-1])
		}
		for _, h := range f.Hunks {
			switch { // n counts the lines of the working tree up to this hunk, and those of the subset from there.
			case s.Has(h) || n < h.New.Start:
			case n < h.New.Start+h.Old.Len():
				return h.New.Start, text, true
			default:
				n += h.New.Len() - h.Old.Len()
			}
		}
		return n, text, true
	}
	return 0, "", false
}
