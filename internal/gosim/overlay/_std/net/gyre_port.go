package net

import (
	"os"
	"slices"
	"syscall"
	_ "unsafe" // for go:linkname
)

//go:linkname gyrePortsSkipped runtime.gyrePortsSkipped
func gyrePortsSkipped() int

//go:linkname gyreStored runtime.gyreStored
func gyreStored() bool

// gyrePorts has the sockets that are bound, by address. Several share one if all of them allow it.
type gyrePorts map[string][]*gyreSocket

func gyreKey(ip IP, port int) string { return (&TCPAddr{IP: ip, Port: port}).String() }

// The ports that the system chooses for a program, as Linux does.
const gyrePortFirst, gyrePortLast = 32768, 60999

// gyreTaken counts the sockets that have a port: those of datagrams, and the others. A map would draw a number from the
// seed.
var gyreTaken [2][1 << 16]uint16

// way returns which of the two lists of ports the socket uses.
func (s *gyreSocket) way() int {
	if s.datagrams {
		return 1
	}
	return 0
}

// take gives the socket a port, or a free one instead of 0. It returns 0 if there is none.
func (s *gyreSocket) take(port int) int {
	for range gyrePortLast - gyrePortFirst + 1 {
		if port != 0 {
			break
		}
		gyreNet.port++
		if gyreNet.port > gyrePortLast {
			gyreNet.port = gyrePortFirst
		}
		if gyreTaken[s.way()][gyreNet.port] == 0 {
			port = gyreNet.port
		}
	}
	s.port = port
	if port != 0 {
		gyreTaken[s.way()][port]++
	}
	return port
}

// leave gives the port back.
func (s *gyreSocket) leave() {
	if s.port != 0 {
		gyreTaken[s.way()][s.port]--
		s.port = 0
	}
}

// gyrePortStart returns the port before the first that the system chooses. After a restart it is another one, so that a
// server does not take the program for what it was before.
func gyrePortStart() int {
	start := gyrePortsSkipped() + 1000*int(gyreOrdinal()%30) // so that programs of one host choose others
	return gyrePortFirst - 1 + start%(gyrePortLast-gyrePortFirst+1)
}

// find returns the socket to which an address of this host belongs, or nil. If several share it, the port that the
// other end has decides.
func (p gyrePorts) find(ip IP, port, source int) *gyreSocket {
	four := ip.To4() != nil
	for _, at := range []IP{ip, IPv4zero, IPv6unspecified} {
		all := p[gyreKey(at, port)]
		if len(all) == 0 || !four && at.To4() != nil {
			continue
		}
		if s := all[source%len(all)]; !four || !s.only6 {
			return s
		}
	}
	return nil
}

// bind gives s an address and a port, unless another socket has it.
func (p gyrePorts) bind(s *gyreSocket, fd *netFD, ip IP, port int) error {
	s.only6 = ip.To4() == nil && fd.net[len(fd.net)-1] == '6'
	share, _ := syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, gyreReusePort)
	if s.datagrams && share == 0 {
		share, _ = syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR)
	}
	s.shares = share != 0
	if !gyreOurs(ip) {
		return os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	for _, all := range p {
		for _, other := range all {
			if at, taken := other.address(); port != 0 && taken == port && !(s.shares && other.shares) &&
				s.overlaps(ip, other, at) {
				return os.NewSyscallError("bind", syscall.EADDRINUSE)
			}
		}
	}
	port = s.take(port)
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

// gyreOurs reports whether an address is one of this host.
func gyreOurs(ip IP) bool {
	return ip.IsUnspecified() || ip.IsLoopback() || ip.Equal(gyreAddress(gyreNet.self))
}

const gyreReusePort = 15 // SO_REUSEPORT

// overlaps reports whether some packet could be for both sockets.
func (s *gyreSocket) overlaps(ip IP, other *gyreSocket, at IP) bool {
	four, otherFour := ip.To4() != nil, at.To4() != nil
	switch {
	case four && other.only6, otherFour && s.only6:
		return false
	case !ip.IsUnspecified() && !at.IsUnspecified():
		return ip.Equal(at)
	}
	// An address of IPv4 does not cover one of IPv6.
	return four == otherFour || !four && ip.IsUnspecified() || !otherFour && at.IsUnspecified()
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

// address returns where s is bound, if that is a port.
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

// gyreNumbered returns the socket in the file system that has a number, or nil.
func gyreNumbered(number uint16) *gyreSocket {
	for _, s := range gyreNet.files {
		if s.file == number {
			return s
		}
	}
	return nil
}
