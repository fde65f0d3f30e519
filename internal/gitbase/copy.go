package gitbase

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// copyFiles makes the copy of the base.
func (b *Base) copyFiles(ctx context.Context) (err error) {
	if b.missing != nil {
		return b.missing
	}
	if b.temp, err = os.MkdirTemp("", "gyre-base"); err != nil {
		return err
	}
	gitDir, err := git(ctx, b.root, nil, "rev-parse", "--absolute-git-dir")
	if err == nil {
		err = b.copyCommit(ctx, gitDir, b.Commit, ".")
	}
	if err == nil {
		err = b.redirect(ctx)
	}
	if err != nil {
		return fmt.Errorf("it cannot be checked out: %w", err)
	}
	return nil
}

// copyCommit writes the files of a commit, with its submodules, to the directory rel of the copy. It uses an index of
// its own. Unlike git archive, that ignores no file, and unlike git worktree it leaves nothing in the repository.
func (b *Base) copyCommit(ctx context.Context, gitDir, commit, rel string) error {
	dir, index := filepath.Join(b.tree(), rel), filepath.Join(b.temp, "index")
	if err := errors.Join(os.MkdirAll(dir, 0o777), os.RemoveAll(index)); err != nil {
		return err
	}
	env := []string{"GIT_DIR=" + gitDir, "GIT_WORK_TREE=" + dir, "GIT_INDEX_FILE=" + index}
	var entries string
	for _, args := range [][]string{{"read-tree", commit}, {"checkout-index", "--all"}, {"ls-files", "--stage", "-z"}} {
		var err error
		if entries, err = git(ctx, dir, env, append(ownIndex(), args...)...); err != nil {
			return err
		}
	}
	for entry := range strings.SplitSeq(entries, "\x00") { // MODE OBJECT STAGE, a tab and the path
		fields, path, _ := strings.Cut(entry, "\t")
		if object, isSubmodule := strings.CutPrefix(fields, "160000 "); isSubmodule {
			object, _, _ = strings.Cut(object, " ")
			if err := b.copySubmodule(ctx, gitDir, object, rel, path); err != nil {
				return err
			}
		}
	}
	return nil
}

// ownIndex returns the options with which git keeps a temporary index complete, and in one file.
func ownIndex() []string {
	return []string{"-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "-c", "core.fsmonitor="}
}

// copySubmodule copies the commit that the repository gitDir, whose copy is in the directory rel, has at path. If git
// does not have that commit, the directory stays empty, since the base may not need it.
func (b *Base) copySubmodule(ctx context.Context, gitDir, commit, rel, path string) error {
	// The change may have moved or removed the submodule. Its repository is then still known by its name.
	candidates := []string{filepath.Join(b.root, rel, path, ".git")}
	paths, _ := git(ctx, b.root, nil, "config", "--null", "--file", filepath.Join(b.tree(), rel, ".gitmodules"),
		"--get-regexp", `^submodule\..*\.path$`) // Without the file, there are no names.
	for setting := range strings.SplitSeq(paths, "\x00") {
		if key, value, _ := strings.Cut(setting, "\n"); value == path {
			name := strings.TrimSuffix(strings.TrimPrefix(key, "submodule."), ".path")
			candidates = append(candidates, filepath.Join(gitDir, "modules", name))
		}
	}
	rel = filepath.Join(rel, path)
	for _, candidate := range candidates {
		env := []string{"GIT_DIR=" + candidate, "GIT_WORK_TREE=" + b.tree()}
		if _, err := git(ctx, b.root, env, "cat-file", "-e", commit+"^{commit}"); err != nil {
			continue
		}
		if dir, err := git(ctx, b.root, env, "rev-parse", "--absolute-git-dir"); err == nil {
			return b.copyCommit(ctx, dir, commit, rel)
		}
	}
	b.lacks = append(b.lacks, fmt.Sprintf("the commit %.12s of its submodule %s has not been fetched", commit, rel))
	return nil
}
