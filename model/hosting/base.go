package hosting

import (
	"gyre/model"
	"gyre/sim"
)

// Base has the methods of a Registry that a simple one does not need. A type that embeds it must add only Host, Close,
// CreateReply, RemoveReply, Valid and Entries, and Expire if it sets timers.
type Base struct{}

// Boot does nothing.
func (Base) Boot(map[Key]model.TermID) {}

// SessionsRemoved does nothing.
func (Base) SessionsRemoved(sim.NodeID, []model.Token) {}

// CtrlEvent does nothing.
func (Base) CtrlEvent(Event, sim.NodeID) {}

// Expire fails the run, because a registry that sets a timer must handle it.
func (Base) Expire(uint32) { sim.Assert(false, "the registry calls Env.Arm, but has no method Expire") }

// Run fails the run, because a registry that queues a job must run it.
func (Base) Run(model.Msg) { sim.Assert(false, "the registry calls Env.Queue, but has no method Run") }

// Task fails the run, because a registry that starts a task must run it.
func (Base) Task(model.Msg) { sim.Assert(false, "the registry calls Env.Go, but has no method Task") }

// IDCache saves no ids.
func (Base) IDCache() map[Key]model.TermID { return nil }

// Canon writes the age of the run, since it cannot know the state of the registry. No state then recurs, so a spin is
// still found, but never said to go on for ever.
func (Base) Canon(c *sim.Canon) { c.When("since", 0) }
