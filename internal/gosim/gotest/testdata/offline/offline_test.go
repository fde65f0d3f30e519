// Package offline has tests that try to reach a service on the real network, whose port is in SERVICE_PORT.
package offline

import (
	"net"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"testing/synctest"
)

var (
	port, _ = strconv.Atoi(os.Getenv("SERVICE_PORT"))
	service = "127.0.0.1:" + strconv.Itoa(port)
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func dial(t *testing.T) {
	_, err := net.Dial("tcp", service)
	check(t, err)
}

func TestDial(t *testing.T) { dial(t) }

func TestDialInBubble(t *testing.T) { synctest.Test(t, dial) }

func TestDialAfterBubble(t *testing.T) {
	synctest.Test(t, func(*testing.T) {})
	dial(t)
}

func TestLookupAfterBubble(t *testing.T) {
	synctest.Test(t, func(*testing.T) {})
	_, err := net.LookupMX("mail.invalid")
	check(t, err)
}

func TestSystemCall(t *testing.T) {
	s, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	check(t, err)
	check(t, syscall.Connect(s, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port}))
}

func TestChild(t *testing.T) { check(t, exec.Command("/bin/sh", "-c", ":").Run()) }

func TestRealPID(t *testing.T) {
	if _, err := os.Stat("/proc/self"); err == nil && os.Getpid() > 1<<22 {
		t.Fatal("the PID is virtual")
	}
}

func TestBroken(t *testing.T) { t.Fatal("1+2 is not 4") }

func TestBrokenServer(t *testing.T) {
	_, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Fatal("1+2 is not 4")
}

func TestOwnServer(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	_, err = net.Dial("tcp", l.Addr().String())
	check(t, err)
}
