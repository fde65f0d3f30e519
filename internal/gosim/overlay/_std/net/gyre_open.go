package net

import (
	"context"
	"os"
	"slices"
	"syscall"
	"time"
)

func (s *gyreSocket) listen(fd *netFD, at sockaddr) error {
	if a, ok := at.(*TCPAddr); ok {
		err := gyreNet.listeners.bind(s, fd, gyreAny(a.IP, fd.family), a.Port)
		if err == nil {
			gyreNet.heard = append(gyreNet.heard, s.local.(*TCPAddr).Port)
			s.announce(gyreListens)
		}
		return err
	}
	err := s.bindFile(fd, at.(*UnixAddr))
	if err == nil {
		s.hearFile()
	}
	return err
}

// announce tells the simulator on which ports the program listens.
func (s *gyreSocket) announce(kind uint32) {
	ports, port := gyreNet.listeners, uint64(0)
	switch a := s.local.(type) {
	case *TCPAddr:
		port = uint64(a.Port)
	case *UDPAddr:
		ports, port = gyreNet.packets, gyreDatagrams|uint64(a.Port)
	}
	if !gyreHosted() || port == 0 || kind == gyreListensNot && ports.has(int(port&(1<<16-1))) {
		return
	}
	gyreSend(kind, port, nil)
}

// gyreDatagrams marks the ports for datagrams in the list of the simulator.
const gyreDatagrams = 1 << 17

// gyreDialTries is how often a dial without an answer is tried, for two minutes in all.
const gyreDialTries = 25

func (s *gyreSocket) dial(ctx context.Context, fd *netFD, from, to sockaddr) error {
	a := to.(*TCPAddr)
	ip := a.IP
	if len(ip) == 0 || ip.IsUnspecified() {
		ip = IPv4(127, 0, 0, 1)
	}
	self := gyreAddress(gyreNet.self)
	local := &TCPAddr{IP: gyreSource(ip)}
	if f, ok := from.(*TCPAddr); ok && f != nil {
		local.Port = f.Port
		if len(f.IP) > 0 && !f.IP.IsUnspecified() {
			local.IP = f.IP
		}
	}
	if !gyreOurs(local.IP) {
		return os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	if share, _ := syscall.GetsockoptInt(fd.pfd.Sysfd, syscall.SOL_SOCKET, gyreReusePort); share == 0 &&
		local.Port != 0 && gyreTaken[s.way()][local.Port] != 0 {
		return os.NewSyscallError("bind", syscall.EADDRINUSE)
	}
	local.Port = s.take(local.Port)
	if local.Port == 0 {
		return os.NewSyscallError("connect", syscall.EADDRNOTAVAIL)
	}
	s.local, s.remote = local, &TCPAddr{IP: ip, Port: a.Port}
	if ip.IsLoopback() || ip.Equal(self) {
		l := gyreNet.listeners.find(ip, a.Port, local.Port)
		if l == nil && ip.IsLoopback() && (len(gyreNet.hosts) > 1 || gyreFamily()) {
			return s.connect(ctx, gyreTag{port: uint16(a.Port), source: uint16(local.Port), localhost: true})
		}
		if l == nil && gyreFamily() { // another program on this host may listen
			return s.connect(ctx, gyreTag{host: gyreNet.self, port: uint16(a.Port), source: uint16(local.Port)})
		}
		if l == nil && gyreAlone() && !slices.Contains(gyreNet.heard, a.Port) { // a service that the test expects
			gyreSend(gyreUnknown, 0, []byte("the service "+to.String()))
		}
		return s.join(ctx, l)
	}
	for host := range gyreNet.hosts {
		if n := uint32(host + 1); ip.Equal(gyreAddress(n)) {
			return s.connect(ctx, gyreTag{host: n, port: uint16(a.Port), source: uint16(local.Port)})
		}
	}
	return gyreRefuse("the address " + to.String())
}

// join connects to a listener of the same program.
func (s *gyreSocket) join(ctx context.Context, l *gyreSocket) error {
	for try := 0; l != nil && l.full(); try++ {
		if err := s.again(ctx, try); err != nil {
			return err
		}
	}
	if l == nil || l.closed {
		return os.NewSyscallError("connect", syscall.ECONNREFUSED)
	}
	s.other, s.open = gyreNew(), true
	s.other.other, s.other.open, s.other.local, s.other.remote = s, true, s.remote, s.local
	l.backlog = append(l.backlog, s.other)
	l.change.Broadcast()
	return nil
}

// gyreAny returns an address to listen at: all of a family, unless it is one.
func gyreAny(ip IP, family int) IP {
	switch {
	case len(ip) > 0 && !ip.IsUnspecified():
		return ip
	case family == syscall.AF_INET:
		return IPv4zero
	}
	return IPv6unspecified
}

// gyreSource returns the address from which this host reaches another one.
func gyreSource(to IP) IP {
	switch {
	case !to.IsLoopback():
		return gyreAddress(gyreNet.self)
	case to.To4() == nil:
		return IPv6loopback
	}
	return IPv4(127, 0, 0, 1)
}

// full reports whether too many connections wait for a listener.
func (s *gyreSocket) full() bool {
	const most = 4096 // somaxconn, the usual; Linux takes one more
	return len(s.backlog) > most
}

// again waits until the system repeats a dial that found the queue full.
func (s *gyreSocket) again(ctx context.Context, try int) error {
	const tries = 7 // in two minutes
	if try == tries {
		return os.NewSyscallError("connect", syscall.ETIMEDOUT)
	}
	defer context.AfterFunc(ctx, s.change.Broadcast)()
	pause := time.Second << try
	defer time.AfterFunc(pause, s.change.Broadcast).Stop()
	for due := gyreNano() + int64(pause); gyreNano() < due && ctx.Err() == nil; {
		s.change.Wait()
	}
	return mapErr(ctx.Err())
}

// connect dials another host.
func (s *gyreSocket) connect(ctx context.Context, tag gyreTag) error {
	stop := context.AfterFunc(ctx, s.change.Broadcast)
	defer stop()
	for try := range gyreDialTries {
		gyreNet.dialled++
		s.conn = 0
		tag.number = gyreNet.dialled
		gyreNet.dials[tag.number] = s
		s.gone, s.eof, s.ended, s.deaf, s.err = false, false, false, false, nil
		gyreSend(gyreDial, 0, tag.bytes())
		for !s.open && !s.gone && ctx.Err() == nil {
			s.change.Wait()
		}
		if s.err != syscall.ETIMEDOUT || ctx.Err() != nil {
			break
		}
		if s.conn != 0 { // the host is there, but the queue of the listener is full
			if err := s.again(ctx, try); err != nil {
				return err
			}
		}
	}
	switch {
	case s.open && !s.gone:
		return nil
	case ctx.Err() != nil:
		delete(gyreNet.dials, tag.number)
		if s.conn != 0 {
			s.hangUp()
		}
		return mapErr(ctx.Err())
	case s.err == nil || s.err == syscall.ECONNRESET: // the host is there, but nobody listens
		s.err = syscall.ECONNREFUSED
	}
	return os.NewSyscallError("connect", s.err)
}
