package net

import (
	"net/netip"
	"os"
	"syscall"
)

// gyrePacket is a datagram that has arrived.
type gyrePacket struct {
	from netip.AddrPort
	name string // of the file that the sender is bound to, if it is one
	data []byte
}

// bind makes s a socket for datagrams. remote is nil unless it is connected.
func (s *gyreSocket) bind(fd *netFD, local, remote sockaddr) error {
	if fd.family == syscall.AF_UNIX {
		return s.bindUnix(fd, local, remote)
	}
	a, ok := local.(*UDPAddr)
	if local != nil && !ok || a != nil && a.IP.IsMulticast() {
		return gyreRefuse(fd.net + " (" + local.String() + ")")
	}
	at := &UDPAddr{IP: gyreAny(nil, fd.family)}
	if a != nil {
		at.Port, at.IP = a.Port, gyreAny(a.IP, fd.family)
	}
	s.datagrams, s.six = true, fd.family == syscall.AF_INET6
	if r, ok := remote.(*UDPAddr); ok && r != nil {
		if len(r.IP) == 0 || r.IP.IsUnspecified() {
			r = &UDPAddr{IP: IPv4(127, 0, 0, 1), Port: r.Port}
		}
		s.remote = r
		if at.IP.IsUnspecified() {
			at.IP = gyreSource(r.IP)
		}
	}
	err := gyreNet.packets.bind(s, fd, at.IP, at.Port)
	if err == nil {
		s.announce(gyreListens)
	}
	return err
}

// receive returns the next datagram.
func (s *gyreSocket) receive(b []byte) (int, netip.AddrPort, error) {
	defer gyreEnter().Unlock()
	n, from, err := s.next(b)
	if s.six && err == nil {
		from = netip.AddrPortFrom(netip.AddrFrom16(from.Addr().As16()), from.Port())
	}
	return n, from, wrapSyscallError("recvfrom", err)
}

func (s *gyreSocket) next(b []byte) (int, netip.AddrPort, error) {
	p, err := s.packet()
	return copy(b, p.data), p.from, err
}

// packet waits for a datagram and takes it.
func (s *gyreSocket) packet() (p gyrePacket, err error) {
	for {
		switch {
		case s.closed:
			return p, errClosed
		case s.err != nil:
			return p, s.failure()
		case s.late(0):
			return p, os.ErrDeadlineExceeded
		case len(s.packets) > 0:
			p = s.packets[0]
			s.packets = s.packets[1:]
			s.held -= gyreSize(p.data)
			return p, nil
		}
		s.change.Wait()
	}
}

func (s *gyreSocket) receiveFrom(b []byte, addr *UDPAddr) (int, *UDPAddr, error) {
	n, from, err := s.receive(b)
	if err != nil {
		return 0, nil, err
	}
	*addr = *UDPAddrFromAddrPort(from)
	return n, addr, nil
}

// post sends a datagram. Without an address it goes to where the socket is connected.
func (s *gyreSocket) post(b []byte, to netip.AddrPort) (int, error) {
	if _, ok := s.local.(*UnixAddr); ok {
		return s.postUnix("write", b, nil)
	}
	defer gyreEnter().Unlock()
	call := "sendto"
	remote, connected := s.remote.(*UDPAddr)
	if !to.IsValid() {
		call = "write"
		if connected {
			to = remote.AddrPort()
		}
	}
	switch {
	case s.closed:
		return 0, errClosed
	case !to.IsValid() && !connected:
		return 0, os.NewSyscallError(call, syscall.EDESTADDRREQ)
	case s.err != nil:
		return 0, os.NewSyscallError(call, s.failure())
	case len(b) > gyreDatagramMax:
		return 0, os.NewSyscallError(call, syscall.EMSGSIZE)
	}
	source := s.local.(*UDPAddr).Port
	if !s.six && !to.Addr().Unmap().Is4() {
		return 0, &AddrError{Err: "non-IPv4 address", Addr: to.Addr().String()}
	}
	ip := IP(to.Addr().Unmap().AsSlice())
	if ip.IsUnspecified() {
		ip = IPv4(127, 0, 0, 1)
	}
	if self := gyreAddress(gyreNet.self); ip.IsLoopback() || ip.Equal(self) {
		near := s.local.(*UDPAddr).IP
		if near.IsUnspecified() {
			near = gyreSource(ip)
		}
		from, _ := netip.AddrFromSlice(near)
		switch other := gyreNet.packets.find(ip, int(to.Port()), source); {
		case other != nil && other.knows(near, source):
			other.arrived(netip.AddrPortFrom(from.Unmap(), uint16(source)), b)
		case other == nil && gyreNeighbour(gyreDatagrams|uint64(to.Port())):
			tag := gyreTag{host: gyreNet.self, port: to.Port(), source: uint16(source)}
			if ip.IsLoopback() {
				tag.number = gyreLoopback
			}
			gyreSend(gyreDatagram, 0, append(tag.bytes(), b...))
		default:
			s.unread(ip, int(to.Port()))
		}
		return len(b), nil
	}
	for i := range gyreNet.hosts {
		if n := uint32(i + 1); ip.Equal(gyreAddress(n)) {
			tag := gyreTag{host: n, port: to.Port(), source: uint16(source)}
			gyreSend(gyreDatagram, 0, append(tag.bytes(), b...))
			return len(b), nil
		}
	}
	return 0, gyreRefuse("the address " + to.String())
}

// gyreLoopback is the number in the tag of a datagram that was sent to this address.
const gyreLoopback = 1

// gyreDatagramMax is what fits into a packet.
const gyreDatagramMax = 1<<16 - 1 - 20 - 8

// gyreArrived takes a datagram from another host, or the news that nobody reads there what this host has sent.
func gyreArrived(body []byte) {
	tag := gyreReadTag(body)
	if tag.source == 0 {
		if s := gyreNumbered(tag.port); s != nil {
			s.put(gyrePacket{data: append([]byte(nil), body[gyreTagSize:]...)})
		}
		return
	}
	near, far := gyreAddress(gyreNet.self), gyreAddress(tag.host)
	if tag.number == gyreLoopback {
		near, far = IPv4(127, 0, 0, 1), IPv4(127, 0, 0, 1)
	}
	s := gyreNet.packets.find(near, int(tag.port), int(tag.source))
	switch {
	case s != nil && tag.localhost:
		s.unread(far, int(tag.source))
	case s != nil && s.knows(far, int(tag.source)):
		from, _ := netip.AddrFromSlice(far.To4())
		s.arrived(netip.AddrPortFrom(from, tag.source), body[gyreTagSize:])
	case !tag.localhost:
		back := gyreTag{host: tag.host, port: tag.source, source: tag.port, localhost: true}
		gyreSend(gyreDatagram, 0, back.bytes())
	}
}

// unread takes the news that nobody reads datagrams at an address. Only a socket that is connected to it reports that.
func (s *gyreSocket) unread(ip IP, port int) {
	if s.remote != nil && s.knows(ip, port) {
		s.err = syscall.ECONNREFUSED
		s.change.Broadcast()
	}
}

// knows reports whether datagrams from an address are for s. If it is connected, others are not.
func (s *gyreSocket) knows(ip IP, port int) bool {
	r, ok := s.remote.(*UDPAddr)
	return !ok || r.Port == port && r.IP.Equal(ip)
}

func (s *gyreSocket) put(p gyrePacket) {
	s.held += gyreSize(p.data)
	s.packets = append(s.packets, p)
	s.change.Broadcast()
}

func (s *gyreSocket) arrived(from netip.AddrPort, data []byte) {
	const room = 212992 // net.core.rmem_default; what does not fit is lost
	const former = 1000 // datagrams
	if s.held+gyreSize(data) <= room || gyreStored() && len(s.packets) < former {
		s.put(gyrePacket{from: from, data: append([]byte(nil), data...)})
	}
}

// gyreSize returns how much of that room a datagram takes: Linux keeps each in a piece of memory of a certain size,
// with its headers and what it needs to know of it.
func gyreSize(data []byte) int {
	const headers, smallest, more = 364, 576, 256
	size := smallest
	if n := len(data) + headers; n > smallest {
		for size = 1024; size < n; size *= 2 {
		}
	}
	return size + more
}
