package model

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/sim"
)

// Params are the timeouts, intervals and limits of the model. The defaults are OpenZiti's own. Where a release
// differs, its code in the model says so. Durations are in virtual time.
type Params struct {
	// Raft (controller/config/config.go, hashicorp/raft 1.7.3).
	RaftHeartbeat  sim.Duration // HeartbeatTimeout: a follower without a leader starts an election after 1x to 2x this
	RaftElection   sim.Duration // ElectionTimeout: a candidate tries again after 1x to 2x this
	RaftLease      sim.Duration // LeaderLeaseTimeout: a leader steps down after this without a quorum
	RaftApply      sim.Duration // ApplyTimeout: how long a command may wait to be proposed
	CommitTimeout  sim.Duration // CommitTimeout: a follower learns of a commit with the next entry or after 1x to 2x this
	RaftWindowMin  int64        // limits of the window of the submission limiter
	RaftWindowMax  int64
	RaftSlotAge    sim.Duration // submission limiter: how long a command may take
	ForwardTimeout sim.Duration // how long a follower waits for the leader's reply
	ConnectPeer    sim.Duration // GetOrConnectPeer: how long it waits for a connection
	WaitForIndex   sim.Duration // how long a controller waits to apply an entry that the leader has applied
	ForwardQueue   int64        // commands that one follower has forwarded and the leader has not started
	ForwardWorkers int64        // 1 before ffe6e16b7 (ziti#3318), 64 since
	SnapshotEvery  int64        // new entries that make the next check compact the log (500 since v1.5.0)
	PreVote        int64        // 1: a candidate first asks whether it would get votes (hashicorp/raft 1.7, v1.1.4)
	LeaderConfirms int64        // 1: ziti-1.4.0 has the fix of B26 (10f4ad046)
	RestartSelf    sim.Duration // a controller that restored a snapshot exits after this time
	RestartDown    sim.Duration // and restarts after this time

	// Controller (controller/network/router_messaging.go, handler_ctrl).
	ValidateTick  sim.Duration // interval of the RouterMessaging loop
	ValidateAge   sim.Duration // a row is validated only when it is older than this
	ValidateGuard sim.Duration // how long an unanswered validation blocks the next one of the router
	DeleteBatch   int64
	DeleteGuard   sim.Duration
	ChurnLimit    sim.Duration // a router's connection that is younger than this is not replaced by a new one
	HandlerMin    sim.Duration // minimum time between a handler's read of its database and its submit
	HandlerMax    sim.Duration // maximum time between them
	ApplyCost     sim.Duration // time to apply one committed entry

	// Control channels (openziti/channel v5.0.27, common/ctrlchan, router/env/ctrl.go).
	HeartbeatEvery sim.Duration
	HeartbeatCheck sim.Duration
	Unresponsive   sim.Duration
	CloseSilent    sim.Duration // a channel without a heartbeat reply for longer than this is closed; since ziti#4247
	SendQueue      int64
	DialFirst      sim.Duration // first dial backoff; it grows by x1.5 up to DialMax
	DialMax        sim.Duration
	RedialDelay    sim.Duration // wait after a dialled channel has closed
	ReconnectEvery sim.Duration // before grouped channels: interval of redials, after a first one at once
	GroupRedialMin sim.Duration // inside a grouped channel: 1 s between dials, after failures 2 s, doubling to 1 min
	GroupRedialMax sim.Duration
	CtrlEventMax   sim.Duration // maximum delay of the goroutines that handle a channel's events; they may overtake

	// Router (router/env, common/rate limiter, router/state).
	StartLook       sim.Duration // a starting tunneler looks for a channel this often; 0 is that it is told
	RequestTimeout  sim.Duration
	WindowMin       int64 // adaptive control limiter
	WindowMax       int64
	SlotAge         sim.Duration // a slot that is older than this is freed as backoff, at the next sweep
	SlotSweep       sim.Duration
	PoolWorkers     int64 // RateLimiterPool
	PoolQueue       int64
	LeaseTime       sim.Duration // router data model subscription
	LeaseCheck      sim.Duration
	LeaseSilent     sim.Duration
	ModelSaveEvery  sim.Duration
	ServicePoll     sim.Duration // before ziti-1.1.8: interval of requests for the list of services
	RecentlyRemoved sim.Duration // before ziti-1.1.8: how long removed sessions are remembered; 0 is for ever
	StaleSweep      sim.Duration // before ziti-1.4.0-pre: interval at which closed entries are removed
	HA              int64        // ziti-1.1.8: 1 if the configuration of routers has ha.enabled, 0 as by default
	BearerTokens    int64        // before ziti-1.1.8: 1 if edge sessions have bearer tokens, 0 for UUIDs as upstream

	// Hosting (router/xgress_edge_tunnel/hosted.go; fabric.go before ziti-1.4.0).
	Settle           sim.Duration
	SettleCheck      sim.Duration
	Scan             sim.Duration
	RetryAge         sim.Duration
	OperationGuard   sim.Duration
	RemoveBatch      int64
	ReestablishWait  sim.Duration // wait before entries are set back to establishing
	ReestablishDelay sim.Duration // wait after that before requests are sent
	LimiterPoll      sim.Duration
	RetryFirst       sim.Duration // before ziti-1.4.0-pre: first wait before a create is repeated; it grows by x1.5
	RetryMax         sim.Duration
	RetryTotal       sim.Duration
	RetryJitter      int64        // per cent, in both directions
	CreatedWait      sim.Duration // before ziti-1.4.0-pre: how long a goroutine waits for the created flag

	// ReachableWithin is no setting of OpenZiti: a service may be out of reach for so long; 0 is a
	// minute in which no fault stands in the way.
	ReachableWithin sim.Duration

	Design Design // of ziti-gossip

	// Network.
	Latency   sim.Duration // one way, between any two nodes, unless the scenario has another value for a link
	Jitter    sim.Duration
	KeepAlive sim.Duration // period of TCP keep-alive; 0 means that silent connections never time out
}

// RaftSnapshots is after how many entries hashicorp/raft compacts its log if OpenZiti does not say.
const RaftSnapshots = 8192

// Params returns OpenZiti's default timeouts and limits in a release (Ziti140 is v1.4.0, and so on). Older
// releases differ from DefaultParams only in their raft settings.
func (r Release) Params() Params {
	p := DefaultParams()
	// Before v1.2.1 (commit 32eddd61c), controllers used the default timeouts of their raft library.
	if r < Ziti140Pre {
		p.RaftHeartbeat, p.RaftElection, p.RaftLease = sim.Second, sim.Second, 500*sim.Millisecond
	}
	if r <= Ziti140 {
		p.SnapshotEvery = RaftSnapshots
	}
	if r == Ziti100 {
		p.PreVote = 0 // Its raft library has no pre-vote.
	}
	return p
}

// DefaultParams returns OpenZiti's default timeouts and limits in its newest release, and a network with 10 ms of
// latency.
func DefaultParams() Params {
	const ms, s, m = sim.Millisecond, sim.Second, sim.Minute
	return Params{
		RaftHeartbeat: 3 * s, RaftElection: 5 * s, RaftLease: 3 * s, RaftApply: 5 * s, CommitTimeout: 50 * ms,
		RaftWindowMin: 5, RaftWindowMax: 250, RaftSlotAge: 30 * s,
		ForwardTimeout: 5 * s, ConnectPeer: 5 * s, WaitForIndex: 5 * s, ForwardQueue: 250, ForwardWorkers: 64,
		SnapshotEvery: 500, PreVote: 1, RestartSelf: 5 * s, RestartDown: 1 * s,

		ValidateTick: 30 * s, ValidateAge: 5 * s, ValidateGuard: 3 * m, DeleteBatch: 100, DeleteGuard: 30 * s,
		ChurnLimit: 1 * m, HandlerMin: 500, HandlerMax: 3 * ms, ApplyCost: 8 * ms,

		HeartbeatEvery: 10 * s, HeartbeatCheck: 1 * s, Unresponsive: 5 * s, CloseSilent: 30 * s, SendQueue: 16,
		DialFirst: 50 * ms, DialMax: 5 * m, RedialDelay: 1 * s, ReconnectEvery: 5 * s,
		GroupRedialMin: 1 * s, GroupRedialMax: 1 * m,
		CtrlEventMax: 1 * ms,

		RequestTimeout: 5 * s, WindowMin: 1, WindowMax: 250, SlotAge: 30 * s, SlotSweep: 30 * s,
		PoolWorkers: 15, PoolQueue: 5000, LeaseTime: 5 * m, LeaseCheck: 30 * s, LeaseSilent: 30 * s,
		ModelSaveEvery: 30 * s, ServicePoll: 15 * s, RecentlyRemoved: 5 * m, StaleSweep: 1 * m,

		Settle: 2 * s, SettleCheck: 500 * ms, Scan: 1 * m, RetryAge: 2 * m, OperationGuard: 30 * s, RemoveBatch: 50,
		ReestablishWait: 1 * s, ReestablishDelay: 10 * s, LimiterPoll: 10 * ms,
		RetryFirst: 5 * s, RetryMax: 5 * m, RetryTotal: 15 * m, RetryJitter: 50, CreatedWait: 10 * s,

		Latency: 10 * ms, Jitter: 2 * ms, KeepAlive: 15 * s, Design: defaultDesign(),
	}
}

// Knob is a parameter that can be changed by name.
type Knob struct {
	Name     string
	What     string
	duration *sim.Duration
	count    *int64
	words    interface {
		fmt.Stringer
		Set(text string) error
	}
}

// AllKnobs returns the parameters that a scenario or --set may change, in a fixed order.
func (p *Params) AllKnobs() []Knob {
	return append(p.Knobs(), p.Design.knobs()...)
}

// Knobs returns the parameters that can be changed by name, except those of ziti-gossip, in a fixed order. They
// point into p.
func (p *Params) Knobs() []Knob {
	rows := []struct {
		name, what string
		span       *sim.Duration
		count      *int64
	}{
		{"latency", "one-way network latency", &p.Latency, nil},
		{"jitter", "the most a message takes beyond the latency", &p.Jitter, nil},
		{"raft-heartbeat", "a follower without contact this long is a candidate (up to v1.2.0: 1s)", &p.RaftHeartbeat, nil},
		{"raft-election", "a candidate waits this long for votes (up to v1.2.0: 1s)", &p.RaftElection, nil},
		{"raft-lease", "a leader without a quorum this long steps down (up to v1.2.0: 500ms)", &p.RaftLease, nil},
		{"commit-timeout", "a quiet leader tells followers this late what is committed", &p.CommitTimeout, nil},
		{"forward-timeout", "a follower waits this long for the leader's reply", &p.ForwardTimeout, nil},
		{"wait-for-index", "a submitter waits this long for its own apply", &p.WaitForIndex, nil},
		{"forward-workers", "leader-side workers for forwarded commands; at least 64",
			nil, &p.ForwardWorkers},
		{"snapshot-every", "log entries between compactions, which are at least 2m apart", nil, &p.SnapshotEvery},
		{"pre-vote", "0: candidates ask for votes at once, and a member that is back ends the leadership", nil, &p.PreVote},
		{"leader-confirms", "1: in ziti-1.4.0 only the leader says that a terminator exists", nil, &p.LeaderConfirms},
		{"validate-tick", "period of the controllers' validation loop", &p.ValidateTick, nil},
		{"validate-age", "rows younger than this are not validated", &p.ValidateAge, nil},
		{"validate-guard", "an unanswered validation blocks the next this long", &p.ValidateGuard, nil},
		{"handler-min", "a controller's request handler takes at least this", &p.HandlerMin, nil},
		{"handler-max", "and at most this", &p.HandlerMax, nil},
		{"apply-cost", "time to apply one committed entry", &p.ApplyCost, nil},
		{"heartbeat-every", "control channel heartbeats", &p.HeartbeatEvery, nil},
		{"close-silent", "a control channel silent this long is closed", &p.CloseSilent, nil},
		{"send-queue", "messages a control channel queues", nil, &p.SendQueue},
		{"start-look", "a starting tunneler looks for a channel this often (0s: it is told)", &p.StartLook, nil},
		{"request-timeout", "a router waits this long for a reply", &p.RequestTimeout, nil},
		{"window-min", "least window of the router's limiter", nil, &p.WindowMin},
		{"window-max", "largest window of the router's limiter", nil, &p.WindowMax},
		{"pool-workers", "workers of the router's pool", nil, &p.PoolWorkers},
		{"service-poll", "before ziti-1.1.8: routers list services this often", &p.ServicePoll, nil},
		{"recently-removed", "before ziti-1.1.8: memory of removed sessions (0s: for ever)", &p.RecentlyRemoved, nil},
		{"ha", "ziti-1.1.8: 1 if the configuration of routers has ha.enabled", nil, &p.HA},
		{"bearer-tokens", "before ziti-1.1.8: 1 if edge sessions have bearer tokens", nil, &p.BearerTokens},
		{"settle-time", "ziti-2.1.0: wait before the first create", &p.Settle, nil},
		{"scan", "from ziti-1.4.0-pre on: period of the retry scan", &p.Scan, nil},
		{"retry-age", "from ziti-1.4.0-pre on: the scan retries what is older", &p.RetryAge, nil},
		{"retry-total", "before ziti-1.4.0-pre: a create is given up after this", &p.RetryTotal, nil},
		{"reestablish-delay", "wait between flipping and re-creating", &p.ReestablishDelay, nil},
		{"reachable-within", "a service may be out of reach for this long (0s: a minute, faults apart)",
			&p.ReachableWithin, nil},
		{"ctrl-event-max", "control channel events are handled up to this late", &p.CtrlEventMax, nil},
		{"keep-alive", "period of TCP keep-alive (0s: a proxy keeps dead connections open)", &p.KeepAlive, nil},
	}
	list := make([]Knob, len(rows))
	for i, r := range rows {
		list[i] = Knob{Name: r.name, What: r.what, duration: r.span, count: r.count}
	}
	return list
}

// Value returns the current value as text.
func (k Knob) Value() string {
	if k.words != nil {
		return k.words.String()
	}
	if k.duration != nil {
		return k.duration.String()
	}
	return strconv.FormatInt(*k.count, 10)
}

// minDuration returns the smallest value that a user may give this duration parameter. It is 0 where 0 has a
// meaning, such as at once or forever. Latencies need at least a microsecond. Periods need a millisecond, or a run
// would do little else.
func (k Knob) minDuration() sim.Duration {
	switch k.Name {
	case "jitter", "commit-timeout", "validate-age", "validate-guard", "handler-min", "handler-max", "apply-cost",
		"recently-removed", "settle-time", "start-look", "retry-age", "retry-total", "reestablish-delay",
		"ctrl-event-max", "reachable-within", "started-within", "keep-alive":
		return 0
	case "latency", "gossip-cost":
		return sim.Microsecond
	default:
		return sim.Millisecond
	}
}

// maxCount returns the largest value that a user may give this integer parameter.
func (k Knob) maxCount() int64 {
	switch k.Name {
	case "send-queue":
		return sim.QueueMax
	case "bearer-tokens", "ha", "pre-vote", "leader-confirms": // on/off switches
		return 1
	default:
		return countMax
	}
}

// minCount returns the minimum of a count.
func (k Knob) minCount() int64 {
	if k.maxCount() == 1 {
		return 0
	}
	return 1
}

// countMax is the maximum of most counts.
const countMax = 1 << 20

// SettingName returns the name under which a setting is stored. That is name itself, unless it is a synonym.
func SettingName(name string) string {
	if name == "fixes" {
		return "mends"
	}
	return name
}

// Set parses value and assigns it to the named parameter. It fails if the value is out of the parameter's range.
// If the name is unknown, the error lists all names.
func (p *Params) Set(name, value string) error {
	var names []string
	// The descriptions of the design's knobs are slow to build, and few scenarios set one.
	for _, knobs := range []func() []Knob{p.Knobs, p.Design.knobs} {
		for _, knob := range knobs() {
			if knob.Name == SettingName(name) {
				if err := knob.assign(value); err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
				return nil
			}
			names = append(names, knob.Name)
		}
	}
	return fmt.Errorf("unknown setting %q (have %s)", name, strings.Join(names, ", "))
}

// assign parses value and stores it in the parameter, which is a choice of words, a duration, or a count. It fails if
// the value is out of the parameter's range.
func (k Knob) assign(value string) error {
	switch {
	case k.words != nil:
		return k.words.Set(value)
	case k.duration != nil:
		d, err := sim.ParseDuration(value)
		if err != nil {
			return err
		}
		if d < k.minDuration() {
			return fmt.Errorf("%s is too short (at least %s)", d, k.minDuration())
		}
		*k.duration = d
	default:
		n, err := strconv.ParseInt(value, 10, 32)
		if err != nil || n < k.minCount() {
			return fmt.Errorf("bad count %q: write a whole number from %d", value, k.minCount())
		}
		if n > k.maxCount() {
			return fmt.Errorf("%d is too many (at most %d)", n, k.maxCount())
		}
		*k.count = n
	}
	return nil
}
