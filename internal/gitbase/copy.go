package gitbase

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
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
	if _, err := git(ctx, dir, env, append(ownIndex(), "read-tree", commit)...); err != nil {
		return err
	}
	entries, err := rawGit(ctx, dir, env, nil, append(ownIndex(), "ls-files", "--stage", "-z")...)
	if err != nil {
		return err
	}
	var list []string
	copied := b.copyLargeFiles(ctx, commit, rel)
	for _, entry := range paths(entries) { // MODE OBJECT STAGE, a tab and the path
		if _, path, _ := strings.Cut(entry, "\t"); !copied[path] {
			list = append(list, path)
		}
	}
	if err := checkOut(ctx, dir, env, list); err != nil {
		return err
	}
	for _, entry := range paths(entries) {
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

// checkOut writes some files of the index that env names. A large file that cannot be downloaded stays a pointer, since
// the base may not need it.
func checkOut(ctx context.Context, dir string, env, files []string, flags ...string) error {
	command := []string{"-c", "filter.lfs.required=false", "checkout-index", "-z", "--stdin"}
	_, err := rawGit(ctx, dir, append(slices.Clip(env), "GIT_LFS_SKIP_DOWNLOAD_ERRORS=1"),
		strings.NewReader(strings.Join(files, "\x00")), slices.Concat(ownIndex(), command, flags)...)
	return err
}

// copyLargeFiles copies the files of git-lfs that have not changed since a commit from the directory rel of the working
// tree, and returns their names. So nothing is downloaded for them, and both versions have a pointer or neither has.
func (b *Base) copyLargeFiles(ctx context.Context, commit, rel string) (copied map[string]bool) {
	const pathspec = ":(attr:filter=lfs)"
	dir := filepath.Join(b.root, rel)
	all, listErr := rawGit(ctx, dir, nil, nil, "ls-files", "-z", "--", pathspec)
	out, diffErr := rawGit(ctx, dir, nil, nil, "diff-index", "--name-only", "-z", "--no-renames", commit, "--")
	if listErr != nil || diffErr != nil { // The change may have removed this submodule.
		return nil
	}
	copied, changed := map[string]bool{}, paths(out)
	for _, name := range paths(all) {
		copied[name] = !slices.Contains(changed, name) && b.copyFromWorkingTree(filepath.Join(rel, name)) == nil
	}
	return copied
}

// copyFromWorkingTree adds a regular file to the copy. It is an error if that has the file already.
func (b *Base) copyFromWorkingTree(rel string) error {
	from := filepath.Join(b.root, rel)
	info, err := os.Lstat(from)
	if err != nil || !info.Mode().IsRegular() {
		return fmt.Errorf("%s is no regular file", from)
	}
	root, err := os.OpenRoot(b.tree())
	if err != nil {
		return err
	}
	err = root.MkdirAll(filepath.Dir(rel), 0o777)
	return errors.Join(err, copyFile(root, rel, from, info.Mode().Perm()), root.Close())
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
	b.lacks = append(b.lacks, fmt.Sprintf("its submodule %s lacks a commit: run git fetch origin %s there", rel, commit))
	return nil
}
