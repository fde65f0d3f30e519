package router

import "gyre/model"

// profile is what a release's router does differently from those of the other releases.
type profile struct {
	// Control channels.
	groupsChannels    bool  // a channel may have several connections, and its own rule for dialing again
	closesSilent      bool  // a channel without a heartbeat reply for CloseSilent is closed (ziti#4247)
	prefersConnected  bool  // a connected controller is preferred to one that only answered faster
	ignoresSilence    bool  // a controller that has lost its connection is as good as before (B21)
	reportsFirstTwice bool  // the first connection of a channel counts as a reconnect, too (router.go, reconnectHandler)
	backgroundEvents  bool  // events of channels are handled on goroutines of their own (4567bdb03)
	triesCreates      bool  // a create has no timeout, so it waits for a lost connection as long as that takes
	maxBacklog        int64 // how many messages a channel without connection keeps; 0: Params.SendQueue

	// The list of members.
	dialsByID        bool // lists and redials know a controller by its id, which a configured endpoint lacks (S59)
	asksForMembers   bool // with the fix for S58, the router asks for the leader's list; the backport to 1.6 does not
	keepsControllers bool // Gyre's own algorithms have the fixes for S58 and S80 without a switch

	// Who leads.
	tracksLeader    bool // the router knows who leads; of two lists of controllers only the newer counts
	leaderByNewList bool // a list says who leads only if it is newer than the last one

	// Which services to host.
	pollsServices bool // the router asks for its services now and then; otherwise it has a data model
	subscribes    bool // the data model comes from one controller, by lease; otherwise every controller pushes it
	checksLease   bool // messages of an earlier subscription are ignored (c18a594b5)
	noticesGaps   bool // if a change was lost, the router subscribes anew (ziti#3599)
	comparesIndex bool // a service has changed if the index of its message differs, whatever its content
	tellsIndex    bool // every controller that it connects to hears the index of its data model

	// The control limiter. Nobody asks it before ziti-1.4.0-pre.
	backsOffByPosition bool  // a backoff sets the window to the position of the request in it (before ziti#3636)
	windowMin          int64 // the smallest window
}

// profileOf returns the feature flags that make the simulated router behave like a release of OpenZiti. Each case
// covers a range of releases: Ziti118 is v1.1.8, and so on. The flags are explained in the type profile. A maxBacklog
// of 4 is the default queue size of OpenZiti's channel library.
func profileOf(r model.Release) profile {
	switch {
	case r < model.Ziti118:
		return profile{pollsServices: true, maxBacklog: 4, windowMin: 5}
	case r < model.Ziti140Pre:
		return profile{comparesIndex: true, tellsIndex: true, maxBacklog: 4, windowMin: 5}
	case r < model.Ziti210:
		return profile{
			prefersConnected: true, reportsFirstTwice: true, triesCreates: true, maxBacklog: 4, tracksLeader: true,
			leaderByNewList: true, subscribes: true, backsOffByPosition: true, windowMin: 1,
		}
	default:
		return profile{
			groupsChannels: true, closesSilent: true, prefersConnected: true, tracksLeader: true, backgroundEvents: true,
			triesCreates: true, subscribes: true, checksLease: true, noticesGaps: true, windowMin: 1,
			dialsByID: true, asksForMembers: true,
		}
	}
}

// omitsTimeline reports whether the router saves its data model without saying which history of the cluster (timeline)
// the model's version belongs to. Releases before ziti-1.4.0-pre do. They are told by comparesIndex, which they have as
// well, so bug B05 has the same effect on a later release.
func (p profile) omitsTimeline() bool { return p.comparesIndex }

// withBugs returns a copy of a release's feature flags in which each bug that is switched on has restored the older,
// faulty behaviour.
func (p profile) withBugs(cfg *model.Config) profile {
	// Gyre's own algorithms have to keep every property, so they lose no controller as OpenZiti does.
	isOwn := cfg.Release >= model.Reference
	p.dialsByID = p.dialsByID && !isOwn
	p.keepsControllers = isOwn
	if cfg.On(bugFullStateLooksChanged) {
		p.comparesIndex = true
	}
	if cfg.On(bugPrefersDeadController) {
		p.prefersConnected, p.ignoresSilence = false, true
	}
	if cfg.On(bugAcceptsOldLease) {
		p.checksLease = false
	}
	if cfg.On(bugMissesLostChanges) {
		p.noticesGaps = false
	}
	if cfg.On(bugKeepsSilentChannel) {
		p.closesSilent = false
	}
	if cfg.On(bugOneRefusalShrinks) {
		p.backsOffByPosition = true
	}
	if cfg.HasFixed(bugOneRefusalShrinks) {
		p.backsOffByPosition = false
	}
	return p
}
