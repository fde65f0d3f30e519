// Leveldb writes to a database, and waits for the disk each time.
package main

import (
	"log"
	"time"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

func main() {
	db, err := leveldb.OpenFile("db", nil)
	if err != nil {
		log.Fatal("cannot open the database: ", err)
	}
	for {
		if err := db.Put([]byte("key"), []byte(time.Now().String()), &opt.WriteOptions{Sync: true}); err != nil {
			log.Fatal(err)
		}
		time.Sleep(time.Millisecond)
	}
}
