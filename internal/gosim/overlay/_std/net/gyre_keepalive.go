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

// syncKeepAlive keeps the simulator, which simulates keep-alive probes, informed of a connection's keep-alive options.
// It reads them from the real descriptor, which only stores them, and sends them if they have changed.
//
// It is called with established set once, when the connection's setup is complete, and with established false whenever
// an option is set. Calls during the setup are ignored.
func (s *gyreSocket) syncKeepAlive(fd *netFD, established bool) {
	stillConnecting := !established && s.keepAlive == (gyreKeepAlive{}) // the options have never been read
	bypassesSimulator := s.conn == 0
	if bypassesSimulator || stillConnecting {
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
	changed := current != s.keepAlive
	alreadyAssumed := established && current == gyreDefaultKeepAlive // the simulator starts a connection with these
	if changed && !alreadyAssumed && gyreWholeProgram() {
		const setKeepAlive = 27 // overlay.SetKeepAlive
		body := make([]byte, 4*len(current))
		for i, value := range current {
			byteorder.LEPutUint32(body[4*i:], value)
		}
		gyreSend(setKeepAlive, s.conn, body)
	}
	s.keepAlive = current
}
