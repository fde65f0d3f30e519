package overlay

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

func TestUsersCompilerFlagsSelectBasicOverlay(t *testing.T) {
	const list = "cache/overlay.json"
	for _, c := range []struct {
		goflags   string
		args      []string
		wantBasic bool
	}{
		{"-mod=mod", []string{"-o", "gcflags", "-ldflags=-w"}, false},
		{"-mod=mod", []string{"-gcflags=all=-N -l"}, true},
		{"-mod=mod", []string{"--gcflags", "-N"}, true},
		{"-mod=mod -gcflags=-N", nil, true},
		{"'-gcflags=all=-N -l'", nil, true},
	} {
		t.Setenv("GOFLAGS", c.goflags)
		flags := ProgramFlags(list, c.args)
		if isBasic := slices.Equal(flags, []string{"-overlay", list}); isBasic != c.wantBasic {
			t.Errorf("with GOFLAGS=%s and %q, the flags are %q", c.goflags, c.args, flags)
		}
	}
}

func TestUsersLinkerFlagsAreNotOverridden(t *testing.T) {
	for _, c := range []struct {
		goflags string
		args    []string
		want    []string
	}{
		{"-mod=mod", []string{"-tags=ldflags", "-gcflags=-N"}, []string{"-ldflags=-w"}},
		{"-mod=mod", []string{"-ldflags=-X a=b"}, nil},
		{"'--ldflags=-X a=b'", nil, nil},
	} {
		t.Setenv("GOFLAGS", c.goflags)
		if flags := WithoutDebugInfo(c.args); !slices.Equal(flags, c.want) {
			t.Errorf("with GOFLAGS=%s and %q, the flags are %q, want %q", c.goflags, c.args, flags, c.want)
		}
	}
}

// The go command names a compiled package in its cache by a hash of everything that went into it.
func TestProgramsAndTestsShareCompiledDependencies(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles the runtime")
	}
	longtest.BeforeMerge(t, "it compiles the patched runtime")
	list, err := Write(overlayDir(t))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{
		"app/go.mod": "module app\ngo 1.26\nrequire dep v0.0.0\nreplace dep => ../dep\n",
		"dep/go.mod": "module dep\ngo 1.26\n",
		"dep/dep.go": "package dep\nimport \"sync/atomic\"\nfunc Next(n *int32) int32 { return atomic.AddInt32(n, 1) }\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	compiled := func(flags []string) string {
		args := slices.Concat([]string{"list", "-export", "-f={{.Export}}"}, flags, []string{"dep"})
		out, err := Go(t.Context(), filepath.Join(dir, "app"), args...)
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	overlayFile, testFlags := Instrumented(list, ".")
	forTests, forPrograms := compiled(append(testFlags, "-overlay", overlayFile)), compiled(ProgramFlags(list, nil))
	if forTests == "" || forTests != forPrograms {
		t.Errorf("tests use %q, and programs %q", forTests, forPrograms)
	}
}

func TestPackagesThatOnlyTestsImportGetTheirFlags(t *testing.T) {
	std, err := exec.Command("go", "list", "std").Output()
	check.Must(t, err)
	for path := range strings.FieldsSeq(string(std)) {
		hasIt := func(tree string) bool { return strings.HasPrefix(path+"/", tree+"/") }
		if !slices.ContainsFunc(strings.Fields(stdTrees), hasIt) {
			t.Errorf("stdTrees lacks %s", path)
		}
	}

	dir := t.TempDir()
	check.Must(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod":           {Data: []byte("module database\ngo 1.27\n")},
		"a_test.go":        {Data: []byte("package database\nimport (_ \"database/helper\"; _ \"net/http\")\n")},
		"helper/helper.go": {Data: []byte("package helper\n")},
	}))
	_, flags := Instrumented("", "database")
	c := exec.Command("go", slices.Concat([]string{"test", "-C", dir, "-n", "-a", "-vet=off"}, flags)...)
	commands, err := c.CombinedOutput()
	check.Must(t, err)
	var instrumented []string
	for _, m := range regexp.MustCompile(`(?m) -p (\S+) .*intrinsics/off`).FindAllSubmatch(commands, -1) {
		instrumented = append(instrumented, string(m[1]))
	}
	slices.Sort(instrumented)
	check.Equal(t, "packages without intrinsics", instrumented, []string{"database", "database/helper", "main", "sync/atomic"})
}
