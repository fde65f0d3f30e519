package main

import (
	"context"
	"errors"
	"fmt"
	"go/build"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/mutation"
)

// A workspace is a temporary directory with a clone of the repository.
type workspace struct {
	dir, clone string
	goCache    string // the user's build cache, which the tests share
	goFlags    string // the user's GOFLAGS
	schema     mutation.Schema
	only       []string // the directories of the packages that are mutated and tested; empty means all
}

func (w *workspace) includes(dir string) bool {
	return len(w.only) == 0 || slices.ContainsFunc(w.only, func(arg string) bool { return path.Clean(arg) == dir })
}

// newWorkspace clones the repository in the directory repo into dir.
func newWorkspace(ctx context.Context, repo, dir string) (*workspace, error) {
	w := &workspace{dir: dir, clone: filepath.Join(dir, "gyre")}
	if _, err := outputLines(ctx, repo, "git", "clone", "-q", ".", w.clone); err != nil {
		return nil, err
	}
	env, err := outputLines(ctx, w.clone, "go", "env", "GOCACHE", "GOFLAGS")
	if err != nil {
		return nil, err
	}
	w.goCache, w.goFlags = env[0], strings.Join(env[1:], "")
	return w, nil
}

// outputLines runs a command in dir and returns the lines that it prints, except empty ones.
func outputLines(ctx context.Context, dir string, args ...string) ([]string, error) {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", strings.Join(args, " "), err)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), nil
}

// listMutants returns every mutant of the product code that is built on this platform.
func (w *workspace) listMutants(ctx context.Context) (all []mutant, err error) {
	files, err := outputLines(ctx, w.clone, "git", "ls-files", "*.go",
		":!*_test.go", ":!*/testdata/*", ":!docs", ":!examples", ":!internal/testkit")
	if err != nil {
		return nil, err
	}
	for _, name := range files {
		built, err := build.Default.MatchFile(filepath.Join(w.clone, path.Dir(name)), path.Base(name))
		if err != nil {
			return nil, err
		}
		// The files of the patched standard library count whatever their build constraints say.
		if !built && !mutation.InStandardLibrary(name) || !w.includes(path.Dir(name)) {
			continue
		}
		source, err := os.ReadFile(filepath.Join(w.clone, name))
		if err != nil {
			return nil, err
		}
		found, err := findMutants(name, source)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// insertSwitches writes the mutants into the clone, each behind its switch. It stages the result, so that reset
// returns to it.
func (w *workspace) insertSwitches(ctx context.Context, mutants []mutant) error {
	w.schema = schemaOf(mutants)
	for name, text := range w.schema.Sources() {
		file := filepath.Join(w.clone, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666)); err != nil {
			return err
		}
	}
	_, err := outputLines(ctx, w.clone, "git", "add", "-A")
	return err
}

// reset undoes what earlier tests wrote to the clone and to Gyre's cache, so that a file that one mutant has damaged is
// not blamed on the next.
func (w *workspace) reset(ctx context.Context) error {
	_, err := outputLines(ctx, w.clone, "sh", "-c", "git checkout -q . && git clean -fdxq")
	return errors.Join(err, os.RemoveAll(w.cacheDir()), os.RemoveAll(w.reachedDir()), os.Mkdir(w.reachedDir(), 0o777))
}

func (w *workspace) cacheDir() string   { return filepath.Join(w.dir, "cache") }
func (w *workspace) reachedDir() string { return filepath.Join(w.dir, "reached") }

// environment returns the environment of a test binary in which the mutants with the numbers in on are switched on.
func (w *workspace) environment(on []int) []string {
	env := append(os.Environ(), w.schema.Env(on, w.reachedDir())...)
	return append(env, "GOFLAGS="+w.goFlags+" "+w.schema.BuildFlag(on),
		"GOCACHE="+w.goCache, "XDG_CACHE_HOME="+w.cacheDir(), "TMPDIR="+w.dir)
}
