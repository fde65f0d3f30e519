package main

import (
	"fmt"
	"io"
	"os"
	"unsafe"
)

var heapValues = []any{os.Stdin, os.ErrClosed, os.Interrupt, 1, "", io.Discard}

// heap prints a sum of the addresses that it gets, on which the order of a map with pointers as keys depends. Between
// its allocations the runtime makes some of its own, for the caches of type assertions.
func heap([]string) {
	var kept []*[5]int
	var sum uintptr
	for i := range 20000 {
		close(make(chan int)) // which a run that follows causes records, with its stack
		_, isWriter := heapValues[i%len(heapValues)].(io.Writer)
		if isWriter {
			kept = append(kept, new([5]int))
			sum += uintptr(unsafe.Pointer(kept[len(kept)-1]))
		}
	}
	fmt.Println(sum)
}
