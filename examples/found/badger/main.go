// Badger writes a value every second. docs/found.md explains what happens after a loss of power.
package main

import (
	"fmt"
	"log"
	"time"

	"github.com/dgraph-io/badger/v4"
)

func main() {
	db, err := badger.Open(badger.DefaultOptions("db").WithLoggingLevel(badger.ERROR))
	if err != nil {
		log.Fatal("cannot open the database: ", err)
	}
	for {
		write := func(t *badger.Txn) error { return t.Set([]byte(fmt.Sprint(time.Now())), nil) }
		if err := db.Update(write); err != nil {
			log.Fatal(err)
		}
		time.Sleep(time.Second)
	}
}
