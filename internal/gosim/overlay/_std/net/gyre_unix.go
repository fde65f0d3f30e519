//go:build unix

package net

import "syscall"

// gyreSocketFileInode returns the inode of a Unix socket's file. A file that is no socket gives ECONNREFUSED.
func gyreSocketFileInode(name string) (uint64, error) {
	var file syscall.Stat_t
	if err := syscall.Stat(name, &file); err != nil {
		return 0, err
	}
	if file.Mode&syscall.S_IFMT != syscall.S_IFSOCK {
		return 0, syscall.ECONNREFUSED
	}
	return file.Ino, nil
}

// lingersZero reports whether SetLinger(0) was called, which makes close reset the connection.
func lingersZero(fd *netFD) bool {
	linger, err := syscall.GetsockoptIPMreq(fd.pfd.Sysfd, syscall.SOL_SOCKET, syscall.SO_LINGER) // of the same size
	return err == nil && linger.Multiaddr != [4]byte{} && linger.Interface == [4]byte{}
}
