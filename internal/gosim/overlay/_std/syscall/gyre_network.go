//go:build linux

package syscall

import "unsafe"

// gyreRefusedNetwork is set when the current system call was refused because of gyreUsesRealNetwork.
var gyreRefusedNetwork bool

// gyreForbidsRawNetwork reports whether the program's own system calls must not use the real network.
//
//go:nosplit
//go:norace
func gyreForbidsRawNetwork() bool { return gyreOffline || gyreWholeProgram() && !gyreStandalone() }

// gyreReportRawNetwork tells the driver that such a call has been refused.
func gyreReportRawNetwork() {
	if gyreOffline {
		gyreRefuseOffline(gyreRawNetwork)
	} else {
		gyreRefuse(gyreRawNetwork)
	}
}

// gyreUsesRealNetwork reports whether a socket system call would use the real IP network. Binding to port 0 is
// allowed, because package net probes for IPv6 support that way; it makes none of the other calls.
//
// trap is the number of the call, and fd, a2 and a5 are its first, second and fifth argument.
//
//go:nosplit
//go:norace
func gyreUsesRealNetwork(trap, fd, a2, a5 uintptr) bool {
	const domain = 39 // SO_DOMAIN
	// Calls on this descriptor are emulated and never reach the network.
	if fd == gyreDummyFD && fd != 0 {
		return false
	}
	address := a2 // the pointer to the sockaddr, as bind and connect have it
	switch trap {
	case SYS_LISTEN:
		family, size := int32(0), uint32(4)
		familyPtr, sizePtr := uintptr(unsafe.Pointer(&family)), uintptr(unsafe.Pointer(&size))
		RawSyscall6(SYS_GETSOCKOPT, fd, SOL_SOCKET, domain, familyPtr, sizePtr, 0)
		return family == AF_INET || family == AF_INET6
	case SYS_SENDTO:
		address = a5
	case SYS_SENDMSG, gyreSendmmsg:
		address = *(*uintptr)(unsafe.Pointer(a2)) // it is the first field of the msghdr
	}
	if address == 0 {
		return false
	}
	sockaddr := (*RawSockaddrInet4)(unsafe.Pointer(address)) // RawSockaddrInet6 begins with the same fields
	return (sockaddr.Family == AF_INET || sockaddr.Family == AF_INET6) && (trap != SYS_BIND || sockaddr.Port != 0)
}
