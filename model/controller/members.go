package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has the list of members that a controller sends to routers. It is not raft's configuration, but a copy in
// the database, which follows the entries that are applied (StoreConfiguration in controller/raft/fsm.go).

// OpenZiti's fixes of that list.
const (
	fixNameTerm              model.Suspect = 2
	fixKeepListIndex         model.Suspect = 46
	fixFollowersOnlyAdd      model.Suspect = 58
	fixAdoptCommittedMembers model.Suspect = 60
)

// savedMembers is the list of members in a copy of the database, with the log index of that copy.
//
// A leader of OpenZiti sends its last snapshot, and then the entries after it. The follower restarts with the members
// of that snapshot (loadServers), and has them until it has replayed those entries, even if it is elected meanwhile
// (S60). In the model a snapshot is up to date, and brings along the list that the last one had. The first entry that
// is applied after the restart stands for the end of the replay.
type savedMembers struct {
	list  *model.NodeList // nil if there is none
	index uint64
}

// memberLists has the lists of members that may be older than raft's.
type memberLists struct {
	lastSnapshot savedMembers // of this process's last snapshot
	isSaved      bool         // the database has such a list
	loaded       savedMembers // from the database at the start, until the replay ends
	startIndex   uint64       // the applied index at the start
}

// SnapshotTaken is called by the raft log when it has taken a snapshot, and dropped entries.
func (c *controller) SnapshotTaken() {
	if c.profile.listIndex != byCommand && c.cfg.Release < model.Reference {
		c.lists.lastSnapshot = savedMembers{c.members, c.db.applied}
	}
}

// membersOfSnapshot returns the list that a snapshot brings along, if it differs from the present one.
func (c *controller) membersOfSnapshot() savedMembers {
	if last := c.lists.lastSnapshot; last.list != nil && !slices.Equal(last.list.Nodes, c.members.Nodes) {
		return last
	}
	return savedMembers{}
}

// saveMembers replaces the old list in the database.
func (c *controller) saveMembers(old savedMembers) {
	switch {
	case old.list != nil:
		c.out.Save(fileMeta, slotMembers, model.Msg{Kind: model.Record, Index: old.index, Body: old.list})
	case c.lists.isSaved:
		c.out.Erase(fileMeta, slotMembers)
	}
	c.lists = memberLists{isSaved: old.list != nil}
}

// loadMembers sets the list and its index after a start. With the fix for S46, a list from the database no longer has
// the database's index: raft's configuration has its own, and an older list has none (loadServers and
// syncFsmConfiguration, 2fa704324).
func (c *controller) loadMembers(disk *sim.Disk[model.Msg]) {
	if c.restartRaisesIndex() && c.db.applied > c.confIndex && !c.applies(fixKeepListIndex) {
		c.confIndex = c.db.applied
	}
	if record, ok := disk.Get(fileMeta, slotMembers); ok {
		list, _ := record.Body.(*model.NodeList)
		c.lists = memberLists{isSaved: true, loaded: savedMembers{list, record.Index}, startIndex: c.db.applied}
		if c.has(fixKeepListIndex) {
			c.lists.loaded.index = 0
		}
	}
}

// catchUpMembers gives up an old list at the end of the replay, and tells the routers. With the fix for S60, the
// controller does so as soon as it knows that the entries are committed (adoptConfigurationWhenCommitted).
func (c *controller) catchUpMembers() {
	if c.lists.loaded.list == nil {
		return
	}
	start := c.lists.startIndex
	// A read-only cluster has no new entry, but replays the old ones all the same.
	hasReplayed := c.db.applied > start || c.readOnly() && c.knownLeader != noLeader
	if hasReplayed || c.log.Committed() > start && c.applies(fixAdoptCommittedMembers) {
		c.saveMembers(savedMembers{})
		for i := range c.channels {
			c.sendAddresses(&c.channels[i])
		}
	}
}

// listOfMembers returns the message with the list, without a claim to lead.
func (c *controller) listOfMembers() model.Msg {
	if old := c.lists.loaded; old.list != nil {
		return model.Msg{Kind: model.CtrlAddresses, Flags: c.capabilities(), Index: old.index, Body: old.list}
	}
	return model.Msg{Kind: model.CtrlAddresses, Flags: c.capabilities(), Index: c.confIndex, Body: c.members}
}

// claimedTerm returns the raft term that a leader names to routers, or 0 without the fix for S02 (LeadershipTerm in
// controller/raft/raft.go, 942d1a72b).
func (c *controller) claimedTerm() uint64 {
	if c.has(fixNameTerm) {
		return c.log.Term()
	}
	return 0
}

// restartRaisesIndex reports whether a restart gives the list of members the index of the last applied entry, because
// the database does not have the index of the list (loadServers in controller/raft/fsm.go, since f147fc6b9). The list
// then seems newer than the same list from a leader that has kept running (S46).
func (c *controller) restartRaisesIndex() bool {
	return c.profile.listIndex != byCommand && c.release != model.Reference && !c.cfg.Standalone
}

// sendInitialAddresses sends a newly connected router the list of controllers. The OpenZiti release decides what the
// list's version (Index) is: the log index of the newest command (byCommand), or of the last membership change
// (byMembers). Releases with the mode withLead send the same message as after a membership change, which also says
// whether this controller is the leader.
func (c *controller) sendInitialAddresses(ch *channel) {
	if c.cfg.Standalone && c.cfg.Release < model.ZitiGossip {
		// Without raft OpenZiti sends no list, so its routers never learn of a leader (NewController in
		// controller/controller.go). This message only completes the handshake.
		c.send(ch, model.Msg{Kind: model.CtrlAddresses, Flags: c.capabilities()})
		return
	}
	switch c.profile.listIndex {
	case byCommand:
		m := model.Msg{Kind: model.CtrlAddresses, Index: c.lastCommandIndex, Body: c.members}
		upgraded := c.cfg.From != 0 // From is the release that this node ran before
		// With bug ziti#2692, the database of the old release has no members, so an empty list is sent as the full one.
		if upgraded && c.cfg.Has("ziti-2692") {
			m.Body, m.Flags = &model.NodeList{}, model.Full
		}
		c.send(ch, m)
	case byMembers:
		if c.has(fixFollowersOnlyAdd) { // Routers with that fix need to know the leader's list (35bac1e90, v1.6.23).
			c.sendAddresses(ch)
		} else {
			c.send(ch, c.listOfMembers())
		}
	case withLead:
		c.sendAddresses(ch)
	}
}

// sendAddresses sends the list of controllers (controller/controller.go, ClusterMembersChanged; all releases).
func (c *controller) sendAddresses(ch *channel) {
	m := c.listOfMembers()
	members := m.Body.(*model.NodeList).Nodes
	// The release line of that backport claims to lead only in a list that has the sender (IsLeaderList, 8ad49dcfe).
	withholdsClaim := c.profile.listIndex == byMembers && c.has(fixFollowersOnlyAdd) && !slices.Contains(members, c.self)
	if c.log.IsLeader() && !withholdsClaim {
		m.Flags, m.Body = m.Flags|model.IsLeader, &model.NodeList{Nodes: members, RaftTerm: c.claimedTerm()}
	}
	if c.gossip != nil {
		m.Aux = 1
	}
	c.send(ch, m)
}
