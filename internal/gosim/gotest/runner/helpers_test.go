package runner

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

// A fakeBinary is a fake test binary with a worker to run it.
type fakeBinary struct {
	*Worker
	*fakebin.Process
	test Test // TestA of fakebin.Source
}

// newFake returns a fake binary for the package of fakePackage.
func newFake(t *testing.T, b fakebin.Behavior) *fakeBinary {
	t.Helper()
	process, p := fakebin.NewProcess(t, b), fakePackage(t)
	p.Binary = process.Path
	p.UseNative(p.Binary, nil)
	w := &Worker{Board: process.Shared, Timeout: time.Minute, Repeat: 1, Pool: new(Pool)}
	return &fakeBinary{Worker: w, Process: process, test: Test{
		Package: p, Name: "TestA", Options: Options{WholeProcess: true},
	}}
}

// fakePackage returns a package whose file a_test.go has fakebin.Source, and makes its directory the working directory.
func fakePackage(t *testing.T) *build.Package {
	fakebin.EnterModule(t, "m", map[string]string{"a_test.go": fakebin.Source})
	dir, err := os.Getwd()
	check.Must(t, err)
	return &build.Package{
		Tree: source.Tree{
			Path: "m", Name: "m", ModulePath: "m", Dir: dir, ModuleDir: dir, WorkDir: dir,
			TestFiles: []string{filepath.Join(dir, "a_test.go")}, TestNames: []string{"TestA", "TestB"},
		},
		Selected: []string{"TestA", "TestB"},
	}
}
