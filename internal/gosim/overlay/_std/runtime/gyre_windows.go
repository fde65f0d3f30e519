package runtime

import "unsafe"

// On Windows the driver passes handles where other systems have descriptors. Handles fit into 32 bits.

//go:cgo_import_dynamic runtime._gyreMapViewOfFile MapViewOfFile%5 "kernel32.dll"
//go:cgo_import_dynamic runtime._gyreReadFile ReadFile%5 "kernel32.dll"

var _gyreMapViewOfFile, _gyreReadFile stdFunction

// gyreMapShared maps an inherited file mapping object and closes its handle. It returns nil if that fails.
func gyreMapShared(handle int32, size uintptr) (mem unsafe.Pointer) {
	const fileMapWrite = 2
	systemstack(func() {
		mem = unsafe.Pointer(stdcall(_gyreMapViewOfFile, uintptr(handle), fileMapWrite, 0, 0, size))
		stdcall(_CloseHandle, uintptr(handle))
	})
	return mem
}

// gyreAwaitByte blocks the process until it has read a byte from a pipe. It returns false at the end of the input.
func gyreAwaitByte(handle int32) bool {
	var b byte
	var n uint32
	systemstack(func() {
		stdcall(_gyreReadFile, uintptr(handle), uintptr(unsafe.Pointer(&b)), 1, uintptr(unsafe.Pointer(&n)), 0)
	})
	return n == 1
}

// gyreDeliverSignal is never called, because a process cannot send itself a signal on Windows.
func gyreDeliverSignal(uint32) {}
