package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

// A view service names the primary and the backup of a replicated store. The bug: it makes the backup the primary even
// if that has not copied all values yet. A write is lost if two primaries end soon after each other.

func views() {
	type server struct {
		life string
		seen time.Time
	}
	servers := map[string]server{}
	view, primary, backup := 0, "", ""
	up := func(s string) bool { return s != "" && time.Since(servers[s].seen) < time.Second }
	spare := func() string {
		for _, s := range slices.Sorted(maps.Keys(servers)) {
			if up(s) && s != primary {
				return s
			}
		}
		return ""
	}
	serve(func(words []string) string { // ping SERVER LIFE
		s, life := words[1], words[2]
		again := servers[s].life != "" && servers[s].life != life
		servers[s] = server{life, time.Now()}
		before := fmt.Sprint(primary, backup)
		if again && s == backup || !up(backup) {
			backup = ""
		}
		switch {
		case view == 0:
			primary = s
		case (again && s == primary || !up(primary)) && backup != "":
			primary, backup = backup, ""
		}
		if backup == "" {
			backup = spare()
		}
		if fmt.Sprint(primary, backup) != before {
			view++
			fmt.Println("view", view, "has primary", primary, "and backup", backup)
		}
		return fmt.Sprint(view, " ", primary, " ", backup)
	})
}

func store() {
	values := map[string]int{}
	primary, backup, life := "", "", time.Now().UnixNano()
	go every(200*time.Millisecond, func() {
		reply, err := ask("v", time.Second, "ping", name, life)
		if err != nil || len(reply) < 2 {
			return
		}
		mutex.Lock()
		old := backup
		primary, backup = reply[1], ""
		if len(reply) > 2 {
			backup = reply[2]
		}
		all := maps.Clone(values)
		mutex.Unlock()
		if primary == name && backup != old && backup != "" {
			fmt.Println("copying", len(all), "values to", backup)
			go func() {
				for _, key := range slices.Sorted(maps.Keys(all)) {
					ask(backup, time.Second, "copy", key, all[key])
					time.Sleep(100 * time.Millisecond)
				}
				fmt.Println("copied all values")
			}()
		}
	})
	serve(func(words []string) string {
		switch words[0] {
		case "copy", "forward":
			if primary == name {
				return "no"
			}
		case "put", "get":
			if primary != name {
				return "no"
			}
			if backup != "" {
				if reply, err := ask(backup, time.Second, "forward", words[1], words[2]); err != nil || reply[0] != "ok" {
					return "no"
				}
			}
		}
		n, _ := strconv.Atoi(words[2])
		values[words[1]] = max(n, values[words[1]])
		return fmt.Sprint("ok ", values[words[1]])
	})
}

func writer() {
	written := map[string]int{}
	n := 0
	every(100*time.Millisecond, func() {
		n++
		key := fmt.Sprint("key", n%10)
		for _, s := range []string{"s1", "s2", "s3"} {
			if reply, err := ask(s, 3*time.Second, "get", key, 0); err == nil && reply[0] == "ok" {
				if was, _ := strconv.Atoi(reply[1]); was < written[key] {
					fmt.Println("lost", key, "is", was, "and was", written[key])
				}
			}
			if reply, err := ask(s, 3*time.Second, "put", key, n); err == nil && reply[0] == "ok" {
				written[key] = n
				return
			}
		}
	})
}
