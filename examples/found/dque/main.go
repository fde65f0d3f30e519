// Dque puts a number into a queue ten times a second. docs/found.md explains what happens after a loss of power.
package main

import (
	"log"
	"time"

	"github.com/joncrlsn/dque"
)

func main() {
	q, err := dque.NewOrOpen("queue", ".", 100, func() any { return new(int) })
	if err != nil {
		log.Fatal("cannot open the queue: ", err)
	}
	for n := 0; ; n++ {
		if err := q.Enqueue(&n); err != nil {
			log.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
