package program

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestSourceFilesMayHaveSpacesInTheirPaths(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my program")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod":    "module example\n\ngo 1.22\n",
		"main.go":   "package main\n\nimport _ \"embed\"\n\n//go:embed page.html\nvar page string\n\nfunc main() {}\n",
		"page.html": "",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := listSourceFiles(dir, nil)
	if want := []string{dir + "/main.go", dir + "/page.html"}; err != nil || !slices.Equal(have, want) {
		t.Errorf("have %q, %v; want %q", have, err, want)
	}
}

func TestProgramsOfAPlanAreListedOnce(t *testing.T) {
	p := mustParse(t, "host a runs X=1 ./kv\nhost b runs ./kv -b\n1s upgrade a ./kv2\n2s tell a go 1\nsettle 1s\n"+
		"expect never x\nexpect succeeds ./check all")
	wantList(t, "programs", p.programNames(), "./kv; ./check; ./kv2")
}

func TestOnlyAPackageDirectoryIsBuiltIntoBin(t *testing.T) {
	for _, c := range []struct {
		bin, name string
		inBin     bool
	}{{"out", "testdata", true}, {"", "testdata", false}, {"out", "build.go", false}, {"out", "missing", false}} {
		got := (&Plan{Bin: c.bin}).executable(c.name)
		if c.inBin && filepath.Dir(got) != c.bin || !c.inBin && got != c.name {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
