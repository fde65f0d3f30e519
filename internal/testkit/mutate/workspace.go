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
	"strings"
)

// These directories are relative to the root of the repository.
const (
	switchDir  = "internal/mutantswitch" // exists only in the clone
	overlayDir = "internal/gosim/overlay"
	runtimeDir = overlayDir + "/_std/runtime"
)

// switchSource is the package that turns mutants on. GYRE_MUTANTS has a digit for each mutant, 1 if it is on. Each
// mutant that is reached creates a file in the directory GYRE_MUTANTS_REACHED. Child processes inherit both variables.
const switchSource = `package mutantswitch

import ("os"; "strconv"; "sync/atomic")

var mask = os.Getenv("GYRE_MUTANTS")
var reachedDir = os.Getenv("GYRE_MUTANTS_REACHED")
var reached [%d]atomic.Bool

func On(id int) bool {
	if reachedDir != "" && !reached[id].Load() {
		reached[id].Store(true)
		os.WriteFile(reachedDir+"/"+strconv.Itoa(id), nil, 0o666)
	}
	return id < len(mask) && mask[id] == '1'
}
`

// runtimeSwitchSource turns on the mutants of the patched standard library. Simulated programs see neither the
// environment nor the files of the test, so the linker sets the mask, and what is reached is not recorded.
const runtimeSwitchSource = `package runtime

var mutantMask string

//go:nosplit
func On(id int) bool { return uint(id) < uint(len(mutantMask)) && mutantMask[id] == '1' }
`

// A workspace is a temporary directory with a clone of the repository.
type workspace struct {
	dir, clone string
	goCache    string // the user's build cache, which the tests share
	goFlags    string // the user's GOFLAGS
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

// inStandardLibrary reports whether a file is compiled into the patched standard library, and not into Gyre.
func inStandardLibrary(file string) bool { return strings.Contains(file, "/_std/") }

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
		if !built && !inStandardLibrary(name) {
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
	files := map[string]string{switchDir + "/switch.go": fmt.Sprintf(switchSource, len(mutants))}
	for _, m := range mutants {
		source, err := os.ReadFile(filepath.Join(w.clone, m.file))
		if err != nil {
			return err
		}
		if files[m.file], err = withSwitches(m.file, source, mutants); err != nil {
			return err
		}
		if inStandardLibrary(m.file) {
			files[runtimeDir+"/gyre_mutantswitch.go"] = runtimeSwitchSource
		}
	}
	for name, text := range files {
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

// environment returns the environment of a test binary in which the mutants with the numbers in on are switched on. The
// switches are passed as a mask, with a digit for each mutant that is 1 if it is on. Mutants of the patched standard
// library have a mask of their own, which the linker sets, because simulated programs do not see this environment.
func (w *workspace) environment(mutants []mutant, on []int) []string {
	mask := func(standardLibrary bool) string {
		digits := []byte(strings.Repeat("0", len(mutants)))
		for _, id := range on {
			if inStandardLibrary(mutants[id].file) == standardLibrary {
				digits[id] = '1'
			}
		}
		return string(digits)
	}
	const ofGyre, ofStandardLibrary = false, true
	return append(os.Environ(), "GYRE_MUTANTS="+mask(ofGyre), "GYRE_MUTANTS_REACHED="+w.reachedDir(),
		"GOFLAGS="+w.goFlags+" -ldflags=-X=runtime.mutantMask="+mask(ofStandardLibrary),
		"GOCACHE="+w.goCache, "XDG_CACHE_HOME="+w.cacheDir(), "TMPDIR="+w.dir)
}
