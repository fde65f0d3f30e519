package source

import (
	"os"
	"path/filepath"
	"testing"
)

// sendingPackage returns a package with the file a.go, which sends in lines 5 and 7.
func sendingPackage(t *testing.T) *Tree {
	const src = "package m\n\nfunc F() {\n\tgo func() {\n\t\tc <- 1\n\t}()\n\tc <- 1\n}\n\nfunc G() { F() }\n"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a.go"), []byte(src), 0o666); err != nil {
		t.Fatal(err)
	}
	return &Tree{Path: "m", ModulePath: "m", Dir: dir, ModuleDir: dir, WorkDir: dir}
}
