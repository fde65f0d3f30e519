package main

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"gyre/simtest"
)

// What a server has confirmed is there in the end, whatever has happened to the servers. The test is one more host of
// the cluster. It talks to the servers as the client does.
func TestStore(t *testing.T) {
	simtest.TestPrograms(t, simtest.Config{}, "host n1,n2,n3 runs . -verify serve", func(k *simtest.Cluster) {
		conns := map[string]net.Conn{}
		do := func(request string) (answer string, ok bool) {
			for _, server := range []string{"n1", "n2", "n3"} {
				if reply, err := ask(conns, server, request); err == nil && strings.HasPrefix(reply, "ok") {
					return strings.TrimSpace(reply[2:]), true
				}
			}
			return "", false
		}
		last, unsure := "", []string{} // what came of a put without an answer is unknown
		k.Op("put", 100, func(n int) {
			value := fmt.Sprint(n)
			if _, ok := do("put x " + value); ok {
				last = value
			} else {
				unsure = append(unsure, value)
			}
		})
		k.Eventually("the last value is there", func() error {
			value, ok := do("get x")
			if !ok || value != last && !slices.Contains(unsure, value) {
				return fmt.Errorf("x is %q (answered: %v), and %q was confirmed", value, ok, last)
			}
			return nil
		})
	})
}
