package intest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"gyre/internal/finding"
	"gyre/internal/redact"
)

// This file gives each test a directory of its own, which every file system and the zip file of a Go module can hold.

var (
	// unportable matches what is not allowed in a name everywhere.
	unportable = regexp.MustCompile(`[^A-Za-z0-9_=-]+`)
	// reserved matches the names of Windows' devices, and the directory whose packages a module leaves out.
	reserved = regexp.MustCompile(`^((?i:con|prn|aux|nul|com[1-9]|lpt[1-9])|vendor)$`)
	// laterCall matches what ReadOptions appends for each campaign of a test after the first.
	laterCall = regexp.MustCompile(`\+\d+$`)
)

// maxNameLength limits the readable part of the name of a file or directory, in bytes.
const maxNameLength = 48

func portableName(name string) string {
	name = unportable.ReplaceAllString(name, "-")
	return name[:min(len(name), maxNameLength)]
}

// dirNames returns the names that the directory for one level of a test's name can have. The last has a hash, so that
// no other test can have it.
func dirNames(name string) []string {
	safe := portableName(name)
	hashed := safe + "-" + finding.ID(name)[:8]
	if safe != name || name == "" {
		return []string{hashed}
	}
	return []string{name, hashed}
}

// nameForDir returns the name after which the directory of a test is named. It has no secret, unless a release up to
// 40176e63 has made such a directory, which then has the test's findings.
func nameForDir(root, test string) string {
	masked := redact.Test(test)
	if masked == test {
		return test
	}
	unmasked := testDir(root, test)
	entries, _ := os.ReadDir(filepath.Dir(unmasked)) // It need not exist.
	isOwn := func(e os.DirEntry) bool { return laterCall.ReplaceAllString(e.Name(), "") == filepath.Base(unmasked) }
	if slices.ContainsFunc(entries, isOwn) {
		return test
	}
	return masked
}

// testDir returns the directory of a test, with one level below root for each subtest.
func testDir(root, test string) string {
	for name := range strings.SplitSeq(test, "/") {
		root = filepath.Join(root, chooseDir(root, name))
	}
	return root
}

// chooseDir returns the name of the directory in parent for one level of a test's name. One that exists is kept, since
// it has the test's findings. A new one gets a hash if its name is reserved, or differs from another only in case.
func chooseDir(parent, name string) string {
	names := dirNames(name)
	if len(names) == 1 {
		return names[0]
	}
	hashed, isTaken := names[1], reserved.MatchString(name)
	entries, _ := os.ReadDir(parent) // If it exists and cannot be read, listFiles says so.
	for _, e := range entries {
		dir := laterCall.ReplaceAllString(e.Name(), "")
		if slices.Contains(names, dir) {
			return dir
		}
		isTaken = isTaken || strings.EqualFold(dir, name)
	}
	if isTaken || !claim(parent, name) {
		return hashed
	}
	return name
}

// claims has the names that tests of this process have chosen, by their absolute paths in lower case. Parallel tests
// choose their directories before either has made its own.
var claims sync.Map

// claim reports whether no other test has chosen a directory in parent whose name differs from name only in case.
func claim(parent, name string) bool {
	if abs, err := filepath.Abs(parent); err == nil {
		parent = abs
	}
	first, _ := claims.LoadOrStore(filepath.Join(parent, strings.ToLower(name)), name)
	return first == name
}
