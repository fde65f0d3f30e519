package net

import (
	"context"
	"os"
	"syscall"
)

// Sockets in the file system. Programs reach one by any name that its file has, may rename and remove that, and listen
// anew. An abstract name, which begins with @, belongs to no file.

// gyreFile returns a number for what a name leads to, which other programs of the host find, too.
func gyreFile(name string) (uint64, error) {
	if gyreAbstract(name) {
		hash := uint64(len(name)) // of FNV-1a
		for i := 1; i < len(name); i++ {
			hash = (hash ^ uint64(name[i])) * 0x100000001b3
		}
		return hash | 1<<63, nil
	}
	var file syscall.Stat_t
	if err := syscall.Stat(name, &file); err != nil {
		return 0, err
	}
	if file.Mode&syscall.S_IFMT != syscall.S_IFSOCK {
		return 0, syscall.ECONNREFUSED
	}
	return file.Ino, nil
}

func gyreAbstract(name string) bool { return name != "" && (name[0] == '@' || name[0] == 0) }

// gyreSpot is the number of a file in the list of ports of the simulator.
func gyreSpot(file uint64) uint64 { return file&(1<<16-1) | 1<<16 }

// bindFile gives s a name.
func (s *gyreSocket) bindFile(fd *netFD, at *UnixAddr) error {
	s.local = at
	if gyreAbstract(at.Name) {
		if file, _ := gyreFile(at.Name); gyreNamed(file, s.datagrams) != nil {
			return os.NewSyscallError("bind", syscall.EADDRINUSE)
		}
	} else if err := syscall.Bind(fd.pfd.Sysfd, &syscall.SockaddrUnix{Name: at.Name}); err != nil { // it makes the file
		return os.NewSyscallError("bind", err)
	}
	return nil
}

// hearFile makes s known under its name.
func (s *gyreSocket) hearFile() {
	s.inode, _ = gyreFile(s.local.String())
	gyreNet.files = append(gyreNet.files, s)
	if gyreHosted() {
		gyreNet.numbers++
		s.file = gyreNet.numbers
		gyreSend(gyreListens, gyreSpot(s.inode), gyreTag{port: s.file}.bytes())
	}
}

// gyreNamed returns the socket of this program that has a file, or nil.
func gyreNamed(file uint64, datagrams bool) *gyreSocket {
	for i := len(gyreNet.files) - 1; i >= 0; i-- { // the file of an earlier one may be gone, and its number used again
		if s := gyreNet.files[i]; s.inode == file && s.datagrams == datagrams {
			return s
		}
	}
	return nil
}

// gyreSought returns the socket of this program that has a name. Without one, it returns the number under which another
// program of the host has it, or an error.
func gyreSought(name string, datagrams bool) (s *gyreSocket, file uint64, err error) {
	file, err = gyreFile(name)
	if err != nil {
		return nil, 0, err
	}
	s = gyreNamed(file, datagrams)
	switch {
	case s != nil:
		return s, 0, nil
	case gyreNamed(file, !datagrams) != nil && !gyreAbstract(name):
		return nil, 0, syscall.EPROTOTYPE
	case gyreNeighbour(gyreSpot(file)):
		return nil, file, nil
	case name[0] == '/' && !gyreOwn(name): // a service of the real machine
		return nil, 0, syscall.ENOENT
	}
	return nil, 0, syscall.ECONNREFUSED
}

// gyreOwn reports whether a path is in the program's folder.
func gyreOwn(name string) bool {
	const here = "/proc/self/cwd/"
	return len(name) > len(here) && name[:len(here)] == here
}

// gyreNeighbour reports whether another program of the host listens on a port.
func gyreNeighbour(port uint64) bool {
	const finds = 28 // overlay.Finds
	return gyreFamily() && gyreAsks(finds, port, nil) != 0
}

func (s *gyreSocket) dialFile(ctx context.Context, fd *netFD, from, to *UnixAddr) error {
	s.local, s.remote = &UnixAddr{Net: fd.net, Name: "@"}, to
	if from != nil {
		if err := s.bindFile(fd, from); err != nil {
			return err
		}
	}
	l, file, err := gyreSought(to.Name, false)
	switch {
	case err != nil:
		return os.NewSyscallError("connect", err)
	case l != nil && l.full():
		return os.NewSyscallError("connect", syscall.EAGAIN)
	case l != nil:
		s.remote = l.local
		return s.join(ctx, l)
	}
	return s.connect(ctx, gyreTag{host: gyreNet.self, port: uint16(file), localhost: true})
}
