// Package patchedstd compiles the patched standard library once for the tests of all packages.
//
// go test runs packages in parallel, and go commands do not wait for each other. With a cold build cache, each of those
// packages would compile the library for itself.
package patchedstd

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/gofrs/flock"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/longtest"
)

// Need marks a test that builds programs with the patched library, and compiles that. This takes minutes in a fresh
// clone, so a plain go test skips the test. It does not in .ci/weekly, which runs the first stage with the race
// detector and with mutants.
func Need(t testing.TB) {
	t.Helper()
	if os.Getenv(longtest.NightVariable) == "" {
		longtest.BeforeMerge(t, "it builds programs with the patched standard library")
	}
	compile()
}

// compile returns when Go's build cache has the packages of the patched library that most tests need. It reports no
// error, because it only saves time: the build of a test meets the same error, and reports it.
var compile = sync.OnceFunc(func() {
	list, err := overlay.Cached()
	if err != nil {
		return
	}
	turn := flock.New(filepath.Dir(list), flock.SetFlag(os.O_RDONLY))
	_ = turn.Lock()
	defer func() { _ = turn.Close() }()
	packages := []string{"testing/internal/testdeps", "net/http"}
	args := slices.Concat([]string{"build"}, overlay.ProgramFlags(list, nil), packages)
	_, _ = overlay.Go(context.Background(), "", args...)
})
