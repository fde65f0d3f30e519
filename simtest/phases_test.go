package simtest_test

import (
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

// watch runs a test whose world has a bug, and calls visit before it builds each world.
func watch(tb testing.TB, dir string, visit func(b *simtest.Bed[word])) {
	c := simtest.Config{Dir: dir, First: 1, Seeds: 12, Immune: []string{"cloud"}, Settle: 20 * sim.Second}
	simtest.Test(tb, c, func(b *simtest.Bed[word]) {
		visit(b)
		volumes{lazyRestart: true}.build(b)
	})
}

func TestFailureIsSavedAtOnceAndShrunkAfterTheLastSeed(t *testing.T) {
	dir, atLastSeed := t.TempDir(), ""
	goTest(t, func(tb testing.TB) {
		watch(tb, dir, func(b *simtest.Bed[word]) {
			if files := savedFiles(t, dir); b.Seed == 12 && atLastSeed == "" && len(files) > 0 {
				text, err := os.ReadFile(files[0])
				check.Must(t, err)
				atLastSeed = string(text)
			}
		})
	}).expect(t, true, "1 new", "(needs: crash)")
	if !strings.Contains(atLastSeed, "[not shrunk]") {
		t.Errorf("at the last seed, the file has:\n%s", atLastSeed)
	}
}

func TestSkippingTheTestDoesNotHideAFailureThatWaits(t *testing.T) {
	dir := t.TempDir()
	goTest(t, func(tb testing.TB) {
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			watch(tb, dir, func(b *simtest.Bed[word]) {
				if b.Seed == 12 {
					runtime.Goexit() // as t.Skip does
				}
			})
		}()
		<-ended
	}).expect(t, true, "the test ended before this failure was investigated", "-gyre.replay")
}

func TestNoRunFollowsAStuckStepToShrinkAFailureThatWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release, worldsSince := make(chan struct{}), new(atomic.Int64)
		defer close(release)
		var isStuck atomic.Bool
		goTest(t, func(tb testing.TB) {
			watch(tb, t.TempDir(), func(b *simtest.Bed[word]) {
				if isStuck.Load() {
					worldsSince.Add(1)
				}
				b.Always("returns", func() error {
					if b.Seed == 12 {
						isStuck.Store(true)
						<-release
					}
					return nil
				})
			})
		}).expect(t, true, "2 new", "[not shrunk]", "stuck")
		check.Equal(t, "the worlds that were built afterwards", worldsSince.Load(), int64(0))
	})
}
