package gotests_test

import (
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// rawDatagramTest uses a socket as golang.org/x/net/ipv4 does, while an unrelated goroutine makes a system call.
const rawDatagramTest = `package raw
import ("net"; "syscall"; "testing"; "time")
func TestRaw(t *testing.T) {
	done := make(chan bool)
	go func() { time.Sleep(time.Second); syscall.Syscall6(syscall.SYS_GETPID, 0, 0, 0, 0, 0, 0); close(done) }()
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil { t.Fatal(err) }
	defer c.Close()
	raw, _ := c.SyscallConn()
	raw.Write(func(uintptr) bool { return true })
	<-done
}
`

func TestSimulatedSocketsHaveNoDataRaceOfTheirOwn(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test with -race")
	need.Programs(t, "cc")
	m := newTestModule(t, map[string]string{"raw/raw_test.go": rawDatagramTest})
	m.run("gyre test -race ./raw --seeds 1..5", command.ExitOK)
}
