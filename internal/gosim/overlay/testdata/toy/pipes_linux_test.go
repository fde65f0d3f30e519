package toy

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"testing/synctest"
)

// The tests in this file wait for a descriptor while no other goroutine can run and no timer is set.

func TestWaitForOwnPipe(t *testing.T) {
	r, w := newPipe(t)
	defer w.Close()
	r.Read(make([]byte, 1)) // This is a deadlock.
}

func TestWaitForOthers(t *testing.T) {
	r, w := newPipe(t)
	writeLater(t, w.Fd())
	t.Log(r.Read(make([]byte, 1)))

	r, w = newPipe(t)
	raw, _ := w.SyscallConn()
	raw.Control(func(fd uintptr) { writeLater(t, fd) })
	t.Log(r.Read(make([]byte, 1)))

	// This pipe gets the descriptors of one that has been closed.
	r, w = newPipe(t)
	r.Close()
	w.Close()
	var ends [2]int
	if err := syscall.Pipe2(ends[:], syscall.O_NONBLOCK); err != nil {
		t.Fatal(err)
	}
	r = os.NewFile(uintptr(ends[0]), "reused")
	writeLater(t, uintptr(ends[1]))
	t.Log(r.Read(make([]byte, 1)))
}

func newPipe(t *testing.T) (r, w *os.File) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		r.Close()
		w.Close()
	})
	return r, w
}

// writeLater starts a process that writes to fd after a while.
func writeLater(t *testing.T, fd uintptr) {
	attr := &syscall.ProcAttr{Files: []uintptr{0, fd}}
	if _, err := syscall.ForkExec("/bin/sh", []string{"sh", "-c", "sleep 0.3; echo"}, attr); err != nil {
		t.Fatal(err)
	}
}

// TestExitAndOutput prints the order in which it learns that a child has exited, and that a pipe has become readable
// after that. Both happen while it does not poll.
func TestExitAndOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		child := exec.Command("sleep", "100")
		r, w, err := os.Pipe()
		if err != nil || child.Start() != nil {
			t.Fatal("no child")
		}
		defer r.Close()
		events := make(chan string, 2)
		go func() { child.Wait(); events <- "exit" }()
		go func() { r.Read(make([]byte, 1)); events <- "output" }()
		for range 10 {
			runtime.Gosched() // so that both wait
		}
		syscall.Kill(child.Process.Pid, syscall.SIGKILL)
		const oneProcess, exited, noReap = 1, 4, 0x01000000
		syscall.Syscall6(syscall.SYS_WAITID, oneProcess, uintptr(child.Process.Pid), 0, exited|noReap, 0, 0)
		w.Close()
		fmt.Println("order:", <-events, <-events)
	})
}
