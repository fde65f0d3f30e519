// Diskv writes a value and syncs it. After a loss of power it must be there. docs/found.md explains what happens.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/peterbourgon/diskv/v3"
)

func main() {
	db := diskv.New(diskv.Options{BasePath: "db", TempDir: "tmp"})
	if os.Args[1] == "1" { // its first start
		if err := db.WriteStream("key", strings.NewReader("value"), true); err != nil {
			log.Fatal(err)
		}
		fmt.Println("written and synced")
		select {}
	}
	if _, err := db.Read("key"); err != nil {
		log.Fatal("it is gone: ", err)
	}
}
