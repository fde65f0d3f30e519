// Raft is a key-value server on github.com/hashicorp/raft, and its client.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"time"
)

// main runs a server, a client that reads and writes at random, or a single request.
func main() {
	verify := flag.Bool("verify", false, "before a get, the leader makes sure that it leads and knows all writes")
	peers := flag.String("peers", "n1,n2,n3", "the names of all servers")
	flag.Parse()
	all := strings.Split(*peers, ",")
	switch flag.Arg(0) {
	case "serve":
		if err := serve(all, *verify); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case "client":
		client(all, time.Minute)
	case "ask":
		if !insist(all, strings.Join(flag.Args()[1:], " ")) {
			os.Exit(1)
		}
	default:
		fmt.Fprintln(os.Stderr, "usage: kv [-verify] [-peers NAMES] serve | client | ask REQUEST")
		os.Exit(2)
	}
}
