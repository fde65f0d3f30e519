package main

import (
	"fmt"
	"strconv"
	"time"
)

// Whoever has the lock may write. It lasts four seconds and is renewed every second. The bug: if a renewal fails, a
// worker goes on for a moment, counted from when it notices that. A cut alone is too short for that, and so is a pause:
// both together are not.

func lock() {
	l, tokens := open("tokens")
	holder, token, until := "", len(tokens), time.Now().Add(4*time.Second)
	serve(func(words []string) string { // lock WORKER
		late := time.Now().After(until)
		if !late && holder != words[1] {
			return "no"
		}
		if late {
			holder = words[1]
			token++
			l.add(token, holder)
			fmt.Println("token", token, "for", holder)
		}
		until = time.Now().Add(4 * time.Second)
		return fmt.Sprint("ok ", token)
	})
}

func worker() {
	token, until, grace := "", time.Time{}, false
	go every(100*time.Millisecond, func() {
		mutex.Lock()
		mine, valid := token, time.Now().Before(until)
		mutex.Unlock()
		if valid {
			ask("target", time.Second, "write", name, mine, time.Now().UnixMilli())
		}
	})
	for ; ; time.Sleep(time.Second) {
		asked := time.Now()
		reply, err := ask("lock", time.Second, "lock", name)
		mutex.Lock()
		switch {
		case err != nil && token != "" && !grace:
			fmt.Println("cannot renew the lock:", err)
			until, grace = time.Now().Add(1900*time.Millisecond), true
		case err == nil && reply[0] == "ok":
			token, until, grace = reply[1], asked.Add(4*time.Second), false
		case err == nil:
			token, until = "", time.Time{}
		}
		mutex.Unlock()
	}
}

func target() {
	newest := 0
	serve(func(words []string) string { // write WORKER TOKEN TIME
		sent, _ := strconv.ParseInt(words[3], 10, 64)
		token, _ := strconv.Atoi(words[2])
		if late := time.Now().UnixMilli() - sent; late > 200 || late < 0 {
			return "late"
		}
		if token < newest {
			fmt.Println("stale write of", words[1], "with token", token, "after", newest)
		}
		newest = max(newest, token)
		return "ok"
	})
}
