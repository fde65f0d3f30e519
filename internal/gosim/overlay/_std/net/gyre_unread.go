package net

import _ "unsafe" // for go:linkname

// When a process ends, Linux resets its connections that have unread data. A process can end at any moment, so the list
// of these connections is in memory that the simulator can read afterwards.

//go:linkname gyreSetUnread runtime.gyreSetUnread
func gyreSetUnread(place int, conn uint64)

// gyreUnreadSockets has the sockets of that list, in the same order.
var gyreUnreadSockets []*gyreSocket

// setBuffer replaces the receive buffer and updates the list of connections with unread data.
func (s *gyreSocket) setBuffer(data []byte) {
	s.in = data
	s.markUnread(len(data) > 0 && s.conn != 0 && !s.gone)
}

// markUnread adds s to the list of connections with unread data, or removes it by moving the last entry into its slot.
// When the process ends, the simulator resets the connections in that list, as Linux would.
func (s *gyreSocket) markUnread(hasUnread bool) {
	// unreadSlot is 1 plus the index of s in the list, or 0. gyreSetUnread mirrors an entry in the memory that the
	// simulator reads.
	switch count := len(gyreUnreadSockets); {
	case hasUnread && s.unreadSlot == 0:
		gyreUnreadSockets, s.unreadSlot = append(gyreUnreadSockets, s), count+1
		gyreSetUnread(count, s.conn)
	case !hasUnread && s.unreadSlot != 0:
		// Move the last entry into the slot of s, in the list and in its mirror, and then drop the last slot from both.
		last := gyreUnreadSockets[count-1]
		gyreUnreadSockets[s.unreadSlot-1], last.unreadSlot = last, s.unreadSlot
		gyreSetUnread(s.unreadSlot-1, last.conn)
		gyreSetUnread(count-1, 0)
		gyreUnreadSockets, s.unreadSlot = gyreUnreadSockets[:count-1], 0
	}
}
