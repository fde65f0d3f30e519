// Immudb appends records to the log on which immudb is built, and syncs each. After a crash, it must have all of them.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/codenotary/immudb/embedded/appendable/multiapp"
)

func main() {
	records, err := multiapp.Open("log", multiapp.DefaultOptions())
	if err != nil {
		log.Fatal(err)
	}
	list(records)
	for n := 0; ; n++ {
		record := fmt.Sprint(os.Args[1], "-", n)
		fmt.Println("call add log", record)
		if _, _, err = records.Append([]byte(record + "\n")); err == nil {
			err = records.Sync()
		}
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println("return")
		if n == 0 { // A run without a crash needs a read, too.
			list(records)
		}
		time.Sleep(500 * time.Millisecond)
	}
}

func list(records *multiapp.MultiFileAppendable) {
	fmt.Println("call members log")
	size, err := records.Size()
	if err != nil {
		log.Fatal(err)
	}
	text := make([]byte, size)
	if _, err := records.ReadAt(text, 0); err != nil && size > 0 {
		log.Fatal(err)
	}
	fmt.Println("return", strings.Fields(string(text)))
}
