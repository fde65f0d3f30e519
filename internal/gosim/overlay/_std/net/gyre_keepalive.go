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

// syncKeepAlive tells the simulator, which simulates keep-alive probes, when a connection's keep-alive options have
// changed. It reads them from the real descriptor, which stores them. It is called with established set when the
// connection's setup is complete, and without it whenever an option is set. Calls before the setup is complete are
// ignored.
func (s *gyreSocket) syncKeepAlive(fd *netFD, established bool) {
	stillConnecting := !established && s.keepAlive == (gyreKeepAlive{}) // the options have never been read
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
	// Report a change, except that the simulator assumes the default options for a new connection.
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
