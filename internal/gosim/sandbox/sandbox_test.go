//go:build linux

package sandbox

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The test binary is also the command under test: TEST_PART selects what it does.
func TestMain(m *testing.M) {
	part := os.Getenv("TEST_PART")
	if part == "" {
		os.Exit(m.Run())
	}
	if part == "available" {
		printAvailability(os.Args[1])
		return
	}
	if err := Enter(); err != nil {
		fmt.Println("refused:", err)
		os.Exit(2)
	}
	parts[part]()
}

var parts = map[string]func(){
	"look": func() {
		_, out := net.DialTimeout("tcp", "192.0.2.1:80", time.Minute)
		_, dns := net.DialTimeout("udp", "192.0.2.1:53", time.Minute)
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err == nil {
			_, err = net.Dial("tcp", l.Addr().String())
		}
		fmt.Println(errors.Is(out, syscall.ENETUNREACH), errors.Is(dns, syscall.ENETUNREACH), err, os.Getuid(), os.Getgid(), os.Args[1:])
		os.Exit(7)
	},
	"signal": func() {
		c := make(chan os.Signal, 1)
		signal.Notify(c, syscall.SIGTERM)
		os.WriteFile(left, nil, 0o666)
		fmt.Println("ready")
		fmt.Println(<-c)
	},
	"leave": func() { // a child that outlives its parent, and ignores what can be ignored
		dir, _ := os.MkdirTemp("", "left")
		cmd := exec.Command("/bin/sh", "-c", "trap '' HUP INT TERM; touch "+dir+"/file; echo ready; while :; do sleep 1000; done")
		cmd.Stdout = os.Stdout
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
		cmd.Start()
		select {}
	},
}

// left is a file that a command leaves behind.
const left = "/dev/shm/gyre-left"

// command returns the test's binary in one of its parts, as the given user.
func command(part string, user uint32, args ...string) *exec.Cmd {
	cmd := exec.Command("/proc/self/exe", args...)
	cmd.Dir = "/"
	cmd.Env = []string{"TEST_PART=" + part, "PATH=/usr/bin:/bin"}
	if user != uint32(os.Getuid()) {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: user, Gid: user}}
	}
	return cmd
}

// users returns the present user and, if that is root, an ordinary one.
func users() []uint32 {
	if os.Getuid() == 0 {
		return []uint32{0, 1234}
	}
	return []uint32{uint32(os.Getuid())}
}

func needNamespaces(t *testing.T) {
	t.Helper()
	if err := Available(); err != nil {
		t.Skip(err)
	}
}

func TestNoPacketLeavesSandbox(t *testing.T) {
	needNamespaces(t)
	for _, user := range users() {
		out, err := command("look", user, "one", "two words").Output()
		exit := (*exec.ExitError)(nil)
		if !errors.As(err, &exit) || exit.ExitCode() != 7 {
			t.Errorf("user %d: want exit code 7, have %v", user, err)
		}
		want := fmt.Sprintln(true, true, nil, user, user, []string{"one", "two words"})
		if user == uint32(os.Getuid()) {
			want = fmt.Sprintln(true, true, nil, user, os.Getgid(), []string{"one", "two words"})
		}
		if string(out) != want {
			t.Errorf("user %d: want %s have %s", user, want, out)
		}
	}
}

func TestSignalsArePassedOn(t *testing.T) {
	needNamespaces(t)
	cmd := command("signal", uint32(os.Getuid()))
	out := start(t, cmd)
	cmd.Process.Signal(syscall.SIGTERM)
	if rest, _ := io.ReadAll(out); string(rest) != "terminated\n" {
		t.Errorf("the command said %q", rest)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(left); err == nil {
		t.Errorf("%s is still there", left)
		os.Remove(left)
	}
}

// The output ends when the last process that could write to it is gone.
func TestKillRemovesProcessesAndFiles(t *testing.T) {
	needNamespaces(t)
	for _, user := range users() {
		temporary, err := os.MkdirTemp("", "sandbox") // other users cannot reach t.TempDir
		if err := errors.Join(err, os.Chmod(temporary, 0o777)); err != nil {
			t.Fatal(err)
		}
		defer os.RemoveAll(temporary)
		cmd := command("leave", user)
		cmd.Env = append(cmd.Env, "TMPDIR="+temporary)
		out := start(t, cmd)
		if left, _ := filepath.Glob(temporary + "/*/left*/file"); len(left) != 1 {
			t.Errorf("user %d: temporary files are elsewhere", user)
		}
		cmd.Process.Kill()
		end := time.AfterFunc(time.Minute, func() { panic("a process or a file stayed behind") })
		if _, err := io.ReadAll(out); err != nil {
			t.Error(err)
		}
		for left := []string{""}; len(left) > 0; time.Sleep(time.Millisecond) {
			left, _ = filepath.Glob(temporary + "/*")
		}
		end.Stop()
		cmd.Wait()
	}
}

// start starts a command and waits until it is ready.
func start(t *testing.T, cmd *exec.Cmd) *bufio.Reader {
	t.Helper()
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	out := bufio.NewReader(pipe)
	if line, err := out.ReadString('\n'); line != "ready\n" {
		t.Fatalf("the command said %q: %v", line, err)
	}
	return out
}

// Whoever sets the marker by hand gets an error, not a network.
func TestMarkerIsChecked(t *testing.T) {
	open := false
	all, _ := net.Interfaces()
	for _, i := range all {
		open = open || i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0
	}
	if !open {
		t.Skip("this machine has no network interface but loopback")
	}
	t.Setenv(marker, "1")
	if err := Enter(); err == nil || !strings.Contains(err.Error(), "no sandbox") {
		t.Errorf("want an error, have %v", err)
	}
}
