package sync

import "unsafe"

//go:linkname gyreTraceLock runtime.gyreTraceLock
func gyreTraceLock(what string, lock uintptr)

func (m *Mutex) gyreTraceAcquire() { gyreTraceLock("asks", uintptr(unsafe.Pointer(m))) }
func (m *Mutex) gyreTraceRelease() { gyreTraceLock("frees", uintptr(unsafe.Pointer(m))) }

// These trace readers. A writer is traced through the embedded Mutex w, which has the same address.
func (rw *RWMutex) gyreTraceAcquire() { gyreTraceLock("reads", uintptr(unsafe.Pointer(rw))) }
func (rw *RWMutex) gyreTraceRelease() { gyreTraceLock("frees", uintptr(unsafe.Pointer(rw))) }

//go:linkname gyrePinsLazyInit runtime.gyrePinsLazyInit
func gyrePinsLazyInit() bool
