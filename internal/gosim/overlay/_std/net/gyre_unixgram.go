package net

import (
	"internal/strconv"
	"os"
	"syscall"
)

// bindUnix makes s a socket for datagrams in the file system. They stay within the host. Above all, whoever asks for a
// service of the machine, such as the journal of systemd, learns that there is none.
func (s *gyreSocket) bindUnix(fd *netFD, local, remote sockaddr) error {
	s.datagrams, s.local = true, &UnixAddr{Net: fd.net}
	if at, ok := local.(*UnixAddr); ok && at != nil {
		if at.Name == "" { // Linux chooses a name, which is that of no file
			at = &UnixAddr{Name: "@" + strconv.Itoa(s.take(0)), Net: fd.net}
		}
		if err := s.bindFile(fd, at); err != nil {
			return err
		}
		s.hearFile()
	}
	if to, ok := remote.(*UnixAddr); ok && to != nil {
		if _, _, err := gyreSought(to.Name, true); err != nil {
			return os.NewSyscallError("connect", err)
		}
		s.remote = to
	}
	return nil
}

// postUnix sends a datagram to a file, or to where the socket is connected.
func (s *gyreSocket) postUnix(call string, b []byte, to *UnixAddr) (int, error) {
	defer gyreEnter().Unlock()
	if to == nil {
		to, _ = s.remote.(*UnixAddr)
	}
	for {
		switch {
		case s.closed:
			return 0, errClosed
		case to == nil:
			return 0, os.NewSyscallError(call, syscall.ENOTCONN)
		case s.late(1):
			return 0, os.ErrDeadlineExceeded
		}
		other, file, err := gyreSought(to.Name, true)
		switch {
		case err != nil:
			return 0, os.NewSyscallError(call, err)
		case other == nil:
			tag := gyreTag{host: gyreNet.self, port: uint16(file)}
			gyreSend(gyreDatagram, 0, append(tag.bytes(), b...))
			return len(b), nil
		case len(other.packets) < gyreUnread:
			other.put(gyrePacket{name: s.local.String(), data: append([]byte(nil), b...)})
			return len(b), nil
		}
		other.change.Wait()
	}
}

// gyreUnread is how many datagrams wait in a socket of the file system before whoever sends has to wait.
const gyreUnread = 512

// receiveUnix returns what was sent to a socket of the file system, and by whom.
func (s *gyreSocket) receiveUnix(b []byte) (n int, from *UnixAddr, err error) {
	if !s.datagrams {
		n, err = s.read(b)
		return n, nil, err
	}
	defer gyreEnter().Unlock()
	p, err := s.packet()
	if err != nil {
		return 0, nil, wrapSyscallError("recvfrom", err)
	}
	s.change.Broadcast() // there is room
	if p.name != "" {
		from = &UnixAddr{Name: p.name, Net: s.local.Network()}
	}
	return copy(b, p.data), from, nil
}

// messageUnix sends what has no files with it.
func (s *gyreSocket) messageUnix(b, control []byte, to *UnixAddr) (n, controls int, err error) {
	switch {
	case len(control) > 0:
		return 0, 0, gyreRefuse("files sent over a socket")
	case s.datagrams:
		n, err = s.postUnix("sendmsg", b, to)
	default:
		n, err = s.write(b)
	}
	return n, 0, err
}
