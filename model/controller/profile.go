package controller

import "gyre/model"

// profile is what differs between the controllers of the releases.
type profile struct {
	needsSession         bool      // each terminator belongs to an edge session, made with the create (before 094542732)
	pushesModel          bool      // the data model goes to every router, not only to those that subscribe
	namesPrevious        bool      // a change of the data model has the index of the change before it (ziti#3599)
	closesSilent         bool      // a router that was silent for CloseSilent is disconnected (ziti#4247)
	refusesSecond        bool      // a second connection of a router is refused; it used to replace the first (ziti#4196)
	restartsAfterRestore bool      // the process restarts after it has restored a snapshot
	stampsLogEnd         bool      // a start stamps the data model with the end of the log, not with what is applied (B57)
	listIndex            listIndex // the index of the list of controllers that a router gets when it connects

	// Validation (RouterMessaging).
	pausesLeaderless bool // without a leader, the loop only listens (094542732)
	inventsAnswers   bool // a follower asks nobody, but acts as if all its terminators were valid (094542732)
	queuesDeletes    bool // invalid terminators are queued and deleted in batches; requests have markers (32eddd61c)

	// Handlers of requests.
	removesSingly     bool // terminators are removed one by one, and an unknown one counts as removed
	dropsUnapplied    bool // a leader ignores the remove of a terminator whose create it has not applied yet (B24)
	checksOwner       bool // a router can remove only its own terminators (ziti#4234)
	answersFailures   bool // a create that has failed in the log is answered (ec57c80ff)
	answersRefusals   bool // a create that policies forbid is answered (ziti#3524)
	trustsOwnRow      bool // a create succeeds if this controller has the row, even if it does not lead (B26)
	leaderlessIsBusy  bool // without a leader a request is answered busy, not failed (ziti#4160)
	silentLeaderFails bool // if the leader does not answer, a request is answered failed, not busy (before ziti#3318)
	parallelForwards  bool // the leader works on forwarded commands in parallel (ziti#3318)
	skipsGone         bool // even a new leader ignores the remove of a created terminator that it lacks (ziti#4156)
}

// listIndex says which log index the list of controllers has.
type listIndex uint8

const (
	byCommand listIndex = iota // that of the newest command
	byMembers                  // that of the newest change of the list
	withLead                   // the same, and the leader says that it leads (ziti#3318, controller/settings.go)
)

// profileOf returns the feature flags that make the simulated controller behave like a release of OpenZiti. Each
// case covers a range of releases: Ziti118 is v1.1.8, and so on. The flags are explained in the type profile.
func profileOf(r model.Release) profile {
	switch {
	case r < model.Ziti118:
		return profile{needsSession: true, removesSingly: true, trustsOwnRow: true}
	case r < model.Ziti140Pre:
		return profile{
			pushesModel: true, restartsAfterRestore: true, pausesLeaderless: true, inventsAnswers: true,
			removesSingly: true, trustsOwnRow: true, stampsLogEnd: true,
		}
	case r < model.Ziti180:
		return profile{
			restartsAfterRestore: true, listIndex: byMembers, pausesLeaderless: true, queuesDeletes: true,
			dropsUnapplied: true, answersFailures: true, trustsOwnRow: true, silentLeaderFails: true, stampsLogEnd: true,
		}
	case r < model.Ziti210:
		return profile{
			restartsAfterRestore: true, listIndex: withLead, pausesLeaderless: true, queuesDeletes: true,
			dropsUnapplied: true, answersFailures: true, parallelForwards: true,
		}
	default:
		return profile{
			skipsGone:     r == model.ZitiNext,
			namesPrevious: true, closesSilent: true, refusesSecond: true, restartsAfterRestore: true, listIndex: withLead,
			pausesLeaderless: true, queuesDeletes: true, checksOwner: true, answersFailures: true, answersRefusals: true,
			leaderlessIsBusy: true, parallelForwards: true,
		}
	}
}

// withBugs returns a release's feature flags with the fixes of the given bugs undone, so that the controller behaves
// as it did before them, and with the fixes that the run supposes.
func (p profile) withBugs(cfg *model.Config) profile {
	if cfg.On(bugSerialForwards) {
		// One change (ziti#3318) did two things: the leader handles forwarded writes in parallel, and a request that it does
		// not answer counts as busy rather than failed.
		p.parallelForwards = false
		p.silentLeaderFails = true
	}
	if cfg.On(bugLeaderlessFails) {
		p.leaderlessIsBusy = false
	}
	if cfg.On(bugKeepsSilentChannel) {
		p.closesSilent = false
	}
	if cfg.On(bugStampsLogEnd) {
		p.stampsLogEnd = true
	}
	if cfg.HasFixed(bugNoOwnerCheck) {
		p.checksOwner = true
	}
	if cfg.HasFixed(bugFollowerSendsNoCheck) { // The same commit, 32eddd61c, has fixed B19 and B23.
		p.inventsAnswers, p.queuesDeletes = false, true
	}
	return p
}

// A controller understands a router of another release if it has a handler for the request. Otherwise it drops the
// request. The handlers are:
//
//	CreateTunnelTerminator, RemoveTunnelTerminator, ListServices, sessions   until 398a402d1 (v2.0.0), after ziti-1.8.0
//	CreateTunnelTerminatorV2                                                 from 094542732 on (ziti-1.1.8)
//	SubscribeToDataModel                                                     from 6517a7c22 on (v1.3.0)
//	RemoveTerminators                                                        always, as SDKs need it
//
// OpenZiti v1.3 and later may push the data model to a router that does not subscribe. In the model it gets nothing.

// senderRelease returns the release of the router that has sent a request.
func (c *controller) senderRelease(m *model.Msg) model.Release {
	if ch := c.channel(m.Router); ch != nil && ch.release != 0 {
		return ch.release
	}
	return c.release
}

// hasHandler reports whether this controller's release has a handler for a request, given the release of the
// router that sent it. A cluster may mix releases, and a request without a handler is dropped.
func (c *controller) hasHandler(m *model.Msg) bool {
	sender := c.senderRelease(m)
	switch m.Kind {
	case model.CreateRequest:
		if hostedBySDK(m) {
			return true
		}
		// For a router's own terminators, ziti-1.1.8 introduced a new request, and ziti-2.1.0 dropped the old one.
		if sender < model.Ziti118 {
			return c.release < model.Ziti210
		}
		return c.release >= model.Ziti118
	case model.RemoveRequest:
		// Older routers remove terminators one by one, which ziti-2.1.0 no longer handles.
		return sender >= model.Ziti140Pre || c.release < model.Ziti210
	case model.ValidateSessions:
		// The switch for bug B47 brings the validation of sessions back.
		return c.release < model.Ziti210 || c.has(bugStartDeletesSessions)
	case model.ListServices, model.Authenticate:
		return c.release < model.Ziti210
	case model.Subscribe:
		// A controller that pushes the data model uses the request to learn which version the router has.
		bothUseSubscriptions := c.release >= model.Ziti140Pre && sender != model.Ziti118
		return bothUseSubscriptions || c.profile.pushesModel
	default:
		return true
	}
}

// wantsSession reports whether a router expects an edge session with each terminator.
func (c *controller) wantsSession(m *model.Msg) bool { return c.senderRelease(m) < model.Ziti118 }

// isSingleRemove reports whether a router asks for removals one by one. For terminators of SDKs it never does.
func (c *controller) isSingleRemove(m *model.Msg) bool {
	return c.senderRelease(m) < model.Ziti140Pre && !aboutSDK(m)
}

// aboutSDK reports whether a remove is about terminators of SDKs.
func aboutSDK(m *model.Msg) bool {
	if list, ok := m.Body.(*model.TermList); ok {
		return len(list.Terms) > 0 && list.Terms[0].SDK()
	}
	return m.Term.SDK()
}
