package overlay

// Unread returns the connections that have data which the program has not read. The program may have ended.
func (w *Wire) Unread() (conns []uint64) {
	for at := wireUnread; at < wireSize && w.word(at) != 0; at += 8 {
		conns = append(conns, w.word(at))
	}
	return conns
}

// SkipPorts sets the offset into the ephemeral port range at which the program starts.
func (w *Wire) SkipPorts(n uint32) { w.set(wirePortOffset, uint64(n)) }

// Closing is the size in a record about a file's size that only means that the file was closed.
const Closing = -1
