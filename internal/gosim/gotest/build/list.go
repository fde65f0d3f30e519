package build

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/source"
)

// listPackages returns the packages that match c.Patterns, in the order of go test. It lists their dependencies too,
// to learn which of them import testing/synctest or a test framework.
func listPackages(ctx context.Context, c *Config) ([]*Package, error) {
	const fields = "-json=" + gocmd.CgoFields +
		",Dir,ForTest,TestImports,XTestImports,TestGoFiles,XTestGoFiles,ImportMap,IgnoredGoFiles,Error"
	workDir, err := filepath.Abs(c.dir)
	if err != nil {
		return nil, err
	}
	args := slices.Concat(inDir("list", c.dir), []string{"-e", "-test", "-deps", fields}, c.Flags, c.Patterns)
	plain, withCgo, err := listBothWays(ctx, args)
	if err != nil {
		return nil, err
	}
	var packages []*Package
	patternIndex := map[*Package]int{} // the first of c.Patterns that matches the package
	tools := chooseTools(plain, withCgo)
	add := func(tool Tool, listed []gocmd.Package) {
		// synctest has testing/synctest and the packages that import it. All results share it while it is being filled.
		synctest := map[string]bool{"testing/synctest": true}
		frameworks, loader := newFrameworkIndex(), typecheck.NewLoader()
		for _, p := range listed {
			loader.Listed[p.ImportPath] = p
			frameworks.add(&p)
			if p.ForTest != "" { // a variant of a package that go list adds for tests
				continue
			}
			if slices.Contains(p.Imports, "testing/synctest") {
				synctest[p.ImportPath] = true
			}
			if needed, isTested := tools[p.ImportPath]; !isTested || needed != tool || len(p.Match) == 0 {
				continue
			}
			pkg := toPackage(&p, c, workDir)
			pkg.Tool, pkg.synctest, pkg.frameworks, pkg.loader, pkg.native.ctx = tool, synctest, frameworks, loader, ctx
			patternIndex[pkg] = slices.Index(c.Patterns, p.Match[0])
			packages = append(packages, pkg)
		}
	}
	add(Tool{}, plain)
	add(Tool{Cgo: true}, withCgo)
	slices.SortFunc(packages, func(a, b *Package) int {
		return cmp.Or(cmp.Compare(patternIndex[a], patternIndex[b]), cmp.Compare(a.Path, b.Path))
	})
	return packages, nil
}

// toPackage returns the Package that p describes. WorkDir is the directory in which go list has run.
func toPackage(p *gocmd.Package, c *Config, workDir string) *Package {
	pkg := &Package{
		Tree: source.Tree{
			Path: p.ImportPath, Dir: p.Dir, ModuleDir: p.Module.Dir, ModulePath: p.Module.Path, WorkDir: workDir, Name: p.Name,
		},
		Args: []string{p.ImportPath}, Flags: c.Flags, goDir: c.dir,
	}
	if p.Error != nil {
		pkg.listErr = errors.New(p.Error.Err)
	}
	for _, f := range p.IgnoredGoFiles {
		if strings.HasSuffix(f, "_test.go") {
			pkg.ExcludedTestFiles = append(pkg.ExcludedTestFiles, filepath.Join(p.Dir, f))
		}
	}
	if c.FullPaths {
		pkg.WorkDir = ""
	}
	pkg.imports = slices.Concat(p.Imports, p.TestImports, p.XTestImports)
	pkg.goFiles, pkg.TestFiles = p.Paths(p.GoFiles, p.CgoFiles), p.Paths(p.TestGoFiles, p.XTestGoFiles)
	// Args names the package on a command line. A package that was given as a list of files is named by those, and one of
	// the main module below the working directory by its relative directory.
	if givenAsFiles := p.ImportPath == "command-line-arguments"; givenAsFiles {
		pkg.Args = c.Patterns
	} else if rel, err := filepath.Rel(workDir, p.Dir); err == nil && p.Module.Main && filepath.IsLocal(rel) {
		pkg.Args = []string{strings.TrimSuffix("./"+filepath.ToSlash(rel), "/.")}
	}
	return pkg
}

// List returns the packages that match c.Patterns without building them, and selects the tests whose names
// match a pattern.
func List(ctx context.Context, c *Config, pattern *regexp.Regexp) ([]*Package, error) {
	packages, err := listPackages(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, p := range packages {
		files, err := parseFiles(p.TestFiles)
		if err := cmp.Or(p.listErr, err); err != nil {
			return nil, err
		}
		names, err := p.findGenerated(c.Types)
		if err != nil {
			return nil, err
		}
		if !c.Types {
			names = append(testNames(files), names...)
		}
		p.Selected = slices.DeleteFunc(names, func(name string) bool { return !pattern.MatchString(name) })
	}
	return packages, nil
}
