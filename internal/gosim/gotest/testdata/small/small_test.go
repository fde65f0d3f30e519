// Package small has tests that are so small that only the cost of an order counts.
package small

import (
	"sync"
	"testing"
	"testing/synctest"
)

func both(a, b func()) {
	var all sync.WaitGroup
	all.Go(a)
	all.Go(b)
	all.Wait()
}

func locked(l sync.Locker, f func()) func() {
	return func() {
		l.Lock()
		defer l.Unlock()
		f()
	}
}

func TestWakeup(*testing.T) {
	full, c := false, sync.NewCond(new(sync.Mutex))
	both(locked(c.L, func() {
		for !full {
			c.Wait()
		}
	}), locked(c.L, func() { full = true; c.Signal() }))
}

func TestAccount(t *testing.T) {
	balance := 100
	withdraw := locked(new(sync.Mutex), func() { balance -= min(balance, 100) })
	if both(withdraw, withdraw); balance != 0 {
		t.Error(balance)
	}
}

func TestPair(*testing.T) {
	f := locked(new(sync.Mutex), locked(new(sync.Mutex), func() {}))
	both(f, f)
}

func TestWakeupInBubble(t *testing.T)  { synctest.Test(t, TestWakeup) }
func TestAccountInBubble(t *testing.T) { synctest.Test(t, TestAccount) }
func TestPairInBubble(t *testing.T)    { synctest.Test(t, TestPair) }
