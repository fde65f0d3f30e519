//go:build linux

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// Some programs send and receive datagrams with raw system calls. Package net hands them a dummy descriptor, and
// gyreRawSyscall emulates the calls on it by copying from or to gyreMailbox.

// gyreRawDatagram is the datagram that a raw system call receives or has sent. Package net declares a type with
// the same layout.
type gyreRawDatagram struct {
	ready   bool    // there is a datagram to receive
	done    bool    // one was received or sent
	named   bool    // it was sent to an explicit address, not to the connected peer
	address [4]byte // the peer's IPv4 address
	port    uint16
	size    int
	data    [1 << 16]byte
	control [64]byte // the control message of a sent datagram
}

//go:linkname gyreMailbox
var gyreMailbox gyreRawDatagram

// The system calls, on amd64 and on arm64.
const (
	gyreCallRead     = 63 * goarch.IsArm64
	gyreCallWrite    = 1*goarch.IsAmd64 + 64*goarch.IsArm64
	gyreCallSendto   = 44*goarch.IsAmd64 + 206*goarch.IsArm64
	gyreCallRecvfrom = 45*goarch.IsAmd64 + 207*goarch.IsArm64
	gyreCallSendmsg  = 46*goarch.IsAmd64 + 211*goarch.IsArm64
	gyreCallRecvmsg  = 47*goarch.IsAmd64 + 212*goarch.IsArm64
	gyreCallRecvmmsg = 299*goarch.IsAmd64 + 243*goarch.IsArm64
	gyreCallSendmmsg = 307*goarch.IsAmd64 + 269*goarch.IsArm64
)

// gyreMsghdr is struct msghdr.
type gyreMsghdr struct {
	name        *gyreSockaddr
	nameSize    uint32
	parts       *gyreIovec
	count       uint64
	control     unsafe.Pointer
	controlSize uint64
	flags       int32
	_           int32
	size        uint32 // the field after struct msghdr in struct mmsghdr
}

// gyreIovec is struct iovec.
type gyreIovec struct {
	data unsafe.Pointer
	size uint64
}

// gyreSockaddr is struct sockaddr_in, or struct sockaddr_in6 with an IPv4 address.
type gyreSockaddr struct {
	family uint16
	port   [2]byte // the high byte first
	v4     [4]byte
	_      [12]byte
	v6     [4]byte
}

// gyreRawSyscall emulates a system call that sends or receives a datagram on the dummy descriptor. It must not
// move the stack, because p may point into it.
//
//go:linkname gyreRawSyscall
//go:nosplit
func gyreRawSyscall(trap, p, size, name, nameSize uintptr) (result, errno uintptr) {
	systemstack(func() { result, errno = gyreMailbox.emulate(trap, p, size, name, nameSize) })
	return result, errno
}

// emulate performs a read, write, recv or send system call on m, a buffer for one datagram that is shared with a
// simulated socket. Only one datagram is transferred per use of the buffer; further calls fail with EAGAIN.
//
// trap is the number of the system call. p is its data buffer, of the given size, or its msghdr. name and nameSize are
// the address arguments of sendto and recvfrom. As in the kernel's interface, a failed call returns -1.
func (m *gyreRawDatagram) emulate(trap, p, size, name, nameSize uintptr) (result, errno uintptr) {
	const eagain, einval = 11, 22

	// Convert the arguments of each kind of call to a msghdr.
	buffer := gyreIovec{unsafe.Pointer(p), uint64(size)}
	msg := &gyreMsghdr{parts: &buffer, count: 1, name: (*gyreSockaddr)(unsafe.Pointer(name))}
	switch trap {
	case gyreCallRecvmsg, gyreCallSendmsg, gyreCallRecvmmsg, gyreCallSendmmsg:
		msg = (*gyreMsghdr)(unsafe.Pointer(p))
	case gyreCallRecvfrom:
		if name != 0 {
			msg.nameSize = *(*uint32)(unsafe.Pointer(nameSize))
		}
	case gyreCallSendto:
		msg.nameSize = uint32(nameSize)
	case gyreCallRead, gyreCallWrite:
		msg.name = nil
	default:
		return ^uintptr(0), einval
	}

	// Transfer the datagram.
	switch trap {
	case gyreCallRecvmsg, gyreCallRecvmmsg, gyreCallRecvfrom, gyreCallRead:
		if !m.ready || m.done {
			return ^uintptr(0), eagain
		}
		result = m.receive(msg)
		if trap == gyreCallRecvfrom && name != 0 {
			*(*uint32)(unsafe.Pointer(nameSize)) = msg.nameSize
		}
	default:
		if m.done {
			return ^uintptr(0), eagain
		}
		result = m.send(msg)
	}
	m.done = true
	// These calls return the number of messages, and store each one's length in its header.
	if trap == gyreCallRecvmmsg || trap == gyreCallSendmmsg {
		msg.size = uint32(result)
		return 1, 0
	}
	return result, 0
}

// receive copies the datagram and its sender's address to the buffers that msg describes and returns the number of
// bytes copied.
func (m *gyreRawDatagram) receive(msg *gyreMsghdr) (size uintptr) {
	const afInet, sockaddrSize = 2, 16 // AF_INET, and the size of a sockaddr_in
	for _, part := range unsafe.Slice(msg.parts, msg.count) {
		n := min(uintptr(part.size), uintptr(m.size)-size)
		memmove(part.data, add(unsafe.Pointer(&m.data), size), n)
		size += n
	}
	if msg.name != nil && msg.nameSize >= sockaddrSize {
		*(*[sockaddrSize]byte)(unsafe.Pointer(msg.name)) = [sockaddrSize]byte{}
		msg.name.family, msg.name.v4 = afInet, m.address
		msg.name.port = [2]byte{byte(m.port >> 8), byte(m.port)} // in network byte order
		msg.nameSize = sockaddrSize
	}
	msg.controlSize, msg.flags = 0, 0
	return size
}

// send emulates sendmsg. It copies the data, destination and control message that msg describes into m, and returns the
// number of data bytes. What does not fit into m is cut off.
func (m *gyreRawDatagram) send(msg *gyreMsghdr) (size uintptr) {
	for _, part := range unsafe.Slice(msg.parts, msg.count) {
		n := min(uintptr(part.size), uintptr(len(m.data))-size)
		memmove(add(unsafe.Pointer(&m.data), size), part.data, n)
		size += n
	}
	m.size = int(size)

	// The name of a msghdr is the destination address. A connected socket may omit it.
	m.named = msg.name != nil && msg.nameSize > 0
	if m.named {
		m.address, m.port = msg.name.ipv4AndPort()
	}

	m.control = [len(m.control)]byte{}
	if msg.controlSize > 0 {
		memmove(unsafe.Pointer(&m.control), msg.control, min(uintptr(msg.controlSize), uintptr(len(m.control))))
	}
	return size
}

// ipv4AndPort returns the address and port in a. The simulated network has only IPv4, so an IPv6 address is taken for a
// mapped one, whose last four bytes are the IPv4 address.
func (a *gyreSockaddr) ipv4AndPort() (address [4]byte, port uint16) {
	const afInet = 2
	port = uint16(a.port[0])<<8 | uint16(a.port[1]) // in network byte order
	if a.family == afInet {
		return a.v4, port
	}
	return a.v6, port
}
