package net

import (
	"syscall"
	"unsafe"
)

// Windows has no SO_REUSEPORT. With its SO_REUSEADDR, sockets share a port in the same way.
const gyreReusePort = syscall.SO_REUSEADDR

func gyreSocketFileInode(string) (uint64, error) { return 0, gyreRefuse("Unix sockets on Windows") }

// lingersZero reports whether SetLinger(0) was called, which makes close reset the connection.
func lingersZero(fd *netFD) bool {
	var linger struct{ on, seconds uint16 }
	size := int32(unsafe.Sizeof(linger))
	err := syscall.Getsockopt(fd.pfd.Sysfd, syscall.SOL_SOCKET, syscall.SO_LINGER, (*byte)(unsafe.Pointer(&linger)), &size)
	return err == nil && linger.on != 0 && linger.seconds == 0
}
