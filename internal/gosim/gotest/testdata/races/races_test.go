// Package races has three small mistakes that need an unlucky order of goroutines.
package races

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A consumer looks whether there is work, and then waits to be woken. The producer may wake it between the two.
func TestLostWakeUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		work := false
		wake := make(chan bool)
		done := make(chan bool)
		go func() {
			mu.Lock()
			has := work
			mu.Unlock()
			if !has {
				select {
				case <-wake:
				case <-time.After(time.Minute):
					t.Error("nobody woke the consumer")
				}
			}
			close(done)
		}()
		go func() {
			mu.Lock()
			work = true
			mu.Unlock()
			select {
			case wake <- true:
			default: // nobody waits
			}
		}()
		<-done
	})
}

// Two accounts are locked in the order of the transfer.
func TestLockOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a, b sync.Mutex
		transfer := func(from, to *sync.Mutex) {
			from.Lock()
			to.Lock()
			to.Unlock()
			from.Unlock()
		}
		done := make(chan bool, 2)
		go func() { transfer(&a, &b); done <- true }()
		go func() { transfer(&b, &a); done <- true }()
		for range 2 {
			select {
			case <-done:
			case <-time.After(time.Minute):
				t.Fatal("the transfers wait for each other")
			}
		}
	})
}

// A name is taken if nobody has it, but the lock is released in between.
func TestCheckThenAct(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		owner, took := "", 0
		take := func(who string) {
			mu.Lock()
			free := owner == ""
			mu.Unlock()
			if free {
				mu.Lock()
				owner = who
				took++
				mu.Unlock()
			}
		}
		var wg sync.WaitGroup
		wg.Go(func() { take("one") })
		wg.Go(func() { take("two") })
		wg.Wait()
		if took != 1 {
			t.Errorf("%d took it", took)
		}
	})
}
