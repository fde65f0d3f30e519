package main

import (
	"fmt"
	"time"
)

// Numbers come from the clock. If it goes back, the service waits. The bug: it forgets that when it starts again.

func ids() {
	last, n := time.Now().Unix()+1, 0 // others may have got numbers of this second
	time.Sleep(2 * time.Second)
	serve(func([]string) string {
		now := time.Now().Unix()
		switch {
		case now < last:
			fmt.Println("the clock went back by", last-now, "seconds")
			return "wait"
		case now > last:
			last, n = now, 0
		}
		n++
		return fmt.Sprint(last, "-", n)
	})
}

func reader() {
	seen := map[string]bool{}
	every(300*time.Millisecond, func() {
		reply, err := ask("ids", time.Second, "next")
		if err != nil || reply[0] == "wait" {
			return
		}
		if seen[reply[0]] {
			fmt.Println("twice", reply[0])
		}
		seen[reply[0]] = true
	})
}
