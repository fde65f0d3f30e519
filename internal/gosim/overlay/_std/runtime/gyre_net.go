package runtime

import _ "unsafe" // for go:linkname

// What package net shares with the simulator, besides records.

// gyreLeftover writes to the list of connections with data that nobody has read.
//
//go:linkname gyreLeftover
func gyreLeftover(place int, conn uint64) {
	if list := &gyreHost.wire.unread; place < len(list) {
		list[place] = conn
	}
}

// gyrePortsSkipped returns how many ports the system skips before it chooses the first.
//
//go:linkname gyrePortsSkipped
func gyrePortsSkipped() int { return int(gyreHost.wire.port) }
