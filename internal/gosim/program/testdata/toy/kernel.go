package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// kernel prints what the system does at limits, and for programs that end badly.
func kernel([]string) {
	say := calls{"kernel"}
	low, high := math.MaxInt, 0
	for range 40_000 {
		u, err := net.ListenPacket("udp4", "127.0.0.1:0")
		if err != nil {
			fmt.Println(err)
			return
		}
		port := u.LocalAddr().(*net.UDPAddr).Port
		low, high = min(low, port), max(high, port)
		u.Close()
	}
	fmt.Println("ports", low >= 32768, high <= 60999, high > 50_000)
	l := try(net.Listen("tcp4", "LOCALHOST:0"))
	defer l.Close()
	// On a busy machine, another process may have the next port.
	for next := l.Addr().(*net.TCPAddr).Port + 1; next <= math.MaxUint16; next++ {
		if taken, err := net.Listen("tcp4", fmt.Sprint("127.0.0.1:", next)); err == nil {
			other := try(net.Listen("tcp4", "127.0.0.1:0"))
			fmt.Println("another port", other.Addr().(*net.TCPAddr).Port != next)
			other.Close()
			taken.Close()
			break
		}
	}
	pair := func(from net.Addr) (near, far *net.TCPConn) {
		d := net.Dialer{LocalAddr: from}
		c, err := d.DialContext(context.Background(), "tcp4", l.Addr().String())
		if say.says("dial", "", err); err != nil {
			return nil, nil
		}
		return c.(*net.TCPConn), try(l.Accept()).(*net.TCPConn)
	}
	near, far := pair(nil)
	pair(near.LocalAddr())
	io.WriteString(far, "more")
	time.Sleep(pause)
	near.SetDeadline(time.Now().Add(math.MaxInt64))
	say.says("end", "", near.CloseRead())
	say.read(near)
	say.read(near)
	near.SetDeadline(time.Now().Add(-time.Second))
	n, err := near.Read(nil)
	say.says("read nothing", n, err)
	near.Close()
	far.Close()
	burst()
	steady()
	killed(l, say)
	leftovers(l, say)
	itself()
	var name syscall.Utsname
	syscall.Uname(&name)
	fmt.Println("system", name.Sysname[0] == 'L', string(rune(name.Nodename[0])) == try(os.Hostname())[:1])
	fmt.Println("processors", strings.HasPrefix(text("/proc/cpuinfo"), "processor\t: 0\n"),
		strings.HasPrefix(text("/sys/devices/system/cpu/online"), "0"), strings.Contains(text("/proc/self/mountinfo"), " / "))
}

// burst sends more datagrams than the system keeps for a program that does not read.
func burst() {
	reader := try(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	defer reader.Close()
	c := try(net.DialUDP("udp4", nil, reader.LocalAddr().(*net.UDPAddr)))
	defer c.Close()
	for range 2000 {
		c.Write(make([]byte, 1000))
	}
	time.Sleep(pause)
	reader.SetReadDeadline(time.Now().Add(pause))
	left := 0
	for b := make([]byte, 2000); ; left++ {
		if _, err := reader.Read(b); err != nil {
			break
		}
	}
	fmt.Println("a part of a burst is left", left > 60, left < 120)
}

// steady reads datagrams with system calls of its own, as QUIC does: many more than the system keeps, but each in time.
func steady() {
	reader := try(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	defer reader.Close()
	c := try(net.DialUDP("udp4", nil, reader.LocalAddr().(*net.UDPAddr)))
	defer c.Close()
	b := make([]byte, 1000)
	read := func() error {
		return try(reader.SyscallConn()).Read(func(fd uintptr) bool {
			_, err := syscall.Read(int(fd), b)
			return err != syscall.EAGAIN
		})
	}
	for range 300 {
		c.Write(b)
		try(0, read())
	}
	reader.SetReadDeadline(time.Now().Add(pause))
	fmt.Println("all arrive, then the deadline", errors.Is(read(), os.ErrDeadlineExceeded))
}

// killed says what the peer of a program sees that is killed with data which it has not read.
func killed(l net.Listener, say calls) {
	child := relative("never reads", l.Addr().String())
	try(0, child.Start())
	c := try(l.Accept())
	defer c.Close()
	say.write(c)
	child.Process.Kill()
	fmt.Println(child.Wait())
	time.Sleep(pause)
	say.read(c)
	say.write(c)
	out, err := relative("kills itself").CombinedOutput()
	fmt.Printf("%q %v\n", out, err)
}

// leftovers says what the peer of a program sees that ends in other ways.
func leftovers(l net.Listener, say calls) {
	for _, how := range []string{"leaves data", "reads all", "never reads"} {
		child := relative(how, l.Addr().String())
		try(0, child.Start())
		c := try(l.Accept())
		if time.Sleep(pause); how == "never reads" {
			child.Process.Signal(syscall.SIGSTOP)
			time.Sleep(pause)
		}
		if say.write(c); how == "never reads" {
			child.Process.Kill()
		}
		fmt.Println(how, child.Wait())
		say.read(c)
		c.Close()
	}
}

// itself starts the program by its first argument, also from a shell in another folder.
func itself() {
	fmt.Println(filepath.Base(os.Args[0]), os.SameFile(try(os.Stat(os.Args[0])), try(os.Stat(try(os.Executable())))))
	fmt.Println(exec.Command(try(filepath.Abs(os.Args[0])), "family", "kills itself").Run())
	fmt.Println(exec.Command("sh", "-c", "cd / && test -x $0", os.Args[0]).Run())
}

// starts prints when the program starts, and the first port that it gets.
func starts([]string) {
	fmt.Println("starts", time.Now().UnixNano(), try(net.Listen("tcp", ":0")).Addr().(*net.TCPAddr).Port)
}

// draws looks at files, and prints two random numbers.
func draws(files []string) {
	for _, name := range files {
		os.Stat(name)
	}
	fmt.Printf("%d\n%d\n", rand.Uint64(), rand.Uint64())
}
