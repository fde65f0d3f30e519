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
