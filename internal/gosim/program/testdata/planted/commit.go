package main

import (
	"fmt"
	"strings"
	"time"
)

// Two banks commit a transaction or abort it together. The bug: the coordinator tells the first bank before it has
// written down that it commits.

func coordinator() {
	l, old := open("decisions")
	decided := map[string]bool{}
	for _, line := range old {
		decided[line] = true
	}
	deciding := ""
	go func() {
		life := time.Now().Unix()
		for n := 1; ; n++ {
			time.Sleep(300 * time.Millisecond)
			tx := fmt.Sprint(life, "-", n)
			mutex.Lock()
			deciding = tx
			mutex.Unlock()
			ready := 0
			for _, b := range []string{"b1", "b2"} {
				if reply, err := ask(b, time.Second, "prepare", tx); err == nil && reply[0] == "ready" {
					ready++
				}
			}
			if ready == 2 {
				for {
					if _, err := ask("b1", time.Second, "commit", tx); err == nil {
						break
					}
					fmt.Println("no answer from b1")
				}
				mutex.Lock()
				l.add(tx)
				decided[tx] = true
				mutex.Unlock()
				ask("b2", time.Second, "commit", tx)
			}
			mutex.Lock()
			deciding = ""
			mutex.Unlock()
		}
	}()
	serve(func(words []string) string { // outcome TX
		switch {
		case decided[words[1]]:
			return "commit"
		case deciding == words[1]:
			return "wait"
		}
		return "abort"
	})
}

func bank() {
	l, old := open("transactions")
	state := map[string]string{}
	for _, line := range old {
		if how, tx, ok := strings.Cut(line, " "); ok {
			state[tx] = how
		}
	}
	end := func(tx, how string) {
		if state[tx] == "prepare" {
			l.add(how, tx)
			state[tx] = how
			fmt.Println("transaction", tx, how)
		}
	}
	go every(time.Second, func() {
		mutex.Lock()
		var open []string
		for tx, how := range state {
			if how == "prepare" {
				open = append(open, tx)
			}
		}
		mutex.Unlock()
		for _, tx := range open {
			if reply, err := ask("co", time.Second, "outcome", tx); err == nil && reply[0] != "wait" {
				mutex.Lock()
				end(tx, reply[0])
				mutex.Unlock()
			}
		}
	})
	serve(func(words []string) string { // prepare TX, commit TX
		if tx := words[1]; words[0] == "commit" {
			end(tx, "commit")
		} else if state[tx] == "" {
			l.add("prepare", tx)
			state[tx] = "prepare"
		}
		return "ready"
	})
}
