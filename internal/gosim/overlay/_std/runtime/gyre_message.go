package runtime

import (
	"internal/goarch"
	"unsafe"
)

// Some programs receive and send datagrams by system calls of their own. Their descriptor leads nowhere, so the call
// fails. Then gyreMessage does here what it would have done.

// gyreMail is the datagram that such a call receives or has sent. Package net has the same type.
type gyreMail struct {
	ready   bool    // there is a datagram to receive
	done    bool    // one was received or sent
	named   bool    // it was sent to an address, not to where the socket is connected
	address [4]byte // and the port, of the other end
	port    uint16
	size    int
	data    [1 << 16]byte
	control [64]byte // of one that was sent
}

//go:linkname gyreMailbox
var gyreMailbox gyreMail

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

// gyreMessageHeader is struct msghdr, and gyrePart is struct iovec.
type gyreMessageHeader struct {
	name        *gyreSocketAddress
	nameSize    uint32
	parts       *gyrePart
	count       uint64
	control     unsafe.Pointer
	controlSize uint64
	flags       int32
	_           int32
	size        uint32 // the field after struct msghdr in struct mmsghdr
}

type gyrePart struct {
	data unsafe.Pointer
	size uint64
}

// gyreSocketAddress is struct sockaddr_in, or struct sockaddr_in6 with an IPv4 address.
type gyreSocketAddress struct {
	family uint16
	port   [2]byte // the high byte first
	v4     [4]byte
	_      [12]byte
	v6     [4]byte
}

// gyreMessage returns the result of a system call for datagrams. It must not move the stack: p may point there.
//
//go:linkname gyreMessage
//go:nosplit
func gyreMessage(trap, p, size, name, nameSize uintptr) (result, errno uintptr) {
	systemstack(func() { result, errno = gyreMailbox.call(trap, p, size, name, nameSize) })
	return result, errno
}

func (m *gyreMail) call(trap, p, size, name, nameSize uintptr) (result, errno uintptr) {
	const again, bad = 11, 22
	part := gyrePart{unsafe.Pointer(p), uint64(size)}
	h := &gyreMessageHeader{parts: &part, count: 1, name: (*gyreSocketAddress)(unsafe.Pointer(name))}
	switch trap {
	case gyreCallRecvmsg, gyreCallSendmsg, gyreCallRecvmmsg, gyreCallSendmmsg:
		h = (*gyreMessageHeader)(unsafe.Pointer(p))
	case gyreCallRecvfrom:
		if name != 0 {
			h.nameSize = *(*uint32)(unsafe.Pointer(nameSize))
		}
	case gyreCallSendto:
		h.nameSize = uint32(nameSize)
	case gyreCallRead, gyreCallWrite:
		h.name = nil
	default:
		return ^uintptr(0), bad
	}
	switch trap {
	case gyreCallRecvmsg, gyreCallRecvmmsg, gyreCallRecvfrom, gyreCallRead:
		if !m.ready || m.done {
			return ^uintptr(0), again
		}
		result = m.receive(h)
		if trap == gyreCallRecvfrom && name != 0 {
			*(*uint32)(unsafe.Pointer(nameSize)) = h.nameSize
		}
	default:
		if m.done {
			return ^uintptr(0), again
		}
		result = m.send(h)
	}
	m.done = true
	if trap == gyreCallRecvmmsg || trap == gyreCallSendmmsg {
		h.size = uint32(result)
		return 1, 0
	}
	return result, 0
}

// receive copies the datagram to where the program wants it.
func (m *gyreMail) receive(h *gyreMessageHeader) (size uintptr) {
	const inet, length = 2, 16
	for _, part := range unsafe.Slice(h.parts, h.count) {
		n := min(uintptr(part.size), uintptr(m.size)-size)
		memmove(part.data, add(unsafe.Pointer(&m.data), size), n)
		size += n
	}
	if h.name != nil && h.nameSize >= length {
		*(*[length]byte)(unsafe.Pointer(h.name)) = [length]byte{}
		h.name.family, h.name.port, h.name.v4 = inet, [2]byte{byte(m.port >> 8), byte(m.port)}, m.address
		h.nameSize = length
	}
	h.controlSize, h.flags = 0, 0
	return size
}

// send copies what the program sends.
func (m *gyreMail) send(h *gyreMessageHeader) (size uintptr) {
	const inet = 2
	for _, part := range unsafe.Slice(h.parts, h.count) {
		n := min(uintptr(part.size), uintptr(len(m.data))-size)
		memmove(add(unsafe.Pointer(&m.data), size), part.data, n)
		size += n
	}
	m.size = int(size)
	m.named = h.name != nil && h.nameSize > 0
	if m.named {
		m.port = uint16(h.name.port[0])<<8 | uint16(h.name.port[1])
		m.address = h.name.v6
		if h.name.family == inet {
			m.address = h.name.v4
		}
	}
	m.control = [len(m.control)]byte{}
	if h.controlSize > 0 {
		memmove(unsafe.Pointer(&m.control), h.control, min(uintptr(h.controlSize), uintptr(len(m.control))))
	}
	return size
}
