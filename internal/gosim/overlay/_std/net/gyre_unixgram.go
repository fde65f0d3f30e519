package net

import (
	"internal/strconv"
	"os"
	"syscall"
)

// bindUnixgram makes s a Unix datagram socket, bound to local and connected to remote if these are given. Only
// sockets of the simulated host can be reached, so a program that looks for a real service, such as systemd's
// journal, finds none.
func (s *gyreSocket) bindUnixgram(fd *netFD, local, remote sockaddr) error {
	s.datagrams, s.local = true, &UnixAddr{Net: fd.net}
	if at, ok := local.(*UnixAddr); ok && at != nil {
		if at.Name == "" { // Linux chooses a name, which is that of no file
			at = &UnixAddr{Name: "@" + strconv.Itoa(s.reservePort(0)), Net: fd.net}
		}
		if err := s.bindUnixName(fd, at); err != nil {
			return err
		}
		s.registerUnix()
	}
	if to, ok := remote.(*UnixAddr); ok && to != nil {
		const datagrams = true // the type of socket to look for
		if _, _, err := gyreResolveUnix(to.Name, datagrams); err != nil {
			return os.NewSyscallError("connect", err)
		}
		s.remote = to
	}
	return nil
}

// sendToUnix sends a Unix datagram to the given address or, if that is nil, to the connected peer. It blocks while
// the queue of a receiver in this process is full. call names the system call in errors.
func (s *gyreSocket) sendToUnix(call string, b []byte, to *UnixAddr) (int, error) {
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
		case s.expired(gyreWriteDeadline):
			return 0, os.ErrDeadlineExceeded
		}
		const datagrams = true // the type of socket to look for
		receiver, inode, err := gyreResolveUnix(to.Name, datagrams)
		switch {
		case err != nil:
			return 0, os.NewSyscallError(call, err)
		case receiver == nil:
			// The receiver is in another process. The low bits of its inode serve as the port.
			tag := gyreTag{host: gyreNet.self, port: uint16(inode)}
			const noConnection = 0
			gyreSend(gyreDatagram, noConnection, append(tag.bytes(), b...))
			return len(b), nil
		case len(receiver.packets) < gyreUnixQueueMax:
			receiver.enqueue(gyrePacket{name: s.local.String(), data: append([]byte(nil), b...)})
			return len(b), nil
		}
		receiver.change.Wait()
	}
}

// gyreUnixQueueMax is the number of datagrams that a Unix socket queues before senders block.
const gyreUnixQueueMax = 512

// receiveUnix reads from a Unix socket. For a datagram it also returns the sender's address, if that is known, and
// wakes senders that wait for room in the queue.
func (s *gyreSocket) receiveUnix(b []byte) (n int, from *UnixAddr, err error) {
	if !s.datagrams {
		n, err = s.read(b)
		return n, nil, err
	}
	defer gyreEnter().Unlock()
	p, err := s.awaitPacket()
	if err != nil {
		return 0, nil, wrapSyscallError("recvfrom", err)
	}
	s.change.Broadcast() // there is room
	if p.name != "" {
		from = &UnixAddr{Name: p.name, Net: s.local.Network()}
	}
	return copy(b, p.data), from, nil
}

// sendMsgUnix implements WriteMsgUnix. Control messages, which pass descriptors, are not simulated and are
// refused.
func (s *gyreSocket) sendMsgUnix(b, control []byte, to *UnixAddr) (n, controlBytes int, err error) {
	switch {
	case len(control) > 0:
		return 0, 0, gyreRefuse("files sent over a socket")
	case s.datagrams:
		n, err = s.sendToUnix("sendmsg", b, to)
	default:
		n, err = s.write(b)
	}
	return n, 0, err
}
