package every

// In these tests, goroutines conflict only on channels that are not the first of a select.

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"
)

// channels returns three channels in the order of their addresses, which is the order in which a select waits on them.
func channels(size int) (first, second, third chan int) {
	c := []chan int{make(chan int, size), make(chan int, size), make(chan int, size)}
	slices.SortFunc(c, func(a, b chan int) int {
		return cmp.Compare(reflect.ValueOf(a).Pointer(), reflect.ValueOf(b).Pointer())
	})
	return c[0], c[1], c[2]
}

// race runs two functions concurrently. Unlike a WaitGroup, a sleep adds no races of its own.
func race(a, b func()) {
	go a()
	go b()
	time.Sleep(time.Second)
}

// all 2 interleavings pass: whichever sender wakes the select takes the receiver away from the other
func TestSelectAbandonsAllChannels(t *testing.T) {
	a, b, c := channels(0)
	offer := func(to chan int) func() {
		return func() {
			select {
			case to <- 1:
			default:
			}
		}
	}
	go func() {
		select {
		case <-a:
		case <-b:
		case <-c:
		}
	}()
	time.Sleep(time.Second)
	race(offer(b), offer(c))
}

// all 2 interleavings pass: the select sees the value or does not
func TestSelectPollsAllChannels(t *testing.T) {
	a, b, c := channels(1)
	race(func() { b <- 1 }, func() {
		select {
		case <-a:
		case <-b:
		case <-c:
		default:
		}
	})
}
