//go:build linux

package net

import (
	"internal/byteorder"
	"syscall"
)

// gyreKeepAlive holds a connection's SO_KEEPALIVE, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT and TCP_USER_TIMEOUT.
type gyreKeepAlive [5]uint32

// gyreDefaultKeepAlive is what package net sets by default, and what the simulator assumes.
var gyreDefaultKeepAlive = gyreKeepAlive{1, 15, 15, 9, 0}

// syncKeepAlive reads the keep-alive options from the real descriptor and tells the simulator, which simulates the
// probes, if they have changed. established is true for the call that completes the connection's setup; earlier
// calls are ignored.
func (s *gyreSocket) syncKeepAlive(fd *netFD, established bool) {
	stillConnecting := !established && s.keepAlive == (gyreKeepAlive{})
	// conn is 0 unless the connection goes through the simulator.
	if s.conn == 0 || stillConnecting {
		return
	}
	var current gyreKeepAlive
	const tcpUserTimeout = 18 // TCP_USER_TIMEOUT, which package syscall lacks
	for i, option := range [...][2]int{
		{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE}, {syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE},
		{syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL}, {syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT},
		{syscall.IPPROTO_TCP, tcpUserTimeout},
	} {
		value, _ := syscall.GetsockoptInt(fd.pfd.Sysfd, option[0], option[1])
		current[i] = uint32(value)
	}
	// A new connection with the default options need not be reported.
	if current != s.keepAlive && (!established || current != gyreDefaultKeepAlive) && gyreWholeProgram() {
		const setKeepAlive = 27 // overlay.SetKeepAlive
		body := make([]byte, 4*len(current))
		for i, value := range current {
			byteorder.LEPutUint32(body[4*i:], value)
		}
		gyreSend(setKeepAlive, s.conn, body)
	}
	s.keepAlive = current
}
