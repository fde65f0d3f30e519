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

// gyreSetDummyFD hides its write from the race detector, because every system call reads the variable without a lock.
//
//go:norace
func gyreSetDummyFD(fd uintptr) { gyreDummyFD = fd }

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
		gyreSetDummyFD(uintptr(ends[0]))
	}
	mailbox := &gyreMailbox
	mailbox.done = false                         // the runtime sets it when f receives or sends a datagram
	mailbox.ready = !write && len(s.packets) > 0 // there is a datagram for f to receive
	if mailbox.ready {
		oldest := s.packets[0]
		mailbox.address, mailbox.port = gyreMailboxAddress(oldest.from.Addr()), oldest.from.Port()
		mailbox.size = copy(mailbox.data[:], oldest.data)
	}
	done = f(gyreDummyFD)
	switch {
	case !mailbox.done:
		// f neither received nor sent a datagram.
	case mailbox.ready:
		s.queuedBytes -= gyreTrueSize(s.packets[0].data)
		s.packets = s.packets[1:]
		s.observe(gyreSawPacketRead, len(s.packets), 0)
		if _, ok := s.local.(*UnixAddr); ok {
			s.change.Broadcast() // senders may wait for room in the queue
		}
	case write:
		to := netip.AddrPort{}
		if mailbox.named { // f has given a destination; otherwise the datagram goes to the connected peer
			to = netip.AddrPortFrom(netip.AddrFrom4(mailbox.address), mailbox.port)
		}
		_, _, err = s.sendMsg(mailbox.data[:mailbox.size], mailbox.control[:], to)
	}
	return done, err
}

// gyreMailboxAddress returns the address that a raw system call reports for a sender. The mailbox holds only IPv4
// addresses, so ::1 appears as 127.0.0.1, and any other sender, such as a Unix socket, as 0.0.0.0.
func gyreMailboxAddress(sender netip.Addr) [4]byte {
	sender = sender.Unmap()
	switch {
	case sender.Is4():
		return sender.As4()
	case sender.IsLoopback():
		return [4]byte{127, 0, 0, 1}
	}
	return [4]byte{}
}
