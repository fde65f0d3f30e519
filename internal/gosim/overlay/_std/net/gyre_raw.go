package net

import (
	"os"
	"syscall"
	_ "unsafe" // for go:linkname
)

//go:linkname gyreLends syscall.gyreLends
//go:noescape
func gyreLends(pair [2]int, b []byte) bool

// gyreRaw serves programs that read or write the descriptor of a connection themselves. It lends them one end of a
// socket pair: what has arrived is there, and what they write is sent.
func gyreRaw(s *gyreSocket, write bool, f func(fd uintptr) bool) error {
	defer gyreEnter().Unlock()
	for {
		if s.closed {
			return errClosed
		}
		if (write && s.late(1) || !write && s.late(0)) && !gyreStored() {
			return os.ErrDeadlineExceeded
		}
		if !write && s.err != nil && !s.ended && len(s.in) == 0 {
			return s.failure()
		}
		lend := s.lend
		if s.datagrams {
			lend = s.lendNowhere
		}
		done, err := lend(write, f)
		if done || err != nil {
			return err
		}
		s.change.Wait()
	}
}

// A gyreLoan is a socket pair, and room for what is left in it.
type gyreLoan struct {
	pair   [2]int
	buffer []byte
}

// gyreSpare is an empty loan for the next read, or nil: gRPC needs one for each. Tests keep none, since they may count
// their descriptors.
var gyreSpare *gyreLoan

// gyreBorrow returns an empty loan.
func gyreBorrow(again bool) (*gyreLoan, error) {
	if l := gyreSpare; l != nil && again {
		gyreSpare = nil
		return l, nil
	}
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	return &gyreLoan{pair, make([]byte, 64<<10)}, err
}

// back ends a loan, or keeps it if it can be used again.
func (l *gyreLoan) back(again bool) {
	if again && gyreSpare == nil {
		gyreSpare = l
		return
	}
	syscall.Close(l.pair[1])
	syscall.Close(l.pair[0])
}

// lend calls f once.
func (s *gyreSocket) lend(write bool, f func(fd uintptr) bool) (done bool, err error) {
	again := !write && !s.eof && gyreHosted() && !gyreAlone() && !gyreStored()
	loan, err := gyreBorrow(again)
	if err != nil {
		return false, err
	}
	empty := false // f may panic
	defer func() { loan.back(again && empty) }()
	pair, buffer := loan.pair, loan.buffer
	given := 0
	if again && gyreLends(pair, s.in) {
		given = len(s.in)
	}
	if !write {
		for given < len(s.in) {
			n, err := syscall.Write(pair[1], s.in[given:])
			if err != nil {
				break // it has room for no more
			}
			given += n
		}
		if s.eof && given == len(s.in) {
			syscall.Shutdown(pair[1], syscall.SHUT_WR)
		}
	}
	done = f(uintptr(pair[0]))
	if !write {
		left := 0
		for n := 1; n > 0 && (!again || left < given); left += max(n, 0) {
			n, _ = syscall.Read(pair[0], buffer)
		}
		empty = true
		s.holds(s.in[given-left:])
		s.credit(given - left)
		return done, nil
	}
	for {
		n, _ := syscall.Read(pair[1], buffer)
		if n <= 0 {
			return done, nil
		}
		if _, err := s.write(buffer[:n]); err != nil {
			return done, err
		}
	}
}
