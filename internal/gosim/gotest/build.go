package gotest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/gosim/overlay"
)

// A Package is a Go package that the user has named.
type Package struct {
	Path, Dir         string
	Args              []string // what names the package on a command line: its directory, its import path or its files
	ModuleDir         string   // the root directory of its module
	modulePath        string
	name              string            // in its package clause
	goDir             string            // where the go command runs for it
	excludedTestFiles []string          // by build constraints
	subtests          map[string]string // for each selected test, Test.Sub
	listErr           error             // what go list has against it
	Flags             []string          // the build flags
	workDir           string            // the directory to which printed paths are relative; empty if they are absolute
	testFiles         []string
	testNames         []string        // all its tests, in the order in which go test runs them
	selected          []string        // those that -run and -skip select
	skipped           []string        // those that -skip excludes
	synctest          map[string]bool // testing/synctest and the packages that import it
	ginkgo            bool            // its tests import Ginkgo, which refuses some flags of go test
	binary            string          // the test binary with the overlay; empty if it does not build
	buildErr          error           // why it does not build
	native            nativeBinary

	coverage  *Profile    // of all runs; nil without -cover
	cacheFile string      // its entry in the cache, which need not exist; empty if the cache is not used
	cached    *cacheEntry // the content of that file, if it is up to date
	inputs    *inputLog   // what its tests read; nil unless a new entry may be written

	fullBinary   string // the test binary for an exhaustive search, see buildFully; empty if there is none
	fullBuildErr error  // why there is none, although it is needed

	// These are the package's part of the state of a search.
	states          map[string]*testState   // of the selected tests, by name
	replays         map[string]passedReplay // what became of its saved schedules, by path
	hints           []hint                  // guarded by search.mu
	messages        map[string][]string     // those with which each check has failed; guarded by search.mu
	defaultSymptoms sync.Map                // the names of the symptoms that its tests have shown in their first runs
	ranPlainly      bool

	dirLock sync.RWMutex // held by each running test, see lockDir
	serial  atomic.Bool  // its tests use the same files, so only one may run at a time

	dirEntered, dirLeft atomic.Uint64 // how often dirLock has been acquired and released as a shared lock

	sources      sync.Map     // the *sourceText of each file that has been read, by its absolute path
	cpu          atomic.Int64 // the CPU time that its test processes have used, in nanoseconds
	firstRunsCPU atomic.Int64 // the part of that which one run of each test under the default schedule took
}

// Fetch downloads the modules that the packages need. After that, Run needs no network.
func Fetch(c *Config) error {
	defer (&progressReporter{show: c.Show}).startActivity("downloading the modules that the tests need")()
	fetchBase(context.Background(), c)
	// With -e, a broken package does not stop the others. Its error recurs when it is built.
	_, err := goCommand(context.Background(), slices.Concat([]string{"list", "-e", "-test", "-deps"}, c.Build, c.Patterns))
	return err
}

// detectsRaces reports whether the tests are built with the race detector.
func (p *Package) detectsRaces() bool { return slices.Contains(p.Flags, "-race") }

// prepare lists the packages, selects their tests into s.tests, and builds the test binaries in dir. A package
// that does not build is recorded in s.Broken, and its tests are dropped.
func (s *search) prepare(ctx context.Context, dir string) error {
	s.reporter.report(Progress{Activity: "looking for tests"})
	packages, err := listPackages(ctx, s.Config)
	if err != nil {
		return err
	}
	overlayFile, err := overlay.Cached()
	if err != nil {
		return err
	}
	for _, p := range packages {
		if slices.Contains(s.Build, "-cover") {
			p.coverage = &Profile{}
		}
		tests, err := p.selectTests(s.Config)
		if err != nil {
			return err
		}
		for _, t := range tests {
			t.failOnLeak = s.Config.Leaks
			s.addTest(t)
		}
	}
	activity := "compiling the tests; the first run also compiles the standard library"
	if s.All {
		activity = "compiling the tests; the first run with --all also compiles the standard library"
	}
	endActivity := s.reporter.startActivity(activity)
	defer endActivity()
	s.listed = packages
	buildTests(ctx, packages, overlayFile, dir, s.Build, s.Vet)
	coverUntested(ctx, packages, dir, s.Build)
	for _, p := range packages {
		if p.buildErr != nil {
			s.Broken, p.states = append(s.Broken, p.buildErr), nil
		}
		// An exhaustive search needs a second binary, in which the variables of all modules are instrumented.
		if s.All && !s.skipFullBuild && len(p.states) > 0 {
			p.buildFully(ctx, overlayFile)
		}
	}
	s.tests = slices.DeleteFunc(s.tests, func(t *testState) bool { return t.Package.binary == "" })
	return ctx.Err()
}

// addTest adds a selected test to the search.
func (s *search) addTest(t Test) {
	p := t.Package
	if p.states == nil {
		p.states, p.replays = map[string]*testState{}, map[string]passedReplay{}
	}
	p.states[t.Name] = &testState{Test: t}
	s.tests = append(s.tests, p.states[t.Name])
}

// listPackages returns the packages that match c.Patterns, in the order of go test. It lists their dependencies too,
// to learn which of them import testing/synctest.
func listPackages(ctx context.Context, c *Config) ([]*Package, error) {
	const fields = "-json=ImportPath,Dir,Match,ForTest,Imports,TestImports,XTestImports,TestGoFiles,XTestGoFiles,Module," +
		"Name,IgnoredGoFiles,Error"
	workDir, err := filepath.Abs(c.dir)
	if err != nil {
		return nil, err
	}
	args := slices.Concat(inDir("list", c.dir), []string{"-e", "-test", "-deps", fields}, c.Build, c.Patterns)
	out, err := goCommand(ctx, args)
	if err != nil {
		return nil, err
	}
	var packages []*Package
	patternIndex := map[*Package]int{} // the first of c.Patterns that matches the package
	// synctest has testing/synctest and the packages that import it. All results share it while it is being filled.
	synctest := map[string]bool{"testing/synctest": true}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goListEntry
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if p.ForTest != "" { // a variant of a package that go list adds for tests
			continue
		}
		if slices.Contains(p.Imports, "testing/synctest") {
			synctest[p.ImportPath] = true
		}
		if len(p.Match) == 0 { // a mere dependency
			continue
		}
		pkg := p.toPackage(c, workDir)
		pkg.synctest, pkg.native.interrupted = synctest, ctx.Done()
		patternIndex[pkg] = slices.Index(c.Patterns, p.Match[0])
		packages = append(packages, pkg)
	}
	slices.SortFunc(packages, func(a, b *Package) int {
		return cmp.Or(cmp.Compare(patternIndex[a], patternIndex[b]), cmp.Compare(a.Path, b.Path))
	})
	return packages, nil
}

// A goListEntry is what go list -json says about one package.
type goListEntry struct {
	ImportPath, Dir, ForTest           string
	Name                               string
	IgnoredGoFiles                     []string
	Error                              *struct{ Err string }
	Match                              []string
	Imports, TestGoFiles, XTestGoFiles []string
	TestImports, XTestImports          []string
	Module                             struct {
		Dir, Path string
		Main      bool
	}
}

// toPackage returns the Package that p describes. workDir is the directory in which go list has run.
func (p *goListEntry) toPackage(c *Config, workDir string) *Package {
	pkg := &Package{
		Path: p.ImportPath, Args: []string{p.ImportPath}, Dir: p.Dir, ModuleDir: p.Module.Dir, modulePath: p.Module.Path,
		Flags: c.Build, workDir: workDir, name: p.Name, goDir: c.dir,
	}
	if p.Error != nil {
		pkg.listErr = errors.New(p.Error.Err)
	}
	for _, f := range p.IgnoredGoFiles {
		if strings.HasSuffix(f, "_test.go") {
			pkg.excludedTestFiles = append(pkg.excludedTestFiles, filepath.Join(p.Dir, f))
		}
	}
	if c.FullPaths {
		pkg.workDir = ""
	}
	pkg.ginkgo = slices.ContainsFunc(slices.Concat(p.TestImports, p.XTestImports), func(path string) bool {
		return strings.HasPrefix(path, "github.com/onsi/ginkgo")
	})
	// Args names the package on a command line. A package that was given as a list of files is named by those, and one of
	// the main module below the working directory by its relative directory.
	if givenAsFiles := p.ImportPath == "command-line-arguments"; givenAsFiles {
		pkg.Args = c.Patterns
	} else if rel, err := filepath.Rel(workDir, p.Dir); err == nil && p.Module.Main && filepath.IsLocal(rel) {
		pkg.Args = []string{strings.TrimSuffix("./"+filepath.ToSlash(rel), "/.")}
	}
	for _, f := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		pkg.testFiles = append(pkg.testFiles, filepath.Join(p.Dir, f))
	}
	return pkg
}

// buildTests compiles the test binaries into dir, with as few go commands as possible, and sets Package.binary.
// overlayFile describes the patched standard library that makes them deterministic. A package that does not build
// gets a buildErr instead. As under go test, packages without tests are compiled too, and all are vetted; vet is the
// value of -vet.
func buildTests(ctx context.Context, packages []*Package, overlayFile, dir string, flags []string, vet string) {
	if len(packages) == 0 {
		return
	}
	overlayJSON, overlayFlags := overlay.Instrumented(overlayFile, instrumentedModules(packages, flags)...)
	// Dependencies are not instrumented even if the module cache is inside the project, or a seed would give another
	// schedule there.
	if dir, ok := moduleCacheInProject(ctx, packages); ok {
		overlayFlags = append(overlayFlags, overlay.ExceptBelow(dir))
	}
	args := slices.Concat(inDir("test", packages[0].goDir), []string{"-c", "-overlay", overlayJSON}, overlayFlags, flags)
	if vet != "" {
		args = append(args, "-vet="+vet)
	}
	for outDir, set := range assignBinaries(packages, dir) {
		buildInto(ctx, outDir, set, args)
	}
	for _, p := range packages {
		if len(p.testFiles) == 0 {
			p.binary = ""
		}
	}
}

// inDir returns the first arguments of a go command that runs in dir, or in the working directory if that is empty.
func inDir(command, dir string) []string {
	if dir == "" {
		return []string{command}
	}
	return []string{command, "-C", dir}
}

// assignBinaries sets Package.binary to a path in a numbered subdirectory of dir, and returns the packages by that
// directory. One go command can build all binaries of a directory, provided that their names differ. So each package
// goes into the first directory in which its binary's name is still free.
func assignBinaries(packages []*Package, dir string) map[string][]*Package {
	sets := map[string][]*Package{}
	for _, p := range packages {
		hasSameName := func(o *Package) bool { return o.executable() == p.executable() }
		for n := 0; p.binary == ""; n++ {
			outDir := filepath.Join(dir, fmt.Sprint(n))
			if !slices.ContainsFunc(sets[outDir], hasSameName) {
				sets[outDir] = append(sets[outDir], p)
				p.binary = filepath.Join(outDir, p.executable())
			}
		}
	}
	return sets
}

// buildInto runs the go command with args to compile the test binaries of packages into outDir. It tries one command
// for all of them. One broken package fails that command, so it then builds each alone, and sets buildErr where needed.
func buildInto(ctx context.Context, outDir string, packages []*Package, args []string) {
	_ = os.MkdirAll(outDir, 0o777) // if this fails, the go command reports it
	if len(packages) > 1 {
		all := slices.Concat(args, []string{"-o", outDir + "/"})
		for _, p := range packages {
			all = append(all, p.Path)
		}
		if _, err := goCommand(ctx, all); err == nil {
			return
		}
	}
	for _, p := range packages {
		if _, err := goCommand(ctx, slices.Concat(args, []string{"-o", p.binary}, p.Args)); err != nil {
			p.binary, p.buildErr = "", err
		}
	}
}

// instrumentedModules returns the directories of the packages' modules, relative to the working directory. The compiler
// instruments plain memory accesses in these modules, so that the scheduler can preempt there. With -race the result is
// empty, because the race detector needs the same compiler hooks.
func instrumentedModules(packages []*Package, flags []string) (dirs []string) {
	here, err := filepath.Abs(packages[0].goDir)
	if err != nil || slices.Contains(flags, "-race") {
		return nil
	}
	for _, p := range packages {
		dir, err := filepath.Rel(here, p.ModuleDir)
		dir = "./" + filepath.ToSlash(dir)
		if err == nil && p.ModuleDir != "" && !slices.Contains(dirs, dir) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// moduleCacheInProject returns the module cache, relative to the working directory, if it is inside the module of one
// of the packages. That is where GitLab's jobs must keep it.
func moduleCacheInProject(ctx context.Context, packages []*Package) (dir string, ok bool) {
	out, goErr := goCommand(ctx, []string{"env", "GOMODCACHE"})
	cache := strings.TrimSpace(string(out))
	here, hereErr := filepath.Abs(packages[0].goDir)
	dir, relErr := filepath.Rel(here, cache)
	holdsCache := func(p *Package) bool { return isBelow(cache, p.ModuleDir) }
	ok = errors.Join(goErr, hereErr, relErr) == nil && slices.ContainsFunc(packages, holdsCache)
	return "./" + filepath.ToSlash(dir), ok
}

// isBelow reports whether an absolute path is dir or lies in it.
func isBelow(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// executable returns the name that go test gives the binary of the package's tests.
func (p *Package) executable() string {
	if runtime.GOOS == "windows" {
		return p.shortName() + ".test.exe"
	}
	return p.shortName() + ".test"
}

// shortName returns the last element of the package's import path, or the one before it if that is a major version.
func (p *Package) shortName() string {
	name := path.Base(p.Path)
	if regexp.MustCompile(`^v[0-9]+$`).MatchString(name) && name != p.Path {
		return path.Base(path.Dir(p.Path))
	}
	return name
}

// goCommand runs the go command and returns its standard output. If it fails, the error holds its standard error.
// Canceling ctx kills it.
func goCommand(ctx context.Context, args []string) ([]byte, error) {
	c := exec.CommandContext(ctx, "go", args...)
	c.WaitDelay = time.Second // a compiler that outlives the go command holds its output open
	var out, problems bytes.Buffer
	c.Stdout, c.Stderr = &out, &problems
	if err := overlay.Go(c); err != nil {
		text := strings.TrimSpace(problems.String())
		if text == "" {
			return nil, fmt.Errorf("go %s: %w", args[0], err)
		}
		return nil, errors.New(text + overlay.CgoHint(text))
	}
	return out.Bytes(), nil
}
