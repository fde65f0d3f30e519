// Old is a program whose module asks for an old version of Go, and so for its timers.
package main

import (
	"fmt"
	"time"
)

func main() {
	t := time.NewTimer(time.Millisecond)
	time.Sleep(20 * time.Millisecond)
	fmt.Println("stopped", t.Stop(), "ticks left", len(t.C), "of", cap(t.C))
	t.Reset(time.Hour)
	select {
	case <-t.C:
		fmt.Println("the tick from before Reset")
	case <-time.After(time.Millisecond):
		fmt.Println("no tick")
	}
}
