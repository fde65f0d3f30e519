package runtime

import _ "unsafe" // for go:linkname

// This file gives package net access to the fields of the gyreWire that it needs besides messages.

// gyreSetUnread sets an entry in the shared list of connections that have unread data.
//
//go:linkname gyreSetUnread
func gyreSetUnread(place int, conn uint64) {
	if list := &gyreHost.wire.unread; place < len(list) {
		list[place] = conn
	}
}

// gyrePortOffset returns the offset into the ephemeral port range at which this process starts.
//
//go:linkname gyrePortOffset
func gyrePortOffset() int { return int(gyreHost.wire.portOffset) }
