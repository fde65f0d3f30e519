package net

import _ "unsafe" // for go:linkname

// When a process ends, Linux resets its connections that have unread data. A process can end at any moment, so the list
// of these connections is in memory that the simulator can read afterwards.

//go:linkname gyreLeftover runtime.gyreLeftover
func gyreLeftover(place int, conn uint64)

// gyreWaiting has the sockets of that list, in its order.
var gyreWaiting []*gyreSocket

// holds sets what was received and not read.
func (s *gyreSocket) holds(data []byte) {
	s.in = data
	s.list(len(data) > 0 && s.conn != 0 && !s.gone)
}

// list puts the socket on the list, or takes it off.
func (s *gyreSocket) list(on bool) {
	switch n := len(gyreWaiting); {
	case on && s.place == 0:
		gyreWaiting, s.place = append(gyreWaiting, s), n+1
		gyreLeftover(n, s.conn)
	case !on && s.place != 0:
		last := gyreWaiting[n-1]
		gyreWaiting[s.place-1], last.place = last, s.place
		gyreLeftover(s.place-1, last.conn)
		gyreLeftover(n-1, 0)
		gyreWaiting, s.place = gyreWaiting[:n-1], 0
	}
}
