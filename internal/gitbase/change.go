package gitbase

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The limits of a change.
const (
	maxFiles     = 20_000
	maxTextSize  = 4 << 20   // a larger file is not divided into hunks
	maxTotalSize = 512 << 20 // of all texts, old and new
)

// A Change is the difference between the base and the working tree, whether it is committed, staged or neither. It has
// the untracked files, except those that git ignores and those in the caches of Go and of the user.
type Change struct {
	Root  string  // the top of the working tree, without symbolic links
	Files []*File // sorted by path
}

// A File is a file that a change adds, deletes, renames or edits.
type File struct {
	// The paths are relative to the top of the working tree, with slashes. OldPath is empty for a file that is added, and
	// NewPath for one that is deleted.
	OldPath, NewPath string
	// Old and New are the texts, as a checkout has them. Both are nil if the file is Opaque.
	Old, New []byte
	// Opaque means that the file has no lines to compare. It is binary or very large, a symbolic link, or a submodule.
	Opaque bool
	Hunks  []*Hunk // at least one, in the order of their lines
}

// Path returns the path of the file in the working tree or, if it is deleted, in the base.
func (f *File) Path() string {
	if f.NewPath == "" {
		return f.OldPath
	}
	return f.NewPath
}

// Hunks returns the hunks of all files.
func (c *Change) Hunks() (all []*Hunk) {
	for _, f := range c.Files {
		all = append(all, f.Hunks...)
	}
	return all
}

// Abs returns the absolute form of a path such as File.NewPath.
func (c *Change) Abs(path string) string { return filepath.Join(c.Root, filepath.FromSlash(path)) }

// Change reads the difference between the base and the working tree as it is now. It writes nothing to the repository.
// An error is a clause that says why the change is not known.
func (b *Base) Change(ctx context.Context) (*Change, error) {
	if b.missing != nil {
		return nil, b.missing
	}
	temp, err := os.MkdirTemp("", "gyre-change")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	c := &Change{Root: b.root}
	if c.Files, err = b.changedFiles(ctx, temp); err == nil {
		c.Files, err = divide(ctx, temp, c.Files)
	}
	if err != nil {
		return nil, fmt.Errorf("the change cannot be read: %w", err)
	}
	slices.SortFunc(c.Files, func(a, b *File) int { return strings.Compare(a.Path(), b.Path()) })
	return c, nil
}

// changedFiles returns the files that differ, without their hunks. One that is renamed is still deleted and added.
func (b *Base) changedFiles(ctx context.Context, temp string) (files []*File, err error) {
	suspects, submodules, err := b.suspects(ctx)
	if err != nil {
		return nil, err
	}
	old := filepath.Join(temp, "base")
	if err := b.checkOutSome(ctx, old, filepath.Join(temp, "index"), suspects); err != nil {
		return nil, err
	}
	size := 0
	for path := range suspects {
		f, err := compare(path, old, b.root, submodules[path])
		if err != nil {
			return nil, err
		}
		if f == nil {
			continue
		}
		files, size = append(files, f), size+len(f.Old)+len(f.New)
		if len(files) > maxFiles || size > maxTotalSize {
			return nil, fmt.Errorf("it has more than %d files or %d MB of text (git should ignore generated files)",
				maxFiles, maxTotalSize>>20)
		}
	}
	slices.SortFunc(files, func(a, b *File) int { return strings.Compare(a.Path(), b.Path()) })
	return files, ctx.Err()
}

// suspects returns the paths that may differ, each with whether the base has it, and those that are repositories of
// their own. It uses plumbing commands, which do not refresh the index, and so also list files that were only touched.
func (b *Base) suspects(ctx context.Context) (inBase, submodules map[string]bool, err error) {
	tracked, err := rawGit(ctx, b.root, nil, nil, "diff-index", "--raw", "-z", "--no-renames", b.Commit, "--")
	if err != nil {
		return nil, nil, err
	}
	args := []string{"ls-files", "-z", "--others", "--exclude-standard", "--", "."}
	for _, dir := range b.caches() {
		args = append(args, ":(exclude,literal)"+dir)
	}
	untracked, err := rawGit(ctx, b.root, nil, nil, args...)
	inBase, submodules = map[string]bool{}, map[string]bool{}
	for name := range strings.SplitSeq(string(untracked), "\x00") {
		if path, isRepository := strings.CutSuffix(name, "/"); path != "" {
			inBase[path], submodules[path] = false, isRepository
		}
	}
	for entry := range slices.Chunk(strings.Split(string(tracked), "\x00"), 2) {
		if modes := strings.Fields(entry[0]); len(entry) == 2 && len(modes) > 1 { // :OLDMODE NEWMODE ..., and the path
			inBase[entry[1]], submodules[entry[1]] = modes[0] != ":000000", modes[0] == ":160000" || modes[1] == "160000"
		}
	}
	return inBase, submodules, err
}

// checkOutSome writes those of the paths that the base has to dir. A checkout converts line endings and applies filters
// as it has done for the working tree.
func (b *Base) checkOutSome(ctx context.Context, dir, index string, inBase map[string]bool) error {
	var list []string
	for path, has := range inBase {
		if has {
			list = append(list, path)
		}
	}
	if len(list) == 0 {
		return nil
	}
	env := []string{"GIT_INDEX_FILE=" + index}
	if _, err := git(ctx, b.root, env, append(ownIndex(), "read-tree", b.Commit)...); err != nil {
		return err
	}
	prefix := "--prefix=" + filepath.ToSlash(dir) + "/"
	return checkOut(ctx, b.root, env, list, prefix)
}

// A version is a file as it is on one side of a change.
type version struct {
	exists, opaque bool
	mode           fs.FileMode // its type, and whether it is executable
	content        []byte      // or the target of a link; nil if the file is very large
}

// readVersion reads a file. A directory counts only if it is a submodule: the files of another have their own paths.
func readVersion(path string, isSubmodule bool) (v version, err error) {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrPermission) {
		return v, err
	}
	if err != nil || info.IsDir() && !isSubmodule {
		return v, nil // The file does not exist, or a part of its path is no directory.
	}
	v = version{exists: true, opaque: true, mode: info.Mode() & (fs.ModeType | 0o100)}
	switch {
	case info.Mode().Type() == fs.ModeSymlink:
		var target string
		target, err = os.Readlink(path)
		v.content = []byte(target)
	case info.Mode().IsRegular() && info.Size() <= maxTextSize:
		v.content, err = os.ReadFile(path)
		v.opaque = bytes.IndexByte(v.content, 0) >= 0
	}
	return v, err
}

// compare returns the file at path if it differs between two trees, or else nil.
func compare(path, oldRoot, newRoot string, isSubmodule bool) (*File, error) {
	oldFile, newFile := filepath.Join(oldRoot, path), filepath.Join(newRoot, path)
	before, oldErr := readVersion(oldFile, isSubmodule)
	after, newErr := readVersion(newFile, isSubmodule)
	if err := errors.Join(oldErr, newErr); err != nil {
		return nil, err
	}
	same := before.exists == after.exists && before.mode == after.mode && bytes.Equal(before.content, after.content)
	if same && before.exists && (before.content == nil || after.content == nil) {
		same = !isSubmodule && sameContent(oldFile, newFile)
	}
	if same {
		return nil, nil
	}
	f := &File{Opaque: before.opaque || after.opaque}
	if before.exists {
		f.OldPath = path
	}
	if after.exists {
		f.NewPath = path
	}
	if !f.Opaque {
		f.Old, f.New = before.content, after.content
	}
	return f, nil
}

// sameContent reports whether two files, which may be very large, can be read and are equal.
func sameContent(a, b string) bool {
	sum := func(path string) []byte {
		f, err := os.Open(path)
		if err != nil {
			return []byte(path)
		}
		defer f.Close()
		h := sha256.New()
		if _, err := io.Copy(h, f); err != nil {
			return []byte(path)
		}
		return h.Sum(nil)
	}
	return bytes.Equal(sum(a), sum(b))
}
