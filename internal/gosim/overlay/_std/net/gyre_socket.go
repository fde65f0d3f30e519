package net

import (
	"internal/byteorder"
	"io"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// gyreSocket is a listener, one end of a connection, or a socket for datagrams.
type gyreSocket struct {
	alive         gyreKeeps
	inode         uint64 // of its name in the file system, see gyreFile
	file          uint16 // the number of that name in this program, from 1
	local, remote Addr
	port          int            // that it has for itself, or 0
	change        sync.Cond      // broadcast whenever something changes
	due           [2]int64       // deadlines for reading and for writing, in gyreNano's time, or 0
	alarms        [2]*time.Timer // wake who waits when these are over
	closed        bool           // by the program

	backlog []*gyreSocket // of a listener: connections that nobody has accepted yet
	only6   bool          // it takes nothing over IPv4
	shares  bool          // others may have the same port

	datagrams bool
	six       bool         // addresses are those of IPv6, of IPv4 within it too
	packets   []gyrePacket // that nobody has read yet
	held      int          // how much room these take

	conn  uint64      // the connection's number
	other *gyreSocket // the other end, if it belongs to the same program; then there is no number
	open  bool
	in    []byte // received and not read
	place int    // in gyreWaiting, from 1; 0 is none
	owed  int    // credit for the other end
	used  int    // sent, without credit for it yet
	shut  bool   // nothing more is sent
	eof   bool   // nothing more comes
	ended bool   // the other end said so; a failure that follows does not change it
	gone  bool   // there is no connection any more
	deaf  bool   // the other end is gone, and this one learns of it when it writes
	err   error  // a failure that the next call returns
}

const (
	gyreWindow = 256 << 10 // data that may be on its way in one direction
	gyreWeight = 512       // what a record counts beyond its length
)

// tell sends a record to the other end.
func (s *gyreSocket) tell(kind uint32, body []byte) {
	switch {
	case s.gone:
	case s.other != nil:
		s.other.hear(kind, body)
	default:
		gyreSend(kind, s.conn, body)
	}
}

// hear takes a record from the other end or about the connection.
func (s *gyreSocket) hear(kind uint32, body []byte) {
	switch kind {
	case gyreOpen:
		s.open = true
	case gyreData:
		if s.closed {
			s.reset()
			return
		}
		s.holds(append(s.in, body...))
		s.credit(gyreWeight)
	case gyreFin:
		s.eof, s.ended = true, true
		if s.closed {
			s.hangUp()
		}
	case gyreCredit:
		s.used -= int(byteorder.LEUint32(body))
	case gyreReset:
		s.wasReset()
	case gyreBroken:
		if len(body) == 0 {
			s.wasReset()
		} else { // nobody answered for too long
			s.lost(syscall.ETIMEDOUT)
		}
	case gyreClosed:
		s.lost(syscall.ECONNREFUSED)
	case gyreSilence:
		s.lost(syscall.ETIMEDOUT)
	case gyreDown:
		if !s.gone && s.used >= gyreWindow { // it has not read all
			s.wasReset()
		}
		if !s.gone {
			s.ended, s.deaf = true, s.streams()
		}
		s.lost(nil)
	}
	s.change.Broadcast()
}

// streams reports whether s belongs to a connection over TCP, not to one over a socket in the file system.
func (s *gyreSocket) streams() bool {
	_, ok := s.local.(*TCPAddr)
	return ok
}

// wasReset notes that the other end wants no more data.
func (s *gyreSocket) wasReset() {
	if s.ended {
		s.lost(syscall.EPIPE)
	} else {
		s.lost(syscall.ECONNRESET)
	}
}

// failure returns what went wrong since the last call, once.
func (s *gyreSocket) failure() error {
	err := s.err
	s.err = nil
	return err
}

// lost notes that there is no connection any more.
func (s *gyreSocket) lost(err error) {
	if !s.gone {
		s.eof, s.gone, s.err = true, true, err
		s.list(false)
		delete(gyreNet.conns, s.conn)
	}
}

// hangUp ends the connection at once.
func (s *gyreSocket) hangUp() {
	if s.gone {
		return
	}
	if s.other != nil {
		s.other.hear(gyreDown, nil)
	} else {
		gyreSend(gyreHangUp, s.conn, nil)
	}
	s.lost(nil)
}

func (s *gyreSocket) reset() {
	s.tell(gyreReset, nil)
	s.hangUp()
}

// credit lets the other end send more. It collects small amounts.
func (s *gyreSocket) credit(n int) {
	s.owed += n
	if s.owed >= gyreWindow/2 {
		body := make([]byte, 4)
		byteorder.LEPutUint32(body, uint32(s.owed))
		s.owed = 0
		s.tell(gyreCredit, body)
	}
}

// late reports whether a deadline is over: 0 for reading, 1 for writing.
func (s *gyreSocket) late(way int) bool {
	return s.due[way] != 0 && gyreNano() >= s.due[way]
}

func (s *gyreSocket) deadline(t time.Time, ways ...int) error {
	after := time.Until(t) // others may run here
	defer gyreEnter().Unlock()
	if s.closed {
		return errClosed
	}
	for _, way := range ways {
		s.due[way] = 0
		if !t.IsZero() {
			s.due[way] = gyreNano() + int64(after)
			if after > 0 && s.due[way] < 0 { // so late that it does not count
				s.due[way] = 0
			}
		}
		switch {
		case s.alarms[way] != nil && (t.IsZero() || after <= 0):
			s.alarms[way].Stop()
		case t.IsZero() || after <= 0:
		case s.alarms[way] == nil:
			s.alarms[way] = time.AfterFunc(after, s.change.Broadcast)
		default:
			s.alarms[way].Reset(after)
		}
	}
	s.change.Broadcast()
	return nil
}

func (s *gyreSocket) read(p []byte) (int, error) {
	defer gyreEnter().Unlock()
	if s.datagrams && (len(p) > 0 || s.closed) {
		n, _, err := s.next(p)
		return n, err
	}
	for {
		switch {
		case s.closed:
			return 0, errClosed
		case len(p) == 0:
			return 0, nil
		case s.late(0):
			return 0, os.ErrDeadlineExceeded
		case len(s.in) > 0:
			n := copy(p, s.in)
			s.holds(s.in[n:])
			s.credit(n)
			return n, nil
		case s.err != nil && !s.ended:
			return 0, s.failure()
		case s.eof:
			return 0, io.EOF
		}
		s.change.Wait()
	}
}

func (s *gyreSocket) write(p []byte) (int, error) {
	defer gyreEnter().Unlock()
	if s.datagrams {
		return s.post(p, netip.AddrPort{})
	}
	done := 0
	for {
		switch {
		case s.closed:
			return done, errClosed
		case done == len(p) && done > 0: // whatever became of it
			return done, nil
		case s.err != nil && s.streams():
			return done, s.failure()
		case s.deaf && !s.shut:
			s.deaf = false
			return len(p), nil
		case s.gone, s.shut:
			return done, syscall.EPIPE
		case s.late(1):
			return done, os.ErrDeadlineExceeded
		case done == len(p):
			return done, nil
		case s.used < gyreWindow:
			n := min(gyreWindow-s.used, len(p)-done)
			s.used += n + gyreWeight
			s.tell(gyreData, p[done:done+n])
			done += n
			continue
		}
		s.change.Wait()
	}
}

func (s *gyreSocket) shutdown(how int) error {
	defer gyreEnter().Unlock()
	if how != syscall.SHUT_WR {
		s.eof = true // what has arrived can still be read
		s.change.Broadcast()
	}
	if how != syscall.SHUT_RD {
		s.finish()
	}
	return nil
}

// finish says that nothing more follows.
func (s *gyreSocket) finish() {
	if !s.shut {
		s.shut = true
		s.tell(gyreFin, nil)
	}
}

// close does what closing a descriptor does. The connection lives on until the other end is done, too.
func (s *gyreSocket) close(fd *netFD) {
	defer gyreEnter().Unlock()
	if s.closed {
		return
	}
	s.closed = true
	s.leave()
	for _, alarm := range s.alarms {
		if alarm != nil {
			alarm.Stop()
		}
	}
	switch {
	case s.datagrams:
		s.forget(gyreNet.packets)
	case s.remote == nil:
		s.forget(gyreNet.listeners)
		for _, waiting := range s.backlog {
			waiting.reset()
		}
	case len(s.in) > 0 || s.streams() && aborts(fd):
		s.reset()
	case !s.streams():
		s.hangUp()
	default:
		s.finish()
		if s.eof {
			s.hangUp()
		}
	}
	s.change.Broadcast()
}

// forget notes that nothing arrives for s any more.
func (s *gyreSocket) forget(ports gyrePorts) {
	if _, ok := s.local.(*UnixAddr); ok {
		gyreNet.files = slices.DeleteFunc(gyreNet.files, func(o *gyreSocket) bool { return o == s })
		return
	}
	ports.remove(s)
	s.announce(gyreListensNot)
}

// aborts reports whether a connection ends at once when it is closed: SetLinger(0).
func aborts(fd *netFD) bool {
	linger, err := syscall.GetsockoptIPMreq(fd.pfd.Sysfd, syscall.SOL_SOCKET, syscall.SO_LINGER) // has the same size
	return err == nil && linger.Multiaddr != [4]byte{} && linger.Interface == [4]byte{}
}

func (s *gyreSocket) accept() (*gyreSocket, error) {
	for {
		switch {
		case s.closed:
			return nil, errClosed
		case s.late(0):
			return nil, os.ErrDeadlineExceeded
		case len(s.backlog) > 0:
			c := s.backlog[0]
			s.backlog = s.backlog[1:]
			return c, nil
		}
		s.change.Wait()
	}
}
