package build

import (
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

// fakePackage returns a package whose file a_test.go has fakebin.Source, and makes its directory the working directory.
func fakePackage(t *testing.T) *Package {
	fakebin.EnterModule(t, "m", map[string]string{"a_test.go": fakebin.Source})
	dir, err := os.Getwd()
	check.Must(t, err)
	return &Package{
		Tree: source.Tree{
			Path: "m", Name: "m", ModulePath: "m", Dir: dir, ModuleDir: dir, WorkDir: dir,
			TestFiles: []string{filepath.Join(dir, "a_test.go")}, TestNames: []string{"TestA", "TestB"},
		},
		Selected: []string{"TestA", "TestB"},
	}
}
