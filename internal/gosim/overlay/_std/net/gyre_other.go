//go:build !linux

package net

// Only the simulator of hosts, which needs Linux, sends keep-alive probes.
type gyreKeepAlive struct{}

func (s *gyreSocket) syncKeepAlive(*netFD, bool) {}

func gyreRawIO(*gyreSocket, bool, func(fd uintptr) bool) error {
	return gyreRefuse("system calls on the descriptor of a socket")
}
