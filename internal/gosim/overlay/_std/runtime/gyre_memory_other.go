//go:build !linux && !race

package runtime

import "unsafe"

// The compiler has -msan only for Linux. Elsewhere its flag -race inserts the calls before plain memory accesses. No
// race detector is linked, so these functions take its place.

func raceread(p uintptr)          { msanread(unsafe.Pointer(p), 1) }
func racewrite(p uintptr)         { msanwrite(unsafe.Pointer(p), 1) }
func racereadrange(p, n uintptr)  { msanread(unsafe.Pointer(p), n) }
func racewriterange(p, n uintptr) { msanwrite(unsafe.Pointer(p), n) }

//go:nosplit
func racefuncenter(uintptr) {}

//go:nosplit
func racefuncexit() {}
