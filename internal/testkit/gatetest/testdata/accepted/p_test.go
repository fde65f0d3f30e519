package p

import (
	"sync"
	"testing"
)

func TestBalance(t *testing.T) {
	var a Account
	for _, change := range []func(){a.Deposit, a.Withdraw} {
		var wg sync.WaitGroup
		wg.Go(change)
		wg.Go(change)
		wg.Wait()
	}
	if a.balance.Load() != 0 {
		t.Error("the balance is wrong")
	}
}

func TestService(t *testing.T) {
	defer NewPool(1).Close()
	ready := NewLatch()
	go ready.Open()
	ready.Wait()
	answer := NewFuture()
	go answer.Set(1)
	answer.Get()
}
