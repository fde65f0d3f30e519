// Package linear judges the answers of controllers by three questions. Does every answer fit one order of all
// operations, namely that of the log? Do the changes and faults explain the creates and deletes in that log? And does a
// router, which speaks to several controllers, ever get an answer that is older than what it already knows?
//
// # The registry: one register for each terminator id
//
// Routers create and remove rows. Such an operation begins when the router sends the request and ends when the reply
// arrives. If the answer is lost, or says busy or failed, nobody knows the outcome.
//
// A router repeats its requests until they succeed. So "created" only promises that the row existed at some moment
// between request and reply, and "removed" or "not found" that it did not. If a controller already has the row, it may
// answer a create without writing anything. That answer is right only if the row still exists according to the log.
// The typical violation is a success from a stale copy: another controller has deleted the row and told the router,
// but the controller that answers has not applied the delete yet. An update that succeeds promises that the row has
// existed too, so a later answer must not be older than that.
//
// # How the registry is judged
//
// The order of the log is known, so no search is needed. In the log, the row of an id is created and deleted in turns.
// Each of these changes is a position: at odd positions the row exists, at even ones it does not. Each operation gets
// a position:
//
//   - An operation that wrote something has the position of its write.
//   - Any other operation has the lowest position that fits its answer and is not below the position of an operation
//     that ended before this one began.
//
// An answer is wrong if its position did not exist yet when the answer was given. No other choice of positions could
// do better, because a higher position only restricts later operations. This costs two comparisons for each operation.
//
// A position exists from the moment when the first controller applies the entry. An earlier promise of success is a
// violation, even if the entry follows.
//
// An entry of the log does not say which request it came from. The judge assigns it to the operation of the same kind
// that waits at the controller which submitted the entry. If several wait there, it is assigned to none. That can hide
// a violation, but never invents one.
//
// # Hosting: one register for each service
//
// The value of the register is the number of terminators of the service. Clients look it up at any controller. The
// operator changes what is wanted, and the routers follow one terminator at a time. So each change of policy allows a
// number of ups (one terminator more) and downs (one less). Each of them may happen once, at any time after the
// change. If the operator deletes a row that is still wanted, or the identity of its router, that allows one down and
// one up. Faults allow none. Programs with an SDK listen and stop as they please, so their terminators may always come
// and go.
//
// There are two ways to judge a lookup:
//
//   - relaxed: a lookup may be as old as the log of the controller that answers. The ups and downs allowed until then
//     must explain its count. They cannot explain a spinning terminator, which makes the count go up and down with no
//     change of policy in between. After the deadline of converges, everything wanted must exist.
//   - strict: a lookup must not be older than an earlier one, and must show what was written. No release achieves
//     this, because hosting is asynchronous by design. It is reported and never judged.
//
// The judge keeps the smallest number of ups and downs that explains the answers so far. It waits with its judgement
// of an answer until the service has changed 64 more times, so that answers from slow controllers are included.
//
// # Life cycles: one register for each terminator of a service on a router
//
// This register needs no client. Its operations are the creates and deletes that the controllers apply, under whichever
// ids, and their causes: the faults, commands and edits that can reach this terminator. Calls, lookups, edits of other
// services and faults of other routers and programs cannot. A create lasts from when the router sets out to host the
// terminator until its row exists.
//
// A cause is one operation, which lasts until it can no longer reach the router:
//
//   - An edit is called when it is applied, and stays open while it is on its way to the router. Further copies of it
//     do not count, and edits that arrive in one message are one cause. Any other cause arrives when it is called.
//   - A cause that has arrived returns when the router gives up a row for it, or when the next one arrives.
//   - Otherwise it expires once the router has left the terminator alone for as long as it can take to react, which is
//     73 seconds with the default timeouts. A single delete is no oscillation, so the first one of a terminator that
//     comes later than that still finds its cause open.
//   - A fault that is still in force when a later cause has arrived is called once more, for a delete that nothing else
//     explains and that the create of the row has not caused. The faults of one step share that call.
//   - A program that gives up a bind during a fault is a cause. Once one of its terminators has been written since, its
//     further timeouts are none, unless the scenario lets no answer reach it.
//
// A cause takes effect once, at any moment while it lasts, and permits the delete of the rows that exist or are being
// created at that moment. So ordinary recovery, which replaces a row once, is legal. A delete that no cause permits is
// illegal: the terminator oscillates. So it does if its router keeps asking for writes of a row that exists, or for
// deletes of one that is gone, for longer than converging takes. A cause permits three of those.
//
// The property no-spin proves a spin in another way, by following each delete back to a create. Apart from the rule for
// lasting faults, the two share only the table of what an event can reach. A spin that is slower than the causes is
// legal here, and only no-spin finds it.
//
// # A second judge
//
// A Recorder keeps a history of operations for porcupine, an independent linearizability checker. Porcupine is either
// told the order of the log or has to find an order by itself. It confirms violations ([Recorder.Confirm]), and checks
// runs that pass ([Recorder.Verify]). In a life cycle it searches for the moments at which the causes take effect,
// which the Judge chooses greedily. It does so segment by segment, and decides runs of any size.
//
// # Sessions: what a router already knows
//
// A router reads replicated state when a controller tells it that a row exists or not, sends a complete list of what
// to host, or says that a session is gone. Each answer has the newest log index that the controller had applied. That
// index must not be older than the newest change of the same object that the router knew when it asked, because it had
// written the change or been told of it. If the log has confirmed a create as a duplicate, the answer has the index of
// that entry. A session ends when the router's process ends.
//
// The reference algorithm numbers its decisions and ignores answers about old ones. Such answers are not reads.
//
// In ziti-1.0.0 only the controller that made a session token knows it. When another controller says that the token is
// gone, it answers from state that it never had. This causes the spin of ziti-1.0.0.
//
// The example Linearizability of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package linear
