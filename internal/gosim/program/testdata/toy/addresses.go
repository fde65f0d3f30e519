package main

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"
)

// host returns an address without its port, which differs.
func host(a net.Addr) string {
	if a == nil {
		return "none"
	}
	if at, err := netip.ParseAddrPort(a.String()); err == nil {
		return fmt.Sprint(at.Addr(), " ", at.Port() != 0)
	}
	return a.String()
}

// addresses listens and connects in the ways in which addresses are written.
func addresses([]string) {
	for _, way := range []struct{ network, listen, dial string }{
		{"tcp", ":0", "127.0.0.1"}, {"tcp", ":0", "localhost"}, {"tcp", ":0", "[::1]"}, {"tcp", ":0", ""},
		{"tcp", ":0", "0.0.0.0"},
		{"tcp", "0.0.0.0:0", "127.0.0.1"}, {"tcp", "0.0.0.0:0", "[::1]"}, {"tcp", "127.0.0.1:0", "127.0.0.2"},
		{"tcp", "127.0.0.2:0", "127.0.0.2"}, {"tcp", "[::]:0", "127.0.0.1"}, {"tcp", "[::1]:0", "[::1]"},
		{"tcp", "[::1]:0", "127.0.0.1"}, {"tcp", "localhost:0", "localhost"}, {"tcp4", ":0", "127.0.0.1"},
		{"tcp4", ":0", "[::1]"}, {"tcp6", ":0", "[::1]"}, {"tcp6", ":0", "127.0.0.1"}, {"tcp6", "127.0.0.1:0", ""},
		{"tcp", "192.0.2.1:0", ""}, {"udp", "192.0.2.1:0", ""},
		{"tcp", "nonsense:0:0", ""}, {"tcp", ":70000", ""}, {"tcp", ":http-none", ""},
		{"udp", ":0", "127.0.0.1"}, {"udp", ":0", "[::1]"}, {"udp", "127.0.0.1:0", "localhost"}, {"udp4", ":0", "127.0.0.1"},
		{"udp6", ":0", "[::1]"}, {"udp", "[::1]:0", "[::1]"}, {"udp", "127.0.0.2:0", "127.0.0.2"},
	} {
		say := calls{fmt.Sprintf("%s %s %s", way.network, way.listen, way.dial)}
		if way.network[0] == 'u' {
			datagramsAt(say, way.network, way.listen, way.dial)
			continue
		}
		l, err := net.Listen(way.network, way.listen)
		if err != nil {
			say.says("listen", "", err)
			continue
		}
		_, port, _ := net.SplitHostPort(l.Addr().String())
		say.says("listen", host(l.Addr()), nil)
		c, err := net.DialTimeout("tcp", way.dial+":"+port, 20*pause)
		if err != nil {
			say.says("dial", "", err)
		} else {
			a := try(l.Accept())
			say.says("dial", host(c.LocalAddr())+" to "+host(c.RemoteAddr()), nil)
			say.says("accept", host(a.LocalAddr())+" from "+host(a.RemoteAddr()), nil)
			c.Close()
			a.Close()
		}
		l.Close()
	}
	from := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 3)}}
	l := try(net.Listen("tcp", "127.0.0.1:0"))
	c, err := from.DialContext(context.Background(), "tcp", l.Addr().String())
	calls{"from an address"}.says("dial", "", err)
	if err == nil {
		fmt.Println(host(c.LocalAddr()), host(try(l.Accept()).RemoteAddr()))
	}
	from.LocalAddr = &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1)}
	_, err = from.DialContext(context.Background(), "tcp", l.Addr().String())
	calls{"from the address of another host"}.says("dial", "", err)
	names()
}

func datagramsAt(say calls, network, listen, dial string) {
	u, err := net.ListenPacket(network, listen)
	if err != nil {
		say.says("listen", "", err)
		return
	}
	defer u.Close()
	say.says("listen", host(u.LocalAddr()), nil)
	_, port, _ := net.SplitHostPort(u.LocalAddr().String())
	c, err := net.Dial("udp", dial+":"+port)
	if err != nil {
		say.says("dial", "", err)
		return
	}
	defer c.Close()
	say.says("dial", host(c.LocalAddr())+" to "+host(c.RemoteAddr()), nil)
	say.write(c)
	u.SetDeadline(time.Now().Add(pause))
	b := make([]byte, 100)
	n, from, err := u.ReadFrom(b)
	say.says("received", string(b[:n])+" from "+host(from), err)
	c.Write([]byte("again"))
	_, at, err := u.(*net.UDPConn).ReadFromUDPAddrPort(b)
	say.says("received from", at.Addr(), err)
	_, err = u.(*net.UDPConn).WriteToUDPAddrPort([]byte("wrong"), netip.MustParseAddrPort("[::1]:1"))
	say.says("wrote to IPv6", "", err)
	if err == nil {
		_, err = u.WriteTo([]byte("back"), from)
		say.says("answered", "", err)
		c.SetDeadline(time.Now().Add(pause))
		say.read(c)
	}
}

func names() {
	for _, name := range []string{"localhost", "127.0.0.1", "::1"} {
		all, err := net.LookupHost(name)
		fmt.Println("name", name, strings.Contains(strings.Join(all, " "), "127.0.0.1") || name == "::1", err)
	}
	fmt.Println(net.LookupPort("tcp", "https"))
	fmt.Println(net.ResolveTCPAddr("tcp", "localhost:https"))
	_, err := net.LookupPort("tcp", "none")
	fmt.Println(err)
	all, err := net.InterfaceAddrs()
	fmt.Println("loopback", strings.HasPrefix(fmt.Sprint(all), "[127.0.0.1/8"), err)
	i, err := net.InterfaceByName("lo")
	fmt.Println(i.Index, i.MTU, i.Flags&^net.FlagRunning, err)
}
