package net

import (
	"internal/byteorder"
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

// sendMsg sends b as one datagram, or as several if the control message has a UDP_SEGMENT size (segmentation
// offload). Other control messages are ignored.
func (s *gyreSocket) sendMsg(b, control []byte, to netip.AddrPort) (n, controls int, err error) {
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
		// Control messages are aligned to 8 bytes.
		c = c[min(len(c), (length+7)&^7):]
	}
	// The loop runs at least once, because an empty datagram is sent too.
	for first := true; first || n < len(b); first = false {
		sent, err := s.sendTo(b[n:min(len(b), n+size)], to)
		n += sent
		if err != nil {
			return n, 0, err
		}
	}
	return n, len(control), nil
}
