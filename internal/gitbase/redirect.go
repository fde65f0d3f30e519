package gitbase

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gocmd"
)

// The copy lies elsewhere than the working tree. So a relative path that leaves the repository leads nowhere, and an
// absolute one into the repository leads to the files of the change. This file corrects both, in symbolic links and in
// the files go.mod and go.work.

// redirect corrects the paths in the copy, and gives it the workspaces that no commit has.
func (b *Base) redirect(ctx context.Context) error {
	var workspaces []string
	err := filepath.WalkDir(b.tree(), func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		original := b.root + strings.TrimPrefix(path, b.tree())
		switch {
		case e.IsDir() && exists(filepath.Join(original, "go.work")) && !exists(filepath.Join(path, "go.work")):
			workspaces = append(workspaces, filepath.Join(original, "go.work"))
		case e.Type() == fs.ModeSymlink:
			return b.redirectLink(original, path)
		case !e.IsDir() && (e.Name() == "go.mod" || e.Name() == "go.work") && !b.isVendored(filepath.Dir(path)):
			b.redirectModules(ctx, filepath.Dir(original), path)
		}
		return nil
	})
	for _, file := range b.Ignored(ctx, workspaces) { // Another one is a part of the change.
		rel, _ := b.relative(filepath.Dir(file))
		err = errors.Join(err, b.copyWorkspace(ctx, filepath.Dir(file), filepath.Join(b.tree(), rel)))
	}
	for dir := b.root; dir != filepath.Dir(dir); {
		dir = filepath.Dir(dir)
		if exists(filepath.Join(dir, "go.work")) {
			return errors.Join(err, b.copyWorkspace(ctx, dir, b.temp))
		}
	}
	return err
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// isVendored reports whether the module in a directory of the copy takes its dependencies from a directory vendor. The
// go command then needs no replacement, but insists that their paths are those which it has recorded.
func (b *Base) isVendored(dir string) bool {
	isVendored := func(dir string) bool { return exists(filepath.Join(dir, "vendor", "modules.txt")) }
	for workspace := dir; workspace != b.temp; workspace = filepath.Dir(workspace) {
		if exists(filepath.Join(workspace, "go.work")) {
			return isVendored(workspace)
		}
	}
	return isVendored(dir)
}

// target returns what a path in the directory original must be in the directory dir, which stands for that one.
func (b *Base) target(original, dir, path string) string {
	if !filepath.IsAbs(path) {
		rel, err := filepath.Rel(b.root, filepath.Join(original, path))
		if err == nil && filepath.IsLocal(rel) && filepath.Join(dir, path) == filepath.Join(b.tree(), rel) &&
			exists(filepath.Join(dir, path)) {
			return path
		}
		path = filepath.Join(original, path)
	}
	if rel, ok := b.relative(path); ok {
		return filepath.Join(b.tree(), rel)
	}
	return path
}

// redirectLink corrects the symbolic link at path, which stands for the one at original.
func (b *Base) redirectLink(original, path string) error {
	old, err := os.Readlink(path)
	if err != nil {
		return err
	}
	if target := b.target(filepath.Dir(original), filepath.Dir(path), old); target != old {
		return errors.Join(os.Remove(path), os.Symlink(target, path))
	}
	return nil
}

// copyWorkspace copies the workspace in the directory from to the directory to.
func (b *Base) copyWorkspace(ctx context.Context, from, to string) (err error) {
	for _, name := range []string{"go.work", "go.work.sum"} {
		if text, readErr := os.ReadFile(filepath.Join(from, name)); readErr == nil {
			err = errors.Join(err, os.WriteFile(filepath.Join(to, name), text, 0o666))
		}
	}
	b.redirectModules(ctx, from, filepath.Join(to, "go.work"))
	return err
}

// A moduleFile is what go mod edit -json and go work edit -json say about a file.
type moduleFile struct {
	Use     []struct{ DiskPath string }
	Replace []struct {
		Old, New struct{ Path, Version string }
	}
}

// redirectModules corrects a go.mod or a go.work in the copy, whose paths are meant for the directory original. It
// drops the uses of modules that the base does not have. It leaves alone a file that the go command rejects, which the
// build reports if it needs that file.
func (b *Base) redirectModules(ctx context.Context, original, path string) {
	edit := func(args ...string) []byte {
		kind := strings.TrimPrefix(filepath.Ext(path), ".")
		c := gocmd.New(ctx, b.temp, slices.Concat([]string{kind, "edit"}, args, []string{path})...)
		out, _ := c.With("GOFLAGS= ", "GOWORK=off", "GOTOOLCHAIN=local").Output()
		return out
	}
	var file moduleFile
	text, _ := os.ReadFile(path)
	if !bytes.Contains(text, []byte("=>")) && filepath.Ext(path) == ".mod" || json.Unmarshal(edit("-json"), &file) != nil {
		return
	}
	var edits []string
	dir := filepath.Dir(path)
	for _, use := range file.Use {
		switch target := b.target(original, dir, use.DiskPath); {
		case filepath.IsAbs(target) && !exists(filepath.Join(target, "go.mod")),
			!filepath.IsAbs(target) && !exists(filepath.Join(dir, target, "go.mod")):
			edits = append(edits, "-dropuse="+use.DiskPath)
		case target != use.DiskPath:
			edits = append(edits, "-dropuse="+use.DiskPath, "-use="+target)
		}
	}
	for _, r := range file.Replace {
		if target := b.target(original, dir, r.New.Path); r.New.Version == "" && target != r.New.Path {
			edits = append(edits, "-replace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@")+"="+target)
		}
	}
	if len(edits) > 0 {
		edit(edits...)
	}
}
