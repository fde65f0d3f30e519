package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// descriptor reads the descriptor of a connection in several ways, each after a plain read.
func descriptor([]string) {
	l := try(net.Listen("tcp", "localhost:0"))
	near := try(net.Dial("tcp", l.Addr().String())).(*net.TCPConn)
	far := try(l.Accept())
	b := make([]byte, 4)
	for _, size := range []int{20, 20_000} {
		for _, way := range []func(fd uintptr) (int, error){
			func(fd uintptr) (int, error) { return syscall.Read(int(fd), b) },
			func(fd uintptr) (int, error) { return syscall.Read(int(fd), nil) },
			func(fd uintptr) (int, error) {
				n, _, err := syscall.Recvfrom(int(fd), b, syscall.MSG_PEEK)
				return n, err
			},
			func(fd uintptr) (int, error) {
				n, _, err := syscall.RawSyscall6(syscall.SYS_READ, fd, uintptr(unsafe.Pointer(&b[0])), 3, 0, 0, 0)
				return int(n), err
			},
		} {
			io.WriteString(far, strings.Repeat("0123456789", size/10)+".")
			time.Sleep(pause)
			var first, n int
			var err error
			try(near.SyscallConn()).Read(func(fd uintptr) bool {
				first, _ = syscall.Read(int(fd), b[:2])
				n, err = way(fd)
				return true
			})
			rest := make([]byte, 2*size)
			rest = rest[:try(near.Read(rest))]
			fmt.Printf("%d, %d %q %v, %d %.9q\n", first, n, b, err, len(rest), rest)
		}
	}
}

// reads prints how long many reads of a descriptor take. If it watches files, Gyre takes no short cut for them.
func reads(how []string) {
	l := try(net.Listen("tcp", "localhost:0"))
	near := try(try(net.Dial("tcp", l.Addr().String())).(*net.TCPConn).SyscallConn())
	far := try(l.Accept())
	if len(how) > 0 {
		try(syscall.InotifyInit1(0))
	}
	b, began := make([]byte, 400), time.Now()
	for range 1000 {
		far.Write(b)
		for range 3 { // a part, the rest, and nothing
			near.Read(func(fd uintptr) bool { syscall.Read(int(fd), b[:300]); return true })
		}
		syscall.Access("nothing", 0) // time passes here
	}
	fmt.Println(time.Since(began))
}

// whisper prints in ways that do not look like printing, and never ends.
func whisper(how []string) {
	other := os.NewFile(uintptr(try(syscall.Dup(1))), "other")
	line := []byte("raw\n")
	switch time.Sleep(100 * time.Millisecond); how[0] {
	case "raw":
		syscall.RawSyscall(syscall.SYS_WRITE, 1, uintptr(unsafe.Pointer(&line[0])), uintptr(len(line)))
	case "copy":
		other.WriteString("copy\n")
	case "runtime":
		println("runtime")
	}
	time.Sleep(time.Hour)
}

// reserve says how large a file is for which it has reserved room, and how much room that takes.
func reserve([]string) {
	f := try(os.Create("log"))
	err := syscall.Fallocate(int(f.Fd()), 0, 0, 64<<20)
	info := try(f.Stat())
	fmt.Println(err, info.Size(), info.Sys().(*syscall.Stat_t).Blocks)
}
