package main

import (
	"bufio"
	"context"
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

// relative is what a child of the family does, by its name. It prints "ready" when its parent may go on.
var relatives = map[string]func(args []string){
	"ticks": func([]string) {
		start := time.Now()
		fmt.Println("ready")
		for range 8 {
			time.Sleep(pause)
		}
		fmt.Println("was stopped", time.Since(start) >= 20*pause)
	},
	"becomes": func([]string) {
		fmt.Println(syscall.Exec(try(os.Executable()), []string{"toy", "family", "traps", "ready"}, os.Environ()))
	},
	"never reads":  func(args []string) { try(net.Dial("tcp4", args[0])); time.Sleep(time.Hour) },
	"leaves data":  func(args []string) { try(net.Dial("tcp4", args[0])).Read(make([]byte, 1)); panic("enough") },
	"reads all":    func(args []string) { try(net.Dial("tcp4", args[0])).Read(make([]byte, 100)) },
	"kills itself": func([]string) { syscall.Kill(os.Getpid(), syscall.SIGKILL); fmt.Println("still here") },
	"idle":         func([]string) { time.Sleep(time.Hour) },
	"ignores": func([]string) {
		signal.Ignore(syscall.SIGTERM)
		fmt.Println("ready")
		time.Sleep(10 * pause)
		os.Exit(5)
	},
	"traps": func(greetings []string) {
		heard := make(chan os.Signal, 1)
		signal.Notify(heard, syscall.SIGTERM)
		for _, text := range greetings {
			fmt.Println(text)
		}
		fmt.Println("trapped", <-heard)
		os.Exit(6)
	},
	"reads": func([]string) {
		u := try(net.ListenPacket("udp4", "127.0.0.1:7008"))
		fmt.Println("ready")
		b := make([]byte, 100)
		for {
			n, from, _ := u.ReadFrom(b)
			u.WriteTo([]byte("heard "+string(b[:n])), from)
		}
	},
	"reads only its peer": func([]string) {
		loopback := net.IPv4(127, 0, 0, 1)
		u := try(net.DialUDP("udp4", &net.UDPAddr{IP: loopback, Port: 7008}, &net.UDPAddr{IP: loopback, Port: 7009}))
		fmt.Println("ready")
		u.Read(make([]byte, 100))
	},
	"notifies": func(args []string) {
		c := try(net.Dial("unixgram", args[0]))
		c.Write([]byte("READY=1"))
		c.Close()
	},
	"echoes": func([]string) {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			fmt.Println("echo", lines.Text())
		}
	},
	// Linux forgets the names that were looked up in /proc when the parent reaps this process, which then takes long.
	"is slow to reap": func([]string) {
		for range 900 {
			fd := try(syscall.Dup(2))
			for _, dir := range []string{"self/fd", "self/fdinfo", "thread-self/fd", "thread-self/fdinfo"} {
				os.Lstat(fmt.Sprint("/proc/", dir, "/", fd))
			}
		}
		fmt.Println("step")
	},
	"names its pid":  func([]string) { fmt.Print(os.Getpid()) },
	"names its host": func([]string) { fmt.Print(try(os.Hostname())) },
	"inherits":       func([]string) { fmt.Fprint(os.NewFile(3, "three"), "over ", os.Getenv("WORD")) },
	"panics":         func([]string) { panic("on purpose") },
	"signals its parent": func([]string) {
		fmt.Println(syscall.Kill(os.Getppid(), syscall.SIGUSR1))
	},
	"has a child": func([]string) {
		c := relative("idle")
		c.Stdout = os.Stdout
		fmt.Println(c.Start())
		c.Wait()
	},
}

func relative(name string, args ...string) *exec.Cmd {
	return exec.Command(try(os.Executable()), append([]string{"family", name}, args...)...)
}

// familyReaps waits for whatever child ends, as the first process of a container does.
func familyReaps() {
	ended := make(chan os.Signal, 9)
	signal.Notify(ended, syscall.SIGCHLD)
	var status syscall.WaitStatus
	_, err := syscall.Wait4(-1, &status, 0, nil)
	fmt.Println("nobody:", err)
	pids := map[int]string{}
	for _, name := range []string{"appends", "inherits", "panics"} {
		c := relative(name, "file")
		c.Start()
		pids[c.Process.Pid] = name
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		fmt.Println("reaped", pids[pid], status.ExitStatus(), err, <-ended)
	}
	c := relative("idle")
	c.Start()
	pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
	fmt.Println("none yet:", pid, err)
	c.Process.Kill()
	<-ended
	pid, err = syscall.Wait4(c.Process.Pid, &status, 0, nil)
	fmt.Println("killed:", pid == c.Process.Pid, status.Signal(), err)
}

// begin starts a child and waits until it says that it is ready, if it does.
func begin(c *exec.Cmd) *bufio.Reader {
	out := bufio.NewReader(try(c.StdoutPipe()))
	try(0, c.Start())
	return out
}

// family starts relatives, in ways and for purposes that servers have, or is one.
func family(args []string) {
	parents := map[string]func(){
		"talks": familyTalks, "ends": familyEnds, "late": familyIsLate, "shells": familyShells, "reaps": familyReaps,
		"races": familyRaces, "forgets": familyForgets,
	}
	if args[0] == "script" {
		familyScript(args[1])
		return
	}
	if parent := parents[args[0]]; parent != nil {
		parent()
		return
	}
	relatives[args[0]](args[1:])
}

// familyScript lets a shell run a script five times, with this program as $0. It prints the output and the shell's PID.
func familyScript(script string) {
	for range 5 {
		c := exec.Command("sh", "-c", script, try(os.Executable()))
		c.Stderr = os.Stderr
		out, err := c.Output()
		fmt.Printf("%q %v %d\n", strings.TrimSpace(string(out)), err, c.Process.Pid)
	}
	fmt.Println("done")
}

// familyForgets clears its environment, and still knows its host, as its child does.
func familyForgets() {
	name := try(os.Hostname())
	os.Clearenv()
	fmt.Println("same name:", try(os.Hostname()) == name, text("/proc/sys/kernel/hostname") == name+"\n")
	fmt.Println("the child has it:", string(try(relative("names its host").Output())) == name)
}

// familyShells lets shells start relatives, as the scripts do that begin containers.
func familyShells() {
	self := try(os.Executable())
	for _, script := range []string{
		"exec $0 child sleep",
		"$0 family traps & sleep 0.2; kill -TERM $!; wait $!; echo $?",
		"exec 2>/dev/null; $0 family idle & sleep 0.2; kill -TERM $!; wait $!; echo $?",
		"exec 2>/dev/null; $0 family idle & sleep 0.2; kill -9 $!; wait $!; echo $?",
		"trap 'kill -TERM $p; wait $p; echo $?; exit 7' TERM; $0 family traps & p=$!; sleep 0.2; kill -TERM $$; wait",
		"$0 child sleep | cat; $0 family panics 2>/dev/null; echo $?",
		"for i in 1 2 3; do $0 child sleep; done | wc -l",
		"sleep 0.1 & sleep 0.2 & wait; echo over",
	} {
		start := time.Now()
		out, err := exec.Command("sh", "-c", script, self).CombinedOutput()
		fmt.Printf("a shell: %s\n%s%v %v\n", script, out, err, time.Since(start) >= pause)
	}
}

func familyTalks() {
	c := relative("reads")
	out := begin(c)
	out.ReadString('\n')
	say := calls{"datagrams to a child"}
	u := try(net.Dial("udp4", "localhost:7008"))
	u.SetDeadline(time.Now().Add(20 * pause))
	say.write(u)
	say.read(u)
	c.Process.Kill()
	c.Wait()
	say.write(u)
	say.read(u)

	c = relative("reads only its peer")
	begin(c).ReadString('\n')
	say = calls{"datagrams to a child that is connected elsewhere"}
	u.SetDeadline(time.Now().Add(20 * pause))
	say.write(u)
	say.read(u)
	c.Process.Kill()
	c.Wait()

	reader := try(net.ListenUnixgram("unixgram", &net.UnixAddr{Net: "unixgram", Name: "notify"}))
	err := relative("notifies", "notify").Run()
	say = calls{"datagrams from a child"}
	reader.SetReadDeadline(time.Now().Add(20 * pause))
	say.says("ended", "", err)
	say.read(reader)
	reader.Close()

	c = relative("echoes")
	in := try(c.StdinPipe())
	out = begin(c)
	for _, word := range []string{"one", "two"} {
		fmt.Fprintln(in, word)
		line, err := out.ReadString('\n')
		fmt.Printf("pipes to a child: %q %v\n", line, err)
	}
	in.Close()
	fmt.Println("pipes to a child:", c.Wait())

	r, w, _ := os.Pipe()
	c = relative("inherits")
	c.ExtraFiles, c.Env = []*os.File{w}, append(os.Environ(), "WORD=three")
	err = c.Run()
	w.Close()
	fmt.Printf("another file: %q %v\n", try(io.ReadAll(r)), err)

	blockingPipe()

	c = relative("ticks")
	out = begin(c)
	out.ReadString('\n')
	fmt.Println("stopped:", c.Process.Signal(syscall.SIGSTOP))
	time.Sleep(20 * pause)
	fmt.Println("goes on:", c.Process.Signal(syscall.SIGCONT))
	line, err := out.ReadString('\n')
	fmt.Printf("%q %v %v\n", line, err, c.Wait())

	heard := make(chan os.Signal, 1)
	signal.Notify(heard, syscall.SIGUSR1)
	said, err := relative("signals its parent").Output()
	fmt.Printf("a child signals: %q %v %v\n", said, err, <-heard)
}

// blockingPipe waits for both ends of a pipe, which Fd has put into blocking mode.
func blockingPipe() {
	r, w, _ := os.Pipe()
	fmt.Println("a pipe that blocks:", r.Fd() > 0)
	time.AfterFunc(pause, func() { w.WriteString("after a pause") })
	b := make([]byte, 100)
	n, err := r.Read(b)
	fmt.Println(string(b[:n]), err)

	const pipeSize = 1 << 16
	fmt.Println("a full pipe that blocks:", w.Fd() > 0, try(w.Write(make([]byte, pipeSize))))
	time.AfterFunc(pause, func() { r.Read(make([]byte, pipeSize)) })
	fmt.Println(w.WriteString("after a pause"))
}

func familyEnds() {
	ends := func(name string, c *exec.Cmd, s syscall.Signal) {
		var text strings.Builder
		c.Stderr = &text
		try(0, c.Start())
		time.Sleep(2 * pause)
		sent := c.Process.Signal(s)
		err := c.Wait()
		status := c.ProcessState.Sys().(syscall.WaitStatus)
		first, _, _ := strings.Cut(text.String(), "\n")
		fmt.Println(name, s, "ends it:", sent, err, status.Signaled(), status.ExitStatus(), first)
	}
	for _, s := range []syscall.Signal{
		syscall.SIGTERM, syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGABRT, syscall.SIGKILL,
	} {
		ends("itself,", relative("idle"), s)
	}
	successor := relative("becomes")
	begin(successor).ReadString('\n') // On a busy machine, it can take long to set its handler.
	fmt.Println("a successor traps it:", successor.Process.Signal(syscall.SIGTERM), successor.Wait())
	ends("a tool,", exec.Command("sleep", "9"), syscall.SIGTERM)
	ends("a shell,", exec.Command("sh", "-c", "sleep 9; echo"), syscall.SIGKILL)
	for _, s := range []syscall.Signal{syscall.SIGUSR1, syscall.SIGALRM, syscall.SIGCHLD, syscall.SIGCONT} {
		c := relative("ignores")
		begin(c).ReadString('\n')
		fmt.Println(s, "does not:", c.Process.Signal(s), c.Process.Signal(syscall.SIGTERM), c.Wait())
	}
	fmt.Println("a panic:", relative("panics").Run())

	c := relative("has a child")
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out := begin(c)
	line, _ := out.ReadString('\n')
	time.Sleep(pause)
	err := syscall.Kill(-c.Process.Pid, syscall.SIGTERM)
	rest, _ := io.ReadAll(out) // until the child of the child has ended, too
	fmt.Printf("a group: %q %v %q %v\n", line, err, rest, c.Wait())
}

func familyIsLate() {
	self := try(os.Executable())
	for _, command := range []string{self + " family idle", self + " family ignores", "sleep 2", "sh -c sleep_2"} {
		for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
			args := strings.Fields(command)
			for i := range args {
				args[i] = strings.ReplaceAll(args[i], "_", " ")
			}
			ctx, stop := context.WithTimeout(context.Background(), 2*pause)
			c := exec.CommandContext(ctx, args[0], args[1:]...)
			c.Cancel = func() error { return c.Process.Signal(signal) }
			c.WaitDelay = 2 * pause
			start := time.Now()
			out, err := c.CombinedOutput()
			fmt.Printf("late, %s %s: %q %v %v %v\n", strings.Join(args[1:], " "), signal, out, err, ctx.Err(),
				time.Since(start) < 20*pause)
			stop()
		}
	}
}

// become goes on as another program: as the same one with another argument, like servers that update themselves.
func become(args []string) {
	if len(args) == 0 {
		fmt.Println("none:", syscall.Exec("./none", nil, nil))
		fmt.Println("no program:", syscall.Exec(".", nil, nil))
		l := try(net.Listen("tcp", "localhost:7009"))
		go net.Dial("tcp", l.Addr().String())
		try(l.Accept())
		time.Sleep(pause)
		args := []string{"server", "become", fmt.Sprint(os.Getpid())}
		fmt.Println(syscall.Exec(try(os.Executable()), args, append(os.Environ(), "WORD=again")))
	}
	_, err := net.Listen("tcp", "localhost:7009")
	fmt.Println(os.Args[0], args[0] == fmt.Sprint(os.Getpid()), os.Getenv("WORD"), err)
	out, err := relative("inherits").CombinedOutput()
	fmt.Printf("%q %v\n", out, err)
	heard := make(chan os.Signal, 1)
	signal.Notify(heard, syscall.SIGTERM)
	syscall.Kill(os.Getpid(), syscall.SIGTERM)
	fmt.Println(<-heard)
}
