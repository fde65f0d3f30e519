package main

import (
	"context"
	"crypto/x509"
	"fmt"
	"mime"
	"net"
	"os"
	"os/user"
	"runtime"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// lacking makes socket(2) fail with the error args[2] if its argument number args[0] has the value args[1], as it does
// on a kernel without some protocol. It then prints what it sees of the network, and when.
func lacking(args []string) {
	runtime.LockOSThread()
	number := func(i int) uint32 { return uint32(try(strconv.Atoi(args[i]))) }
	const load, equal, answer, fail, allow = 0x20, 0x15, 0x06, 0x50000, 0x7fff0000
	rules := []syscall.SockFilter{
		{Code: load}, {Code: equal, K: syscall.SYS_SOCKET, Jf: 3},
		{Code: load, K: 16 + 8*number(0)}, {Code: equal, K: number(1), Jf: 1},
		{Code: answer, K: fail | number(2)}, {Code: answer, K: allow},
	}
	filter := syscall.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	const noNewPrivileges, filterMode = 38, 2
	syscall.RawSyscall6(syscall.SYS_PRCTL, noNewPrivileges, 1, 0, 0, 0, 0)
	_, _, err := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_SECCOMP, filterMode,
		uintptr(unsafe.Pointer(&filter)))
	if err != 0 {
		panic(err)
	}

	config := net.ListenConfig{Control: func(network, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			fmt.Println(network, syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY, 0))
		})
	}}
	for _, address := range []string{":7000", "[::1]:7001", "127.0.0.1:7002"} {
		l := try(config.Listen(context.Background(), "tcp", address))
		c := try(net.Dial("tcp", l.Addr().String()))
		fmt.Println(l.Addr(), c.LocalAddr(), try(l.Accept()).RemoteAddr(), time.Now().UnixNano())
	}
}

// tables prints what the standard library reads from the machine's tables, and then replaces one.
func tables([]string) {
	fmt.Printf("types %q %q\n", mime.TypeByExtension(".png"), mime.TypeByExtension(".deb"))
	fmt.Println("no roots", try(x509.SystemCertPool()).Equal(x509.NewCertPool()))
	_, err := user.Lookup("daemon")
	fmt.Println("users", try(user.Lookup("nobody")).Uid, err)
	_, err = net.LookupPort("tcp", "finger")
	fmt.Println("ports", try(net.LookupPort("tcp", "postgresql")), err != nil)
	fmt.Printf("resolver %q %d\n", text("/etc/resolv.conf"), try(os.Stat("/etc/resolv.conf")).Size())
	fmt.Println("CPUs", runtime.NumCPU())
	if os.WriteFile("/etc/services", []byte("own 1/tcp\n"), 0o644) == nil && text("/etc/services") != "own 1/tcp\n" {
		fmt.Println("its own table is hidden")
	}
}

// size prints the length of a file.
func size(args []string) { fmt.Println(len(text(args[0]))) }
