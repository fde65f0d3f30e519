// Store is its own client. It keeps a value in memory, and refuses to start beside the lock file of an earlier process.
package main

import (
	"fmt"
	"os"
	"time"
)

func main() {
	value := ""
	if _, err := os.Stat("lock"); err != nil {
		if err := os.WriteFile("lock", nil, 0o644); err != nil {
			panic(err)
		}
		fmt.Println("call put x 1")
		value = "1"
		fmt.Println("return")
	} else if len(os.Args) > 1 && os.Args[1] == "exclusive" {
		panic("another process has the lock")
	}
	for {
		time.Sleep(time.Second)
		fmt.Println("call get x")
		fmt.Println("return", value)
	}
}
