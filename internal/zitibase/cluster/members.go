package cluster

import (
	"gyre/model"
	"gyre/sim"
)

func (c *Cluster) isController(id sim.NodeID) bool {
	return int(id) <= len(c.config.Controllers)+len(c.config.Spares)
}

// isMember reports whether a controller was a member at the start or has joined, and has not left.
func (c *Cluster) isMember(id sim.NodeID) bool {
	return c.isController(id) && (int(id) <= len(c.config.Controllers) || c.joined[id]) && !c.left[id]
}

// isSpare reports whether a controller has never been a member.
func (c *Cluster) isSpare(id sim.NodeID) bool {
	return c.isController(id) && int(id) > len(c.config.Controllers) && !c.joined[id]
}

// join starts a controller if it is down and has the operator add it to the raft cluster. The result is the reason why
// nothing changed, or "" on success.
func (c *Cluster) join(id sim.NodeID, voter bool) string {
	if c.isMember(id) && c.voter[id] == voter {
		if voter {
			return "is a voting member"
		}
		return "is a member without a vote"
	}
	msg := model.Msg{Kind: model.OpMember, Peer: id, Flags: model.On}
	if !voter {
		msg.Flags |= model.NonVoter
	}
	c.joined[id], c.left[id], c.voter[id] = true, false, voter
	c.Start(id)
	// The empty subject is the queue for requests that concern no particular service.
	c.enqueue(subject{}, "join of "+c.config.Names.Nodes[id], msg)
	return ""
}

// leave takes a controller out of the membership.
func (c *Cluster) leave(id sim.NodeID) string {
	if !c.isMember(id) {
		return "is no member"
	}
	c.left[id] = true
	c.enqueue(subject{}, "leaving of "+c.config.Names.Nodes[id], model.Msg{Kind: model.OpMember, Peer: id})
	return ""
}

// transfer asks the leader to hand leadership to controller id, or to any if id is 0. The result is the reason why the
// controller cannot take over, or "". Without a leader the directive is recorded as skipped.
func (c *Cluster) transfer(id sim.NodeID) string {
	leader := c.Leader()
	switch {
	case leader == 0:
		c.Timeline.Skip("transfer", "nobody leads")
		return ""
	case id == leader:
		return "leads"
	case id != 0 && !c.isMember(id):
		return "is no member"
	}
	c.Command(leader, model.Msg{Kind: model.OpTransfer, Peer: id})
	if id != 0 && !c.Up(id) { // The leader tries all the same.
		return "is down"
	}
	return ""
}

// startElection makes a controller campaign for leadership. It returns why that changes nothing, or an empty
// string.
func (c *Cluster) startElection(id sim.NodeID) string {
	switch {
	case !c.Up(id):
		return "is down"
	case id == c.Leader():
		return "leads"
	}
	c.Command(id, model.Msg{Kind: model.OpElect})
	return ""
}

// lag lets a controller apply each entry of the log later.
func (c *Cluster) lag(id sim.NodeID, by sim.Duration) {
	if c.Up(id) {
		c.Command(id, model.Msg{Kind: model.OpLag, Aux: uint64(by)})
	}
}

// readOnly tells every controller whether another version is in the mesh.
func (c *Cluster) readOnly(flag model.Flags) {
	for id := sim.NodeID(1); c.isController(id); id++ {
		if c.Up(id) {
			c.Command(id, model.Msg{Kind: model.OpReadOnly, Flags: flag})
		}
	}
}

// Followers returns the members of the cluster that are up and do not lead, in ascending order.
func (c *Cluster) Followers() (ids []sim.NodeID) {
	for id := sim.NodeID(1); c.isController(id); id++ {
		if c.isMember(id) && c.Up(id) && id != c.Leader() {
			ids = append(ids, id)
		}
	}
	return ids
}
