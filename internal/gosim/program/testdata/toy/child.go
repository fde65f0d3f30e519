package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

// parent starts other programs: itself, a shell, a tool.
func parent([]string) {
	self := try(os.Executable())
	say := func(name string, c *exec.Cmd) {
		start := time.Now()
		out, err := c.CombinedOutput()
		slept := strings.Contains(name, "sleep") && time.Since(start) >= pause
		fmt.Printf("%s: %q, %v, %t\n", name, out, err, slept)
	}
	say("itself sleeps", exec.Command(self, "child", "sleep"))
	say("sh", exec.Command("sh", "-c", "echo one; exit 3"))
	say("sh sleeps", exec.Command("sh", "-c", "sleep 0.05; echo $((1+1))"))
	say("sh starts it", exec.Command("sh", "-c", self+" child sleep | tr a-z A-Z"))
	cat := exec.Command("cat")
	cat.Stdin = strings.NewReader("input")
	say("cat", cat)
	say("none", exec.Command("./none"))

	for _, at := range []string{"tcp localhost:7005", "unix socket"} {
		network, address, _ := strings.Cut(at, " ")
		server := exec.Command(self, "child", "serve", network, address)
		out := bufio.NewReader(try(server.StdoutPipe()))
		if err := server.Start(); err != nil {
			fmt.Println(err)
		}
		line, _ := out.ReadString('\n')
		c := try(net.Dial(network, address))
		answer, err := io.ReadAll(c)
		fmt.Printf("%s: %q %q %v\n", network, line, answer, err)
		server.Process.Signal(syscall.SIGTERM)
		rest, _ := io.ReadAll(out)
		fmt.Printf("it ended: %q, %v\n", rest, server.Wait())
	}

	killed := exec.Command(self, "child", "serve", "tcp", ":7006")
	killed.Stdout = os.Stdout
	try(0, killed.Start())
	time.Sleep(time.Second)
	killed.Process.Kill()
	fmt.Println("killed:", killed.Wait(), killed.Process.Signal(syscall.Signal(0)))
}

func child(args []string) {
	switch args[0] {
	case "sleep":
		time.Sleep(pause)
		fmt.Println("slept", try(os.Hostname()) != "")
	case "serve":
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, syscall.SIGTERM)
		l := try(net.Listen(args[1], args[2]))
		fmt.Println("ready")
		go func() {
			c := try(l.Accept())
			time.Sleep(pause)
			fmt.Fprint(c, "welcome")
			c.Close()
		}()
		fmt.Println(<-stop)
		os.Exit(4)
	}
}

// knock runs a program that Gyre has not built, and then dials an address on which nobody listens.
func knock(args []string) {
	try(exec.Command("true").Output())
	_, err := net.DialTimeout("tcp", args[0], 500*time.Millisecond)
	fmt.Println(err)
}
