package net

import (
	"internal/byteorder"
	"net/netip"
	"syscall"
	_ "unsafe" // for go:linkname
)

// gyreMail is a datagram that a program receives or sends by a system call of its own. Package runtime has the same
// type.
type gyreMail struct {
	ready, done, named bool
	address            [4]byte
	port               uint16
	size               int
	data               [1 << 16]byte
	control            [64]byte
}

//go:linkname gyreMailbox runtime.gyreMailbox
var gyreMailbox gyreMail

// gyreNowhere is a descriptor that leads nowhere. Calls that send or receive datagrams there use gyreMailbox.
//
//go:linkname gyreNowhere syscall.gyreNowhere
var gyreNowhere uintptr

// lendNowhere calls f once, with a descriptor for datagrams.
func (s *gyreSocket) lendNowhere(write bool, f func(fd uintptr) bool) (done bool, err error) {
	if gyreNowhere == 0 {
		ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_DGRAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			return false, err
		}
		gyreNowhere = uintptr(ends[0])
	}
	m := &gyreMailbox
	m.done, m.ready = false, !write && len(s.packets) > 0
	if m.ready {
		p := s.packets[0]
		m.address, m.port, m.size = p.from.Addr().Unmap().As4(), p.from.Port(), copy(m.data[:], p.data)
	}
	done = f(gyreNowhere)
	switch {
	case !m.done:
	case m.ready:
		s.held -= gyreSize(s.packets[0].data)
		s.packets = s.packets[1:]
	case write:
		to := netip.AddrPort{}
		if m.named {
			to = netip.AddrPortFrom(netip.AddrFrom4(m.address), m.port)
		}
		_, _, err = s.message(m.data[:m.size], m.control[:], to)
	}
	return done, err
}

// message sends a datagram, or several, if the control message says how long each is.
func (s *gyreSocket) message(b, control []byte, to netip.AddrPort) (n, controls int, err error) {
	size := max(1, len(b))
	const header, udp, segment = 16, 17, 103 // struct cmsghdr, SOL_UDP, UDP_SEGMENT
	for c := control; len(c) >= header; {
		length := int(byteorder.LEUint64(c))
		if length < header || length > len(c) {
			break
		}
		if byteorder.LEUint32(c[8:]) == udp && byteorder.LEUint32(c[12:]) == segment {
			size = int(byteorder.LEUint16(c[header:]))
		}
		c = c[min(len(c), (length+7)&^7):]
	}
	for first := true; first || n < len(b); first = false {
		sent, err := s.post(b[n:min(len(b), n+size)], to)
		n += sent
		if err != nil {
			return n, 0, err
		}
	}
	return n, len(control), nil
}
