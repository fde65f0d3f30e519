// Cloudevents sends events over HTTP, and has the SDK retry each for ten minutes. They must outlast a short outage.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	cloudevents "github.com/cloudevents/sdk-go/v2"
)

func main() {
	c, err := cloudevents.NewClientHTTP()
	if err != nil {
		log.Fatal(err)
	}
	if os.Args[1] == "receive" {
		log.Fatal(c.StartReceiver(context.Background(), func(e cloudevents.Event) { fmt.Println("received", e.ID()) }))
	}
	ctx := cloudevents.ContextWithTarget(context.Background(), "http://receiver:8080/")
	ctx = cloudevents.ContextWithRetriesConstantBackoff(ctx, 5*time.Second, 120)
	for range time.Tick(time.Second) {
		e := cloudevents.NewEvent()
		e.SetSource("sender")
		e.SetType("order")
		e.SetData(cloudevents.ApplicationJSON, map[string]int{"amount": 3})
		if result := c.Send(ctx, e); !cloudevents.IsACK(result) {
			fmt.Printf("gave up: %.200v\n", result)
		}
	}
}
