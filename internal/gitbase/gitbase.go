// Package gitbase finds the commit on which a change is based, reads the change as files and hunks, and copies the
// files of that commit. It touches neither the working tree nor the index.
// The copy has the submodules of that commit, and no path in it leads to a file of the change.
package gitbase

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// A Base is the merge base of HEAD and another revision. Its methods, except Apply, are safe for concurrent use.
type Base struct {
	Commit string // empty if there is no merge base

	root    string // the top of the working tree
	missing error  // why there is no merge base

	checkout    sync.Once
	temp        string
	checkoutErr error
	lacks       []string // see Lacks
	isPatched   bool     // Apply has changed the copy

	borrowing sync.Mutex
	borrowed  []string // see BorrowEmbedded
}

// Find returns the merge base of HEAD and ref in the repository that has the working directory. It is an error if there
// is no such repository or revision. If the two have no common commit, as in a shallow clone, only Dir fails.
func Find(ctx context.Context, ref string) (*Base, error) {
	root, err := git(ctx, ".", nil, "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, fmt.Errorf("--base needs a git repository: %w", err)
	}
	other, err := git(ctx, root, nil, "rev-parse", "--verify", "--quiet", "--end-of-options", ref+"^{commit}")
	if err != nil {
		return nil, fmt.Errorf("--base %s: git knows no such commit (a shallow clone must fetch it first)", ref)
	}
	b := &Base{root: filepath.FromSlash(root)}
	if b.Commit, err = git(ctx, root, nil, "merge-base", "HEAD", other); err != nil {
		b.missing = fmt.Errorf("HEAD and %s have no common commit", ref)
		if shallow, _ := git(ctx, root, nil, "rev-parse", "--is-shallow-repository"); shallow == "true" {
			b.missing = fmt.Errorf("%w in this shallow clone (run git fetch --unshallow)", b.missing)
		}
	}
	return b, nil
}

// LastCommit returns the latest commit of HEAD that has changed one of the files in dir, as a base. Without files, that
// is HEAD itself. An error is a clause that says what is lacking.
func LastCommit(ctx context.Context, dir string, files ...string) (*Base, error) {
	root, err := git(ctx, dir, nil, "rev-parse", "--show-toplevel")
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("git is not installed")
	} else if err != nil {
		return nil, fmt.Errorf("git finds no repository here (%w)", err)
	}
	args := append([]string{"--literal-pathspecs", "rev-list", "--max-count=1", "HEAD", "--"}, files...)
	commit, err := git(ctx, dir, nil, args...)
	names := strings.Join(files, " or ")
	if err != nil || commit == "" {
		return nil, fmt.Errorf("no commit has %s", cmp.Or(names, dir))
	}
	if files != nil { // The oldest commit of a shallow clone seems to add every file.
		_, noParent := git(ctx, dir, nil, "rev-parse", "--verify", "--quiet", commit+"^")
		if shallow, _ := git(ctx, dir, nil, "rev-parse", "--is-shallow-repository"); shallow == "true" && noParent != nil {
			return nil, fmt.Errorf("this shallow clone lacks the history of %s (run git fetch --unshallow)", names)
		}
	}
	return &Base{Commit: commit, root: filepath.FromSlash(root)}, nil
}

// Differs reports whether the base and the working tree differ in a file whose name ends in one of the suffixes.
func (b *Base) Differs(ctx context.Context, suffixes ...string) bool {
	if b.missing != nil {
		return false
	}
	// This is a plumbing command, which unlike git diff does not refresh the index.
	args := []string{"diff-index", "--quiet", b.Commit, "--"}
	for _, suffix := range suffixes {
		args = append(args, "*"+suffix)
	}
	_, err := git(ctx, b.root, nil, args...)
	return err != nil
}

// Dir returns where a path of the working tree is in a temporary copy of the base. It makes the copy on its first call.
// The path need not exist there. An error is a clause that says why there is no such copy.
func (b *Base) Dir(ctx context.Context, path string) (string, error) {
	b.checkout.Do(func() { b.checkoutErr = b.copyFiles(ctx) })
	if b.checkoutErr != nil {
		return "", b.checkoutErr
	}
	rel, ok := b.relative(path)
	if !ok {
		return "", fmt.Errorf("%s is outside the repository", path)
	}
	return filepath.Join(b.tree(), rel), nil
}

// tree returns the top of the copy.
func (b *Base) tree() string { return filepath.Join(b.temp, "tree") }

// relative returns a path relative to the top of the working tree, and whether it is a part of that.
func (b *Base) relative(path string) (rel string, ok bool) {
	rel, err := filepath.Rel(b.root, resolve(path)) // git names the root without symbolic links
	return rel, err == nil && filepath.IsLocal(rel)
}

// resolve returns an absolute path without symbolic links, as far as it exists.
func resolve(path string) string {
	path, _ = filepath.Abs(path) // Without a working directory, git has failed already.
	if real, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
		return cmp.Or(real, path)
	}
	return filepath.Join(resolve(filepath.Dir(path)), filepath.Base(path))
}

// InWorkingTree reports whether a path leads to the working tree, and neither to the copy nor to a cache. Call it after
// Dir.
func (b *Base) InWorkingTree(path string) bool {
	_, ok := b.relative(path)
	return ok && !slices.ContainsFunc(append(b.caches(), resolve(b.temp)), func(dir string) bool {
		return strings.HasPrefix(resolve(path), dir+string(filepath.Separator))
	})
}

// caches returns the directories for caches and temporary files that lie in the working tree, as they must for GitLab.
func (b *Base) caches() (dirs []string) {
	user, _ := os.UserCacheDir() // It is empty if there is none.
	for _, dir := range []string{
		user, os.TempDir(), os.Getenv("GOCACHE"), os.Getenv("GOMODCACHE"), filepath.Join(build.Default.GOPATH, "pkg"),
	} {
		if rel, ok := b.relative(dir); ok && rel != "." && filepath.IsAbs(dir) {
			dirs = append(dirs, resolve(dir))
		}
	}
	return dirs
}

// IsUntracked reports whether a file lies in the checkout of the working directory, and is neither committed nor
// staged.
func IsUntracked(ctx context.Context, path string) bool {
	out, _ := git(ctx, ".", nil, "--literal-pathspecs", "ls-files", "--others", "--", resolve(path))
	return out != "" // After an error, the file may well be committed.
}

// Ignored returns those of the files that git ignores in the working tree. No commit has them.
func (b *Base) Ignored(ctx context.Context, files []string) []string {
	// After an error, nothing is known to be ignored.
	out, _ := git(ctx, b.root, nil, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	ignored := map[string]bool{}
	for name := range strings.SplitSeq(out, "\x00") {
		ignored[filepath.FromSlash(strings.TrimSuffix(name, "/"))] = true
	}
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		rel, ok := b.relative(file)
		for ok && rel != "." && !ignored[rel] {
			rel = filepath.Dir(rel)
		}
		return !ok || rel == "."
	})
}

// IsPartial reports whether git may need the network to copy the base, as in a clone with a filter.
func (b *Base) IsPartial(ctx context.Context) bool {
	out, _ := git(ctx, b.root, nil, "config", "--get-regexp", `^remote\..*\.promisor$`) // It fails if there is none.
	return out != ""
}

// Lacks returns a clause for each submodule that the copy lacks. Call it after Dir.
func (b *Base) Lacks() []string { return b.lacks }

// Close removes the copy of the base.
func (b *Base) Close() {
	if b.temp != "" {
		_ = os.RemoveAll(b.temp) // leftover temporary files do no harm
	}
}

// Temp returns the directory that Close removes, for a caller that hands the copy over to another process. It is empty
// before the first call of Dir.
func (b *Base) Temp() string { return b.temp }
