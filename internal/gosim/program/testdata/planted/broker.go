package main

import (
	"fmt"
	"strconv"
	"time"
)

// A broker stores jobs. A producer that gets no answer sends its job again, and the broker knows it. The bug: after a
// start it knows only the latest few.

func broker() {
	l, jobs := open("jobs")
	known := map[string]bool{}
	for _, job := range jobs[max(0, len(jobs)-2):] {
		known[job] = true
	}
	fmt.Println("starts with", len(jobs), "jobs")
	serve(func(words []string) string { // add JOB, get N
		if words[0] == "add" {
			if !known[words[1]] {
				l.add(words[1])
				jobs = append(jobs, words[1])
			} else {
				fmt.Println("has job", words[1])
			}
			known[words[1]] = true
			return "ok"
		}
		if n, _ := strconv.Atoi(words[1]); n < len(jobs) {
			return "job " + jobs[n]
		}
		return "none"
	})
}

func producer() {
	for n := 1; ; time.Sleep(400 * time.Millisecond) {
		if _, err := ask("broker", time.Second, "add", fmt.Sprint(name, "-", n)); err == nil {
			n++
		}
	}
}

func consumer() {
	seen := map[string]bool{}
	for n := 0; ; {
		reply, err := ask("broker", time.Second, "get", n)
		if err != nil || reply[0] == "none" {
			time.Sleep(500 * time.Millisecond)
			continue
		}
		n++
		if len(reply) > 1 {
			if seen[reply[1]] {
				fmt.Println("twice", reply[1])
			}
			seen[reply[1]] = true
		}
	}
}
