package net

import (
	"context"
	"internal/byteorder"
	"internal/poll"
	"os"
	"slices"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname
)

// The network of a played program.
//
// A simulated socket is an ordinary netFD whose descriptor is never bound or connected: it only takes options. The rest
// is a gyreSocket. Hosts have the addresses 10.0.0.1, 10.0.0.2 and so on, and names. Everything else is refused.
//
// There are no locks: the scheduler interrupts nobody between gyreEnter and the end, see gyreInserted.

//go:linkname gyreHosted runtime.gyreHosted
func gyreHosted() bool

//go:linkname gyreSimulated runtime.gyreSimulated
func gyreSimulated() bool

//go:linkname gyreNano runtime.gyreNano
func gyreNano() int64

//go:linkname gyreSend runtime.gyreSend
func gyreSend(kind uint32, conn uint64, body []byte)

//go:linkname gyreFine runtime.gyreFine
func gyreFine()

//go:linkname gyreAlone runtime.gyreAlone
func gyreAlone() bool

//go:linkname gyreOrdinal runtime.gyreOrdinal
func gyreOrdinal() uint64

//go:linkname gyreFamily runtime.gyreFamily
func gyreFamily() bool

//go:linkname gyreAsks runtime.gyreAsks
func gyreAsks(kind uint32, conn uint64, body []byte) uint64

//go:linkname gyreRefuse syscall.gyreRefuse
func gyreRefuse(what string) error

//go:linkname gyreReceive runtime.gyreReceive
var gyreReceive func(records []byte)

// The kinds of records. Package overlay has the same list.
const (
	gyreDial       = iota + 1 // to the simulator: a gyreTag
	gyreHangUp                // to the simulator: this end of the connection is gone
	gyreUnknown               // to the simulator: the name of something that is not simulated
	gyreOpen                  // over the connection: the port is open
	gyreData                  // over the connection
	gyreFin                   // over the connection: no more data follows
	gyreCredit                // over the connection: so many bytes were read
	gyreReset                 // over the connection: the other end is gone, and data may be lost
	gyreUp                    // from the simulator: the dial with this gyreTag is through
	gyreAccepted              // from the simulator: another host dialled, and this is its gyreTag
	gyreClosed                // from the simulator: the dial was refused
	gyreSilence               // from the simulator: nobody answered the dial
	gyreDown                  // from the simulator: the program at the other end is gone
	gyreBroken                // from the simulator: the network broke the connection
	gyreDatagram              // in both directions: a gyreTag, and the data
	_                         // to the simulator: a file was synced
	gyreListens               // to the simulator: somebody listens on a port, which takes the place of the connection
	gyreListensNot            // to the simulator: not any more
)

// gyreTag says where a dial or a datagram goes. The simulator gives it back with its answer to a dial. The other host
// gets it, too, with the number of the host it comes from.
type gyreTag struct {
	host         uint32 // at the other end; 0 is whoever listens on the port
	port, source uint16
	number       uint32 // of the dial
	localhost    bool   // was dialled, where nobody listens on that port; of a datagram: nobody reads there
}

const gyreTagSize = 12

func (t gyreTag) bytes() []byte {
	b := make([]byte, gyreTagSize)
	byteorder.LEPutUint32(b, t.host)
	byteorder.LEPutUint16(b[4:], t.port)
	byteorder.LEPutUint16(b[6:], t.source)
	byteorder.LEPutUint32(b[8:], t.number)
	if t.localhost {
		b[11] |= 1 << 7
	}
	return b
}

func gyreReadTag(b []byte) gyreTag {
	number := byteorder.LEUint32(b[8:])
	return gyreTag{
		host: byteorder.LEUint32(b), port: byteorder.LEUint16(b[4:]), source: byteorder.LEUint16(b[6:]),
		number: number &^ (1 << 31), localhost: number>>31 == 1,
	}
}

// gyreNet is all that is open.
var gyreNet = struct {
	hosts     []string  // names; the first has the address 10.0.0.1
	self      uint32    // number of this host, from 1
	listeners gyrePorts // of streams
	packets   gyrePorts // of datagrams
	heard     []int     // ports on which the program has ever listened; a map would draw a number from the seed
	conns     map[uint64]*gyreSocket
	dials     map[uint32]*gyreSocket
	dialled   uint32
	port      int           // the last one that was chosen for the program
	files     []*gyreSocket // that have a name
	numbers   uint16        // of these, so far
}{
	listeners: gyrePorts{}, packets: gyrePorts{}, conns: map[uint64]*gyreSocket{},
	dials: map[uint32]*gyreSocket{}, port: gyrePortFirst - 1,
}

func init() {
	if !gyreHosted() {
		return
	}
	gyreReceive = gyreHear
	defer gyreEnter().Unlock()
	name := os.Getenv("GYRE_HOST")
	for names := os.Getenv("GYRE_HOSTS"); names != ""; {
		n := 0
		for n < len(names) && names[n] != ' ' {
			n++
		}
		gyreNet.hosts = append(gyreNet.hosts, names[:n])
		names = names[min(n+1, len(names)):]
	}
	gyreNet.self = uint32(slices.Index(gyreNet.hosts, name) + 1)
	gyreNet.port = gyrePortStart()
}

func gyreAddress(host uint32) IP { return IPv4(10, byte(host>>16), byte(host>>8), byte(host)) }

// gyreResolves reports whether names are those of hosts. A program may also ask a DNS server of its own choice, which
// is a program of another host.
func gyreResolves(r *Resolver) bool { return gyreSimulated() && (r == nil || r.Dial == nil) }

// gyreLookupIP resolves a name.
func gyreLookupIP(name string) ([]IPAddr, error) {
	if len(name) > 1 && name[len(name)-1] == '.' {
		name = name[:len(name)-1]
	}
	name = gyreLower(name)
	if name == "localhost" {
		return []IPAddr{{IP: IPv4(127, 0, 0, 1)}}, nil
	}
	if i := slices.Index(gyreNet.hosts, name); i >= 0 {
		return []IPAddr{{IP: gyreAddress(uint32(i + 1))}}, nil
	}
	gyreRefuse("the host " + name)
	return nil, newDNSError(errNoSuchHost, name, "")
}

// gyreLower returns a name in small letters: capitals make no difference.
func gyreLower(name string) string {
	for i := range len(name) {
		if name[i] >= 'A' && name[i] <= 'Z' {
			small := []byte(name)
			for ; i < len(small); i++ {
				if small[i] >= 'A' && small[i] <= 'Z' {
					small[i] += 'a' - 'A'
				}
			}
			return string(small)
		}
	}
	return name
}

func gyreLookupHost(name string) ([]string, error) {
	all, err := gyreLookupIP(name)
	if err != nil {
		return nil, err
	}
	return []string{all[0].String()}, nil
}

// gyreLookupAddr returns the name of an address.
func gyreLookupAddr(address string) ([]string, error) {
	ip := ParseIP(address)
	if ip.IsLoopback() {
		return []string{"localhost"}, nil
	}
	for i, name := range gyreNet.hosts {
		if ip.Equal(gyreAddress(uint32(i + 1))) {
			return []string{name}, nil
		}
	}
	return nil, newDNSError(errNoSuchHost, address, "")
}

// gyreOpenSocket does what remains to be done in socket.
func gyreOpenSocket(ctx context.Context, fd *netFD, laddr, raddr sockaddr,
	control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	defer gyreEnter().Unlock()
	to := raddr
	if raddr == nil {
		to = laddr
	}
	err := fd.pfd.Init(fd.net, false)
	if control != nil && err == nil {
		err = control(ctx, fd.ctrlNetwork(), to.String(), newRawConn(fd))
	}
	s := gyreNew()
	switch {
	case err != nil:
	case fd.sotype == syscall.SOCK_DGRAM:
		err = s.bind(fd, laddr, raddr)
	case fd.sotype != syscall.SOCK_STREAM:
		err = gyreRefuse(fd.net + " (" + to.String() + ")")
	case raddr == nil:
		err = s.listen(fd, laddr)
	case fd.family == syscall.AF_UNIX:
		from, _ := laddr.(*UnixAddr)
		err = s.dialFile(ctx, fd, from, raddr.(*UnixAddr))
	default:
		err = s.dial(ctx, fd, laddr, raddr)
	}
	if err != nil {
		s.leave()
		fd.Close()
		return nil, err
	}
	fd.gyre, fd.laddr, fd.raddr, fd.isConnected = s, s.local, s.remote, raddr != nil
	return fd, nil
}

func gyreNew() *gyreSocket { return &gyreSocket{change: sync.Cond{L: gyreTurn{}}} }

// gyreAccept returns the next connection of a listener.
func gyreAccept(fd *netFD) (*netFD, error) {
	defer gyreEnter().Unlock()
	s, err := fd.gyre.accept()
	if err != nil {
		return nil, err
	}
	d, err := sysSocket(fd.family, fd.sotype, 0)
	if err != nil { // too many files are open
		fd.gyre.backlog = append([]*gyreSocket{s}, fd.gyre.backlog...)
		return nil, err
	}
	nfd := &netFD{
		pfd:  poll.FD{Sysfd: d, IsStream: true, ZeroReadIsEOF: true},
		gyre: s, family: fd.family, sotype: fd.sotype, net: fd.net, laddr: s.local, raddr: s.remote, isConnected: true,
	}
	return nfd, nfd.pfd.Init(nfd.net, false)
}

// gyreWriteBuffers writes several buffers.
func gyreWriteBuffers(s *gyreSocket, v *Buffers) (int64, error) {
	done := int64(0)
	for _, b := range *v {
		n, err := s.write(b)
		done += int64(n)
		if err != nil {
			v.consume(done)
			return done, wrapSyscallError("writev", err)
		}
	}
	v.consume(done)
	return done, nil
}

// gyreHear takes records from the simulator. No goroutine of the program runs meanwhile.
func gyreHear(b []byte) {
	defer gyreEnter().Unlock()
	for len(b) > 0 {
		kind, conn := byteorder.LEUint32(b), byteorder.LEUint64(b[8:])
		end := 16 + byteorder.LEUint32(b[4:])
		body := b[16:end]
		b = b[end:]
		switch kind {
		case gyreAccepted:
			gyreKnock(conn, gyreReadTag(body))
		case gyreDatagram:
			gyreArrived(body)
		case gyreUp, gyreClosed, gyreSilence:
			tag := gyreReadTag(body)
			s := gyreNet.dials[tag.number]
			delete(gyreNet.dials, tag.number)
			if s == nil { // the program gave up meanwhile
				if kind == gyreUp {
					gyreSend(gyreHangUp, conn, nil)
				}
				continue
			}
			if kind == gyreUp {
				s.conn = conn
				gyreNet.conns[conn] = s
				continue // gyreOpen or gyreDown follows
			}
			s.hear(kind, nil)
		default:
			if s := gyreNet.conns[conn]; s != nil {
				s.hear(kind, body)
			}
		}
	}
}

// gyreKnock hands a connection from another host to whoever listens.
func gyreKnock(conn uint64, tag gyreTag) {
	near, far := gyreAddress(gyreNet.self), gyreAddress(tag.host)
	if tag.localhost {
		near, far = IPv4(127, 0, 0, 1), IPv4(127, 0, 0, 1)
	}
	l := gyreNet.listeners.find(near, int(tag.port), int(tag.source))
	if l == nil && tag.localhost {
		l = gyreNet.listeners.find(IPv6loopback, int(tag.port), int(tag.source))
	}
	if tag.source == 0 {
		l = gyreNumbered(tag.port)
	}
	if l == nil || l.full() {
		if l != nil {
			gyreSend(gyreBroken, conn, []byte("full"))
		}
		gyreSend(gyreHangUp, conn, nil)
		return
	}
	s := gyreNew()
	s.conn, s.open = conn, true
	s.local = &TCPAddr{IP: near, Port: int(tag.port)}
	s.remote = &TCPAddr{IP: far, Port: int(tag.source)}
	if tag.source == 0 {
		s.local, s.remote = l.local, &UnixAddr{Net: "unix", Name: "@"}
	}
	gyreNet.conns[conn] = s
	s.tell(gyreOpen, nil)
	l.backlog = append(l.backlog, s)
	l.change.Broadcast()
}
