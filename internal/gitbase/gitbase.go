// Package gitbase finds the commit on which a change is based, and copies its files without touching the working tree.
package gitbase

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// A Base is the merge base of HEAD and another revision. Its methods are safe for concurrent use.
type Base struct {
	Commit string // empty if there is no merge base

	root    string // the top of the working tree
	missing error  // why there is no merge base

	checkout    sync.Once
	temp        string
	checkoutErr error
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
	abs, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	if real, err := filepath.EvalSymlinks(abs); err == nil { // git names the root without symbolic links
		abs = real
	}
	rel, err := filepath.Rel(b.root, abs)
	if err != nil || !filepath.IsLocal(rel) {
		return "", fmt.Errorf("%s is outside the repository", path)
	}
	return filepath.Join(b.temp, "tree", rel), nil
}

// copyFiles writes the files of the base through an index of its own. Unlike git archive, that ignores no file, and
// unlike git worktree it leaves nothing in the repository.
func (b *Base) copyFiles(ctx context.Context) (err error) {
	if b.missing != nil {
		return b.missing
	}
	if b.temp, err = os.MkdirTemp("", "gyre-base"); err != nil {
		return err
	}
	env := []string{"GIT_INDEX_FILE=" + filepath.Join(b.temp, "index")}
	if _, err = git(ctx, b.root, env, "-c", "core.splitIndex=false", "read-tree", b.Commit); err == nil {
		prefix := "--prefix=" + filepath.ToSlash(filepath.Join(b.temp, "tree")) + "/"
		_, err = git(ctx, b.root, env, "checkout-index", "--all", prefix)
	}
	if err != nil {
		return fmt.Errorf("it cannot be checked out: %w", err)
	}
	return nil
}

// Close removes the copy of the base.
func (b *Base) Close() {
	if b.temp != "" {
		_ = os.RemoveAll(b.temp) // leftover temporary files do no harm
	}
}

// git runs git in dir, with additions to the environment, and returns its output without the final line break.
func git(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	c := exec.CommandContext(ctx, "git", args...)
	var problems bytes.Buffer
	c.Dir, c.Env, c.Stderr = dir, append(os.Environ(), env...), &problems
	out, err := c.Output()
	if line, _, _ := strings.Cut(strings.TrimSpace(problems.String()), "\n"); err != nil && line != "" {
		err = errors.New(line)
	}
	return strings.TrimSpace(string(out)), err
}

// Temp returns the directory that Close removes, for a caller that hands the copy over to another process. It is empty
// before the first call of Dir.
func (b *Base) Temp() string { return b.temp }
