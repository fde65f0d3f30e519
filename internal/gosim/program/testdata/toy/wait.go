package main

import (
	"errors"
	"net"
	"os"
	"syscall"
	"time"
)

// wait says when a connection fails on which nothing comes back. "write" also writes each second, and "datagrams" does
// that over UDP.
func wait(args []string) {
	network := "tcp"
	if len(args) > 1 && args[1] == "datagrams" {
		network = "udp"
	}
	var dialer net.Dialer
	switch last := args[len(args)-1]; last {
	case "mute":
		dialer.KeepAlive = -1
	case "often":
		dialer.KeepAliveConfig = net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: time.Second, Count: 3}
	}
	c := try(dialer.Dial(network, args[0]))
	switch t, _ := c.(*net.TCPConn); args[len(args)-1] {
	case "later":
		t.SetKeepAlivePeriod(time.Minute)
	case "off":
		t.SetKeepAlive(false)
	case "config":
		t.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: time.Minute, Interval: time.Second, Count: 2})
	}
	if args[len(args)-1] == "limit" {
		try(c.(*net.TCPConn).SyscallConn()).Control(func(fd uintptr) {
			const userTimeout = 18
			syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, userTimeout, 40_000)
		})
	}
	start := time.Now()
	failed := func(err error) {
		calls{"wait"}.says("failed after", time.Since(start).Round(time.Second), err)
		os.Exit(0)
	}
	for network == "udp" {
		c.SetReadDeadline(start)
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			failed(err)
		}
		c.Write([]byte("more"))
		time.Sleep(time.Second)
	}
	for len(args) > 1 && args[1] == "write" {
		time.Sleep(time.Second)
		if _, err := c.Write([]byte("more")); err != nil {
			failed(err)
		}
	}
	_, err := c.Read(make([]byte, 1))
	failed(err)
}
