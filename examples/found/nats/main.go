// Nats is a server of a cluster with JetStream, or a client that publishes and consumes. docs/found.md says what comes
// of the server's own assertions.
package main

import (
	"flag"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

func main() {
	sync := flag.Bool("sync", false, "sync each write")
	if flag.Parse(); flag.Arg(0) == "client" {
		client()
	}
	name, _ := os.Hostname()
	s, err := server.NewServer(&server.Options{
		ServerName: name, JetStream: true, StoreDir: "data", SyncAlways: *sync,
		Cluster: server.ClusterOpts{Name: "c", Port: 6222},
		Routes:  server.RoutesFromStr("nats://n1:6222,nats://n2:6222,nats://n3:6222"),
	})
	if err != nil {
		log.Fatal(err)
	}
	s.ConfigureLogger()
	s.Start()
	s.WaitForShutdown()
}

// client creates a stream with three replicas and a durable consumer, and then publishes three times a second. It
// ignores errors, because the servers are being killed meanwhile.
func client() {
	c, err := nats.Connect("n1,n2,n3", nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1))
	if err != nil {
		log.Fatal(err)
	}
	js, _ := c.JetStream(nats.MaxWait(time.Second))
	var reader *nats.Subscription
	for range time.Tick(300 * time.Millisecond) {
		if reader == nil {
			_, _ = js.AddStream(&nats.StreamConfig{Name: "s", Replicas: 3})
			reader, _ = js.Subscribe("s", func(*nats.Msg) {}, nats.Durable("reader"))
		} else if ack, err := js.Publish("s", []byte("news")); err == nil {
			log.Println("stored", ack.Sequence)
		}
	}
}
