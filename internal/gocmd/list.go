package gocmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// A Package is what go list -json says about a package. Only the fields that the command has asked for are set.
type Package struct {
	ImportPath, Name, Dir, ForTest, DefaultGODEBUG string
	Standard, DepOnly                              bool
	Match, EmbedPatterns                           []string
	Module                                         Module
	Error                                          *struct{ Err string }

	Imports, TestImports, XTestImports, Deps []string
	ImportMap                                map[string]string

	GoFiles, CgoFiles, TestGoFiles, XTestGoFiles, EmbedFiles, IgnoredGoFiles, IgnoredOtherFiles []string
	SFiles, CFiles, CXXFiles, MFiles, HFiles, FFiles, SwigFiles, SwigCXXFiles, SysoFiles        []string
}

// A Module is what go list -json says about the module of a package.
type Module struct {
	Path, Dir, Version, GoVersion, GoMod string
	Main                                 bool
	Replace                              *Module
}

// ParsePackages decodes the output of go list -json.
func ParsePackages(output []byte) (packages []Package, err error) {
	for d := json.NewDecoder(bytes.NewReader(output)); ; {
		var p Package
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return packages, nil
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		packages = append(packages, p)
	}
}

// IsImmutable reports whether the package lies in GOROOT or in the module cache, so that its directory identifies its
// content.
func (p *Package) IsImmutable() bool {
	version := p.Module.Version
	if p.Module.Replace != nil {
		version = p.Module.Replace.Version
	}
	return p.Standard || version != "" && p.Module.Dir != "" // A vendored module has no directory.
}

// ChangedByCgo reports for each import path whether the package, or one that it imports, is built from other files of
// the user's without cgo. Those are the packages that the command names, and all outside GOROOT and the module cache,
// so vendored ones too. The arguments are what go list -deps says without cgo and with it; see CgoFields.
func ChangedByCgo(plain, withCgo []Package) map[string]bool {
	sources := func(p Package) []string { return slices.Concat(p.GoFiles, p.CgoFiles, p.SFiles) }
	plainSources := map[string][]string{}
	for _, p := range plain {
		plainSources[p.ImportPath] = sources(p)
	}
	// go list prints a package after its imports. The variants that it adds for tests have the test files.
	differs := map[string]bool{}
	for _, p := range withCgo {
		isUsers := !p.IsTestMain() && (len(p.Match) > 0 || !p.IsImmutable())
		differs[p.ImportPath] = isUsers && !slices.Equal(sources(p), plainSources[p.ImportPath]) ||
			slices.ContainsFunc(p.Imports, func(path string) bool { return differs[path] })
	}
	return differs
}

// CgoFields are the fields of go list -json that ChangedByCgo reads.
const CgoFields = "ImportPath,Name,Standard,Match,Module,Imports,GoFiles,CgoFiles,SFiles"

// ListFlags splits the arguments of go build into the values of -C and -o, and those that go list takes too.
func ListFlags(buildArgs []string) (args []string, chdir, output string) {
	args, chdir = cutFlag(buildArgs, "C")
	args, output = cutFlag(args, "o")
	return slices.DeleteFunc(args, func(arg string) bool { return arg == "-json" }), chdir, output
}

// cutFlag returns args without a flag that has a value, and the last such value.
func cutFlag(args []string, name string) (rest []string, value string) {
	for i := 0; i < len(args); i++ {
		switch flag, inline, hasValue := strings.Cut(args[i], "="); {
		case flag != "-"+name && flag != "--"+name:
			rest = append(rest, args[i])
		case hasValue:
			value = inline
		case i+1 < len(args):
			i++
			value = args[i]
		}
	}
	return rest, value
}

// IsTestMain reports whether p is the main package of a test binary, whose only file the go command writes.
func (p *Package) IsTestMain() bool {
	return p.Name == "main" && strings.HasSuffix(p.ImportPath, ".test")
}

// Paths returns the absolute paths of some files of the package.
func (p *Package) Paths(lists ...[]string) (paths []string) {
	for _, name := range slices.Concat(lists...) {
		paths = append(paths, filepath.Join(p.Dir, name))
	}
	return paths
}
