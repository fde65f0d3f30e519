package net

import (
	"context"
	"os"
	"syscall"
)

// This file implements Unix domain sockets. A socket is identified by the inode of its file, so programs can reach it
// by any name, rename or remove the file, and listen again. An abstract name, which begins with @, has no file.

// gyreUnixInode returns the number that identifies a Unix socket's name in all processes of the host: the inode of
// its file, or a hash of an abstract name.
func gyreUnixInode(name string) (uint64, error) {
	if gyreIsAbstract(name) {
		// Hash the name as FNV-1a does, without its first byte, which may be @ or NUL.
		const fnvPrime = 0x100000001b3
		hash := uint64(len(name))
		for i := 1; i < len(name); i++ {
			hash = (hash ^ uint64(name[i])) * fnvPrime
		}
		// The top bit sets hashes apart from real inodes.
		return hash | 1<<63, nil
	}
	return gyreSocketFileInode(name)
}

func gyreIsAbstract(name string) bool { return name != "" && (name[0] == '@' || name[0] == 0) }

// gyreUnixPort returns the pseudo-port under which the simulator knows a Unix socket.
func gyreUnixPort(file uint64) uint64 { return file&(1<<16-1) | 1<<16 }

// bindUnixName binds s to a Unix address. For a path it also binds the real descriptor, which creates the file.
func (s *gyreSocket) bindUnixName(fd *netFD, at *UnixAddr) error {
	s.local = at
	if gyreIsAbstract(at.Name) {
		if inode, _ := gyreUnixInode(at.Name); gyreUnixByInode(inode, s.datagrams) != nil {
			return os.NewSyscallError("bind", syscall.EADDRINUSE)
		}
	} else if err := syscall.Bind(fd.pfd.Sysfd, &syscall.SockaddrUnix{Name: at.Name}); err != nil { // it makes the file
		return os.NewSyscallError("bind", err)
	}
	return nil
}

// registerUnix makes the bound Unix socket s reachable, in this process and through the simulator.
func (s *gyreSocket) registerUnix() {
	s.inode, _ = gyreUnixInode(s.local.String())
	gyreNet.files = append(gyreNet.files, s)
	if gyreWholeProgram() {
		gyreNet.lastFileID++
		s.fileID = gyreNet.lastFileID
		gyreSend(gyreListen, gyreUnixPort(s.inode), gyreTag{port: s.fileID}.bytes())
	}
}

// gyreUnixByInode returns this process's Unix socket of the given inode and type, or nil.
func gyreUnixByInode(inode uint64, datagrams bool) *gyreSocket {
	for i := len(gyreNet.files) - 1; i >= 0; i-- { // newest first, because inodes are reused
		if s := gyreNet.files[i]; s.inode == inode && s.datagrams == datagrams {
			return s
		}
	}
	return nil
}

// gyreResolveUnix finds the Unix socket that is bound to name. It returns the socket if it belongs to this
// process, its inode if another process of the host has it, and otherwise the error that connect would return.
func gyreResolveUnix(name string, datagrams bool) (s *gyreSocket, inode uint64, err error) {
	inode, err = gyreUnixInode(name)
	if err != nil {
		return nil, 0, err
	}
	s = gyreUnixByInode(inode, datagrams)
	switch {
	case s != nil:
		return s, 0, nil
	case gyreUnixByInode(inode, !datagrams) != nil && !gyreIsAbstract(name):
		// The name is bound to a socket of the other type.
		return nil, 0, syscall.EPROTOTYPE
	case gyreSiblingListens(gyreUnixPort(inode)):
		return nil, inode, nil
	case name[0] == '/' && !gyreInWorkDir(name): // a service of the real machine
		return nil, 0, syscall.ENOENT
	}
	return nil, 0, syscall.ECONNREFUSED
}

// gyreInWorkDir reports whether a path is below the program's working directory.
func gyreInWorkDir(name string) bool {
	const here = "/proc/self/cwd/"
	return len(name) > len(here) && name[:len(here)] == here
}

// gyreSiblingListens asks the simulator whether another process of this host listens on a port.
func gyreSiblingListens(port uint64) bool {
	const findListener = 28 // overlay.FindListener
	return gyreHasSiblings() && gyreQuery(findListener, port, nil) != 0
}

// dialUnix connects s to a Unix stream socket: directly if this process listens on it, and otherwise through the
// simulator. As on Linux, a full backlog fails at once with EAGAIN.
func (s *gyreSocket) dialUnix(ctx context.Context, fd *netFD, from, to *UnixAddr) error {
	// "@" is how Go shows an unnamed Unix socket.
	s.local, s.remote = &UnixAddr{Net: fd.net, Name: "@"}, to
	if from != nil {
		if err := s.bindUnixName(fd, from); err != nil {
			return err
		}
	}
	listener, inode, err := gyreResolveUnix(to.Name, false)
	switch {
	case err != nil:
		return os.NewSyscallError("connect", err)
	case listener != nil && listener.backlogFull():
		return os.NewSyscallError("connect", syscall.EAGAIN)
	case listener != nil:
		s.remote = listener.local
		return s.connectLocal(ctx, listener)
	}
	// The listener is in another process. The low bits of its inode serve as the port.
	return s.connectRemote(ctx, gyreTag{host: gyreNet.self, port: uint16(inode), localhost: true})
}
