package controller

import (
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// Lanes of a controller's host.
const (
	// laneHandlers runs requests. Each has its own goroutine, so they may overtake each other.
	laneHandlers sim.LaneID = iota
	// laneSubmit runs the second half of a create. What the first half has read may be outdated by then.
	laneSubmit
	// laneValidator runs the single goroutine of RouterMessaging.
	laneValidator
	// lanePool runs RouterMessaging's jobs.
	lanePool
	// laneGossip and lanePeers are gossip.Pools.
	laneGossip
	lanePeers
)

// Timers of a controller, after those of its log.
const (
	timerDeadline sim.TimerID = raftlog.TimerEnd + iota
	timerMesh
	timerSilence
	timerValidate
	timerSweep
	timerBacklog
	timerRestart
	timerAudit
	timerIdle   // B03
	timerGossip // the first of the store; keep last
)

// Heartbeats returns the timers that send heartbeats or wait for them.
func Heartbeats() []sim.TimerID { return append(raftlog.Heartbeats(), timerMesh, timerSilence) }

// HeartbeatTimeout is raftlog.HeartbeatTimeout for a process that New has returned.
func HeartbeatTimeout(process sim.Node[model.Msg]) sim.Duration {
	c, ok := process.(*controller)
	sim.Assert(ok, "the process is no controller")
	return raftlog.HeartbeatTimeout(c.log)
}

// Lanes returns the lanes the host of a controller needs (controller/config/config_network.go: the pool of
// RouterMessaging has 100 workers and a queue of 100; its event queue holds 16; HEAD).
func Lanes(p *model.Params) []sim.Lane {
	return []sim.Lane{
		laneHandlers:  {Name: "handlers", Min: p.HandlerMin, Max: p.HandlerMax},
		laneSubmit:    {Name: "submit", Min: p.HandlerMin, Max: p.HandlerMax},
		laneValidator: {Name: "loop", Workers: 1, Queue: 16, Min: p.HandlerMin / 5, Max: p.HandlerMax / 15},
		lanePool:      {Name: "pool", Workers: 100, Queue: 100, Min: p.HandlerMin, Max: p.HandlerMax},
	}
}

// TimerWord returns the name of a controller's timer in traces, or "" if it has none.
func TimerWord(timer sim.TimerID) string {
	switch timer {
	case timerDeadline:
		return "deadline"
	case timerMesh:
		return "mesh"
	case timerSilence:
		return "silence"
	case timerValidate:
		return "validation"
	case timerSweep:
		return "sweep of the limiter"
	case timerBacklog:
		return "channel queue"
	case timerRestart:
		return "restart"
	}
	// The gossip store and the raft log each own a range of timer ids.
	if timer >= timerGossip {
		return "gossip"
	}
	if timer < raftlog.TimerEnd {
		return "raft"
	}
	return ""
}
