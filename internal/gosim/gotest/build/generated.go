package build

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/generated"
	"gyre/internal/gosim/gotest/workload"
)

// sources returns what package generated needs to know about a package in order to check its types.
func (p *goListEntry) sources() generated.Sources {
	return generated.Sources{
		Name: p.Name, Dir: p.Dir, Module: p.Module.Path, Files: slices.Concat(p.GoFiles, p.CgoFiles), Imports: p.Imports,
		ImportMap: p.ImportMap,
	}
}

// findGenerated sets p.Generators and the files that the overlay needs for them, and returns their names. With types,
// those are made from exported constructors and replace the test files.
func (p *Package) findGenerated(types bool) (names []string, err error) {
	source := &generated.Package{Name: p.Name, Path: p.Path}
	source.TestFiles, _ = parseFiles(p.TestFiles) // The compiler reports the errors.
	tests, err := source.Written()
	if len(tests) == 0 && !types {
		return nil, err
	}
	// Few packages have such tests, so only now is the rest worth reading.
	source.Files, _ = parseFiles(p.goFiles)
	p.overlaid = map[string]string{}
	if types {
		tests, p.Omissions = source.Guessed()
		for _, file := range p.TestFiles {
			p.overlaid[file] = ""
		}
		p.TestFiles, p.OnlyTypes, p.Rapid, p.Ginkgo, err = nil, true, false, false, nil
	} else {
		tests, err = source.Written()
	}
	for name, text := range source.TestFilesFor(tests) {
		p.overlaid[filepath.Join(p.Dir, name)] = text
	}
	p.Generators = map[string]workload.Generator{}
	for _, t := range tests {
		names, p.Generators[t.Name] = append(names, t.Name), t
	}
	return names, err
}

// HasTests reports whether the package has test files, or tests that need none.
func (p *Package) HasTests() bool { return len(p.TestFiles)+len(p.Generators) > 0 }

// WithGeneratedTests returns an overlay file that has the entries of overlayFile and the generated tests of the
// packages. It stores what it writes in dir.
func WithGeneratedTests(ctx context.Context, overlayFile, dir string, packages ...*Package) (string, error) {
	files := map[string]string{}
	for _, p := range packages {
		maps.Copy(files, p.overlaid)
	}
	if len(files) == 0 {
		return overlayFile, nil
	}
	goroot, err := Go(ctx, append(inDir("env", packages[0].goDir), "GOROOT"))
	if err != nil {
		return "", err
	}
	maps.Copy(files, generated.Library(strings.TrimSpace(string(goroot))))
	var list struct{ Replace map[string]string }
	text, err := os.ReadFile(overlayFile)
	if err != nil {
		return "", err
	}
	if err := json.Unmarshal(text, &list); err != nil {
		return "", fmt.Errorf("%s: %w", overlayFile, err)
	}
	dir = filepath.Join(dir, "generated")
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	for n, path := range slices.Sorted(maps.Keys(files)) {
		text := files[path]
		list.Replace[path] = "" // The go command takes that for a file that does not exist.
		if text != "" {
			list.Replace[path] = filepath.Join(dir, fmt.Sprint(n, "_", filepath.Base(path)))
			if err := os.WriteFile(list.Replace[path], []byte(text), 0o666); err != nil {
				return "", err
			}
		}
	}
	text, _ = json.Marshal(list) // It has only strings.
	overlayFile = filepath.Join(dir, "overlay.json")
	return overlayFile, os.WriteFile(overlayFile, text, 0o666)
}
