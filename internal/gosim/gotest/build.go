package gotest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"gyre/internal/gosim/overlay"
)

// A Package is a Go package with tests.
type Package struct {
	Path, Dir string
	Named     []string // as on a command line: its path, or files
	Module    string   // the folder of its module
	module    string   // the path of its module
	Flags     []string // it is built with them
	files     []string // with tests
	names     []string // of all tests, in the order in which go test runs them
	synctest  map[string]bool
	binary    string
	ordinary  ordinary     // for comparison
	folder    sync.RWMutex // held by the tests that run
	ginkgo    bool         // it has a suite of Ginkgo, which refuses some flags of go test
	shares    atomic.Bool  // its tests use the same files, so only one may run at a time
	sources   []string     // folders of the sources of modules and of Go
}

// Fetch downloads the modules that the packages need. After that, Run needs no network.
func Fetch(c *Config) error {
	defer (&voice{show: c.Show}).during("looking for the modules that the tests need")()
	_, err := goCommand(slices.Concat([]string{"list", "-test", "-deps"}, c.Build, c.Patterns))
	return err
}

// list finds the packages with tests that the patterns name.
func list(patterns, flags []string) ([]*Package, error) {
	const fields = "-json=ImportPath,Dir,DepOnly,ForTest,Imports,TestImports,XTestImports,TestGoFiles,XTestGoFiles,Module"
	out, err := goCommand(slices.Concat([]string{"list", "-test", "-deps", fields}, flags, patterns))
	if err != nil {
		return nil, err
	}
	env, err := goCommand([]string{"env", "GOMODCACHE", "GOROOT"})
	if err != nil {
		return nil, err
	}
	cache, root, _ := strings.Cut(strings.TrimSpace(string(env)), "\n")
	var named []*Package
	synctest := map[string]bool{"testing/synctest": true} // and packages that use it
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p struct {
			ImportPath, Dir, ForTest           string
			DepOnly                            bool
			Imports, TestGoFiles, XTestGoFiles []string
			TestImports, XTestImports          []string
			Module                             struct{ Dir, Path string }
		}
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return named, nil
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if slices.Contains(p.Imports, "testing/synctest") && p.ForTest == "" {
			synctest[p.ImportPath] = true
		}
		if p.DepOnly || p.ForTest != "" || len(p.TestGoFiles)+len(p.XTestGoFiles) == 0 {
			continue
		}
		with := &Package{
			Path: p.ImportPath, Named: []string{p.ImportPath}, Dir: p.Dir, Module: p.Module.Dir, module: p.Module.Path,
			Flags: flags, synctest: synctest, sources: []string{cache, filepath.Join(root, "src")},
		}
		with.ginkgo = slices.ContainsFunc(slices.Concat(p.TestImports, p.XTestImports), func(path string) bool {
			return strings.HasPrefix(path, "github.com/onsi/ginkgo")
		})
		if p.ImportPath == "command-line-arguments" {
			with.Named = patterns
		}
		for _, f := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			with.files = append(with.files, filepath.Join(p.Dir, f))
		}
		named = append(named, with)
	}
}

// build compiles the tests of packages with the overlay, all at once if possible. It returns the errors of those that
// do not build.
func build(packages []*Package, list, dir string, flags []string) (broken []error) {
	functions, with := overlay.Functions(list, modules(packages, flags)...)
	args := slices.Concat([]string{"test", "-c", "-vet=off", "-overlay", functions}, with, flags)
	sets := map[string][]*Package{} // by folder, in which each has a name of its own
	for _, p := range packages {
		for n := 0; p.binary == ""; n++ {
			folder := filepath.Join(dir, fmt.Sprint(n))
			if !slices.ContainsFunc(sets[folder], func(o *Package) bool { return o.executable() == p.executable() }) {
				sets[folder] = append(sets[folder], p)
				p.binary = filepath.Join(folder, p.executable())
			}
		}
	}
	for folder, set := range sets {
		all := slices.Concat(args, []string{"-o", folder + "/"})
		for _, p := range set {
			all = append(all, p.Path)
		}
		_ = os.MkdirAll(folder, 0o777) // go test says what is wrong with it
		if len(set) > 1 {
			if _, err := goCommand(all); err == nil {
				continue
			}
		}
		for _, p := range set { // one that does not build keeps the others from it
			if _, err := goCommand(slices.Concat(args, []string{"-o", p.binary}, p.Named)); err != nil {
				p.binary, broken = "", append(broken, err)
			}
		}
	}
	return broken
}

// modules returns the folders of the packages' modules, relative to the current one. There are none with the race
// detector, which wants the same calls of the compiler for itself.
func modules(packages []*Package, flags []string) (folders []string) {
	here, err := os.Getwd()
	if err != nil || slices.Contains(flags, "-race") {
		return nil
	}
	for _, p := range packages {
		folder, err := filepath.Rel(here, p.Module)
		folder = "./" + filepath.ToSlash(folder)
		if err == nil && p.Module != "" && !slices.Contains(folders, folder) {
			folders = append(folders, folder)
		}
	}
	return folders
}

// executable returns the name that go test gives the binary of the package's tests.
func (p *Package) executable() string {
	name := path.Base(p.Path)
	if regexp.MustCompile(`^v[0-9]+$`).MatchString(name) && name != p.Path {
		name = path.Base(path.Dir(p.Path))
	}
	return name + ".test"
}

// tests lists the tests that match a pattern of -run, and do not match one of -skip.
func (p *Package) tests(run, skip string) (tests []Test, err error) {
	files, err := parsed(p.files)
	if err != nil {
		return nil, err
	}
	top, subtests, _ := strings.Cut(run, "/")
	match, err := regexp.Compile(top)
	if err != nil {
		return nil, fmt.Errorf("-run %s: %w", run, err)
	}
	without, err := regexp.Compile(skip)
	if err != nil {
		return nil, fmt.Errorf("-skip %s: %w", skip, err)
	}
	opens := bubbles(files, p.synctest)
	p.names = functions(files)
	for _, name := range p.names {
		if match.MatchString(name) && (skip == "" || strings.Contains(skip, "/") || !without.MatchString(name)) {
			tests = append(tests, Test{Package: p, Name: name, Sub: subtests, Whole: !opens[name]})
		}
	}
	return tests, nil
}

// goCommand runs go.
func goCommand(args []string) ([]byte, error) {
	c := exec.Command("go", args...)
	var out, problems bytes.Buffer
	c.Stdout, c.Stderr = &out, &problems
	if err := overlay.Go(c); err != nil {
		text := strings.TrimSpace(problems.String())
		if text == "" {
			return nil, fmt.Errorf("go %s: %w", args[0], err)
		}
		return nil, errors.New(text + overlay.Cgo(text))
	}
	return out.Bytes(), nil
}
