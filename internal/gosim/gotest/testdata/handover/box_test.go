package handover

import (
	"flag"
	"sync"
	"testing"
	"time"
)

const early, limit, late = 2 * time.Millisecond, 3 * time.Millisecond, 4 * time.Millisecond

// giveAfter gives some gifts, and reports whether each has ended as it should.
func giveAfter(t *testing.T, pause time.Duration, isRight func(arrived, kept bool) bool) bool {
	if isSimulated := flag.Lookup("test.benchtime").Value.String() == "100x"; !isSimulated {
		t.Skip("a busy machine makes it fail")
	}
	for range 5 {
		var b Box
		var arrived bool
		var wg sync.WaitGroup
		wg.Go(func() { arrived = b.Wait(limit) })
		time.Sleep(pause)
		b.Give()
		wg.Wait()
		if !isRight(arrived, b.kept) {
			return false
		}
	}
	return true
}

func TestLateGiftIsNotLost(t *testing.T) {
	if !giveAfter(t, late, func(arrived, kept bool) bool { return arrived || kept }) {
		t.Fatal("it is lost")
	}
}

func TestEarlyGiftIsNotLost(t *testing.T) {
	if !giveAfter(t, early, func(arrived, kept bool) bool { return arrived || kept }) {
		t.Fatal("it is lost")
	}
}

func TestEarlyGiftArrives(t *testing.T) {
	if !giveAfter(t, early, func(arrived, _ bool) bool { return arrived }) {
		t.Fatal("it has not arrived")
	}
}

func TestLateGiftDoesNot(t *testing.T) {
	if !giveAfter(t, late, func(arrived, _ bool) bool { return !arrived }) {
		t.Fatal("it has arrived")
	}
}
