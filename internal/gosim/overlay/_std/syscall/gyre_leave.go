package syscall

import "unsafe"

// gyreLeft says that a system call was refused because of gyreLeaves.
var gyreLeft bool

// gyreLeaves reports whether a system call would use the real network. Package net makes none of these, but for the
// question whether an address can be bound at all.
//
//go:nosplit
//go:norace
func gyreLeaves(trap, fd, a2, a5 uintptr) bool {
	const domain = 39 // SO_DOMAIN
	if fd == gyreNowhere && fd != 0 {
		return false
	}
	address := a2
	switch trap {
	case SYS_LISTEN:
		family, size := int32(0), uint32(4)
		to, length := uintptr(unsafe.Pointer(&family)), uintptr(unsafe.Pointer(&size))
		RawSyscall6(SYS_GETSOCKOPT, fd, SOL_SOCKET, domain, to, length, 0)
		return family == AF_INET || family == AF_INET6
	case SYS_SENDTO:
		address = a5
	case SYS_SENDMSG, gyreSendmmsg:
		address = *(*uintptr)(unsafe.Pointer(a2)) // the first field is the name
	}
	if address == 0 {
		return false
	}
	at := (*RawSockaddrInet4)(unsafe.Pointer(address)) // RawSockaddrInet6 begins with the same fields
	return (at.Family == AF_INET || at.Family == AF_INET6) && (trap != SYS_BIND || at.Port != 0)
}
