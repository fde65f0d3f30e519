package intest

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/zip"

	"gyre/internal/finding"
)

// makeDirs gives each of the tests its directory, with a finding, and returns the directories.
func makeDirs(t *testing.T, tests ...string) (dirs []string) {
	for _, test := range tests { // Parallel tests all choose before any of them saves.
		dirs = append(dirs, testDir("data", test))
	}
	for _, dir := range dirs {
		saveIn(t, dir)
	}
	return dirs
}

func saveIn(t *testing.T, dir string) {
	if err := errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, "fail-1.txt"), nil, 0o666)); err != nil {
		t.Fatal(err)
	}
}

func TestModuleCanHaveTheDirectoriesOfAllTests(t *testing.T) {
	t.Chdir(t.TempDir())
	tests := strings.Fields("T/aux T/NUL/a T/com1 T/Lpt9 T/vendor/a T/Leader T/leader T/LEADER/a T/leader/a T/leader/A t")
	dirs := makeDirs(t, tests...)
	if err := os.WriteFile("go.mod", []byte("module example.com/m\n\ngo 1.26\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if files, err := zip.CheckDir("."); err != nil || len(files.Valid) != len(tests)+1 {
		t.Errorf("a module has only %q, and omits %v: %v", files.Valid, files.Omitted, err)
	}
	for i, test := range slices.Backward(tests) {
		claims.Clear() // A later process may run any one of them.
		if dir := testDir("data", test); dir != dirs[i] {
			t.Errorf("%s has moved from %s to %s", test, dirs[i], dir)
		}
	}
}

func TestDirectoriesOfEarlierReleasesAreFound(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"T/aux", "T/Leader", "T/con+2"} {
		saveIn(t, filepath.Join("data", dir))
	}
	for test, isKept := range map[string]bool{"T/aux": true, "T/Leader": true, "T/con": true, "T/leader": false} {
		if dir := testDir("data", test); (dir == filepath.Join("data", test)) != isKept {
			t.Errorf("%s has the directory %s", test, dir)
		}
	}
	saveIn(t, filepath.Join("data/T", dirNames("aux")[1]))
	if problems := (&Options{Root: "data", Test: "T/aux"}).orphans(); len(problems) != 1 {
		t.Errorf("a test with two directories has the problems %v, want one", problems)
	}
}

func TestFindingsOfARemovedSubtestAreReported(t *testing.T) {
	const source = `package p
var versions = []string{"1.1", "reference", "a\tb"}
func TestA(t *testing.T) { for _, v := range versions { t.Run(v, f) } }
func TestB(t *testing.T) { t.Run("1.2.2", f) }`
	for name, isGone := range map[string]bool{
		"1.1.15": true, "1.2.2": true, "1.1-01": true, "run-10": true, "aux": true, "Reference": true, "gone#01": true,
		"1.1": false, "1.1#15": false, "1.1#120": false, "reference#01": false, "a_b": false,
	} {
		t.Chdir(t.TempDir())
		if err := os.WriteFile("p_test.go", []byte(source), 0o666); err != nil {
			t.Fatal(err)
		}
		makeDirs(t, "TestA/"+name)
		if problems := (&Options{Root: "data", Test: "TestA/reference"}).orphans(); (problems != nil) != isGone {
			t.Errorf("the findings of %s give the problems %v", name, problems)
		}
	}
}

func TestEachTestHasADirectoryOfItsOwn(t *testing.T) {
	seen := map[string]string{}
	for _, test := range []string{"T", "T/a", "T/a:b", "T/a*b", "T/a-b", "T/..", "T/.", "T/", "T//a", "T/ü", "T/ö"} {
		dir := testDir(".", test)
		if other, ok := seen[dir]; ok || !filepath.IsLocal(dir) {
			t.Errorf("%q has the directory %q, like %q", test, dir, other)
		}
		seen[dir] = test
	}
	if name := fileName(finding.Cause{Kind: "readme is current"}); finding.IsStray(name) {
		t.Errorf("%s would not be loaded", name)
	}
}
