package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

var datagramCases = []single{
	{"a datagram socket without a name", autobind},
	{"datagrams sent by system calls", rawSends},
	{"datagrams received by system calls", rawReceives},
	{"segmented datagrams", segments},
}

// autobind binds a Unix socket to the empty name, for which Linux chooses an abstract one, and answers to that.
func autobind(say calls, _ string) {
	at := &net.UnixAddr{Net: "unixgram", Name: fmt.Sprint("server", os.Getpid(), ".socket")}
	server := try(net.ListenUnixgram("unixgram", at))
	defer os.Remove(at.Name)
	defer server.Close()
	client := try(net.ListenUnixgram("unixgram", &net.UnixAddr{Net: "unixgram"}))
	defer client.Close()
	say.says("the name is abstract", strings.HasPrefix(client.LocalAddr().String(), "@"), nil)
	say.says("the server keeps its name", server.LocalAddr().String() == at.Name, nil)

	try(client.WriteTo([]byte("question"), at))
	_, from, err := server.ReadFromUnix(make([]byte, 100))
	say.says("the sender has a name", from != nil, err)
	n, err := server.WriteToUnix([]byte("answer"), from)
	say.says("wrote", n, err)
	client.SetDeadline(time.Now().Add(20 * pause))
	say.read(client)
}

func loopbackUDP() (*net.UDPConn, *net.UDPAddr) {
	c := try(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	c.SetDeadline(time.Now().Add(20 * pause))
	return c, c.LocalAddr().(*net.UDPAddr)
}

// iovecs describes buffers to the kernel.
func iovecs(buffers ...[]byte) (first *syscall.Iovec, count uint64) {
	var list []syscall.Iovec
	for _, b := range buffers {
		list = append(list, syscall.Iovec{Base: &b[0], Len: uint64(len(b))})
	}
	return &list[0], uint64(len(list))
}

// msgCall makes the system call sendmsg or recvmsg.
func msgCall(trap, fd uintptr, h *syscall.Msghdr) (int, error) {
	n, _, errno := syscall.Syscall(trap, fd, uintptr(unsafe.Pointer(h)), 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// rawSends sends on a connected socket. A datagram goes to the peer unless the call names another address.
func rawSends(say calls, _ string) {
	peer, peerAddr := loopbackUDP()
	defer peer.Close()
	other, otherAddr := loopbackUDP()
	defer other.Close()
	c := try(net.DialUDP("udp4", nil, peerAddr))
	defer c.Close()
	toOther := &syscall.SockaddrInet4{Port: otherAddr.Port, Addr: [4]byte{127, 0, 0, 1}}
	send := func(receiver net.Conn, call func(fd uintptr) (int, error)) {
		try(c.SyscallConn()).Write(func(fd uintptr) bool {
			n, err := call(fd)
			say.says("sent", n, err)
			return true
		})
		say.read(receiver)
	}
	send(peer, func(fd uintptr) (int, error) { return syscall.Write(int(fd), []byte("write")) })
	send(peer, func(fd uintptr) (int, error) { return syscall.SendmsgN(int(fd), []byte("no name"), nil, nil, 0) })
	send(other, func(fd uintptr) (int, error) { return syscall.SendmsgN(int(fd), []byte("named"), nil, toOther, 0) })
	send(other, func(fd uintptr) (int, error) { return 0, syscall.Sendto(int(fd), []byte("sendto"), 0, toOther) })
	send(peer, func(fd uintptr) (int, error) {
		h := syscall.Msghdr{Name: new(byte)} // A name of no length is no name.
		h.Iov, h.Iovlen = iovecs([]byte("in "), []byte("three "), []byte("parts"))
		return msgCall(syscall.SYS_SENDMSG, fd, &h)
	})
}

// rawReceives receives one datagram with each of the system calls.
func rawReceives(say calls, _ string) {
	c, at := loopbackUDP()
	defer c.Close()
	sender, senderAddr := loopbackUDP()
	defer sender.Close()
	receive := func(call func(fd uintptr) (string, error)) {
		try(sender.WriteTo([]byte("0123456789"), at))
		try(c.SyscallConn()).Read(func(fd uintptr) bool {
			result, err := call(fd)
			if err == syscall.EAGAIN {
				return false
			}
			say.says("received", result, err)
			return true
		})
	}
	b := make([]byte, 100)
	receive(func(fd uintptr) (string, error) {
		n, err := syscall.Read(int(fd), b[:4])
		return string(b[:max(n, 0)]), err
	})
	receive(func(fd uintptr) (string, error) {
		n, from, err := syscall.Recvfrom(int(fd), b, 0)
		if err != nil {
			return "", err
		}
		a := from.(*syscall.SockaddrInet4)
		return fmt.Sprint(string(b[:n]), " from ", a.Addr, a.Port == senderAddr.Port), nil
	})
	receive(func(fd uintptr) (string, error) {
		var name [syscall.SizeofSockaddrInet4]byte
		head, rest := make([]byte, 3), []byte("........")
		h := syscall.Msghdr{Name: &name[0], Namelen: uint32(len(name))}
		h.Iov, h.Iovlen = iovecs(head, rest)
		n, err := msgCall(syscall.SYS_RECVMSG, fd, &h)
		return fmt.Sprintf("%d bytes, %s and %s, from %v in %d bytes", n, head, rest, name[4:], h.Namelen), err
	})
	c.SetDeadline(time.Now().Add(pause))
	say.read(c) // Nothing is left, not even the rest of the first datagram.
}

// segments lets the kernel cut a buffer into datagrams, as implementations of QUIC do.
func segments(say calls, _ string) {
	sendSegments(say, 4, 3)
}

// sendSegments sends ten bytes with the given segment size, and reads count datagrams.
func sendSegments(say calls, size uint16, count int) {
	const udpSegment = 103 // UDP_SEGMENT
	receiver, at := loopbackUDP()
	defer receiver.Close()
	sender, _ := loopbackUDP()
	defer sender.Close()
	control := make([]byte, syscall.CmsgSpace(2))
	header := (*syscall.Cmsghdr)(unsafe.Pointer(&control[0]))
	header.Level, header.Type = syscall.IPPROTO_UDP, udpSegment
	header.SetLen(syscall.CmsgLen(2))
	binary.NativeEndian.PutUint16(control[syscall.CmsgLen(0):], size)
	n, _, err := sender.WriteMsgUDP([]byte("0123456789"), control, at)
	say.says("wrote", n, err)
	for range count {
		say.read(receiver)
	}
}

// datagram sends one datagram in the way that its argument names, and prints what arrives.
func datagram(args []string) {
	say := calls{args[0]}
	switch args[0] {
	case "unsegmented":
		sendSegments(say, 0, 1)
	case "udp6":
		receiveRaw(say, "udp6", "[::1]:7000")
	case "unixgram":
		receiveRaw(say, "unixgram", "socket")
	}
}

// receiveRaw sends a datagram to a new socket at address, and receives it with read(2).
func receiveRaw(say calls, network, address string) {
	receiver := try(net.ListenPacket(network, address))
	defer receiver.Close()
	sender := try(net.Dial(network, address))
	defer sender.Close()
	try(sender.Write([]byte("0123456789")))
	try(receiver.(syscall.Conn).SyscallConn()).Read(func(fd uintptr) bool {
		b := make([]byte, 100)
		n, err := syscall.Read(int(fd), b)
		if err == syscall.EAGAIN {
			return false
		}
		say.says("read", fmt.Sprintf("%q", b[:max(n, 0)]), err)
		return true
	})
}
