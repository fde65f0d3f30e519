package controller

// handleClockStep closes the connections that seem silent because the wall clock was set forward. A controller
// measures their silence with that clock (CheckHeartBeat in handler_ctrl/bind.go and handler_peer_ctrl/bind.go), and
// its other timeouts with the monotonic one.
func (c *controller) handleClockStep() {
	step := c.out.WallOffset() - c.wallOffset
	c.wallOffset += step
	if step < 0 || c.params.HeartbeatEvery == 0 {
		return
	}
	wallTime := c.now.Add(step)
	for i := range c.channels {
		if ch := &c.channels[i]; ch.connected() && c.profile.closesSilent && c.silentAt(ch) <= wallTime {
			c.out.Close(ch.conn)
			c.clearChannel(ch)
		}
	}
	for i := range c.peers {
		if p := &c.peers[i]; p.connected() && wallTime.Sub(p.lastHeard) > c.params.CloseSilent {
			c.out.Close(p.conn)
			c.peerDown(p.node, p.conn)
		}
	}
}
