package source

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// FollowMoves returns the cause of a file that was saved for the named test, such that it applies after a package of
// the module has moved. That matters only for the files of earlier releases, which name import paths.
//
// An acceptance must not pass to a namesake. So a package counts as moved only if its directory has no Go files any
// more, exactly one other has its name, and the test still exists.
func (p *Tree) FollowMoves(c finding.Cause, test string) finding.Cause {
	if !slices.Contains(p.TestNames, test) {
		return c
	}
	return c.WithPlacesMoved(p.presentName)
}

var (
	fileSuffix    = regexp.MustCompile(`/[^/]+\.go(:\d+)?$`)
	versionSuffix = regexp.MustCompile(`/v\d+$`)
)

// presentName returns today's name of a function or a file that is qualified with an import path.
func (p *Tree) presentName(place string) string {
	paths := importPathsIn(place)
	if slices.ContainsFunc(paths, p.hasPackage) {
		return place
	}
	var names []string
	p.WalkDirs(func(dir string) {
		now := p.importPathOf(filepath.Join(dir, "a.go"))
		for _, old := range paths {
			if lastElement(old) == lastElement(now) && p.hasPackage(now) {
				names = append(names, now+place[len(old):])
			}
		}
	})
	if len(names) != 1 {
		return place
	}
	return names[0]
}

// importPathsIn returns the prefixes of a qualified name that may be its import path, whose last element may have dots.
func importPathsIn(place string) (paths []string) {
	if file := fileSuffix.FindString(place); file != "" {
		return []string{strings.TrimSuffix(place, file)}
	}
	for i := strings.LastIndex(place, "/") + 1; i < len(place); i++ {
		if place[i] == '.' {
			paths = append(paths, place[:i])
		}
	}
	return paths
}

// lastElement returns the last element of an import path that is not a major version.
func lastElement(importPath string) string {
	importPath = versionSuffix.ReplaceAllString(importPath, "")
	return importPath[strings.LastIndex(importPath, "/")+1:]
}

// hasPackage reports whether the module has Go files with the given import path.
func (p *Tree) hasPackage(importPath string) bool {
	dir, ok := strings.CutPrefix(importPath+"/", p.ModulePath+"/")
	if !ok {
		return false
	}
	entries, _ := os.ReadDir(filepath.Join(p.ModuleDir, dir)) // A directory that is gone has no files.
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return filepath.Ext(e.Name()) == ".go" })
}

// WalkDirs calls visit for each directory of the module that may have a package, unless it cannot be read.
func (p *Tree) WalkDirs(visit func(dir string)) {
	_ = filepath.WalkDir(p.ModuleDir, func(dir string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() {
			return nil //nolint:nilerr // the other directories still count
		}
		name := e.Name()
		_, err = os.Stat(filepath.Join(dir, "go.mod"))
		isOutside := err == nil || name[0] == '.' || name[0] == '_' ||
			slices.Contains([]string{"testdata", "vendor", "node_modules"}, name)
		if isOutside && dir != p.ModuleDir {
			return fs.SkipDir
		}
		visit(dir)
		return nil
	})
}
