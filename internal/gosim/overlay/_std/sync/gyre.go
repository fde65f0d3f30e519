package sync

import "unsafe"

// gyrePoint is a place where another goroutine may run first.
//
//go:linkname gyrePoint runtime.gyrePoint
func gyrePoint()

//go:linkname gyreFine runtime.gyreFine
func gyreFine()

//go:linkname gyreLooked runtime.gyreLooked
func gyreLooked()

// gyreTouch says that something is touched which other goroutines may use, too. The ways are those of package runtime.
//
//go:linkname gyreTouch runtime.gyreTouch
func gyreTouch(object unsafe.Pointer, how uint32, n int)

func gyreReads[T any](object *T)  { gyreTouch(unsafe.Pointer(object), 0, 0) }
func gyreWrites[T any](object *T) { gyreTouch(unsafe.Pointer(object), 1, 0) }

func gyreTakes(m *Mutex) { gyreTouch(unsafe.Pointer(m), 2, 0) }
func gyreGives(m *Mutex) { gyreTouch(unsafe.Pointer(m), 3, 0) }

func gyreAdds(wg *WaitGroup, delta int) {
	if delta > 0 {
		gyreTouch(unsafe.Pointer(wg), 4, delta)
	} else {
		gyreTouch(unsafe.Pointer(wg), 5, 0)
	}
}

func gyreWaits(wg *WaitGroup) { gyreTouch(unsafe.Pointer(wg), 6, 0) }
