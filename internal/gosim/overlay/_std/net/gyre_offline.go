package net

import (
	"runtime"
	_ "unsafe" // for go:linkname
)

//go:linkname gyreOffline runtime.gyreOffline
var gyreOffline bool

//go:linkname gyreRefuseOffline syscall.gyreRefuseOffline
func gyreRefuseOffline(what string) error

// gyreCheckOffline returns an error if an offline process is about to open a socket that is not simulated.
func gyreCheckOffline(network string, local, remote sockaddr) error {
	if !gyreOffline || gyreSimulated() {
		return nil
	}
	address := remote
	if address == nil {
		address = local
	}
	return gyreRefuseOffline("a real socket (" + network + " " + address.String() + ")")
}

// gyreAvoidsSystemResolver reports whether all lookups must use Go's resolver. Its queries go through the sockets of
// this package, whereas the resolver of the system would send them to a real DNS server. Linux has the sandbox for
// that, and uses its resolver only with cgo.
func gyreAvoidsSystemResolver() bool {
	return gyreOffline || runtime.GOOS != "linux" && gyreSimulated()
}
