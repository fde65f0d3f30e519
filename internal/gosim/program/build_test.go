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
