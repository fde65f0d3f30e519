package net

import (
	"internal/byteorder"
	"syscall"
)

// gyreKeeps says how a connection asks whether the other end is there: SO_KEEPALIVE, TCP_KEEPIDLE, TCP_KEEPINTVL,
// TCP_KEEPCNT and TCP_USER_TIMEOUT.
type gyreKeeps [5]uint32

// gyreUsual is what package net chooses.
var gyreUsual = gyreKeeps{1, 15, 15, 9, 0}

// keeps tells the simulator if that has changed. The options are those of the descriptor. born says that the connection
// is complete; nothing counts before.
func (s *gyreSocket) keeps(fd *netFD, born bool) {
	if s.conn == 0 || !born && s.alive == (gyreKeeps{}) {
		return
	}
	var now gyreKeeps
	const userTimeout = 18
	for i, option := range [...][2]int{
		{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE}, {syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE},
		{syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL}, {syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT},
		{syscall.IPPROTO_TCP, userTimeout},
	} {
		value, _ := syscall.GetsockoptInt(fd.pfd.Sysfd, option[0], option[1])
		now[i] = uint32(value)
	}
	if now != s.alive && (!born || now != gyreUsual) && gyreHosted() {
		const keeps = 27 // overlay.Keeps
		b := make([]byte, 4*len(now))
		for i, value := range now {
			byteorder.LEPutUint32(b[4*i:], value)
		}
		gyreSend(keeps, s.conn, b)
	}
	s.alive = now
}
