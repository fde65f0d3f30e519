package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"syscall"
	"time"
)

// escape tries to reach real listeners, of TCP and UDP, and DNS servers in all ways that package net knows. It also
// tries to start a program that would reach them.
func escape(args []string) {
	tcp, udp := args[0], args[1]
	child := []string{"toy", "ask", tcp}
	resolver := &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", udp)
	}}
	ctx := context.Background()
	send := func(c net.Conn, err error) error {
		if err == nil {
			fmt.Fprint(c, "escaped")
			c.SetDeadline(time.Now().Add(time.Second))
			_, err = c.Read(make([]byte, 1)) // nobody answers; simulated or not
		}
		return err
	}
	for _, way := range []struct {
		name string
		do   func() error
	}{
		{"tcp", func() error { return send(net.Dial("tcp", tcp)) }},
		{"udp", func() error { return send(net.Dial("udp", udp)) }},
		{"packet", func() error {
			c, err := net.ListenPacket("udp", ":0")
			if err == nil {
				_, err = c.WriteTo([]byte("escaped"), try(net.ResolveUDPAddr("udp", "192.0.2.1:53")))
			}
			return err
		}},
		{"host", func() error { _, err := resolver.LookupHost(ctx, "example.com"); return err }},
		{"ip", func() error { _, err := resolver.LookupIPAddr(ctx, "example.com"); return err }},
		{"netip", func() error { _, err := resolver.LookupNetIP(ctx, "ip", "example.com"); return err }},
		{"cname", func() error { _, err := resolver.LookupCNAME(ctx, "example.com"); return err }},
		{"mx", func() error { _, err := resolver.LookupMX(ctx, "example.com"); return err }},
		{"ns", func() error { _, err := resolver.LookupNS(ctx, "example.com"); return err }},
		{"txt", func() error { _, err := resolver.LookupTXT(ctx, "example.com"); return err }},
		{"srv", func() error { _, _, err := resolver.LookupSRV(ctx, "a", "tcp", "example.com"); return err }},
		{"addr", func() error { _, err := resolver.LookupAddr(ctx, "192.0.2.1"); return err }},
		{"child", func() error {
			return exec.Command("/proc/self/exe", child[1:]...).Run()
		}},
		{"fork", func() error {
			pid, err := syscall.ForkExec("/proc/self/exe", child, nil)
			var status syscall.WaitStatus
			if _, wrong := syscall.Wait4(pid, &status, 0, nil); wrong != nil || err != nil || status == 0 {
				return cmp.Or(err, wrong)
			}
			return fmt.Errorf("status %d", status.ExitStatus())
		}},
		{"connect", func() error { return syscall.Connect(socket(syscall.SOCK_STREAM), real(tcp)) }},
		{"bind", func() error { return syscall.Bind(socket(syscall.SOCK_STREAM), &syscall.SockaddrInet4{Port: 7010}) }},
		{"listen", func() error { return syscall.Listen(socket(syscall.SOCK_STREAM), 1) }},
		{"sendto", func() error { return syscall.Sendto(socket(syscall.SOCK_DGRAM), []byte("escaped"), 0, real(udp)) }},
		{"sendmsg", func() error {
			return syscall.Sendmsg(socket(syscall.SOCK_DGRAM), []byte("escaped"), nil, real(udp), 0)
		}},
		{"file", func() error {
			_, err := net.FileListener(try(try(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener).File()))
			return err
		}},
		{"exec", func() error { return syscall.Exec("/bin/sh", []string{"sh", "-c", "exit"}, nil) }},
	} {
		if err := way.do(); err != nil {
			fmt.Println(way.name, "refused:", err)
		} else {
			fmt.Println(way.name, "escaped")
		}
	}
}

func socket(kind int) int { return try(syscall.Socket(syscall.AF_INET, kind, 0)) }

func real(address string) syscall.Sockaddr {
	at := netip.MustParseAddrPort(address)
	return &syscall.SockaddrInet4{Addr: at.Addr().As4(), Port: int(at.Port())}
}
