// Package cause finds out whether the system reacts to itself: it follows the decision to delete a row back, step by
// step, to the create of that row.
//
// # Did the system undo its own work?
//
// In the quiet phase a place can still go wrong for a good reason. When a controller connects, for example, a router
// may delete its rows some time later and create them again. That is a reaction to the connection. It is a violation
// if a row is undone with no outside event as the reason. There are two proofs:
//
//	by cause  The decision to undo the row was caused by the create of that row, and no event has reached it since.
//	by time   The last such event is so long ago that all reactions to it must be over. That time follows from the
//	          timeouts in the configuration.
//
// The proof by cause walks backwards. Every step of the simulation names the step that scheduled it. The walk starts
// at the decision to undo the row. That is the first step after the create in which the router dropped the entry, the
// router sent a remove request, or a controller queued the delete after a validation. The walk succeeds if it reaches
// a step in which a controller applied the create, or the step in which the router got the answer to it. Everything
// between the two is then a message or a timer of the system itself, so the same can happen again.
//
// The walk does not start where the delete was applied. Raft ships entries in batches, so the packet that brought the
// delete may have been sent because of an unrelated create. A decision that was taken before the row was created
// proves nothing. So a router that learns late of a change of policy does not spin, even if it waits for the answer to
// a create before it sends the delete.
//
// The cause of a timer is the step that armed it. A ticker that runs only while there is work may have been armed by
// an unrelated step. So a walk that passes a timer of a second or more is weaker evidence, and the proof takes one
// more repetition. The checker remembers the newest 65,536 steps. If a walk leads further back, nothing is proven.
package cause
