package main

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

// familyRaces does with its children what is a race on a real machine, and prints who won.
func familyRaces() {
	self := try(os.Executable())
	ended := make(chan os.Signal, 100)
	signal.Notify(ended, syscall.SIGCHLD)
	try(0, exec.Command("true").Start())
	fmt.Println(<-ended)

	// It polls a child that needs a while for each answer.
	c := exec.Command("sh", "-c", `while read n; do i=0; while [ $i -lt 300 ]; do i=$((i+1)); done; echo $n; done`)
	in, out := try(c.StdinPipe()), try(c.StdoutPipe()).(*os.File)
	try(0, c.Start())
	for i := range 5 {
		fmt.Fprintln(in, i)
		try(out.SyscallConn()).Control(func(fd uintptr) { fmt.Println(syscall.Read(int(fd), make([]byte, 10))) })
	}
	in.Close()
	fmt.Println(c.Wait())

	for _, script := range []string{
		"($0 child sleep | cat) & (true; $0 child sleep | cat); wait", // two subshells start programs at once
		"($0 child sleep &); exit",                                    // a daemon, which its parent has left
		"head -c 200000 /dev/zero | cat",
	} {
		text, err := exec.Command("sh", "-c", script, self).CombinedOutput()
		fmt.Println(len(text), err, time.Now().UnixNano())
	}
	for _, c := range []*exec.Cmd{relative("panics"), relative("inherits"), exec.Command("sleep", "1h")} {
		c.Stdout, c.Stderr = new(bytes.Buffer), new(bytes.Buffer)
		fmt.Println(c.Run(), len(ended), time.Now().UnixNano())
	}
	fmt.Println("done")
}

// route prints the addresses of the interface that has the default route, which is how Kubernetes chooses its own.
func route([]string) {
	for line := range strings.Lines(string(try(os.ReadFile("/proc/net/route")))) {
		if fields := strings.Fields(line); fields[1] == "00000000" {
			fmt.Println(try(net.InterfaceByName(fields[0])).Addrs())
		}
	}
}

// daemon leaves a native process behind, which holds a lock.
func daemon([]string) {
	out, err := exec.Command("sh", "-c", "exec 3>lock; flock -n 3 && echo locked; tail -f /dev/null >&- 2>&- &").Output()
	fmt.Printf("%q %v\n", out, err)
	time.Sleep(time.Hour)
}

// busyChild waits for a native child that never blocks.
func busyChild([]string) { fmt.Println(exec.Command("sh", "-c", "while :; do :; done").Run()) }
