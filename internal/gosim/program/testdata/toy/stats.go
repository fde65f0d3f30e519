package main

import (
	"fmt"
	"os"
	"time"
)

// stats examines files, and prints the exact time and the address of a new object afterwards.
func stats(files []string) {
	for _, name := range files {
		try(os.Stat(name))
	}
	fmt.Printf("examined at %d, %p\n", time.Now().UnixNano(), new([1536]byte))
}
