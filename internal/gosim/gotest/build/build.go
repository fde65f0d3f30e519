// Package build turns patterns into test binaries: it lists packages, selects their tests as go test does, compiles
// them with the overlay, and collects what their processes cover and read.
package build

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/workload"
	"gyre/internal/gosim/overlay"
)

// A Config says which packages to build, how, and which of their tests are selected.
type Config struct {
	Patterns  []string // packages, as for go test
	Flags     []string // for go list and go build, such as -tags
	Run, Skip string   // as for go test
	Shuffle   *int64   // the value of -test.shuffle, or nil
	Vet       string   // the value of go test's -vet
	Types     bool     // test the exported types, and not the test files
	Full      bool     // also build the binaries for an exhaustive search
	FullPaths bool     // printed paths are absolute
	KeepIn    string   // the directory in which test binaries are kept for the next build; empty for none
	dir       string   // where the go command runs; empty for the working directory

	probed map[string]string // see WithProbes
}

// A Package is a Go package that the user has named, and its test binaries.
type Package struct {
	source.Tree
	// what names the package on a command line: its directory, its import path or its files
	Args              []string
	Flags             []string        // the build flags
	Tool              Tool            // builds it
	goDir             string          // where the go command runs for it
	ExcludedTestFiles []string        // by build constraints
	listErr           error           // what go list has against it
	synctest          map[string]bool // testing/synctest and the packages that import it
	goFiles, imports  []string        // imports includes those of the tests
	frameworks        *frameworkIndex

	Ginkgo   bool            // some of its tests may run a Ginkgo suite, which refuses some flags of go test
	Ordinary map[string]bool // with Ginkgo, the tests that do not
	Rapid    bool            // its tests import pgregory.net/rapid, directly or not

	Selected    []string          // the tests that -run and -skip select
	Skipped     []string          // those that -skip excludes
	Subtests    map[string]string // for each selected test, the subtests to run, as in -run
	OpensBubble map[string]bool   // the tests whose source suggests that they use testing/synctest

	Generators map[string]workload.Generator // for the tests that have one, which are the last of TestNames
	OnlyTypes  bool                          // those are made from exported types, and replace the test files
	Omissions  []workload.Omission           // the types that then get no test
	overlaid   map[string]string             // the text of the files that they need, by path
	hidden     []string                      // the test files that they replace
	loader     *typecheck.Loader             // it knows this package and all others that go list has named

	Binary       string // the test binary with the overlay; empty if it does not build
	Err          error  // why it does not build
	FullBinary   string // the test binary for an exhaustive search, see buildFully; empty if there is none
	FullBuildErr error  // why there is none, although it is needed
	native       nativeBinary
	code         codeDigest

	Coverage *Profile  // of all runs; nil without -cover
	Inputs   *InputLog // what its tests read; nil unless its results may be cached
}

// DetectsRaces reports whether the tests are built with the race detector.
func (p *Package) DetectsRaces() bool { return slices.Contains(p.Flags, "-race") }

// Packages lists the packages, selects their tests, and builds the test binaries in dir. A package that does not
// build is among the results, with its error.
func Packages(ctx context.Context, c *Config, dir string, reporter *progress.Reporter) ([]*Package, error) {
	reporter.Report(progress.Status{Activity: "looking for tests"})
	packages, err := listPackages(ctx, c)
	if err != nil {
		return nil, err
	}
	overlayFile, err := overlay.Cached()
	if err != nil {
		return nil, err
	}
	for _, p := range packages {
		if slices.Contains(c.Flags, "-cover") {
			p.Coverage = &Profile{}
		}
		if err := p.selectTests(c); err != nil {
			return nil, err
		}
		maps.Copy(p.overlaid, c.probed)
	}

	activity := "compiling the tests; the first run also compiles the standard library"
	if c.Full {
		activity = "compiling the tests; the first run with --all also compiles the standard library"
	}
	defer reporter.StartActivity(activity)()
	buildTests(ctx, c, packages, overlayFile, dir)
	for tool, group := range ByTool(packages) {
		coverUntested(ctx, tool, group, dir, c.Flags)
	}
	for _, p := range packages {
		// An exhaustive search needs a second binary, in which the variables of all modules are instrumented.
		if c.Full && p.Err == nil && len(p.Selected) > 0 {
			p.buildFully(ctx, overlayFile)
		}
	}
	return packages, ctx.Err()
}

// At builds the tests of the package in dir, which belongs to another checkout, into a new directory in tempDir.
// It takes the flags and the selection of tests from c.
func At(ctx context.Context, c Config, dir, tempDir string) (*Package, error) {
	c.Patterns, c.FullPaths, c.dir = []string{"."}, true, dir
	packages, err := listPackages(ctx, &c)
	if err != nil || len(packages) != 1 {
		return nil, fmt.Errorf("its package cannot be listed: %s", source.FirstError(fmt.Sprint(err)))
	}
	p := packages[0]
	overlayFile, err := overlay.Cached()
	if err != nil {
		return nil, err
	}
	outDir, err := os.MkdirTemp(tempDir, "base")
	if err != nil {
		return nil, err
	}
	_ = p.selectTests(&c) // the compiler reports a file that cannot be parsed
	c.Vet, c.KeepIn = "off", ""
	buildTests(ctx, &c, packages, overlayFile, outDir)
	if p.Err != nil {
		return nil, fmt.Errorf("it does not build: %s", gocmd.FirstProblem(p.Err.Error()))
	}
	return p, nil
}

// buildTests compiles the test binaries into dir, with as few go commands as possible, and sets Package.binary.
// overlayFile describes the patched standard library that makes them deterministic. A package that does not build
// gets a Err instead. As under go test, packages without tests are compiled too, and all are vetted.
func buildTests(ctx context.Context, c *Config, packages []*Package, overlayFile, dir string) {
	if len(packages) == 0 {
		return
	}
	modules := instrumentedModules(packages, c.Flags)
	overlayJSON, overlayFlags := overlay.Instrumented(overlayFile, modules...)
	flags := slices.DeleteFunc(slices.Clone(c.Flags), func(flag string) bool {
		value, isForCompiler := strings.CutPrefix(flag, "-gcflags=")
		if isForCompiler {
			overlayFlags = append(overlayFlags, overlay.KeepInstrumented(value, packages[0].isInModule, modules...)...)
		}
		return isForCompiler
	})
	overlayJSON, err := WithGeneratedTests(overlayJSON, dir, packages...)
	if err != nil {
		for _, p := range packages {
			p.Err = err
		}
		return
	}
	// Dependencies are not instrumented even if the module cache is inside the project, or a seed would give another
	// schedule there.
	if dir, ok := moduleCacheInProject(packages); ok {
		overlayFlags = append(overlayFlags, overlay.ExceptBelow(dir))
	}
	args := slices.Concat(inDir("test", packages[0].goDir), []string{"-c", "-overlay", overlayJSON}, overlayFlags,
		overlay.WithoutDebugInfo(flags), flags)
	if c.Vet != "" {
		args = append(args, "-vet="+c.Vet)
	}
	// Without its test files, a package may have no files at all.
	needed := slices.DeleteFunc(slices.Clone(packages), func(p *Package) bool { return p.OnlyTypes && !p.HasTests() })
	sets := assignBinaries(needed, dir)
	defer reuseBinaries(c.KeepIn, needed)()
	for outDir, set := range sets {
		for tool, group := range ByTool(set) {
			buildInto(ctx, tool, outDir, group, args)
		}
	}
	for _, p := range packages {
		if !p.HasTests() {
			p.Binary = ""
		}
	}
}

// isInModule reports whether a pattern of the go command names packages in the module of p.
func (p *Package) isInModule(pattern string) bool {
	module, ok := p.modulePath()
	return strings.HasPrefix(pattern, ".") || ok && strings.HasPrefix(pattern+"/", module+"/")
}

// modulePath returns the path of the module of p. It reports false if p has none.
func (p *Package) modulePath() (string, bool) {
	dir, err := filepath.Rel(p.ModuleDir, p.Dir)
	return strings.TrimSuffix(p.Path, "/"+filepath.ToSlash(dir)), err == nil && p.ModuleDir != ""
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
		hasSameName := func(o *Package) bool { return o.Executable() == p.Executable() }
		for n := 0; p.Binary == ""; n++ {
			outDir := filepath.Join(dir, fmt.Sprint(n))
			if !slices.ContainsFunc(sets[outDir], hasSameName) {
				sets[outDir] = append(sets[outDir], p)
				p.Binary = filepath.Join(outDir, p.Executable())
			}
		}
	}
	return sets
}

// buildInto runs the go command with args to compile the test binaries of packages into outDir. It tries one command
// for all of them. One broken package fails that command, so it then builds each alone, and sets Err where needed.
func buildInto(ctx context.Context, tool Tool, outDir string, packages []*Package, args []string) {
	_ = os.MkdirAll(outDir, 0o777) // if this fails, the go command reports it
	if len(packages) > 1 {
		all := slices.Concat(args, []string{"-o", outDir + "/"})
		for _, p := range packages {
			all = append(all, p.Path)
		}
		if _, err := tool.Go(ctx, all); err == nil {
			return
		}
	}
	for _, p := range packages {
		if _, err := tool.Go(ctx, args, []string{"-o", p.Binary}, p.Args); err != nil {
			p.Binary, p.Err = "", err
		}
	}
}

// instrumentedModules returns the directories of the packages' modules, relative to the working directory, and their
// paths: go test matches a package that only tests import by its import path alone. The compiler instruments plain
// memory accesses in these modules, so that the scheduler can preempt there. With -race the result is empty, because
// the detector's own calls serve for that.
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
		if path, ok := p.modulePath(); ok && !slices.Contains(dirs, path) {
			dirs = append(dirs, path)
		}
	}
	return dirs
}

// moduleCacheInProject returns the module cache, relative to the working directory, if it is inside the module of one
// of the packages. That is where GitLab's jobs must keep it.
func moduleCacheInProject(packages []*Package) (dir string, ok bool) {
	cache := gocmd.Getenv("GOMODCACHE")
	here, hereErr := filepath.Abs(packages[0].goDir)
	dir, relErr := filepath.Rel(here, cache)
	holdsCache := func(p *Package) bool { return IsBelow(cache, p.ModuleDir) }
	ok = errors.Join(hereErr, relErr) == nil && slices.ContainsFunc(packages, holdsCache)
	return "./" + filepath.ToSlash(dir), ok
}

// IsBelow reports whether an absolute path is dir or lies in it.
func IsBelow(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// Executable returns the name that go test gives the binary of the package's tests.
func (p *Package) Executable() string {
	if runtime.GOOS == "windows" {
		return p.ShortName() + ".test.exe"
	}
	return p.ShortName() + ".test"
}

// buildFully compiles the binary in which an exhaustive search sees the variables of all modules and of the standard
// library. overlayFile is as for buildTests. Without that binary the search still looks for failures, but proves
// nothing.
func (p *Package) buildFully(ctx context.Context, overlayFile string) {
	switch {
	case p.DetectsRaces():
		p.FullBuildErr = errRaceFlag
	case slices.ContainsFunc(p.Flags, func(f string) bool { return strings.HasPrefix(f, "-gcflags") }):
		p.FullBuildErr = errGCFlags
	case p.Binary != "":
		overlayJSON, flags := overlay.FullyInstrumented(overlayFile)
		binary := p.Binary + ".full"
		args := []string{"test", "-c", "-vet=off", "-overlay", overlayJSON, "-o", binary}
		if _, err := p.Tool.Go(ctx, args, flags, overlay.WithoutDebugInfo(p.Flags), p.Flags, p.Args); err != nil {
			p.FullBuildErr = fmt.Errorf("its dependencies do not compile with instrumentation: %w", err)
			return
		}
		p.FullBinary = binary
	}
}

// The build flags that keep an exhaustive search from proving anything.
var (
	errRaceFlag = errors.New("-race hides the variables of libraries from the search")
	errGCFlags  = errors.New("-gcflags hides the variables of libraries from the search")
)

// GoVersion returns the release of Go that built the package's tests, such as go1.26, or "" if that is not known.
func (p *Package) GoVersion() string {
	info, err := buildinfo.ReadFile(p.Binary)
	if err != nil {
		return ""
	}
	name, _, _ := strings.Cut(info.GoVersion, " ") // experiments follow
	return version.Lang(name)
}
