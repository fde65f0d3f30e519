package shop

import (
	"math/rand"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func twice(f func()) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(f)
	wg.Wait()
}

func TestLock(t *testing.T) {
	s := &Stock{items: 1}
	t.Log("selling")
	twice(s.Sell)
	if s.items < 0 {
		t.Fatal("sold twice")
	}
}

func TestChannel(t *testing.T) {
	queue := make(chan int, 1)
	twice(func() {
		if Offer(queue, 7) {
			t.Error("an order is lost")
		}
	})
}

func TestAtomic(t *testing.T) {
	var visits atomic.Int64
	twice(func() { Count(&visits, 3) })
	if visits.Load() != 6 {
		t.Fatal("a visit is lost")
	}
}

func TestPlain(t *testing.T) {
	total := 0
	twice(func() { Add(&total, 5) })
	if total != 10 {
		t.Fatal("an amount is lost")
	}
}

func TestTimer(t *testing.T) {
	done := make(chan bool, 1)
	go func() {
		t.Log("working")
		done <- true
	}()
	select {
	case <-done:
	case <-time.After(2 * time.Millisecond):
		t.Fatal("too late")
	}
}

func TestDeadlock(t *testing.T) {
	var a, b Stock
	var wg sync.WaitGroup
	wg.Go(func() { Transfer(&a, &b) })
	wg.Go(func() { Transfer(&b, &a) })
	wg.Wait()
}

func TestRandom(t *testing.T) {
	for price := range 3 {
		checkDiscount(t, price, rand.Intn(20))
	}
}

func checkDiscount(t *testing.T, price, discount int) {
	t.Helper()
	if price == 2 && discount == 13 {
		t.Fatal("an unlucky discount")
	}
}

func TestSubtests(t *testing.T) {
	s := &Stock{items: 1}
	t.Run("first buyer", func(t *testing.T) { t.Parallel(); s.Sell() })
	t.Run("second buyer", func(t *testing.T) { t.Parallel(); s.Sell() })
	t.Cleanup(func() {
		if s.items < 0 {
			t.Error("sold to both")
		}
	})
}

func TestBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Stock{items: 1}
		twice(func() { time.Sleep(time.Hour); s.Sell() })
		if s.items < 0 {
			t.Fatal("sold twice in a bubble")
		}
	})
}

func TestLeak(t *testing.T) {
	s, refunds := &Stock{items: 1}, make(chan int)
	twice(s.Sell)
	if s.items < 0 {
		go func() { refunds <- 1 }()
	}
}

func TestPanic(t *testing.T) {
	s, shelves := &Stock{items: 1}, []string{"empty"}
	twice(s.Sell)
	t.Log(shelves[s.items])
}

var currency atomic.Int32

func TestEuros(t *testing.T) {
	t.Parallel()
	currency.Store(1)
	if currency.Load() != 1 {
		t.Fatal("not in euros")
	}
}

func TestPounds(t *testing.T) {
	t.Parallel()
	currency.Store(2)
}

func TestLoopHeader(t *testing.T) {
	var tickets atomic.Int64
	twice(func() {
		for ; tickets.Load() < 3; tickets.Add(1) {
		}
	})
	if tickets.Load() > 3 {
		t.Fatal("too many tickets")
	}
}

func TestLongLoop(t *testing.T) {
	var visits atomic.Int64
	twice(func() { Count(&visits, 1100) })
	if visits.Load() != 2200 {
		t.Fatal("a late visit is lost")
	}
}
