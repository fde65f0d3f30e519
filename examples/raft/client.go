package main

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"time"
)

// client reads and writes at random for the given time. It prints each call and each return, from which Gyre checks
// that the history of all clients is linearizable. A call without a return has an unknown outcome.
func client(servers []string, span time.Duration) {
	conns := map[string]net.Conn{}
	for end := time.Now().Add(span); time.Now().Before(end); {
		request := "get x"
		if rand.IntN(2) == 0 {
			request = fmt.Sprint("put x ", rand.IntN(1_000_000))
		}
		fmt.Println("call", request)
		for _, i := range rand.Perm(len(servers)) {
			reply, err := ask(conns, servers[i], request)
			if err != nil || strings.HasPrefix(reply, "error ") {
				break // The outcome is unknown, so a retry could apply the request twice.
			}
			if value, ok := strings.CutPrefix(reply, "ok"); ok {
				fmt.Println("return", strings.TrimSpace(value))
				break
			}
			// The server is unreachable or not the leader, and has not executed the request. Try the next one.
		}
		time.Sleep(time.Duration(rand.IntN(10_000)) * time.Millisecond)
	}
}

// ask sends a request to a server and returns its reply. It dials if conns has no connection to the server. A failed
// dial is not an error, because the request has certainly not been executed.
func ask(conns map[string]net.Conn, server, request string) (reply string, err error) {
	c := conns[server]
	if c == nil {
		if c, err = net.DialTimeout("tcp", server+":8000", time.Second); err != nil {
			return "no server", nil
		}
		conns[server] = c
	}
	c.SetDeadline(time.Now().Add(5 * time.Second))
	if _, err = fmt.Fprintln(c, request); err == nil {
		reply, err = bufio.NewReader(c).ReadString('\n')
	}
	if err != nil {
		c.Close()
		delete(conns, server)
	}
	return strings.TrimSpace(reply), err
}

// insist sends a request to each server in turn until one replies ok. It reports false if none has after ten seconds.
func insist(servers []string, request string) bool {
	conns := map[string]net.Conn{}
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for _, s := range servers {
			reply, _ := ask(conns, s, request)
			if strings.HasPrefix(reply, "ok") {
				return true
			}
			fmt.Println(s, reply)
		}
	}
	return false
}
