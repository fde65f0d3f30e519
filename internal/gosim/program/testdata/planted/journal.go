package main

import (
	"fmt"
	"os"
	"time"
)

// A log is written anew whenever its service starts, and the witness is asked which number the new one has. The bug: if
// the service ends meanwhile, the next start does not look for the old log.

func journal() {
	var old []string
	if os.Rename("log", "log.old") == nil {
		_, old = open("log.old")
		fmt.Println("found a log, asking the witness")
	}
	var epoch []string
	for len(epoch) == 0 {
		epoch, _ = ask("witness", 2*time.Second, "epoch", name)
	}
	l, _ := open("log")
	have := map[string]bool{}
	for _, line := range old {
		l.add(line)
		have[line] = true
	}
	os.Remove("log.old")
	fmt.Println("epoch", epoch[0], "begins with", len(old), "lines")
	serve(func(words []string) string {
		if words[0] == "add" {
			l.add(words[1])
			have[words[1]] = true
		}
		return fmt.Sprint(have[words[1]])
	})
}

func witness() {
	epoch := 0
	serve(func([]string) string { epoch++; return fmt.Sprint(epoch) })
}

func adder() {
	last := 0
	for n := 1; ; n++ {
		if last > 0 {
			if reply, err := ask("db", time.Second, "has", last); err == nil && reply[0] == "false" {
				fmt.Println("lost", last)
			}
		}
		if reply, err := ask("db", time.Second, "add", n); err == nil && reply[0] == "true" {
			last = n
		}
		time.Sleep(500 * time.Millisecond)
	}
}
