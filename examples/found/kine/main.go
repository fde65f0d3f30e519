// Kine stands in for etcd below Kubernetes. docs/found.md explains why watches are told an old revision.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	"github.com/k3s-io/kine/pkg/app"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	if os.Args[1] == "serve" {
		log.Fatal(app.New().Run([]string{"kine"}))
	}
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{"http://kine:2379"}})
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	watch := c.Watch(ctx, "/pods/", clientv3.WithPrefix(), clientv3.WithProgressNotify())
	var writes sync.WaitGroup
	for n := range 3 {
		key := fmt.Sprint("/leases/", n)
		writes.Go(func() {
			absent := clientv3.Compare(clientv3.ModRevision(key), "=", 0)
			if _, err := c.Txn(ctx).If(absent).Then(clientv3.OpPut(key, "")).Commit(); err != nil {
				log.Fatal(err)
			}
		})
	}
	writes.Wait()
	now, err := c.Get(ctx, "/pods/", clientv3.WithPrefix())
	if err != nil {
		log.Fatal(err)
	}
	// An API server asks like this before it answers a list from its cache, and waits for three seconds.
	ask, end := time.Tick(100*time.Millisecond), time.After(30*time.Second)
	for seen := int64(0); seen < now.Header.Revision; {
		select {
		case r := <-watch:
			seen = r.Header.Revision
		case <-ask:
			if err := c.RequestProgress(ctx); err != nil {
				log.Fatal(err)
			}
		case <-end:
			log.Fatalf("the revision is %d, but the watch is told %d", now.Header.Revision, seen)
		}
	}
}
