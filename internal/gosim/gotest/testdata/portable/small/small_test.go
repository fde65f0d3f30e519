// Package small has the tests for the exhaustive search, which compiles all their imports a second time.
package small

import (
	"sync"
	"testing"
)

func twice(f func()) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(f)
	wg.Wait()
}

func TestOnce(t *testing.T) {
	var once sync.Once
	n := 0
	twice(func() { once.Do(func() { n++ }) })
	if n != 1 {
		t.Errorf("it ran %d times", n)
	}
}

func TestCheckThenSend(t *testing.T) {
	c := make(chan int, 2)
	twice(func() {
		if len(c) == 0 {
			c <- 1
		}
	})
	if len(c) != 1 {
		t.Error("both have sent")
	}
}

// It always passes, but the search cannot vouch for a test with a data race.
func TestRace(t *testing.T) {
	flag := false
	twice(func() { flag = true })
	if !flag {
		t.Error("the flag is not set")
	}
}
