package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"
)

// Members tell each other who is alive. Of two reports about a member, that of its later life counts, and then the
// later one. The bug: a member that starts asks one other which life was its last. Without an answer, it begins with
// the first.

func member() {
	type report struct {
		life, beat int
		seen       time.Time
		gone       bool
	}
	all := map[string]report{}
	names := []string{"m1", "m2", "m3", "m4"}
	other := func() string {
		for {
			if s := names[rand.IntN(len(names))]; s != name {
				return s
			}
		}
	}
	life := 1
	if reply, err := ask(other(), time.Second, "life", name); err == nil {
		n, _ := strconv.Atoi(reply[0])
		life += n
	}
	fmt.Println("begins life", life)
	go every(300*time.Millisecond, func() {
		mutex.Lock()
		all[name] = report{life, all[name].beat + 1, time.Now(), false}
		words := []any{"alive"}
		for _, s := range names {
			r := all[s]
			words = append(words, s, r.life, r.beat)
			if silent := time.Since(r.seen); r.life > 0 && !r.gone && silent > 15*time.Second {
				fmt.Println("gave up", s)
				r.gone = true
				all[s] = r
			}
		}
		mutex.Unlock()
		ask(other(), time.Second, words...)
	})
	serve(func(words []string) string { // life MEMBER, alive (MEMBER LIFE BEAT)...
		if words[0] == "life" {
			return fmt.Sprint(all[words[1]].life)
		}
		for i := 1; i < len(words); i += 3 {
			life, _ := strconv.Atoi(words[i+1])
			beat, _ := strconv.Atoi(words[i+2])
			if r := all[words[i]]; life > r.life || life == r.life && beat > r.beat {
				all[words[i]] = report{life, beat, time.Now(), false}
			}
		}
		return "ok"
	})
}
