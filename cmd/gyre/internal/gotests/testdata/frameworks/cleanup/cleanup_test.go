package cleanup

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"

	"frameworks/cache"
)

func TestCleanup(t *testing.T) { RunSpecs(t, "Cleanup") }

var _ = It("loads", func() {
	done := make(chan int)
	DeferCleanup(func() { <-done })
	if cache.Loads() != 1 {
		Fail("it has loaded twice")
	}
	close(done)
})
