package clock

import "gyre/sim"

// The allowances are the time that the deadlines grant beyond what follows from the configuration and the faults in
// force.
const (
	// OutageLimit is how long a service may be unreachable after an outside event. Many documented bugs are only delays.
	OutageLimit = sim.Minute
	// MinEventCost is the least time by which one outside event may delay a repair, since it can cost a request.
	MinEventCost = 5 * sim.Second
	// Patience is how many times its limit a repair may take in all, beyond the cost of the events, if these keep
	// restarting the clock. It is more than one because an event can also make a router wait for its next retry.
	Patience = 3
	// HopsPerRepair is how often a delay counts: a delete and a create are each requested, forwarded, appended and
	// acknowledged, and each of those is answered.
	HopsPerRepair = 16
	// LongestLag is the lag from which a controller owes nothing. A router takes such a wait for congestion
	// (EstablishmentTimeout in router/xgress_common).
	LongestLag = 30 * sim.Second
	// ElectionAttempts is how many elections one fault explains, since votes can split.
	ElectionAttempts = 4
	// RefusedChannel is for how long a controller refuses a router's new channel beside its old one.
	RefusedChannel = sim.Minute
	// ProgramProbe is the longest that an SDK takes to notice a silent channel: ziti-sdk-c probes it every minute, and
	// waits ten seconds for the answer (LATENCY_INTERVAL in library/channel.c).
	ProgramProbe = 70 * sim.Second
	// GossipInFlight is for how long a change that gossip carries counts as news, since it may wait in a queue.
	GossipInFlight = 10 * sim.Second
	// ConfirmationPeriod is how often a router may have each controller confirm a terminator. The reference algorithm
	// audits its terminators at about that rate.
	ConfirmationPeriod = 10 * sim.Second
	// BootTime is how long the start of a run takes, in which all processes boot at once. Real clusters do not start like
	// that, so a service that nobody has reached yet since then is not late before BootRepaired, which leaves time for a
	// retry in any release.
	BootTime     = 10 * sim.Second
	BootRepaired = sim.Time(5 * sim.Minute)
)
