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

// reservePort marks port as used by s and returns it. For port 0 it takes the next free ephemeral port, and
// returns 0 if there is none.
func (s *gyreSocket) reservePort(port int) int {
	for range gyrePortLast - gyrePortFirst + 1 {
		if port != 0 {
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
	for _, at := range []IP{ip, IPv4zero, IPv6unspecified} {
		all := p[gyreAddrKey(at, port)]
		// IPv6 traffic cannot reach an IPv4 socket, but IPv4 traffic reaches an IPv6 socket unless that is IPv6-only.
		if len(all) == 0 || !isIPv4 && at.To4() != nil {
			continue
		}
		if s := all[source%len(all)]; !isIPv4 || !s.only6 {
			return s
		}
	}
	return nil
}

// bind binds s to a local address, with an ephemeral port if port is 0. It fails as Linux does if the address is
// not this host's or overlaps with another socket's, unless both allow reuse.
func (p gyrePorts) bind(s *gyreSocket, fd *netFD, ip IP, port int) error {
	// The networks "tcp6" and "udp6" accept no IPv4 traffic.
	s.only6 = ip.To4() == nil && fd.net[len(fd.net)-1] == '6'
	share, _ := syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, gyreReusePort)
	// For UDP, SO_REUSEADDR allows sharing a port too.
	if s.datagrams && share == 0 {
		share, _ = syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR)
	}
	s.reusePort = share != 0
	if !gyreIsLocalIP(ip) {
		return os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	for _, all := range p {
		for _, other := range all {
			if at, taken := other.address(); port != 0 && taken == port && !(s.reusePort && other.reusePort) &&
				s.overlaps(ip, other, at) {
				return os.NewSyscallError("bind", syscall.EADDRINUSE)
			}
		}
	}
	port = s.reservePort(port)
	if port == 0 {
		return os.NewSyscallError("bind", syscall.EADDRINUSE)
	}
	s.local = (&TCPAddr{IP: ip, Port: port})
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
	four, otherFour := ip.To4() != nil, otherIP.To4() != nil
	switch {
	case four && other.only6, otherFour && s.only6:
		return false
	case !ip.IsUnspecified() && !otherIP.IsUnspecified():
		return ip.Equal(otherIP)
	}
	// An address of IPv4 does not cover one of IPv6.
	return four == otherFour || !four && ip.IsUnspecified() || !otherFour && otherIP.IsUnspecified()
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
