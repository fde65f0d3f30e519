//go:build linux

package net

import (
	"net/netip"
	"syscall"
	_ "unsafe" // for go:linkname
)

// gyreRawDatagram is a datagram that the program sends or receives with a raw system call. Its layout must match
// the type in package runtime.
type gyreRawDatagram struct {
	ready, done, named bool
	address            [4]byte
	port               uint16
	size               int
	data               [1 << 16]byte
	control            [64]byte
}

//go:linkname gyreMailbox runtime.gyreMailbox
var gyreMailbox gyreRawDatagram

// gyreDummyFD is the descriptor on which raw system calls for datagrams are emulated through gyreMailbox.
//
//go:linkname gyreDummyFD syscall.gyreDummyFD
var gyreDummyFD uintptr

// rawDatagramIO calls f, the callback of a RawConn's Read or Write, once with the dummy descriptor. For a read it
// offers the oldest queued datagram in gyreMailbox and dequeues it if f received it. For a write it sends what f
// left there.
//
// The runtime intercepts system calls on the dummy descriptor and serves them from gyreMailbox, a buffer for one
// datagram.
func (s *gyreSocket) rawDatagramIO(write bool, f func(fd uintptr) bool) (done bool, err error) {
	if gyreDummyFD == 0 {
		ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_DGRAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			return false, err
		}
		gyreDummyFD = uintptr(ends[0])
	}
	m := &gyreMailbox
	m.done, m.ready = false, !write && len(s.packets) > 0
	if m.ready {
		p := s.packets[0]
		m.address, m.port, m.size = p.from.Addr().Unmap().As4(), p.from.Port(), copy(m.data[:], p.data)
	}
	done = f(gyreDummyFD)
	switch {
	case !m.done:
		// f neither received nor sent a datagram.
	case m.ready:
		s.queuedBytes -= gyreTrueSize(s.packets[0].data)
		s.packets = s.packets[1:]
	case write:
		to := netip.AddrPort{}
		if m.named {
			to = netip.AddrPortFrom(netip.AddrFrom4(m.address), m.port)
		}
		_, _, err = s.sendMsg(m.data[:m.size], m.control[:], to)
	}
	return done, err
}
