// Toy is a program for the tests of package program. Its first argument says what it does.
package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

func main() {
	parts := map[string]func(args []string){
		"serve": serve, "ask": ask, "escape": escape, "bulk": bulk, "spin": spin, "stress": stress, "raw": raw,
		"gossip": gossip, "flap": flap, "judge": judge, "talk": talk, "race": race, "store": store, "ways": ways,
		"files": files, "self": self, "clock": clock, "threads": threads, "sockets": sockets,
		"wait": wait, "disk": disk, "says": say, "ondisk": ondisk, "lock": lock, "parent": parent, "child": child,
		"family": family, "become": become, "clocks": clocks, "machine": machine,
		"shows": shows, "figures": figures, "web": web, "addresses": addresses, "limits": limits, "hurries": hurry,
		"rests": rests, "kernel": kernel, "starts": starts, "draws": draws,
		"descriptor": descriptor, "reads": reads, "whisper": whisper, "reserve": reserve, "anywhere": anywhere,
		"quorum": quorum, "echo": echo, "prints": prints, "route": route, "daemon": daemon, "busy-child": busyChild,
		"redis": redis, "postgres": postgres, "datagram": datagram, "knock": knock, "stats": stats, "heap": heap,
		"lacking": lacking, "tables": tables, "size": size,
	}
	parts[os.Args[1]](os.Args[2:])
}

func try[T any](v T, err error) T {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	return v
}

// serve keeps values: "put k v", "get k". They are on disk before it answers, but for those of "try k v". SIGTERM ends
// it.
func serve(args []string) {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGHUP)
	signal.Reset(syscall.SIGHUP)
	go func() {
		fmt.Println("asked to end by", <-stop)
		os.Exit(0)
	}()
	name, _ := os.Hostname()
	values := map[string]string{}
	file := try(os.OpenFile("values", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o666))
	for lines := bufio.NewScanner(file); lines.Scan(); {
		key, value, _ := strings.Cut(lines.Text(), " ")
		values[key] = value
	}
	at := ":7000"
	if len(args) > 0 {
		at = args[0]
	}
	l := try(net.Listen("tcp", at))
	fmt.Println(name, "has", len(values), "values")
	fmt.Println("this is", os.Args[0])
	var mu sync.Mutex
	for {
		c := try(l.Accept())
		go func() {
			defer c.Close()
			for lines := bufio.NewScanner(c); lines.Scan(); {
				words := strings.Fields(lines.Text())
				mu.Lock()
				if words[0] != "get" {
					if _, err := fmt.Fprintln(file, words[1], words[2]); err != nil {
						fmt.Println(err)
					}
					if words[0] == "put" {
						file.Sync()
					}
					values[words[1]] = words[2]
				}
				fmt.Fprintln(c, values[words[1]])
				mu.Unlock()
			}
		}()
	}
}

// hurry takes a long time to end, or fails at once if it is asked again, as operators do.
func hurry([]string) {
	stop := make(chan os.Signal, 2)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	<-stop
	os.Exit(1)
}

// store writes a file in one of the ways that sync it, or in the way that does not. If there is a file, it prints it.
func store(args []string) {
	way, flags := args[0], os.O_CREATE|os.O_RDWR
	if old, err := os.ReadFile("file"); err == nil {
		fmt.Printf("of %s there is %q\n", way, strings.Trim(string(old), "\x00"))
		return
	}
	if way == "O_DSYNC" {
		flags |= syscall.O_DSYNC
	}
	file := try(os.OpenFile("file", flags, 0o666))
	if way != "msync" {
		try(file.WriteString(way))
	}
	switch way {
	case "fsync":
		file.Sync()
	case "msync":
		page := os.Getpagesize()
		file.Truncate(int64(2 * page))
		memory := try(syscall.Mmap(int(file.Fd()), 0, 2*page, syscall.PROT_WRITE, syscall.MAP_SHARED))
		copy(memory[page:], way)
		second := uintptr(unsafe.Pointer(&memory[page]))
		_, _, errno := syscall.Syscall(syscall.SYS_MSYNC, second, uintptr(page), syscall.MS_SYNC)
		fmt.Println(errno)
	}
	time.Sleep(time.Hour)
}

// ask sends one request to a server and prints the answer. It tries for a while.
func ask(args []string) {
	var err error
	for range 10 {
		var c net.Conn
		if c, err = net.DialTimeout("tcp", args[0], time.Second); err == nil {
			c.SetDeadline(time.Now().Add(time.Second))
			fmt.Fprintln(c, strings.Join(args[1:], " "))
			var answer string
			if answer, err = bufio.NewReader(c).ReadString('\n'); err == nil {
				fmt.Print("answer ", answer)
				return
			}
			c.Close()
		}
		time.Sleep(time.Second)
	}
	fmt.Println("no answer:", err)
	os.Exit(1)
}

// rests checks that nobody changes a value of the server for a while.
func rests(args []string) {
	value := func() string {
		c := try(net.Dial("tcp", args[0]))
		defer c.Close()
		fmt.Fprintln(c, "get k")
		return try(bufio.NewReader(c).ReadString('\n'))
	}
	before := value()
	time.Sleep(time.Second)
	if now := value(); now != before {
		fmt.Printf("%q became %q", before, now)
		os.Exit(1)
	}
}

// bulk moves 10 MB to a slow reader, through a window that is much smaller, and closes only one direction.
func bulk(args []string) {
	const size = 10 << 20
	if len(args) > 0 {
		c := try(net.Dial("tcp", args[0]))
		chunk := make([]byte, 100_000)
		for sent := 0; sent < size; sent += len(chunk) {
			for i := range chunk {
				chunk[i] = byte((sent + i) % 251)
			}
			try(c.Write(chunk[:min(len(chunk), size-sent)]))
		}
		c.(*net.TCPConn).CloseWrite()
		fmt.Printf("reader: %s\n", try(io.ReadAll(c)))
		return
	}
	c := try(try(net.Listen("tcp", ":7000")).Accept())
	buffer := make([]byte, 30_000)
	for got := 0; ; time.Sleep(time.Millisecond) {
		n, err := c.Read(buffer)
		for i := range n {
			if buffer[i] != byte((got+i)%251) {
				fmt.Fprintln(c, "byte", got+i, "is wrong")
			}
		}
		if got += n; err != nil {
			fmt.Fprintf(c, "%d bytes, %v", got, err)
			c.Close()
			return
		}
	}
}

// raw looks at a connection as drivers of databases do: they read from its descriptor to see whether it is still open.
// Then it uses a socket in the file system.
func raw([]string) {
	l := try(net.Listen("tcp", "localhost:0"))
	near := try(net.Dial("tcp", l.Addr().String())).(*net.TCPConn)
	far := try(l.Accept())
	look := func() {
		b := make([]byte, 1)
		try(near.SyscallConn()).Read(func(fd uintptr) bool {
			n, err := syscall.Read(int(fd), b)
			fmt.Println("read", n, err)
			return true
		})
	}
	look()
	fmt.Fprint(far, "abc")
	look()
	fmt.Printf("rest %q\n", string(try(io.ReadAll(io.LimitReader(near, 2)))))
	far.Close()
	look()
	fmt.Println(net.InterfaceAddrs())

	l = try(net.Listen("unix", "socket"))
	unix := try(net.Dial("unix", "socket"))
	fmt.Fprint(try(l.Accept()), "hello")
	b := make([]byte, 9)
	fmt.Println(string(b[:try(unix.Read(b))]), unix.RemoteAddr(), try(os.Stat("socket")).Mode().Type())
	l.Close()
	fmt.Println(net.Dial("unix", "socket"))
	near.SetReadDeadline(time.Now())
	fmt.Println(near.Read(b))
	near.SetWriteDeadline(time.Now())
	fmt.Println(near.Write(b))
}

// files writes files in other ways than serve.
func files([]string) {
	from := try(os.OpenFile("from", os.O_CREATE|os.O_RDWR|syscall.O_DSYNC, 0o666))
	for range 12 {
		start := time.Now()
		to := try(os.Create("to"))
		_, err := from.WriteAt([]byte("text"), try(from.Seek(0, io.SeekEnd)))
		from.Seek(0, io.SeekStart)
		n, copied := io.Copy(to, from)
		syscall.Fdatasync(int(to.Fd()))
		fmt.Println(err, n, copied, time.Since(start))
		time.Sleep(500 * time.Millisecond)
	}
}

// gossip answers datagrams, and sends one to each name that it is given.
func gossip(names []string) {
	c := try(net.ListenUDP("udp", &net.UDPAddr{Port: 7000}))
	for _, name := range names {
		try(c.WriteTo([]byte("hello"), try(net.ResolveUDPAddr("udp", name+":7000"))))
	}
	for b := make([]byte, 100); ; {
		n, from, err := c.ReadFromUDP(b)
		fmt.Println(string(b[:n]), "from", from, err)
		if string(b[:n]) == "hello" {
			try(c.WriteToUDP([]byte("welcome"), from))
		}
	}
}

// say prints its arguments, one after the other, and goes on.
func say(lines []string) {
	for _, line := range lines {
		fmt.Println(line)
		time.Sleep(time.Millisecond)
	}
	time.Sleep(time.Hour)
}

// race changes a variable in two goroutines at once.
func race([]string) {
	n := 0
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() { n++ })
	}
	all.Wait()
	fmt.Println(n)
}

// flap is an operator who wants one thing and makes it again and again. It stops after so many times, if it is told how
// many.
func flap(args []string) {
	for n := 1; len(args) < 2 || fmt.Sprint(n) != args[1]; n++ {
		time.Sleep(time.Second)
		fmt.Println("created", n)
		if len(args) > 0 && args[0] == "tells" {
			fmt.Println("state one")
		}
		time.Sleep(9 * time.Second)
		fmt.Println("deleted", n)
		if len(args) > 0 && args[0] == "tells" {
			fmt.Println("state none")
		}
	}
	select {}
}

// judge is a test: it writes a value when it is told to, kills the server, and looks for the value.
func judge(args []string) {
	fmt.Println("op put 3")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println("told", lines.Text())
		verb, n, _ := strings.Cut(lines.Text(), " ")
		if verb == "settle" {
			break
		}
		ask([]string{"n1:7000", "put", "k", n})
	}
	fmt.Println("fault " + strings.Join(args, " "))
	time.Sleep(time.Millisecond)
	ask([]string{"n1:7000", "get", "k"})
	if len(args) > 2 && args[2] != "for=2s" {
		fmt.Println(`violated "it lasts two seconds" witness: it does not`)
		select {}
	}
}
