package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"
)

// primary is one of three servers that elect a leader for each term. The bug: it takes its vote back if it hears
// nothing from the candidate for a while.
func primary() {
	l, old := open("votes")
	term, voted, leads := 0, "", false
	for _, line := range old {
		fmt.Sscan(line, &term, &voted)
	}
	save := func() { l.add(term, voted) }
	patience := func() time.Duration { return time.Second + time.Duration(rand.IntN(1500))*time.Millisecond }
	heard, wait := time.Now(), patience()
	follow := func(now int) {
		if now > term {
			term, voted, leads = now, "", false
			save()
		}
	}
	tell := func(words ...any) {
		for _, s := range []string{"n1", "n2", "n3"} {
			if s == name {
				continue
			}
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
	go every(200*time.Millisecond, func() {
		mutex.Lock()
		defer mutex.Unlock()
		if leads {
			tell("beat", term, name)
		} else if time.Since(heard) > wait {
			follow(term + 1)
			voted, heard, wait = name, time.Now(), patience()
			save()
			tell("vote", term, name)
		} else if buggy && time.Since(heard) > 500*time.Millisecond {
			voted = ""
		}
	})
	serve(func(words []string) string { // beat TERM LEADER, vote TERM CANDIDATE
		now, _ := strconv.Atoi(words[1])
		follow(now)
		if now < term || words[0] == "vote" && voted != "" && voted != words[2] {
			return fmt.Sprint("no ", term)
		}
		if heard = time.Now(); words[0] == "vote" && voted == "" {
			voted = words[2]
			save()
		}
		return fmt.Sprint("yes ", term)
	})
}
