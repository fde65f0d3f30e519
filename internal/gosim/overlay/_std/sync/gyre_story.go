package sync

import "unsafe"

//go:linkname gyreLocks runtime.gyreLocks
func gyreLocks(what string, lock uintptr)

func (m *Mutex) gyreAsks()  { gyreLocks("asks", uintptr(unsafe.Pointer(m))) }
func (m *Mutex) gyreFrees() { gyreLocks("frees", uintptr(unsafe.Pointer(m))) }

// A writer has the lock w, which has the same address.
func (rw *RWMutex) gyreAsks()  { gyreLocks("reads", uintptr(unsafe.Pointer(rw))) }
func (rw *RWMutex) gyreFrees() { gyreLocks("frees", uintptr(unsafe.Pointer(rw))) }

//go:linkname gyreQuiet runtime.gyreQuiet
func gyreQuiet() bool
