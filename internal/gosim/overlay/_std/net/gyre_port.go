package net

import (
	"os"
	"slices"
	"syscall"
	_ "unsafe" // for go:linkname
)

//go:linkname gyrePortOffset runtime.gyrePortOffset
func gyrePortOffset() int

//go:linkname gyreLegacyHost runtime.gyreLegacyHost
func gyreLegacyHost() bool

// gyrePorts maps local addresses to the sockets bound there. Several sockets share an address if all of them allow
// it.
type gyrePorts map[string][]*gyreSocket

func gyreAddrKey(ip IP, port int) string { return (&TCPAddr{IP: ip, Port: port}).String() }

// Linux's default range of ephemeral ports.
const gyrePortFirst, gyrePortLast = 32768, 60999

// gyrePortUsers counts the sockets that use each port, by protocol. It is an array because creating a map would
// consume a random number.
var gyrePortUsers [2][1 << 16]uint16

// protocol returns s's index into gyrePortUsers: 1 for datagrams and 0 for streams.
func (s *gyreSocket) protocol() int {
	if s.datagrams {
		return 1
	}
	return 0
}

// reservePort marks port as used by s and returns it. For port 0 it takes the next free ephemeral port, and returns 0
// if there is none. gyrePortUsers counts the sockets that use each port.
func (s *gyreSocket) reservePort(port int) int {
	// Try each ephemeral port at most once, beginning after gyreNet.port, the one that was assigned last.
	for range gyrePortLast - gyrePortFirst + 1 {
		if port != 0 { // the caller has named a port, or the previous iteration has found one
			break
		}
		gyreNet.port++
		if gyreNet.port > gyrePortLast {
			gyreNet.port = gyrePortFirst
		}
		if gyrePortUsers[s.protocol()][gyreNet.port] == 0 {
			port = gyreNet.port
		}
	}
	s.port = port
	if port != 0 {
		gyrePortUsers[s.protocol()][port]++
	}
	return port
}

// releasePort undoes reservePort.
func (s *gyreSocket) releasePort() {
	if s.port != 0 {
		gyrePortUsers[s.protocol()][s.port]--
		s.port = 0
	}
}

// gyrePortStart returns the port before this process's first ephemeral one. It differs after a restart, so that a
// server does not mistake new connections for old ones.
func gyrePortStart() int {
	start := gyrePortOffset() + 1000*int(gyreProcIndex()%30) // so that programs of one host choose others
	return gyrePortFirst - 1 + start%(gyrePortLast-gyrePortFirst+1)
}

// find returns the socket that receives traffic for a local address, or nil. An exact match is preferred to a
// wildcard. If several sockets share the address, the peer's source port selects one.
func (p gyrePorts) find(ip IP, port, source int) *gyreSocket {
	isIPv4 := ip.To4() != nil
	for _, boundIP := range []IP{ip, IPv4zero, IPv6unspecified} {
		sockets := p[gyreAddrKey(boundIP, port)]
		// IPv6 traffic cannot reach an IPv4 socket, but IPv4 traffic reaches an IPv6 socket unless that is IPv6-only.
		if len(sockets) == 0 || !isIPv4 && boundIP.To4() != nil {
			continue
		}
		if s := sockets[source%len(sockets)]; !isIPv4 || !s.only6 {
			return s
		}
	}
	return nil
}

// bind implements bind(2) for the simulated TCP or UDP socket s, and adds s to p, the table of bound sockets. Port 0
// stands for any free ephemeral port. As on Linux, it fails with EADDRNOTAVAIL if ip is not an address of this host,
// and with EADDRINUSE if another socket has an overlapping address, unless both allow the port to be shared.
//
// fd is a real descriptor that is never bound. It only stores the socket options that the program has set.
func (p gyrePorts) bind(s *gyreSocket, fd *netFD, ip IP, port int) error {
	isIPv6Network := fd.net[len(fd.net)-1] == '6' // "tcp6" and "udp6" accept no IPv4 traffic
	s.only6 = ip.To4() == nil && isIPv6Network

	// SO_REUSEPORT allows sharing a port. For UDP, SO_REUSEADDR does so too.
	reuseOption, _ := syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, gyreReusePort)
	if s.datagrams && reuseOption == 0 {
		reuseOption, _ = syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR)
	}
	s.reusePort = reuseOption != 0

	// Check that the address is available.
	if !gyreIsLocalIP(ip) {
		return os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	for _, sockets := range p {
		for _, other := range sockets {
			otherIP, otherPort := other.address()
			samePort := port != 0 && otherPort == port
			mayShare := s.reusePort && other.reusePort
			if samePort && !mayShare && s.overlaps(ip, other, otherIP) {
				return os.NewSyscallError("bind", syscall.EADDRINUSE)
			}
		}
	}

	port = s.reservePort(port)
	if port == 0 { // no ephemeral port is free
		return os.NewSyscallError("bind", syscall.EADDRINUSE)
	}
	s.local = &TCPAddr{IP: ip, Port: port}
	if s.datagrams {
		s.local = &UDPAddr{IP: ip, Port: port}
	}
	p.add(s)
	return nil
}

// gyreIsLocalIP reports whether this host can bind to ip.
func gyreIsLocalIP(ip IP) bool {
	return ip.IsUnspecified() || ip.IsLoopback() || ip.Equal(gyreHostIP(gyreNet.self))
}

// overlaps reports whether s, bound to ip, and other, bound to otherIP, could both match the same packet if their
// ports were equal.
func (s *gyreSocket) overlaps(ip IP, other *gyreSocket, otherIP IP) bool {
	isIPv4, otherIsIPv4 := ip.To4() != nil, otherIP.To4() != nil
	switch {
	case isIPv4 && other.only6, otherIsIPv4 && s.only6:
		return false
	case !ip.IsUnspecified() && !otherIP.IsUnspecified():
		return ip.Equal(otherIP)
	}
	// At least one address is a wildcard. That covers its own family, and the wildcard of IPv6 covers IPv4 too.
	return isIPv4 == otherIsIPv4 || !isIPv4 && ip.IsUnspecified() || !otherIsIPv4 && otherIP.IsUnspecified()
}

// has reports whether a socket has a port, at any address.
func (p gyrePorts) has(port int) bool {
	for _, all := range p {
		if _, taken := all[0].address(); taken == port {
			return true
		}
	}
	return false
}

// address returns the IP address and port that s is bound to, or nil and 0 for a Unix socket.
func (s *gyreSocket) address() (IP, int) {
	switch a := s.local.(type) {
	case *TCPAddr:
		return a.IP, a.Port
	case *UDPAddr:
		return a.IP, a.Port
	}
	return nil, 0
}

func (p gyrePorts) add(s *gyreSocket) { p[s.local.String()] = append(p[s.local.String()], s) }

func (p gyrePorts) remove(s *gyreSocket) {
	key := s.local.String()
	p[key] = slices.DeleteFunc(p[key], func(o *gyreSocket) bool { return o == s })
	if len(p[key]) == 0 {
		delete(p, key)
	}
}

// gyreUnixByID returns this process's Unix socket with the given fileID, or nil.
func gyreUnixByID(number uint16) *gyreSocket {
	for _, s := range gyreNet.files {
		if s.fileID == number {
			return s
		}
	}
	return nil
}
