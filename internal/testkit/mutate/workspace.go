package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/build"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"
	"time"
)

// switchDir is where the clone gets the package that turns mutants on.
const switchDir = "internal/mutantswitch"

// switchSource is that package. GYRE_MUTANT selects a mutant. If GYRE_MUTANTS_REACHED names a directory, each mutant
// that is reached creates a file there. Child processes inherit both.
const switchSource = `package mutantswitch

import ("os"; "strconv"; "sync/atomic")

var selected, _ = strconv.Atoi(os.Getenv("GYRE_MUTANT"))
var reachedDir = os.Getenv("GYRE_MUTANTS_REACHED")
var reached [%d]atomic.Bool

func On(id int) bool {
	if reachedDir != "" && !reached[id].Load() {
		reached[id].Store(true)
		os.WriteFile(reachedDir+"/"+strconv.Itoa(id), nil, 0o666)
	}
	return selected == id+1
}
`

// firstFailure matches the line of a test binary's output that says what failed.
var firstFailure = regexp.MustCompile(`(?m)^(--- FAIL|panic|fatal error): .{0,70}`)

// A workspace is a temporary clone of the repository, with the test binaries that were built from it.
type workspace struct {
	dir, clone string
	suites     []suite // fastest first
}

// A suite is the test binary of one package.
type suite struct {
	pkg     string        // directory, relative to the clone
	binary  string        // absolute path
	reached string        // directory with a file for each mutant that the tests reach
	took    time.Duration // with all mutants off
}

// A result says what the tests made of one mutant.
type result struct {
	caughtBy string // the package whose tests failed and its first failure, or empty
	suites   int    // how many packages were tested
}

// String describes the result in one line.
func (r result) String() string {
	switch {
	case r.caughtBy != "":
		return "caught by " + r.caughtBy
	case r.suites == 0:
		return "SURVIVED: no test reaches it"
	}
	return fmt.Sprintf("SURVIVED the tests of %d packages", r.suites)
}

// newWorkspace clones the repository in the current directory into dir.
func newWorkspace(ctx context.Context, dir string) (*workspace, error) {
	w := &workspace{dir: dir, clone: filepath.Join(dir, "gyre")}
	_, err := output(ctx, ".", "git", "clone", "-q", ".", w.clone)
	return w, err
}

// output runs a command in dir and returns the words that it prints.
func output(ctx context.Context, dir string, args ...string) ([]string, error) {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", strings.Join(args, " "), err)
	}
	return strings.Fields(string(out)), nil
}

// inStandardLibrary reports whether a file is compiled into the patched standard library, and not into Gyre.
func inStandardLibrary(file string) bool { return strings.Contains(file, "/_std/") }

// listMutants returns every mutant of the product code that is built on this platform.
func (w *workspace) listMutants(ctx context.Context) (all []mutant, err error) {
	files, err := output(ctx, w.clone, "git", "ls-files", "*.go",
		":!*_test.go", ":!*/testdata/*", ":!docs", ":!examples", ":!internal/testkit")
	if err != nil {
		return nil, err
	}
	for _, name := range files {
		built, err := build.Default.MatchFile(filepath.Join(w.clone, path.Dir(name)), path.Base(name))
		if err != nil {
			return nil, err
		}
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

// rewrite replaces a file of the clone with the result of change.
func (w *workspace) rewrite(name string, change func(source []byte) (string, error)) error {
	file := filepath.Join(w.clone, name)
	source, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	text, err := change(source)
	if err != nil {
		return err
	}
	return os.WriteFile(file, []byte(text), 0o644)
}

// prepare compiles the mutants into the clone, and runs each package's tests with all mutants off.
func (w *workspace) prepare(ctx context.Context, mutants []mutant) error {
	switchPackage := fstest.MapFS{"switch.go": {Data: fmt.Appendf(nil, switchSource, len(mutants))}}
	if err := os.CopyFS(filepath.Join(w.clone, switchDir), switchPackage); err != nil {
		return err
	}
	done := map[string]bool{}
	for _, m := range mutants {
		if done[m.file] || inStandardLibrary(m.file) {
			continue
		}
		done[m.file] = true
		err := w.rewrite(m.file, func(source []byte) (string, error) { return withSwitches(m.file, source, mutants) })
		if err != nil {
			return err
		}
	}
	packages, err := output(ctx, w.clone, "go", "list", "-f",
		"{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", "./...")
	if err != nil {
		return err
	}
	for _, pkg := range packages {
		// The tests in the root check the form of the source, and would catch every mutant for the wrong reason.
		if dir, ok := strings.CutPrefix(pkg, "gyre/"); ok {
			if err := w.addSuite(ctx, dir); err != nil {
				return err
			}
		}
	}
	slices.SortFunc(w.suites, func(a, b suite) int { return cmp.Compare(a.took, b.took) })
	return nil
}

// addSuite builds the tests of a package, and records which mutants they reach and how long they take.
func (w *workspace) addSuite(ctx context.Context, pkg string) error {
	base := filepath.Join(w.dir, strings.ReplaceAll(pkg, "/", "_"))
	s := suite{pkg: pkg, binary: base + ".test", reached: base + ".reached"}
	if err := errors.Join(os.Mkdir(s.reached, 0o777), w.compile(ctx, s)); err != nil {
		return err
	}
	start := time.Now()
	if out, err := w.runSuite(ctx, s, 20*time.Minute, "GYRE_MUTANTS_REACHED="+s.reached); err != nil {
		return fmt.Errorf("the tests of %s fail without a mutant: %w\n%s", pkg, err, out)
	}
	s.took = time.Since(start)
	w.suites = append(w.suites, s)
	return nil
}

func (w *workspace) compile(ctx context.Context, s suite) error {
	_, err := output(ctx, w.clone, "go", "test", "-c", "-vet=off", "-o", s.binary, "./"+s.pkg)
	return err
}

// runSuite runs a test binary until its first failure. A mutant may loop or allocate without end, so the binary gets a
// time limit and 8 GB of data.
func (w *workspace) runSuite(ctx context.Context, s suite, limit time.Duration, env string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "sh", "-c", `ulimit -d 8000000; exec "$0" "$@"`,
		s.binary, "-test.failfast", "-test.timeout="+limit.String())
	cmd.Dir, cmd.Env, cmd.WaitDelay = filepath.Join(w.clone, s.pkg), append(os.Environ(), env), time.Second
	return cmd.CombinedOutput()
}

// test runs the suites that reach a mutant, fastest first, until one fails.
func (w *workspace) test(ctx context.Context, id int, m mutant) (r result, err error) {
	if inStandardLibrary(m.file) {
		return w.testStandardLibrary(ctx, m)
	}
	for _, s := range w.suites {
		if _, err := os.Stat(filepath.Join(s.reached, strconv.Itoa(id))); err != nil {
			continue
		}
		r.suites++
		if out, err := w.runSuite(ctx, s, 5*s.took+time.Minute, "GYRE_MUTANT="+strconv.Itoa(id+1)); err != nil {
			r.caughtBy = s.pkg + ": " + firstFailure.FindString(string(out))
			break
		}
	}
	return r, ctx.Err()
}

// testStandardLibrary writes a mutant into the patched standard library, which Gyre embeds, and rebuilds and runs the
// suites of the packages that use it. It restores the file afterwards.
func (w *workspace) testStandardLibrary(ctx context.Context, m mutant) (r result, err error) {
	err = w.rewrite(m.file, func(source []byte) (string, error) {
		return string(source[:m.start]) + m.guarded("true") + string(source[m.end:]), nil
	})
	if err != nil {
		return r, err
	}
	for _, s := range w.suites {
		if !strings.HasPrefix(s.pkg, "internal/gosim/") || s.pkg == "internal/gosim/dpor" {
			continue
		}
		r.suites++
		s.binary += ".mutant"
		if err := w.compile(ctx, s); err != nil {
			return r, err
		}
		// The limit leaves time to compile the standard library.
		if out, err := w.runSuite(ctx, s, 2*s.took+6*time.Minute, "GYRE_MUTANT="); err != nil {
			r.caughtBy = s.pkg + ": " + firstFailure.FindString(string(out))
			break
		}
	}
	_, err = output(ctx, w.clone, "git", "checkout", "-q", m.file)
	return r, err
}
