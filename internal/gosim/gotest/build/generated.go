package build

import (
	"maps"
	"path/filepath"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/generated"
	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/workload"
)

// findGenerated sets p.Generators and the files that the overlay needs for them, and returns their names. With types,
// those are made from the exported types and replace the test files.
func (p *Package) findGenerated(types bool) (names []string, err error) {
	find := map[bool]func(*typecheck.Loader, string, []string) (generated.Tests, error){
		false: generated.Written, true: generated.OfTypes,
	}[types]
	tests, err := find(p.loader, p.Path, p.TestFiles)
	p.Generators, p.Omissions, p.overlaid = map[string]workload.Generator{}, tests.Omissions, map[string]string{}
	if types {
		p.hidden = p.TestFiles
		p.TestFiles, p.OnlyTypes, p.Rapid, p.Ginkgo = nil, true, false, false
	}
	for name, text := range tests.Files {
		p.overlaid[filepath.Join(p.Dir, name)] = text
	}
	for _, t := range tests.List {
		names, p.Generators[t.Name] = append(names, t.Name), t
	}
	return names, err
}

// HasTests reports whether the package has test files, or tests that need none.
func (p *Package) HasTests() bool { return len(p.TestFiles)+len(p.Generators) > 0 }

// WithGeneratedTests returns an overlay file that has the entries of overlayFile and the generated tests of the
// packages. It stores what it writes in dir.
func WithGeneratedTests(overlayFile, dir string, packages ...*Package) (string, error) {
	files, hidden := map[string]string{}, []string(nil)
	for _, p := range packages {
		maps.Copy(files, p.overlaid)
		hidden = append(hidden, p.hidden...)
	}
	if len(files)+len(hidden) == 0 {
		return overlayFile, nil
	}
	env, err := gocmd.Env(packages[0].goDir, "GOROOT")
	if err != nil {
		return "", err
	}
	maps.Copy(files, generated.Library(env["GOROOT"]))
	return gocmd.WriteOverlay(filepath.Join(dir, "generated"), overlayFile, files, hidden...)
}
