package impact

import (
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// A file in testdata is a repository in two versions. A line "-- NAME --" begins a file, and «OLD¦NEW» marks what the
// change replaces, in names too. A file without a name does not exist. DIR stands for the directory of the last name
// that has one, ROOT for the top of the repository, and a Go file without a package clause gets one.
//
// The change must affect the tests whose names contain Hit, and no others. A file "want" has the reason why it affects
// all tests of its directory, or "together" if it affects none but must still make them run together.
func TestChangeAffectsExactlyTheTestsThatCanReachIt(t *testing.T) {
	longtest.BeforeMerge(t, "it runs git and go list, and parses the standard library")
	archives, err := filepath.Glob("testdata/*.txt")
	check.Must(t, err)
	for _, archive := range archives {
		text, err := os.ReadFile(archive)
		check.Must(t, err)
		t.Run(filepath.Base(archive), func(t *testing.T) {
			packages, impacts := analyze(t, string(text))
			for i, p := range packages {
				checkImpact(t, p, impacts[i])
			}
		})
	}
}

func checkImpact(t *testing.T, p *build.Package, got Impact) {
	t.Helper()
	text, _ := os.ReadFile(filepath.Join(p.Dir, "want"))
	want := strings.TrimSpace(string(text))
	unaffected := slices.DeleteFunc(slices.Clone(p.Selected), func(name string) bool { return strings.Contains(name, "Hit") })
	untouched := len(unaffected) == len(p.Selected) && want == ""
	if want == "together" {
		want = ""
	}
	if !slices.Equal(got.Unaffected, unaffected) || got.Untouched != untouched ||
		!strings.Contains(got.Reason, want) || want == "" && got.Reason != "" {
		t.Errorf("%s: got %+v, want %+v", p.Path, got, Impact{unaffected, untouched, want})
	}
}

func TestEveryTestIsAffectedIfFlagsReplaceFiles(t *testing.T) {
	for flag, refused := range map[string]bool{"-overlay=a.json": true, "--toolexec=x": true, "-modfile=a.mod": true, "-race": false} {
		check.Equal(t, flag, checkFlags([]string{flag}) != nil, refused)
	}
	t.Setenv("GOFLAGS", "-overlay=a.json")
	check.Equal(t, "GOFLAGS", checkFlags(nil) != nil, true)
}

// analyze commits the old version of an archive, and returns the impact of the new one on each package that has tests.
func analyze(t *testing.T, archive string) ([]*build.Package, []Impact) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())
	for name, value := range map[string]string{
		"GIT_CONFIG_GLOBAL": os.DevNull, "GOFLAGS": " ", "GOPROXY": "off", "GOWORK": "", "CGO_ENABLED": "1",
	} {
		t.Setenv(name, value)
	}
	old := write(t, archive, "$1")
	for _, args := range []string{"init -q", "add -A", "-c user.name=a -c user.email=a@example.com commit -q -m base"} {
		if out, err := exec.Command("git", strings.Fields(args)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
	for _, name := range old {
		check.Must(t, os.Remove(name))
	}
	write(t, archive, "$2")
	base, err := gitbase.Find(t.Context(), "HEAD")
	check.Must(t, err)
	defer base.Close()
	change, err := base.Change(t.Context())
	check.Must(t, err)
	packages, err := build.List(t.Context(), &build.Config{Patterns: []string{"./..."}}, regexp.MustCompile(""))
	check.Must(t, err)
	packages = slices.DeleteFunc(packages, func(p *build.Package) bool { return len(p.Selected) == 0 })
	if len(packages) == 0 {
		t.Fatal("the archive has no tests")
	}
	return packages, Of(t.Context(), base, change, packages)
}

var (
	edit          = regexp.MustCompile(`(?s)«(.*?)¦(.*?)»`)
	fileHeader    = regexp.MustCompile(`^-- (.*) --\n`)
	packageClause = regexp.MustCompile(`(?m)^package `)
)

// write writes one version of an archive to the working directory, and returns the names of its files.
func write(t *testing.T, archive, version string) []string {
	root, err := os.Getwd()
	check.Must(t, err)
	files, name, dir := map[string]string{"go.mod": "module m\n\ngo 1.26\n"}, "", "."
	for line := range strings.Lines(edit.ReplaceAllString(strings.ReplaceAll(archive, "\r", ""), version)) {
		m := fileHeader.FindStringSubmatch(line)
		if m == nil {
			files[name] += strings.NewReplacer("DIR", dir, "ROOT", filepath.ToSlash(root)).Replace(line)
			continue
		}
		name = strings.Replace(m[1], "DIR", dir, 1)
		if name != "" && !strings.HasPrefix(m[1], "DIR") {
			dir = path.Dir(name)
		}
		files[name] = ""
	}
	delete(files, "")
	for name, text := range files {
		if strings.HasSuffix(name, "_test.go") && !packageClause.MatchString(text) {
			text = "import \"testing\"\n" + text
		}
		if path.Ext(name) == ".go" && !packageClause.MatchString(text) {
			text = "package p\n" + text
		}
		check.Must(t, os.MkdirAll(filepath.Dir(name), 0o777))
		check.Must(t, os.WriteFile(name, []byte(text), 0o666))
	}
	return slices.Collect(maps.Keys(files))
}
