// Prometheus's database gets samples that say which life of the process they are of. docs/found.md explains what
// happens after a loss of power.
package main

import (
	"context"
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"os"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/tsdb"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
)

func main() {
	db, err := tsdb.Open("db", nil, nil, tsdb.DefaultOptions(), nil)
	if err != nil {
		log.Fatal("cannot open the database: ", err)
	}
	check(db)
	life := os.Args[1]
	for range time.Tick(100 * time.Millisecond) {
		a := db.Appender(context.Background())
		for n := range 1500 {
			var value float64
			fmt.Sscan(life, &value)
			name := labels.FromStrings("life", life, "n", fmt.Sprint(n))
			if _, err := a.Append(0, name, time.Now().UnixMilli(), value+rand.Float64()); err != nil {
				log.Fatal(err)
			}
		}
		if err := a.Commit(); err != nil {
			log.Fatal(err)
		}
	}
}

// check exits if a series has a sample that belongs to another one. Each sample has the value of its label "life".
func check(db *tsdb.DB) {
	q, err := db.Querier(math.MinInt64, math.MaxInt64)
	if err != nil {
		log.Fatal(err)
	}
	defer q.Close()
	all := q.Select(context.Background(), true, nil, labels.MustNewMatcher(labels.MatchNotEqual, "life", ""))
	for all.Next() {
		for i := all.At().Iterator(nil); i.Next() == chunkenc.ValFloat; {
			if _, v := i.At(); fmt.Sprint(int(v)) != all.At().Labels().Get("life") {
				log.Fatalf("the series %s has a sample of another: %v", all.At().Labels(), v)
			}
		}
	}
}
