package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"
)

// origin has the values. It tells each cache that follows it which of them have changed.
func origin() {
	l, lines := open("values")
	values, version := map[string]string{}, len(lines)
	for _, line := range lines {
		var key, value string
		fmt.Sscan(line, &key, &value)
		values[key] = value
	}
	followers := map[net.Conn]bool{}
	news, err := net.Listen("tcp", ":7001")
	if err != nil {
		panic(err)
	}
	go func() {
		for {
			c, err := news.Accept()
			if err != nil {
				panic(err)
			}
			mutex.Lock()
			followers[c] = true
			mutex.Unlock()
		}
	}()
	serve(func(words []string) string { // put KEY VALUE, get KEY
		if words[0] == "put" {
			l.add(words[1], words[2])
			version++
			values[words[1]] = words[2]
			for c := range followers {
				c.SetWriteDeadline(time.Now().Add(time.Second))
				if _, err := fmt.Fprintln(c, words[1], version); err != nil {
					c.Close()
					delete(followers, c)
				}
			}
		}
		return fmt.Sprint("is ", version, " ", values[words[1]])
	})
}

// cache answers from its memory if it can. The bug: it trusts its memory when it follows the origin again.
func cache() {
	values, changed := map[string]string{}, map[string]int{}
	go every(100*time.Millisecond, func() {
		c, err := net.DialTimeout("tcp", "origin:7001", time.Second)
		if err != nil {
			return
		}
		defer c.Close()
		mutex.Lock()
		if !buggy {
			clear(values)
		}
		mutex.Unlock()
		for lines := bufio.NewScanner(c); lines.Scan(); {
			var key string
			var version int
			fmt.Sscan(lines.Text(), &key, &version)
			mutex.Lock()
			delete(values, key)
			changed[key] = version
			mutex.Unlock()
		}
	})
	serve(func(words []string) string {
		key := words[1]
		if value, ok := values[key]; ok {
			return "is 0 " + value
		}
		mutex.Unlock()
		reply, err := ask("origin", time.Second, "get", key)
		mutex.Lock()
		if err != nil || len(reply) < 3 {
			return "no"
		}
		if version, _ := strconv.Atoi(reply[1]); version >= changed[key] {
			values[key] = reply[2]
		}
		return "is 0 " + reply[2]
	})
}

// visitor changes values for some seconds, and looks at them through the cache.
func visitor() {
	for n := range 40 {
		if key := fmt.Sprint("k", n%4); n%3 == 0 {
			ask("origin", time.Second, "put", key, n)
		} else {
			ask("cache", time.Second, "get", key)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// same checks that the cache has what the origin has.
func same() {
	for n := range 4 {
		var there, here []string
		var err, wrong error
		for range 3 { // the first may go over a connection that is gone
			there, err = ask("origin", time.Second, "get", fmt.Sprint("k", n))
			here, wrong = ask("cache", 2*time.Second, "get", fmt.Sprint("k", n))
		}
		if err != nil || wrong != nil || len(there) > 2 && (len(here) < 3 || here[2] != there[2]) {
			fmt.Println("the origin says", there, err, "and the cache", here, wrong)
			os.Exit(1)
		}
	}
}
