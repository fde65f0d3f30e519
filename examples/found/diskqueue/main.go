// Diskqueue passes messages through a queue on disk. A crash may lose or repeat those of the last moments, but each
// message must be intact, and those of the running process must all arrive, in order.
package main

import (
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"github.com/nsqio/go-diskqueue"
)

func main() {
	// These are the defaults of nsqd.
	const fileSize, maxMessage, syncEvery, syncTimeout = 100 << 20, 1 << 20, 2500, 2 * time.Second
	logf := func(_ diskqueue.LogLevel, format string, args ...any) { log.Printf(format, args...) }
	q := diskqueue.New("jobs", ".", fileSize, 1, maxMessage, syncEvery, syncTimeout, logf)
	start := os.Args[1]
	go func() {
		for n := 0; ; n++ {
			size := 1 + rand.N(300)
			if err := q.Put(fmt.Appendf(nil, "%s %d %d %s", start, n, size, strings.Repeat("x", size))); err != nil {
				log.Fatal(err)
			}
			time.Sleep(rand.N(200 * time.Millisecond))
		}
	}()
	next := 0
	for message := range q.ReadChan() {
		var from, text string
		var n, size int
		_, err := fmt.Sscan(string(message), &from, &n, &size, &text)
		switch {
		case err != nil || text != strings.Repeat("x", size):
			fmt.Printf("damaged message %.40q\n", message)
		case from == start && n != next:
			fmt.Println("lost message", next)
		}
		if from == start {
			next = n + 1
		}
		time.Sleep(rand.N(190 * time.Millisecond))
	}
}
