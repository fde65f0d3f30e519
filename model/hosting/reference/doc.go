// Package reference has our own hosting registry, with the four cures that the analysis of the create/delete spin
// calls for. Each cure can be switched off. Without all four the registry is naive: it polls any controller, compares,
// and creates or removes what differs, as a reasonable first implementation does. The last section says why it cannot
// spin; the controllers' side is model/controller/reference.go.
//
// # What is stored
//
// The router keeps, in memory, for each terminator: its id, its state, the generation of its newest decision, and the
// requests that wait for an answer. It also keeps the newest log index that any answer mentioned. Each controller has
// the terminators, and for each id the fence: the newest generation that was applied to it. Both are in the log, so on
// disk and in snapshots.
//
// A generation has two parts: how often the router has started, and a counter. The first part may come from anything
// that grows with each start, such as a counter on disk or the time. If it is too low, the log answers stale and names
// the fence, and the router continues above it. There is one fence for each terminator that a router ever had to host.
//
// # Messages
//
//	create  id, service, index, generation. The answer is ok with the log index, stale with the fence, busy or refused.
//	remove  up to 50 ids, each with a generation. The answers are the same.
//	audit   a checksum over the id and generation of everything established. There is no answer if it agrees. Otherwise
//	        the answer has all terminators with their generations, the log index of this list, and how new the
//	        controller's desired set is. A follower also names the leader, in case the router takes it for that.
//
// In the log, a create or delete below the fence changes nothing. Otherwise the fence moves up, and the terminator
// exists or is gone. A delete by an operator has no generation: it always deletes, and the next audit finds it. A
// controller answers ok only for what it has applied itself. If the result is uncertain it answers busy, because
// asking again does no harm. After a refusal by policy the router asks again as well, because the policy may come.
//
// # The router
//
// When a service is gained, lost or edited, its terminators get a new generation. All decisions of one instant are one
// request. So an edit, which takes the service away and gives it back, never removes the terminator.
//
// It sends to the leader, as many at a time as the limiter allows; the second attempt goes to any controller. A newer
// decision never waits for the answer to an older one, and only the answer to the newest one counts. After a timeout
// or a failure it repeats: after 250 ms, then twice as long each time, half of it random. After a
// failure that ends at 30 s, but not after timeouts, since each of those may have left an entry in the log. When a
// controller connects or begins to lead, all waiting ends within a second. A new leader also opens the window.
// Waiting ends as well when the router turns away from a controller that has been busy for ten seconds.
// Only a refusal, unlike busy, is always followed by a pause of a fifth of the timeout.
//
// It audits about every 15 s, and within a second after a controller connects or begins to lead. It ignores answers
// that are older than what it has seen, and leaves alone what it is working on. It removes a terminator that it does
// not want only if its own desired set is as new as the controller's. A controller that is behind the router tells it
// nothing until it has caught up, even if it leads.
//
// # The cures
//
//	sync         Audits and writes go to the leader first. Each answer says which log index it is based on, and the
//	             router ignores an answer that is older than what it has seen. It deletes unknown rows only if its own
//	             list of services is as new as the controller's.
//	order        Each decision has a generation, larger than all earlier ones, also over restarts. The log applies an
//	             operation only if no newer generation was applied to the same id. An answer counts only if it answers a
//	             request about the newest decision.
//	reliability  The router remembers its requests. An audit leaves them alone, and a request without an answer times
//	             out. What has failed is asked again after a growing pause with jitter, within the limiter's window.
//	             When a controller comes back, all pauses are cut short.
//	idempotency  Ids are a function of router, service and index, and to create an existing row is a success. So to ask
//	             or to host again changes nothing. Without this cure each attempt makes a new id.
//
// Files: registry.go state and interface, requests.go requests, replies.go their replies, audit.go audits.
//
// # Why it cannot spin
//
// In a spin, a terminator is deleted and created again and again with no cause from outside. An operator's delete is
// such a cause. Every other delete is a decision of the owning router, for one of two reasons:
//
//   - The service was taken away. Desired sets come from the log and never go back, so each such decision has a change
//     of policy.
//   - An audit found a terminator that the router does not know. If it is from before the router's start, it is
//     removed once. Otherwise the router had removed it and forgotten it. The list is newer than that removal, so
//     somebody else has created the terminator since.
//
// So there is at most one more decision for each terminator between two events from outside. Repeating a decision keeps
// its generation: applied twice it changes nothing, applied late it is stale.
//
// # Outages
//
// Two more rules keep outages short. A router limits how many of its requests are under way, and lowers that limit
// when controllers are busy. The reference lifts it again for a new leader, and when it has held back requests for
// twenty seconds. Controllers never drop a change of policy that waits for a slow router (S38 and S39).
//
// # Without the cures
//
// Without the cures reliability and idempotency, the algorithm spins where several controllers meet high latency. In
// those runs a write takes 1.6 s to reach a follower. The router asks the follower after 0.5 s, does not find its
// terminator, creates another, and later deletes one of the two.
//
// Without the cure order, routers may act on stale answers (session-reads, in up to 4 of 150 scenarios). Without
// sync, more is written if reliability or idempotency is missing as well.
//
// The example ReferenceRegistry of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package reference
