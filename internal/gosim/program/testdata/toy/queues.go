package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"time"
)

// late opens another listener for the client, who hears of its port, and accepts nothing for a while.
func late(c stream, do func(l *net.TCPListener)) {
	if _, ok := c.(*net.TCPConn); !ok {
		c.Close()
		return
	}
	l := try(net.Listen("tcp", ":0")).(*net.TCPListener)
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	fmt.Fprintln(c, port)
	time.Sleep(3 * pause)
	do(l)
	c.Close()
}

// second connects to that listener.
func second(c stream) *net.TCPConn {
	port, err := bufio.NewReader(c).ReadString('\n')
	if err != nil {
		return nil
	}
	host, _, _ := net.SplitHostPort(c.RemoteAddr().String())
	return try(net.Dial("tcp", net.JoinHostPort(host, strings.TrimSpace(port)))).(*net.TCPConn)
}

// accepts tells the client what comes of the next connection.
func accepts(c stream, l *net.TCPListener) {
	l.SetDeadline(time.Now().Add(pause))
	d, err := l.Accept()
	if err != nil {
		fmt.Fprintln(c, "not accepted:", err.(*net.OpError).Err)
		return
	}
	b, err := io.ReadAll(d)
	fmt.Fprintf(c, "accepted, %q, %v, ", b, err != nil)
	_, err = d.Write([]byte("late"))
	fmt.Fprintln(c, err == nil)
	d.Close()
}

// fill connects until that fails.
func (c calls) fill(network, address string) {
	for n := 1; ; n++ {
		d, err := net.DialTimeout(network, address, 4*pause)
		if err != nil {
			c.says("dial", n, err)
			return
		}
		defer d.Close()
	}
}

// queues are cases with connections that nobody has accepted yet.
var queues = []conversation{
	{"accepted late", func(c stream, _ calls) { late(c, func(l *net.TCPListener) { accepts(c, l) }) },
		func(c stream, say calls) {
			if d := second(c); d != nil {
				say.write(d)
				d.CloseWrite()
				say.readAll(d)
				say.readAll(c)
			}
		}},
	{"closed before it was accepted", func(c stream, _ calls) { late(c, func(l *net.TCPListener) { accepts(c, l) }) },
		func(c stream, say calls) {
			if d := second(c); d != nil {
				say.write(d)
				d.Close()
				say.readAll(c)
			}
		}},
	{"aborted before it was accepted", func(c stream, _ calls) { late(c, func(l *net.TCPListener) { accepts(c, l) }) },
		func(c stream, say calls) {
			if d := second(c); d != nil {
				say.write(d)
				abort(d)
				say.readAll(c)
			}
		}},
	{"too many to accept", func(c stream, _ calls) {
		late(c, func(l *net.TCPListener) {
			c.Read(make([]byte, 1))
			for range 3 {
				try(l.Accept())
			}
			c.Read(make([]byte, 1))
		})
	}, func(c stream, say calls) {
		if d := second(c); d != nil && text("/proc/sys/net/core/somaxconn") == "4096\n" {
			say.fill("tcp", d.RemoteAddr().String())
			time.AfterFunc(pause, func() { io.WriteString(c, "x") })
			start := time.Now()
			_, err := net.Dial("tcp", d.RemoteAddr().String())
			say.says("dial", fmt.Sprint("after ", time.Since(start).Round(time.Second)), err)
		}
	}},
	{"never accepted", func(c stream, _ calls) { late(c, func(*net.TCPListener) {}) },
		func(c stream, say calls) {
			if d := second(c); d != nil {
				say.write(d)
				say.read(d)
				say.write(d)
				say.readAll(c)
			}
		}},
}

// meanwhile does something while a call waits, and says how that returns, and whether it has waited for so many pauses.
func (c calls) meanwhile(what string, pauses time.Duration, call func() error, do func()) {
	start := time.Now()
	time.AfterFunc(pause, do)
	err := call()
	c.says(what, time.Since(start) >= pauses*pause, err)
}

// more are cases without a peer.
var more = []single{
	{"deadlines set while a call waits", func(say calls, _ string) {
		l := try(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
		defer l.Close()
		accept := func() error { _, err := l.Accept(); return err }
		say.meanwhile("accept", 1, accept, func() { l.SetDeadline(time.Now()) })
		l.SetDeadline(time.Now().Add(4 * pause))
		say.meanwhile("accept", 2, accept, func() { l.SetDeadline(time.Now().Add(pause)) })
		l.SetDeadline(time.Now().Add(2 * pause))
		say.meanwhile("accept", 4, accept, func() { l.SetDeadline(time.Now().Add(3 * pause)) })
		l.SetDeadline(time.Time{})
		c := try(net.Dial("tcp", l.Addr().String()))
		defer c.Close()
		b := make([]byte, 32<<20)
		read, write := func() error { _, err := c.Read(b); return err }, func() error { _, err := c.Write(b); return err }
		say.meanwhile("read", 1, read, func() { c.SetReadDeadline(time.Now()) })
		say.meanwhile("read", 0, read, func() {})
		c.SetReadDeadline(time.Now().Add(2 * pause))
		say.meanwhile("read", 4, read, func() { c.SetReadDeadline(time.Now().Add(3 * pause)) })
		say.meanwhile("write", 1, write, func() { c.SetWriteDeadline(time.Now()) })
		c.SetDeadline(time.Time{})
		say.meanwhile("write", 2, write, func() { c.SetDeadline(time.Now().Add(pause)) })
		c.SetDeadline(time.Time{})
		say.meanwhile("write", 1, write, func() { c.Close() })
		u := try(net.ListenUDP("udp4", nil))
		receive := func() error { _, _, err := u.ReadFrom(b); return err }
		say.meanwhile("receive", 1, receive, func() { u.SetDeadline(time.Now()) })
		u.SetDeadline(time.Time{})
		say.meanwhile("receive", 1, receive, func() { u.Close() })
		say.meanwhile("accept", 0, accept, func() { l.Close() })
	}},
	{"lingering", func(say calls, _ string) {
		l := try(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
		defer l.Close()
		for _, seconds := range []int{-1, 1} {
			c := try(net.Dial("tcp", l.Addr().String())).(*net.TCPConn)
			d := try(l.Accept())
			c.SetLinger(seconds)
			say.write(c)
			start := time.Now()
			say.says("close", time.Since(start) < time.Second/2, c.Close())
			say.readAll(d)
			d.Close()
		}
	}},
	{"datagrams to a name", func(say calls, host string) {
		u := try(net.ListenPacket("udp", ":0"))
		defer u.Close()
		_, port, _ := net.SplitHostPort(u.LocalAddr().String())
		c := try(net.Dial("udp", "localhost:"+port))
		defer c.Close()
		say.write(c)
		b := make([]byte, 100)
		u.SetDeadline(time.Now().Add(pause))
		n, from, err := u.ReadFrom(b)
		say.says("received", string(b[:n]), err)
		if err == nil {
			n, err = u.WriteTo([]byte("back"), from)
			say.says("answered", n, err)
			say.read(c)
		}
		_, err = net.Dial("udp", "localhost")
		say.says("dial", "", err)
	}},
	{"unix sockets", unixSockets},
	{"other unix sockets", otherUnixSockets},
}
