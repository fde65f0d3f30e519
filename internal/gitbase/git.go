package gitbase

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// git runs git in dir, with additions to the environment, and returns its output without the final line break.
func git(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	out, err := rawGit(ctx, dir, env, nil, args...)
	return strings.TrimSpace(string(out)), err
}

// rawGit is like git, but has an input, which may be nil, and returns the output as it is.
func rawGit(ctx context.Context, dir string, env []string, input io.Reader, args ...string) ([]byte, error) {
	c := exec.CommandContext(ctx, "git", args...)
	var problems bytes.Buffer
	c.Dir, c.Env, c.Stdin, c.Stderr = dir, append(environmentIn(dir), env...), input, &problems
	out, err := c.Output()
	if line, _, _ := strings.Cut(strings.TrimSpace(problems.String()), "\n"); err != nil && line != "" {
		err = gitError{line, err}
	}
	return out, err
}

// A gitError is the first line that git has written before it failed.
type gitError struct {
	line string
	exit error
}

func (e gitError) Error() string { return e.line }
func (e gitError) Unwrap() error { return e.exit }

// hookVariables describe the repository to a hook. They are wrong once that has changed its directory.
var hookVariables = []string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_PREFIX"}

// environmentIn returns the environment in which git works on the checkout that has dir.
func environmentIn(dir string) []string {
	top := resolve(dir)
	for ; !exists(filepath.Join(top, ".git")); top = filepath.Dir(top) {
		if top == filepath.Dir(top) { // Only the user's variables can name a repository.
			return os.Environ()
		}
	}
	env := slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(hookVariables, name)
	})
	// Git uses the repository of another user, as in a container, only if it is named, because its configuration can run
	// programs. Whoever tests the code in dir trusts its owner that far, but nobody else who has a repository above it.
	if gitDir := filepath.Join(top, ".git"); haveSameOtherOwner(dir, gitDir) {
		env = append(env, "GIT_DIR="+gitDir, "GIT_WORK_TREE="+top)
	}
	return env
}

// paths splits the output of a command with the flag -z.
func paths(out []byte) []string {
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })
}
