package slog

import "unsafe"

//go:linkname gyreTouch runtime.gyreTouch
//go:noescape
func gyreTouch(object unsafe.Pointer, how uint32, n int)

func gyreReads[T any](object *T)  { gyreTouch(unsafe.Pointer(object), 0, 0) }
func gyreWrites[T any](object *T) { gyreTouch(unsafe.Pointer(object), 1, 0) }
