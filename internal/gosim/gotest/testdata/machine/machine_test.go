// Package machine has tests that need the real machine.
package machine

import (
	"io"
	"net"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestMain(m *testing.M) {
	var c net.Conn
	switch at := os.Getenv("AT"); os.Getenv("CHILD") {
	case "listens":
		c = must(must(net.Listen("tcp", at)).Accept())
	case "dials":
		c = must(net.Dial("tcp", at))
	case "inherits":
		c = must(must(net.FileListener(os.NewFile(3, "listener"))).Accept())
	default:
		os.Exit(m.Run())
	}
	must(io.WriteString(c, "hello"))
}

func child(t *testing.T, does string, at net.Addr, files ...*os.File) {
	c := exec.Command(os.Args[0])
	c.Env, c.ExtraFiles = append(os.Environ(), "CHILD="+does, "AT="+at.String()), files
	must(0, c.Start())
	t.Cleanup(func() { _, _ = c.Process.Kill(), c.Wait() })
}

func greeted(t *testing.T, c net.Conn) {
	if text := must(io.ReadAll(c)); string(text) != "hello" {
		t.Fatalf("the child says %q", text)
	}
}

func TestDaemon(t *testing.T) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	l.Close()
	child(t, "listens", l.Addr())
	for range 6000 {
		if c, err := net.Dial("tcp", l.Addr().String()); err == nil {
			greeted(t, c)
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Fatal("the daemon is not ready")
}

func TestChildDials(t *testing.T) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	child(t, "dials", l.Addr())
	greeted(t, must(l.Accept()))
}

func TestChildInherits(t *testing.T) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	child(t, "inherits", l.Addr(), must(l.(*net.TCPListener).File()))
	greeted(t, must(net.Dial("tcp", l.Addr().String())))
}

func TestOwnSocket(t *testing.T) {
	s := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	must(0, syscall.Bind(s, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	must(0, syscall.Listen(s, 1))
	port := must(syscall.Getsockname(s)).(*syscall.SockaddrInet4).Port
	must(net.DialTCP("tcp", nil, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}))
}

func TestChildTakesTime(t *testing.T) {
	start := time.Now()
	must(0, exec.Command("sleep", "0.005").Run())
	if took := time.Since(start); took < 5*time.Millisecond {
		t.Error(took)
	}
}

// TestLostUpdate has a mistake.
func TestLostUpdate(t *testing.T) {
	TestChildDials(t)
	var n atomic.Int32
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() { n.Store(n.Load() + 1) })
	}
	if all.Wait(); n.Load() != 4 {
		t.Error("an update is lost")
	}
}
