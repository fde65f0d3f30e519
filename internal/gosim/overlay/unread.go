package overlay

// Unread returns the connections that have data which the program has not read. The program may have ended.
func (w *Wire) Unread() (conns []uint64) {
	for at := wireUnread; at < wireSize && w.word(at) != 0; at += 8 {
		conns = append(conns, w.word(at))
	}
	return conns
}

// SkipPorts says how many ports the program's system skips before it chooses the first.
func (w *Wire) SkipPorts(n uint32) { w.set(wirePort, uint64(n)) }

// Closing is the size of a file in a record of the kind Sized that only says that the file was closed.
const Closing = -1
