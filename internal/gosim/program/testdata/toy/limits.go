package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
)

// limits goes to the end of what the system gives: files, and memory for sockets.
func limits([]string) {
	l := try(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	var clients []net.Conn
	for range 3 {
		clients = append(clients, try(net.Dial("tcp", l.Addr().String())))
	}
	var old syscall.Rlimit
	syscall.Getrlimit(syscall.RLIMIT_NOFILE, &old)
	var open []*os.File
	syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 100, Max: old.Max})
	for {
		f, err := os.Open(".")
		if err != nil {
			fmt.Println("open:", err.(*os.PathError).Err, len(open) > 50)
			break
		}
		open = append(open, f)
	}
	_, err := l.Accept()
	fmt.Println("accept:", errors.Is(err, syscall.EMFILE))
	_, err = net.Dial("tcp", l.Addr().String())
	fmt.Println("dial:", errors.Is(err, syscall.EMFILE))
	_, err = net.Listen("tcp", "127.0.0.1:0")
	fmt.Println("listen:", errors.Is(err, syscall.EMFILE))
	_, _, err = os.Pipe()
	fmt.Println("pipe:", errors.Is(err, syscall.EMFILE))
	err = relative("appends", "file").Run()
	fmt.Println("child:", errors.Is(err, syscall.EMFILE))
	for _, f := range open {
		f.Close()
	}
	for i, client := range clients {
		fmt.Fprint(client, "client ", i)
		client.Close()
		b, err := io.ReadAll(try(l.Accept()))
		fmt.Printf("accepted later: %q %v\n", b, err)
	}
	watch()
}

// watch says what inotify(7) tells, as to programs that read their settings again.
func watch() {
	os.Mkdir("watched", 0o777)
	fd := try(syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK))
	try(syscall.InotifyAddWatch(fd, "watched", syscall.IN_CLOSE_WRITE|syscall.IN_CREATE|syscall.IN_MOVED_TO|
		syscall.IN_DELETE|syscall.IN_MODIFY|syscall.IN_ATTRIB))
	f := os.NewFile(uintptr(fd), "inotify")
	go func() {
		time.Sleep(pause)
		os.WriteFile("watched/new", []byte("text"), 0o666)
		os.Rename("watched/new", "watched/settings")
		time.Sleep(pause)
		g := try(os.OpenFile("watched/settings", os.O_WRONLY|os.O_APPEND, 0))
		g.WriteString("more")
		time.Sleep(pause)
		g.Close()
		os.Remove("watched/settings")
		time.Sleep(pause)
		f.Close()
	}()
	const head = 16
	for b := make([]byte, 4096); ; {
		n, err := f.Read(b)
		if err != nil {
			fmt.Println("watched:", err.(*os.PathError).Err)
			return
		}
		for at := 0; at < n; {
			mask, size := b[at+4:at+8], int(b[at+12])
			fmt.Printf("event %x %s\n", mask, strings.TrimRight(string(b[at+head:at+head+size]), "\x00"))
			at += head + size
		}
	}
}
