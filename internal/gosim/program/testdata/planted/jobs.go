package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// queue hands out jobs. One that is not done after three seconds is given to another worker. The bug: after a start, it
// takes all for done that were given to somebody.
func queue() {
	l, lines := open("jobs")
	var left []string
	due := map[string]time.Time{}
	for _, line := range lines {
		verb, job, _ := strings.Cut(line, " ")
		if verb == "add" {
			left = append(left, job)
		} else if verb == "done" || buggy {
			left = slices.DeleteFunc(left, func(j string) bool { return j == job })
		}
	}
	serve(func(words []string) string { // add JOB, take, done JOB, left
		switch words[0] {
		case "add":
			l.add("add", words[1])
			left = append(left, words[1])
		case "take":
			for _, job := range left {
				if time.Now().After(due[job]) {
					l.add("take", job)
					due[job] = time.Now().Add(3 * time.Second)
					return "job " + job
				}
			}
			return "none"
		case "done":
			l.add("done", words[1])
			left = slices.DeleteFunc(left, func(j string) bool { return j == words[1] })
		}
		return fmt.Sprint("left ", len(left))
	})
}

// hand is a worker. It tells host results, which runs seen, what it has done.
func hand() {
	for {
		reply, err := ask("queue", time.Second, "take")
		if err != nil || reply[0] == "none" {
			time.Sleep(200 * time.Millisecond)
			continue
		}
		time.Sleep(50 * time.Millisecond)
		if _, err := ask("results", time.Second, reply[1]); err == nil {
			ask("queue", time.Second, "done", reply[1])
		}
	}
}

// boss adds ten jobs.
func boss() {
	for n := 1; n <= 10; time.Sleep(300 * time.Millisecond) {
		if _, err := ask("queue", time.Second, "add", n); err == nil {
			n++
		}
	}
}

// worked checks that all jobs have a result.
func worked() {
	results, err := ask("results", time.Second, "all")
	for n := 1; n <= 10; n++ {
		if err != nil || !slices.Contains(results[1:], fmt.Sprint(n)) {
			fmt.Println("no result of", n, "in", results, err)
			os.Exit(1)
		}
	}
}
