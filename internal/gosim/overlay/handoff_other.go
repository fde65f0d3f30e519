//go:build !linux

package overlay

import (
	"os"
	"os/exec"
	"time"
)

// A handoffSocket lets two processes hand control back and forth, one byte at a time. Here it consists of two pipes,
// which every system has. Windows has no timeout for reading one, so a goroutine reads.
type handoffSocket struct {
	toChild *os.File
	handed  chan struct{} // has a value when the child has handed control back, and is closed when it is gone
	timeout time.Duration
}

// connectRunner creates the two pipes over which this process and the test process c hand control back and forth, and
// sets up c to inherit its ends. The caller must close childFiles once c has started. childFDs encodes their
// descriptors in the child, for gyreSharedMem.driverFD.
func connectRunner(c *exec.Cmd) (handoff handoffSocket, childFDs uint64, childFiles []*os.File, err error) {
	childReads, toChild, err := os.Pipe()
	if err != nil {
		return handoff, 0, nil, err
	}
	fromChild, childWrites, err := os.Pipe()
	if err != nil {
		childReads.Close()
		toChild.Close()
		return handoff, 0, nil, err
	}
	// The child waits after each byte, so the channel is never full.
	handed := make(chan struct{}, 1)
	go func() {
		defer close(handed)
		defer fromChild.Close()
		one := make([]byte, 1)
		for {
			if _, err := fromChild.Read(one); err != nil {
				return
			}
			handed <- struct{}{}
		}
	}()
	childFDs = packDriverFDs(inherit(c, childReads), inherit(c, childWrites))
	return handoffSocket{toChild: toChild, handed: handed}, childFDs, []*os.File{childReads, childWrites}, nil
}

// setTimeout makes wait return after d at the latest. It must be called first.
func (s *handoffSocket) setTimeout(d time.Duration) error {
	s.timeout = d
	return nil
}

// wait blocks until the other process hands over control, and then returns true for ours. again is true after a
// timeout. If both are false, the other process is gone.
func (s handoffSocket) wait() (ours, again bool) {
	select {
	case _, alive := <-s.handed:
		return alive, false
	case <-time.After(s.timeout):
		return false, true
	}
}

// handOff hands control to the other process. If that is gone, wait says so.
func (s handoffSocket) handOff() { _, _ = s.toChild.Write([]byte{0}) }

// close makes the other process exit when it next waits.
func (s handoffSocket) close() { s.toChild.Close() }
