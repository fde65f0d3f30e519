package viatest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// DefaultRoot holds the saved scenarios of a package's tests. It is not testdata/gyre, where gyre test saves schedules.
const DefaultRoot = "testdata/simtest"

// These begin and end the name of a file.
const (
	FilePrefix = "fail-"
	Extension  = ".txt"
)

// Header returns the comment with which the file of a finding begins.
func Header(test string) string {
	return fmt.Sprintf("# %s replays this scenario before it tries seeds.\n", test)
}

// HeaderWithOrigin is Header for a file that was shrunk from the test's own scenario.
func HeaderWithOrigin(test string) string {
	return fmt.Sprintf("# %s tries the seed of the origin first. This shrunk scenario explains its failure.\n", test)
}

// TestOf returns the test that replays the scenario in a file, or "" if there is none. The directory of the file says
// which function that is, because it is renamed with the function. The header knows the subtest, and the test of a file
// that lies elsewhere.
func TestOf(path string) string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	header := finding.ReadHeader(path)
	isDamaged := header.Kind == finding.NoKind && filepath.Ext(path) == Extension
	// The scenario of real programs has their record, and may have lost the comment above that.
	if !isDamaged && header.Kind != finding.TestScenario && header.Kind != finding.ProgramsFile {
		return ""
	}
	named, function := header.Test, functionOfDir(path)
	if inHeader, _, _ := strings.Cut(named, "/"); function == "" || function == inHeader {
		return named
	}
	return function
}

// SavedBy returns the test that the header of a file names, or "".
func SavedBy(path string) string { return finding.ReadHeader(path).Test }

var dirOfFunction = regexp.MustCompile(`/` + DefaultRoot + `/((?:Test|Fuzz)\w*)(?:\+\d+)?/`)

// functionOfDir returns the test function in whose directory a file lies, or "".
func functionOfDir(path string) string {
	absolute, _ := filepath.Abs(path) // Without it nothing matches.
	if m := dirOfFunction.FindStringSubmatch(filepath.ToSlash(absolute)); m != nil {
		return m[1]
	}
	return ""
}

// PackageOf returns the nearest directory above a file that has Go tests, and the file as a request names it.
func PackageOf(path string) (dir string, file File, err error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", file, err
	}
	dir, file = filepath.Dir(path), File{Path: filepath.Base(path), Test: TestOf(path)}
	for above := filepath.Dir(absolute); above != filepath.Dir(above); above = filepath.Dir(above) {
		entries, _ := os.ReadDir(dir) // One that cannot be read has no tests that could run.
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.HasSuffix(e.Name(), "_test.go") }) {
			return dir, file, nil
		}
		dir, file.Path = filepath.Join(dir, ".."), filepath.Join(filepath.Base(above), file.Path)
	}
	return "", file, fmt.Errorf("%s is a finding of %s, but lies in no package with tests: move it to %s in the "+
		"directory of that test's package", path, file.Test, DefaultRoot+"/"+file.Test)
}
