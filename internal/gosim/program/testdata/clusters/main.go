// Clusters has three kinds of servers and their clients, for BenchmarkClusters. The servers are n1, n2 and n3.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"
)

var servers = []string{"n1", "n2", "n3"}

// A put writes a value through one server to all three.
type put func(ctx context.Context, value string) error

var kinds = map[string]struct {
	serve   func(name string)
	connect func(server string) put
}{"etcd": {serveEtcd, connectEtcd}, "grpc": {serveGRPC, connectGRPC}, "http": {serveHTTP, connectHTTP}}

func main() {
	kind, name := kinds[os.Args[1]], try(os.Hostname())
	if name[0] == 'n' {
		kind.serve(name)
		return
	}
	write, done := kind.connect("n"+name[1:]), 0
	for range time.Tick(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		if write(ctx, fmt.Sprint(name, "-", done)) == nil {
			if done++; done%100 == 0 {
				fmt.Println("wrote", done)
			}
		}
		cancel()
	}
}

// replicate returns a put that writes to the other servers at once, and waits for both.
func replicate(name string, connect func(server string) put) put {
	var others []put
	for _, s := range servers {
		if s != name {
			others = append(others, connect(s))
		}
	}
	return func(ctx context.Context, value string) (err error) {
		if value[0] == '=' { // it is a copy
			return nil
		}
		answers := make(chan error)
		for _, write := range others {
			go func() { answers <- write(ctx, "="+value) }()
		}
		for range others {
			if failed := <-answers; failed != nil {
				err = failed
			}
		}
		return err
	}
}

func try[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
