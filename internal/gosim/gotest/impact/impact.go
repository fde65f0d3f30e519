// Package impact decides from the source which tests a change can affect.
//
// A test is unaffected if everything that it can execute is the same at the base and in the working tree. The analysis
// follows references between top-level declarations, in both versions, from the test, from TestMain and from whatever
// runs during initialization. Declarations are compared by their tokens, so comments, layout and moves do not count.
//
// Methods are treated as the linker treats them when it removes dead code. A method can be called if its type is
// reached and either its name is selected somewhere, or an interface has a method like it, or reflection looks up
// methods. The analysis needs no types: where a name is ambiguous, it stands for everything that it may mean.
//
// The source does not say which files a test reads. It may read Go code as data, or an ignored file that changed code
// has generated. So a test that can open a file or start a process is affected by every change.
//
// All tests of a binary are affected if the change touches its modules or its initialization, or a package that has
// cgo, assembly or a linkname, and if either version cannot be read.
package impact

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"gyre/internal/gitbase"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/source"
)

// An Impact is what a change can do to the tests of one package. The zero value says that it can affect all of them.
type Impact struct {
	Unaffected []string // the selected tests that do what they do at the base, in the order of go test
	// Untouched means that this holds for all selected tests, and also when they run together.
	Untouched bool
	Reason    string // if the tests could not be told apart, a clause that says why
}

// Of returns the impact of a change on each of the packages, which must have been listed in the working directory with
// the same flags.
func Of(ctx context.Context, base *gitbase.Base, change *gitbase.Change, packages []*build.Package) []Impact {
	impacts := make([]Impact, len(packages))
	for _, group := range build.ByTool(packages) {
		before, after, err := listVersions(ctx, base, group)
		for _, p := range group {
			i := slices.Index(packages, p)
			if err != nil || ctx.Err() != nil {
				impacts[i].Reason = source.FirstError(errors.Join(err, ctx.Err()).Error())
				continue
			}
			impacts[i] = impactOn(p, before[p.Path+".test"], after[p.Path+".test"], change)
		}
	}
	return impacts
}

// listVersions lists the test binaries of the packages at the base and in the working tree. They have one Tool.
func listVersions(
	ctx context.Context, base *gitbase.Base, packages []*build.Package,
) (before, after map[string]*pkg, err error) {
	tool, flags := packages[0].Tool, packages[0].Flags
	if err := checkFlags(flags); err != nil {
		return nil, nil, err
	}
	baseDir, err := base.Dir(ctx, ".")
	if err != nil {
		return nil, nil, fmt.Errorf("the base cannot be read: %w", err)
	}
	var pathsBefore, pathsAfter []string
	for _, p := range packages {
		pathsAfter = append(pathsAfter, p.Path)
		dir, _ := base.Dir(ctx, p.Dir) // The base has no package that is outside the repository.
		if _, err := os.Stat(dir); err == nil {
			pathsBefore = append(pathsBefore, p.Path)
		}
	}
	known := loader{}
	if after, err = known.list(ctx, tool, ".", flags, pathsAfter, func(string) bool { return false }); err != nil {
		return nil, nil, err
	}
	if before, err = known.list(ctx, tool, baseDir, flags, pathsBefore, base.InWorkingTree); err != nil {
		return nil, nil, fmt.Errorf("the base cannot be read: %w", err)
	}
	return before, after, nil
}

// checkFlags returns an error if the compiler may see other files than the go command lists.
func checkFlags(flags []string) error {
	for _, f := range gocmd.Flags(flags) {
		if f.Name == "overlay" || f.Name == "toolexec" || f.Name == "modfile" {
			return fmt.Errorf("-%s can change what is compiled", f.Name)
		}
	}
	return nil
}

// impactOn compares two versions of the main package of a test binary. Either may be nil.
func impactOn(p *build.Package, before, after *pkg, change *gitbase.Change) Impact {
	switch {
	case after == nil:
		return Impact{Reason: "go list does not know its test binary"}
	case before == nil:
		return Impact{Reason: "the base does not have its tests"}
	case before.DefaultGODEBUG != after.DefaultGODEBUG:
		return Impact{Reason: "the defaults of GODEBUG have changed"}
	}
	old, current := newBinary(before, p.Path), newBinary(after, p.Path)
	if file := current.changedModuleFile(change); file != "" {
		return Impact{Reason: file + " has changed"}
	}
	var harmful effects
	for _, f := range change.Files {
		harmful |= opensFiles | startsProcesses
		if path.Ext(f.Path()) != ".go" {
			harmful |= includesFiles
		}
	}
	if err := errors.Join(old.compareWith(current, harmful), current.compareWith(old, harmful)); err != nil {
		return Impact{Reason: source.FirstError(err.Error())}
	}
	oldSetup, setup := old.setUp(), current.setUp()
	if oldSetup.affected || setup.affected || !slices.Equal(oldSetup.initOrder(), setup.initOrder()) {
		return Impact{Reason: "the change can affect their initialization or TestMain"}
	}
	var impact Impact
	for _, name := range p.Selected {
		// Generated calls come from reflection and from files that the go command does not list.
		if p.Generators[name] == nil && !setup.affects(name) && !oldSetup.affects(name) {
			impact.Unaffected = append(impact.Unaffected, name)
		}
	}
	// A test that is gone, or runs at another time, may have left something behind for the others.
	impact.Untouched = len(impact.Unaffected) == len(p.Selected) && slices.Equal(old.testOrder(), current.testOrder())
	return impact
}

// changedModuleFile returns a changed file that describes a module or the workspace of the binary, or "".
func (b *binary) changedModuleFile(change *gitbase.Change) string {
	for _, f := range change.Files {
		for _, name := range []string{f.OldPath, f.NewPath} {
			dir, err := os.Stat(filepath.Dir(change.Abs(name)))
			isItsModule := func(p *pkg) bool {
				module, moduleErr := os.Stat(p.Module.Dir)
				return err == nil && moduleErr == nil && os.SameFile(dir, module)
			}
			switch path.Base(name) {
			case "go.work", "go.work.sum":
				return name
			case "go.mod", "go.sum":
				if slices.ContainsFunc(b.packages, isItsModule) {
					return name
				}
			}
		}
	}
	return ""
}
