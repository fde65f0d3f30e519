package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"runtime"
	"runtime/pprof"
	"sync/atomic"
	"syscall"
	"time"
)

// ways sends and receives in ways that the other parts do not know.
func ways([]string) {
	u := try(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 7000}))
	to := netip.MustParseAddrPort("127.0.0.1:7000")
	b := make([]byte, 9)
	try(u.WriteToUDPAddrPort([]byte("one"), to))
	fmt.Println(u.ReadFromUDPAddrPort(b))
	_, _, err := u.WriteMsgUDPAddrPort([]byte("two"), nil, to)
	fmt.Println(err)
	fmt.Println(u.ReadMsgUDPAddrPort(b, nil))
	_, _, err = u.WriteMsgUDP([]byte("three"), nil, net.UDPAddrFromAddrPort(to))
	fmt.Println(err)
	fmt.Println(u.ReadFromUDP(b))

	l := try(net.Listen("tcp", "localhost:0"))
	near := try(net.Dial("tcp", l.Addr().String())).(*net.TCPConn)
	far := try(l.Accept())
	buffers := net.Buffers{[]byte("four"), []byte("five")}
	fmt.Println(buffers.WriteTo(near))
	file := try(os.Create("six"))
	fmt.Fprint(file, "six")
	try(file.Seek(0, io.SeekStart))
	fmt.Println(io.Copy(near, file))
	fmt.Println(try(near.SyscallConn()).Write(func(fd uintptr) bool {
		try(syscall.Write(int(fd), []byte("seven")))
		return true
	}))
	near.CloseWrite()
	ul := try(net.Listen("unix", "socket"))
	unix := try(net.Dial("unix", "socket"))
	fmt.Println(io.Copy(unix, far))
	unix.Close()
	fmt.Printf("%q\n", try(io.ReadAll(try(ul.Accept()))))
	fmt.Println(net.Interfaces())
	fmt.Println(net.LookupHost("w"))
	fmt.Println(net.LookupTXT("w"))
	fmt.Println(pprof.StartCPUProfile(io.Discard))
	poll()
}

// poll waits without blocking.
func poll() {
	values := make(chan int)
	time.AfterFunc(time.Millisecond, func() { values <- <-values })
	for sent := false; !sent; {
		select {
		case values <- 1:
			sent = true
		default:
		}
	}
	for {
		select {
		case value := <-values:
			fmt.Println("polled", value)
			return
		default:
		}
	}
}

// self sends signals to itself, waits for a pipe, and sends and receives datagrams by system calls.
func self([]string) {
	heard := make(chan os.Signal, 1)
	signal.Notify(heard, syscall.SIGUSR1)
	err := syscall.Kill(os.Getpid(), syscall.SIGUSR1)
	fmt.Println(<-heard, err)
	other := try(os.FindProcess(os.Getpid() + 1))
	fmt.Println(other.Signal(syscall.SIGTERM))
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	stop()
	fmt.Println(ctx.Err())

	r, w, _ := os.Pipe()
	start := time.Now()
	r.SetReadDeadline(start.Add(time.Second))
	_, err = r.Read(make([]byte, 1))
	fmt.Println(err, time.Since(start).Round(time.Millisecond))
	r.SetReadDeadline(time.Time{})
	go func() { fmt.Println("read", try(r.Read(make([]byte, 1)))) }()
	time.Sleep(time.Second)
	fmt.Fprint(w, "x")
	runtime.GC() // looks for pipes that are ready
	for range 10 {
		runtime.Gosched()
	}
	fmt.Println("the reader waits until nobody else can run")
	time.Sleep(time.Second)
	names, err := net.LookupAddr("10.0.0.1")
	fmt.Println("10.0.0.1 is", names, err)

	c := try(net.ListenUDP("udp4", &net.UDPAddr{Port: 9000}))
	raw, b := try(c.SyscallConn()), make([]byte, 9)
	try(0, raw.Write(func(fd uintptr) bool {
		to := &syscall.SockaddrInet4{Port: 9000, Addr: [4]byte{127, 0, 0, 1}}
		return syscall.Sendto(int(fd), []byte("raw"), 0, to) == nil
	}))
	try(0, raw.Read(func(fd uintptr) bool {
		n, _, _, from, err := syscall.Recvmsg(int(fd), b, nil, 0)
		if err == nil {
			at := from.(*syscall.SockaddrInet4)
			fmt.Printf("%q from %s %d\n", b[:n], net.IP(at.Addr[:]), at.Port)
		}
		return err == nil
	}))
	fmt.Println("asked to end")
	try(os.FindProcess(os.Getpid())).Signal(syscall.SIGTERM)
}

// spin waits for time without blocking, in two ways, and then, without arguments, for what never happens.
func spin(args []string) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT)
	for end := time.Now().Add(time.Second); time.Now().Before(end); {
	}
	var over atomic.Bool
	time.AfterFunc(time.Second, func() { over.Store(true) })
	for !over.Load() {
		runtime.Gosched()
	}
	fmt.Println("two seconds are over")
	for len(args) == 0 && over.Load() {
	}
}

// clock prints the time at which it prints, in both ways, and does a little more.
func clock([]string) {
	for i := range 20 {
		time.Sleep(time.Millisecond)
		if now := time.Now().UnixMicro(); i%2 == 0 {
			fmt.Println(now)
		} else {
			println(now)
		}
		time.Sleep(time.Microsecond)
	}
}

// talk asks a server over one connection, each second, and prints how long the answer took and what time it is then.
func talk(args []string) {
	c := try(net.Dial("tcp", args[0]))
	answers := bufio.NewReader(c)
	for range 5 {
		start := time.Now()
		_, err := fmt.Fprintln(c, "get k")
		if err == nil {
			_, err = answers.ReadString('\n')
		}
		fmt.Println("answered after", time.Since(start).Round(time.Second), time.Now().Format(time.Kitchen), err)
		time.Sleep(time.Second)
	}
}
