// Kfake is a Kafka broker for tests. A producer numbers its records, and no number may come twice. docs/found.md
// explains what happens when the broker is killed.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	if os.Args[1] == "serve" {
		listen := func(network, _ string) (net.Listener, error) { return net.Listen(network, "broker:9092") }
		if _, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ListenFn(listen), kfake.SeedTopics(1, "jobs"),
			kfake.DataDir("data"), kfake.SyncWrites()); err != nil {
			log.Fatal(err)
		}
		select {}
	}
	c, err := kgo.NewClient(kgo.SeedBrokers("broker:9092"), kgo.DefaultProduceTopic("jobs"), kgo.ConsumeTopics("jobs"))
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	if os.Args[1] == "produce" {
		for n := 0; ; n++ {
			if err := c.ProduceSync(ctx, kgo.StringRecord(fmt.Sprint(n))).FirstErr(); err != nil {
				log.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	seen := map[string]bool{}
	for {
		c.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if n := string(r.Value); seen[n] {
				fmt.Println("twice:", n)
			}
			seen[string(r.Value)] = true
		})
	}
}
