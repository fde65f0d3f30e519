package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// calls prints what calls return.
type calls struct{ name string }

func (c calls) says(what string, result any, err error) {
	text := fmt.Sprint(err)
	if op := (*net.OpError)(nil); errors.As(err, &op) { // without the addresses
		text = op.Op + ": " + op.Err.Error()
	}
	fmt.Printf("%s: %s %v, %s\n", c.name, what, result, text)
}

func (c calls) read(from io.Reader) {
	b := make([]byte, 100)
	n, err := from.Read(b)
	c.says("read", fmt.Sprintf("%q", b[:n]), err)
}

func (c calls) readAll(from io.Reader) {
	b, err := io.ReadAll(from)
	c.says("read all", fmt.Sprintf("%q", b), err)
}

// write also waits until the other end can have answered.
func (c calls) write(to io.Writer) {
	n, err := to.Write([]byte("more"))
	c.says("wrote", n, err)
	time.Sleep(pause)
}

const pause = 50 * time.Millisecond

// stream is a connection over TCP or over a Unix socket.
type stream interface {
	net.Conn
	CloseWrite() error
}

func abort(c stream) {
	if t, ok := c.(*net.TCPConn); ok {
		t.SetLinger(0)
	}
	c.Close()
}

// A conversation is a case with a connection. The peer begins when it has read the name of the case, the client a
// little later.
type conversation struct {
	name         string
	peer, client func(c stream, say calls)
}

var exchanges = append(queues, []conversation{
	{"closed, read", func(c stream, _ calls) { c.Close() },
		func(c stream, say calls) { say.read(c); say.write(c); say.write(c); say.write(c); say.read(c) }},
	{"closed, write", func(c stream, _ calls) { c.Close() },
		func(c stream, say calls) { say.write(c); say.readAll(c); say.write(c) }},
	{"aborted, read", func(c stream, _ calls) { abort(c) },
		func(c stream, say calls) { say.read(c); say.read(c); say.write(c); say.read(c) }},
	{"aborted, write", func(c stream, _ calls) { abort(c) },
		func(c stream, say calls) { say.write(c); say.write(c); say.read(c) }},
	{"aborted after data", func(c stream, _ calls) { io.WriteString(c, "answer"); time.Sleep(pause / 4); abort(c) },
		func(c stream, say calls) { say.read(c); say.read(c); say.read(c) }},
	{"answered and closed", func(c stream, _ calls) { io.WriteString(c, "answer"); c.Close() },
		func(c stream, say calls) { say.write(c); say.readAll(c); say.write(c) }},
	{"closed with data unread", func(c stream, _ calls) {
		time.Sleep(2 * pause)
		io.WriteString(c, "answer")
		c.Close()
	},
		func(c stream, say calls) {
			say.write(c)
			time.Sleep(2 * pause)
			say.readAll(c)
			say.readAll(c)
			say.write(c)
		}},
	{"half closed", func(c stream, _ calls) { c.CloseWrite(); io.Copy(io.Discard, c); c.Close() },
		func(c stream, say calls) {
			say.readAll(c)
			say.write(c)
			say.write(c)
			say.says("end", "", c.CloseWrite())
			say.write(c)
			say.readAll(c)
		}},
	{"echo after the end", func(c stream, _ calls) { b, _ := io.ReadAll(c); c.Write(b); c.Close() },
		func(c stream, say calls) { say.write(c); c.CloseWrite(); say.readAll(c) }},
	{"closed while the client is held up",
		func(c stream, _ calls) { c.Read(make([]byte, 1)); time.Sleep(3 * pause); c.Close() },
		func(c stream, say calls) {
			_, err := c.Write(make([]byte, 32<<20))
			say.says("wrote a lot", "", err)
			say.write(c)
			say.read(c)
		}},
	{"reading ended", func(c stream, _ calls) { io.Copy(io.Discard, c); c.Close() },
		func(c stream, say calls) {
			say.says("end", "", c.(interface{ CloseRead() error }).CloseRead())
			say.read(c)
			say.write(c)
		}},
	{"deadline", func(c stream, _ calls) { io.Copy(io.Discard, c); c.Close() },
		func(c stream, say calls) {
			c.SetReadDeadline(time.Now().Add(pause))
			say.read(c)
			say.write(c)
			c.Close()
			say.read(c)
			say.write(c)
		}},
}...)

// listens says whether a port can be used several times.
func listens(say calls, reuse int, hosts ...string) {
	config := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			if reuse != 0 {
				syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, reuse, 1)
			}
		})
	}}
	network, port := "tcp4", "0"
	for _, host := range hosts {
		if host == "udp4" || host == "tcp" {
			network = host
			continue
		}
		var l io.Closer
		var at net.Addr
		var err error
		if network == "udp4" {
			var c net.PacketConn
			if c, err = config.ListenPacket(context.Background(), network, host+":"+port); err == nil {
				l, at = c, c.LocalAddr()
			}
		} else {
			var c net.Listener
			if c, err = config.Listen(context.Background(), network, host+":"+port); err == nil {
				l, at = c, c.Addr()
			}
		}
		say.says("listen", network+" "+host, err)
		if err == nil {
			defer l.Close()
			_, port, _ = net.SplitHostPort(at.String())
		}
	}
	if network != "udp4" {
		c, err := net.Dial("tcp", "127.0.0.1:"+port)
		say.says("dial", "", err)
		if err == nil {
			c.Close()
		}
	}
}

const reusePort = 15 // SO_REUSEPORT

// closedPort returns an address for datagrams that nobody reads any more.
func closedPort(host string) *net.UDPAddr {
	c := try(net.ListenPacket("udp4", "127.0.0.1:0"))
	defer c.Close()
	_, port, _ := net.SplitHostPort(c.LocalAddr().String())
	return try(net.ResolveUDPAddr("udp4", host+":"+port))
}

// A single is a case without a peer. The host is that of the peer.
type single struct {
	name string
	run  func(say calls, host string)
}

var alone = []single{
	{"a port again", func(say calls, _ string) { listens(say, 0, "127.0.0.1", "127.0.0.1") }},
	{"a port, then on all addresses", func(say calls, _ string) { listens(say, 0, "127.0.0.1", "0.0.0.0") }},
	{"a port, then on all addresses of both kinds", func(say calls, _ string) { listens(say, 0, "127.0.0.1", "tcp", "") }},
	{"a port on all addresses, then on one", func(say calls, _ string) { listens(say, 0, "0.0.0.0", "127.0.0.1") }},
	{"a port on all addresses of both kinds, then on one", func(say calls, _ string) {
		listens(say, 0, "tcp", "", "127.0.0.1")
	}},
	{"a port on two addresses", func(say calls, _ string) { listens(say, 0, "127.0.0.1", "127.0.0.2") }},
	{"a shared port", func(say calls, _ string) { listens(say, reusePort, "127.0.0.1", "127.0.0.1", "0.0.0.0") }},
	{"a port for datagrams again", func(say calls, _ string) {
		listens(say, 0, "udp4", "127.0.0.1", "127.0.0.1", "0.0.0.0")
	}},
	{"a shared port for datagrams", func(say calls, _ string) {
		listens(say, reusePort, "udp4", "127.0.0.1", "127.0.0.1")
	}},
	{"datagrams to nobody", func(say calls, host string) {
		c := try(net.DialUDP("udp4", nil, closedPort(host)))
		defer c.Close()
		c.SetDeadline(time.Now().Add(20 * pause))
		say.write(c)
		say.read(c)
		say.write(c)
		say.write(c)
		say.write(c)
	}},
	{"datagrams to nobody, not connected", func(say calls, host string) {
		c := try(net.ListenPacket("udp4", ":0"))
		defer c.Close()
		c.SetDeadline(time.Now().Add(4 * pause))
		n, err := c.WriteTo([]byte("more"), closedPort(host))
		say.says("wrote", n, err)
		_, _, err = c.ReadFrom(make([]byte, 100))
		say.says("read", "", err)
	}},
	{"nobody listens", func(say calls, _ string) {
		l := try(net.Listen("tcp", "127.0.0.1:0"))
		c := try(net.Dial("tcp", l.Addr().String()))
		defer c.Close()
		l.(*net.TCPListener).SetDeadline(time.Now())
		_, err := l.Accept()
		say.says("accept", "", err)
		l.Close()
		_, err = l.Accept()
		say.says("accept", "", err)
		say.read(c)
		_, err = net.Dial("tcp", l.Addr().String())
		say.says("dial", "", err)
	}},
	{"connected datagrams", func(say calls, _ string) {
		one := try(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
		defer one.Close()
		c := try(net.DialUDP("udp4", nil, one.LocalAddr().(*net.UDPAddr)))
		defer c.Close()
		other := try(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
		defer other.Close()
		at := c.LocalAddr().(*net.UDPAddr)
		same := try(net.DialUDP("udp4", nil, &net.UDPAddr{Port: one.LocalAddr().(*net.UDPAddr).Port}))
		defer same.Close()
		say.says("remote address", same.RemoteAddr().(*net.UDPAddr).IP, nil)
		say.write(same)
		b := make([]byte, 100)
		n, from, err := one.ReadFromUDP(b)
		say.says("read", string(b[:n])+" "+fmt.Sprint(from.Port == same.LocalAddr().(*net.UDPAddr).Port), err)
		say.says("local address", at.IP, nil)
		n, err = other.WriteTo([]byte("from a stranger"), at)
		say.says("wrote", n, err)
		one.WriteTo(nil, at)
		one.WriteTo(make([]byte, 200), at)
		one.WriteTo([]byte("more"), at)
		c.SetDeadline(time.Now().Add(pause))
		say.read(c)
		n, err = c.Read(make([]byte, 100))
		say.says("read a part", n, err)
		say.read(c)
		say.read(c)
		n, err = c.WriteTo([]byte("more"), at)
		say.says("wrote to an address", n, err)
		n, err = other.Write([]byte("more"))
		say.says("wrote without one", n, err)
		c.Close()
		say.write(c)
	}},
	{"datagrams of the file system", unixgrams},
	{"large datagrams", func(say calls, _ string) {
		reader := try(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
		defer reader.Close()
		to := reader.LocalAddr().(*net.UDPAddr)
		for _, size := range []int{65507, 65508, 1 << 17} {
			c := try(net.DialUDP("udp4", nil, to))
			n, err := c.Write(make([]byte, size))
			say.says("wrote", n, err)
			c.Close()
			u := try(net.ListenUDP("udp4", nil))
			n, err = u.WriteTo(make([]byte, size), to)
			say.says("wrote", n, err)
			u.Close()
		}
	}},
}

// peer plays the other end of the exchanges.
func peer(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			name := []byte{}
			for b := make([]byte, 1); b[0] != '\n'; name = append(name, b[0]) {
				if _, err := c.Read(b); err != nil {
					return
				}
			}
			for _, e := range exchanges {
				if e.name == strings.TrimSpace(string(name)) {
					e.peer(c.(stream), calls{})
				}
			}
		}()
	}
}

// sockets goes through the cases with the peer at an address, or with one of its own. "listen ADDRESS" is that peer.
func sockets(args []string) {
	if len(args) == 2 {
		u := try(net.ListenPacket("udp", args[1]))
		defer u.Close()
		peer(try(net.Listen("tcp", args[1])))
	}
	networks := []string{"tcp"}
	if len(args) == 0 {
		l := try(net.Listen("tcp", "127.0.0.1:0"))
		go peer(l)
		args = []string{l.Addr().String()}
		dir := try(os.MkdirTemp("", "toy"))
		defer os.RemoveAll(dir)
		u := try(net.Listen("unix", dir+"/socket"))
		go peer(u)
		networks, args = append(networks, "unix"), append(args, dir+"/socket")
	}
	for i, network := range networks {
		for _, e := range exchanges {
			c := try(net.Dial(network, args[i]))
			io.WriteString(c, e.name+"\n")
			time.Sleep(pause)
			e.client(c.(stream), calls{network + ", " + e.name})
			c.Close()
		}
	}
	host, _, _ := net.SplitHostPort(args[0])
	for _, a := range slices.Concat(alone, more, datagramCases) {
		a.run(calls{a.name}, host)
	}
}
