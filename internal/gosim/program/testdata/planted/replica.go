package main

import (
	"fmt"
	"strconv"
	"time"
)

// Replicas copy the entries of a leader, which keeps the latest ones only. Who is further behind gets all values, in
// pieces. The bug: if that is interrupted, the replica goes on from where it would have been.

const (
	keys  = 60
	kept  = 40
	piece = 12
)

func leader() {
	l, old := open("entries")
	values, n := [keys]int{}, 0
	add := func() { n++; values[n*7%keys] = n }
	for range old {
		add()
	}
	go every(100*time.Millisecond, func() {
		mutex.Lock()
		defer mutex.Unlock()
		l.add(n)
		if add(); n%20 == 0 {
			fmt.Println("entry", n, "sum", sum(values))
		}
	})
	copies := map[string][keys]int{}
	serve(func(words []string) string { // after N REPLICA, piece N REPLICA
		from, _ := strconv.Atoi(words[1])
		if words[0] == "piece" {
			all := copies[words[2]]
			text := fmt.Sprint(all[from : from+piece])
			return text[1 : len(text)-1]
		}
		if from < n-kept {
			copies[words[2]] = values
			return fmt.Sprint("behind ", n)
		}
		return fmt.Sprint("until ", n)
	})
}

func sum(values [keys]int) (all int) {
	for i, v := range values {
		all += v * (i + 1)
	}
	return all
}

func replica() {
	values, n := [keys]int{}, 0
	every(200*time.Millisecond, func() {
		reply, err := ask("l", time.Second, "after", n, name)
		if err != nil {
			return
		}
		until, _ := strconv.Atoi(reply[1])
		if reply[0] == "behind" {
			fmt.Println("is behind, copying all values")
			n = until
			for from := 0; from < keys; from += piece {
				reply, err := ask("l", time.Second, "piece", from, name)
				if err != nil || len(reply) < piece {
					fmt.Println("interrupted:", err)
					return
				}
				for i := range piece {
					values[from+i], _ = strconv.Atoi(reply[i])
				}
				time.Sleep(100 * time.Millisecond)
			}
		}
		for n < until {
			n++
			if values[n*7%keys] = n; n%20 == 0 {
				fmt.Println("entry", n, "sum", sum(values))
			}
		}
	})
}
