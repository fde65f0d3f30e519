package p

import (
	"sync"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"
)

func TestHeavyParcels(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		weights := rapid.SliceOfN(rapid.IntRange(0, 100), 0, 6).Draw(t, "weights")
		var counted atomic.Int32
		var wg sync.WaitGroup
		heavy := int32(0)
		for _, weight := range weights {
			if weight >= 70 {
				heavy++
				wg.Go(func() { counted.Store(counted.Load() + 1) })
			}
		}
		wg.Wait()
		if counted.Load() != heavy {
			t.Fatalf("a parcel is lost with %v", weights)
		}
	})
}
