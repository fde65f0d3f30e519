package garage

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func together(functions ...func()) {
	var all sync.WaitGroup
	for _, f := range functions {
		all.Go(f)
	}
	all.Wait()
}

func TestAtomicCounter(t *testing.T) {
	var g Gate
	g.free.Store(1)
	together(g.Enter, g.Enter)
	if g.free.Load() < 0 {
		t.Error("too many cars")
		t.FailNow()
	}
}

func TestAtomicPointer(t *testing.T) {
	var g Gate
	var first atomic.Int32
	announce := func() {
		if g.Announce("full") {
			first.Add(1)
		}
	}
	together(announce, announce)
	if first.Load() != 1 {
		t.Error("two texts are the first")
	}
}

func TestPlainCounter(t *testing.T) {
	var g Gate
	together(g.Count, g.Count)
	if g.passed != 2 {
		t.Error("a car is not counted")
	}
}

func TestDataRaceInBubble(t *testing.T) {
	synctest.Test(t, func(*testing.T) {
		var g Gate
		go g.Scan("A")
		go g.Scan("B")
		synctest.Wait()
	})
}

func TestCorrect(t *testing.T) {
	till := &Till{left: 2}
	together(till.Sell, till.Sell)
	t.Logf("%d are left", till.Left())
}

func TestLastTicket(t *testing.T) {
	till := &Till{left: 1}
	together(till.Sell, till.Sell)
	if till.left < 0 {
		t.Error("oversold")
	}
	if till.sold != 1 {
		t.Error("two tickets are sold")
	}
}

func TestLastTicketAndReceipts(t *testing.T) {
	t.Run("ticket", func(t *testing.T) {
		till := &Till{left: 1}
		together(till.Sell, till.Sell)
		if till.left != 0 {
			t.Error("the wrong number is left")
		}
	})
	t.Run("receipts", func(t *testing.T) {
		var till Till
		together(till.PrintReceipt, till.PrintReceipt)
		if till.receipts != 2 {
			t.Error("a receipt is missing")
		}
	})
}

func TestHangBesideTicker(t *testing.T) {
	till, stop := &Till{called: make(chan struct{})}, make(chan struct{})
	defer close(stop)
	go Blink(10*time.Millisecond, stop)
	together(till.Await, till.Arrive)
}

func TestHangInBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		till := &Till{called: make(chan struct{})}
		go Blink(time.Second, t.Context().Done())
		go till.Arrive()
		till.Await()
	})
}

// Some schedules wait for a minute, and that is no hang.
func TestSlowBesideTicker(t *testing.T) {
	var isEarly atomic.Bool
	go Blink(10*time.Millisecond, t.Context().Done())
	together(func() {
		if isEarly.Load() {
			return
		}
		isEarly.Store(true)
	}, func() {
		if isEarly.Load() {
			time.Sleep(time.Minute)
		}
	})
}

func TestTickerLeftBehind(t *testing.T) {
	go Blink(100*time.Microsecond, nil)
	var till Till
	together(till.PrintReceipt, till.PrintReceipt)
	if till.receipts != 2 {
		t.Error("one receipt")
	}
}

func TestRaceAfterLongWork(t *testing.T) {
	till := &Till{left: 1}
	look := func() {
		for range 30_000 {
			till.Left()
		}
	}
	together(look, look)
	together(till.Sell, till.Sell)
	if till.sold != 1 {
		t.Error("sold twice")
	}
}

func TestPaymentDuringInspection(t *testing.T) {
	var m Meter
	together(m.Inspect, func() {
		time.Sleep(time.Millisecond)
		m.Pay(time.Hour)
	})
	if !m.IsPaid() {
		t.Error("the payment is lost")
	}
}

func TestShortPayment(t *testing.T) {
	var m Meter
	m.Pay(3 * time.Millisecond)
	together(func() { time.Sleep(2 * time.Millisecond) })
	if !m.IsPaid() {
		t.Error("the time has run out")
	}
}
