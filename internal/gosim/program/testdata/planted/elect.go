package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"
)

// Three servers elect a leader for each term. The bug: a server that starts again knows the term, but has forgotten for
// whom it voted.

func elect() {
	l, old := open("term")
	term, voted, leads := len(old), "", false
	heard := time.Now()
	others := []string{}
	for _, s := range []string{"n1", "n2", "n3"} {
		if s != name {
			others = append(others, s)
		}
	}
	follow := func(now int) {
		for ; now > term; term++ {
			l.add(term)
			voted, leads = "", false
		}
	}
	tell := func(words ...any) {
		for _, s := range others {
			go func() {
				reply, err := ask(s, 300*time.Millisecond, words...)
				if err != nil {
					return
				}
				mutex.Lock()
				defer mutex.Unlock()
				now, _ := strconv.Atoi(reply[1])
				if follow(now); reply[0] == "yes" && now == term && voted == name && !leads {
					leads = true
					fmt.Println("term", term, "led by", name)
				}
			}()
		}
	}
	go every(400*time.Millisecond, func() {
		mutex.Lock()
		defer mutex.Unlock()
		if leads {
			tell("beat", term, name)
		} else if time.Since(heard) > time.Second+time.Duration(rand.IntN(1000))*time.Millisecond {
			follow(term + 1)
			voted, heard = name, time.Now()
			fmt.Println("asks for votes in term", term)
			tell("vote", term, name)
		}
	})
	serve(func(words []string) string { // beat TERM LEADER, vote TERM CANDIDATE
		now, _ := strconv.Atoi(words[1])
		follow(now)
		if now < term || words[0] == "vote" && voted != "" && voted != words[2] {
			return fmt.Sprint("no ", term)
		}
		heard = time.Now()
		if words[0] == "vote" {
			voted = words[2]
			return fmt.Sprint("yes ", term)
		}
		return fmt.Sprint("ok ", term)
	})
}
