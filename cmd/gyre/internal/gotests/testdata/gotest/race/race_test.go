package race

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestCounter(t *testing.T) {
	t.Run("two", func(t *testing.T) {
		var n atomic.Int32
		var all sync.WaitGroup
		for range 2 {
			all.Go(func() {
				old := n.Load()
				n.Store(old + 1)
			})
		}
		all.Wait()
		if n.Load() != 2 {
			t.Error("an update was lost")
		}
	})
}
