//go:build linux

package syscall

import _ "unsafe" // for go:linkname

// A simulated socket keeps its options in a real one that is never connected. This file provides that socket also if
// the kernel lacks IPv6 or Multipath TCP, with the same calls as the program sees them.

//go:linkname gyreOnFixedMachine runtime.gyreOnFixedMachine
func gyreOnFixedMachine() bool

// gyreIPv6Substitutes has a bit for each descriptor that was last opened as an IPv4 socket in place of an IPv6 one.
var gyreIPv6Substitutes [1 << 14]uint64

// gyreOpenSocket implements socket(2) on a kernel that has IPv6 and Multipath TCP. The latter always falls back to TCP.
//
//go:norace
func gyreOpenSocket(domain, typ, proto int) (int, error) {
	const multipathTCP = 262
	if proto == multipathTCP {
		proto = IPPROTO_TCP
	}
	fd, _, err := RawSyscall(SYS_SOCKET, uintptr(domain), uintptr(typ), uintptr(proto))
	isSubstitute := domain == AF_INET6 && err == EAFNOSUPPORT
	if isSubstitute {
		fd, _, err = RawSyscall(SYS_SOCKET, AF_INET, uintptr(typ), uintptr(proto))
	}
	if err != 0 {
		return int(fd), errnoErr(err)
	}
	word, bit := gyreSubstituteBit(fd)
	*word &^= bit
	if isSubstitute {
		*word |= bit
	}
	return int(fd), nil
}

//go:norace
func gyreSubstituteBit(fd uintptr) (word *uint64, bit uint64) {
	return &gyreIPv6Substitutes[fd/64%uintptr(len(gyreIPv6Substitutes))], 1 << (fd % 64)
}

// gyreIsIPv6Substitute reports whether fd is such a socket, which must accept the options of IPv6.
//
//go:norace
func gyreIsIPv6Substitute(fd uintptr) bool {
	word, bit := gyreSubstituteBit(fd)
	return *word&bit != 0 && gyreOnFixedMachine()
}
