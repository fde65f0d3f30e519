package bound

import (
	"strings"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/phrase"
	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// Bound is a length of time computed from the configuration, and the sum that it comes from.
type Bound struct {
	Length sim.Duration
	Text   string // "dialing again 15s + an election 16s + ..."
}

// boundTerm is one named timeout in the sum that makes up a Bound.
type boundTerm struct {
	what string
	span sim.Duration
}

// dialTimeout is how long the kernel lets a dial hang.
const dialTimeout = 5 * sim.Second

// Reaction returns the sum of the longest waits that can follow an outside event at the time quiet.
func Reaction(cfg *model.Config, quiet sim.Time) Bound {
	return maxOverReleases(cfg, func(r model.Release) []boundTerm { return reactionTimeouts(cfg, r, quiet) })
}

// LongestWait returns how long the system must be idle before no timer is left that could wake it. That is the
// longest timeout in reactionTimeouts for any release in the run; lastEvent is the time of the last fault or command.
// With SDKs, or with individual bugs switched on, the result is at least the lifetime of an API session. It is infinite
// if the raft timeouts are so short that a leader can be lost by chance at any time.
func LongestWait(cfg *model.Config, lastEvent sim.Time) sim.Duration {
	if cfg.Params.RaftHeartbeat < 2*raftlog.TickOf(cfg) {
		return sim.Duration(sim.Never)
	}
	wait := sim.Duration(0)
	// The order of events starts no timer, and newer releases have it without being variants.
	added := cfg.Switches().OfKind(model.KnownBug, model.UpstreamFix).Without(model.OrderedEvents)
	if isVariant := !added.Empty(); isVariant || len(cfg.SDKs) > 0 {
		wait = model.APISessionTimeout
	}
	for _, release := range append([]model.Release{cfg.Release}, cfg.Others...) {
		for _, timeout := range reactionTimeouts(cfg, release, lastEvent) {
			wait = max(wait, timeout.span)
		}
	}
	return wait
}

// Converge is Reaction, plus the time to replace so many terminators.
func Converge(cfg *model.Config, quiet sim.Time, keys int) Bound {
	return maxOverReleases(cfg, func(r model.Release) []boundTerm {
		creates := boundTerm{"creating all terminators", OneByOne(&cfg.Params, keys)}
		return append(reactionTimeouts(cfg, r, quiet), creates)
	})
}

// Notice returns how long a router that keeps its control channels can take to act on a fault or a change that has
// reached it: it finds a dead connection, waits for an election, loses a request, and confirms its terminators again.
func Notice(p *model.Params) sim.Duration {
	silenceNoticed := p.HeartbeatEvery + p.HeartbeatCheck + p.CloseSilent
	election := 2*p.RaftHeartbeat + 2*p.RaftElection
	return silenceNoticed + election + p.RequestTimeout + p.ReestablishWait + p.ReestablishDelay
}

// OneByOne returns the time for removing and creating some terminators, one after the other.
func OneByOne(p *model.Params, terminators int) sim.Duration {
	hops := 8 * (p.Latency + p.Jitter) // request, forward, append, acknowledge, and back
	return sim.Duration(terminators) * 2 * (hops + p.HandlerMax + p.ApplyCost)
}

// maxOverReleases returns the largest bound among the releases that take part in a run.
func maxOverReleases(cfg *model.Config, parts func(model.Release) []boundTerm) Bound {
	bound := sumTerms(parts(cfg.Release))
	for _, r := range cfg.Others {
		if b := sumTerms(parts(r)); b.Length > bound.Length {
			bound = b
		}
	}
	return bound
}

// reactionTimeouts lists the timeouts of a release that can expire one after another in reaction to a single
// outside event (a fault or a command), such as detecting a dead connection, redialing, electing a leader and
// retrying. Their sum bounds how long the system may take to recover. lastEvent is the time of the last outside
// event, which limits how far a backoff can have grown.
func reactionTimeouts(cfg *model.Config, release model.Release, lastEvent sim.Time) []boundTerm {
	p := &cfg.Params
	parts := connectivityTimeouts(p, release, lastEvent)

	// Add the timeouts of the mechanisms that repair terminators, which differ between releases. The idealized algorithm
	// only retries and audits.
	if cfg.Release == model.Ideal {
		return append(parts, boundTerm{"repeating a request", p.RequestTimeout + model.IdealRetry},
			boundTerm{"an audit", model.IdealAudit})
	}
	parts = append(parts, boundTerm{"confirming terminators again", p.ReestablishWait + p.ReestablishDelay})
	if release >= model.Ziti210 {
		parts = append(parts, boundTerm{"the delay of a new terminator", p.Settle + p.SettleCheck})
	}
	if release >= model.Ziti140Pre {
		parts = append(parts,
			boundTerm{"a free slot in the rate limiter", p.SlotAge + p.SlotSweep},
			boundTerm{"an earlier request's end", p.OperationGuard},
			boundTerm{"the scan for retries", p.RetryAge + p.Scan})
	} else { // Older releases retry with a backoff, which at worst has been growing all along.
		retryingFor := sim.Duration(lastEvent) + sumTerms(parts).Length
		backoff := maxBackoff(p.RetryFirst, p.RetryMax, p.RetryJitter, retryingFor)
		parts = append(parts, boundTerm{"the next retry", p.CreatedWait + backoff})
	}
	if release == model.ZitiGossip {
		round := (gossip.Suspicion + gossip.Cooldown) * gossip.CheckEvery
		return append(parts, boundTerm{"three rounds of gossip", 3 * round})
	}
	return append(parts, boundTerm{"a validation", p.ValidateAge + 2*p.ValidateTick + p.ValidateGuard + p.DeleteGuard})
}

// connectivityTimeouts lists the timeouts that can pass until a router is connected again, can write through a leader,
// and knows its policies. lastEvent is the time of the last fault or command.
func connectivityTimeouts(p *model.Params, release model.Release, lastEvent sim.Time) []boundTerm {
	// A router first has to notice that a connection is dead. It then dials with a backoff, which at worst has been
	// growing since the start of the run.
	silenceNoticed := p.HeartbeatEvery + p.HeartbeatCheck + p.CloseSilent
	dialingFor := sim.Duration(lastEvent) + silenceNoticed
	const dialJitterPercent, noJitter = 50, 0
	redial := dialTimeout + p.RedialDelay + maxBackoff(p.DialFirst, p.DialMax, dialJitterPercent, dialingFor)
	if groupsChannels := release >= model.Ziti210; groupsChannels {
		redial = max(redial, dialTimeout+maxBackoff(p.GroupRedialMin, p.GroupRedialMax, noJitter, dialingFor))
	}
	policyUpdate := boundTerm{"renewing policies", p.LeaseTime + p.LeaseCheck + p.LeaseSilent}
	if pollsPolicies := release < model.Ziti118; pollsPolicies {
		policyUpdate = boundTerm{"polling for services", p.ServicePoll}
	}
	return []boundTerm{
		{"noticing a dead connection", silenceNoticed},
		{"dialing again", redial},
		{"a restart after a snapshot", p.RestartSelf + p.RestartDown},
		{"an election", 2*p.RaftHeartbeat + 2*p.RaftElection},
		{"a write", p.RaftApply + p.ConnectPeer + p.ForwardTimeout + p.WaitForIndex},
		{"a lost request", p.RequestTimeout},
		policyUpdate,
	}
}

// maxBackoff returns the longest wait of an exponential backoff that has been failing for at most tried; jitter is
// in percent. With a factor of 1.5 and 50 % jitter, the waits so far add up to at least 1.5 times the last nominal
// one. The next wait is at most 2.25 times the last nominal one, which is 1.5 times the sum. A factor of 2 without
// jitter needs no more.
func maxBackoff(first, limit sim.Duration, jitter int64, tried sim.Duration) sim.Duration {
	limit += limit * sim.Duration(jitter) / 100
	first += first * sim.Duration(jitter) / 100
	return min(limit, first+tried+tried/2)
}

// sumTerms adds up the positive terms and returns the sum with its derivation, such as "redial 15s + election
// 16s".
func sumTerms(parts []boundTerm) Bound {
	var sum sim.Duration
	var b strings.Builder
	for _, p := range parts {
		if p.span <= 0 {
			continue
		}
		if sum > 0 {
			b.WriteString(" + ")
		}
		sum += p.span
		b.WriteString(p.what + " " + phrase.Span(p.span))
	}
	return Bound{sum, b.String()}
}

// Redial returns the time in which a router must connect, after it has been dialing in vain for some time. It allows a
// minute beyond the timeouts, in which the controller refuses a second channel.
func Redial(cfg *model.Config, inVain sim.Duration) sim.Duration {
	return clock.RefusedChannel + maxOverReleases(cfg, func(r model.Release) []boundTerm {
		const noticingAndDialing = 2
		return connectivityTimeouts(&cfg.Params, r, sim.Time(max(0, inVain)+clock.RefusedChannel))[:noticingAndDialing]
	}).Length
}
