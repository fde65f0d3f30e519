// Package checker checks the safety and liveness properties of a simulated OpenZiti cluster while it runs. It only
// observes, and never influences the run.
//
// Most programs need three of its names:
//
//   - [Report] has the verdict of each built-in property.
//   - [Check] is a rule of your own.
//   - [History] is what such a rule reads: the terminators, outages, leaders and requests of a run.
//
// # Writing a check
//
// A check is a function of the history. Put it into the field Checks of gyretest.Scenario or play.Options:
//
//	checker.Check{Name: "one-leader", Func: func(h *checker.History) error {
//		if len(h.Leaders) > 1 {
//			return fmt.Errorf("%s has taken over", h.Leaders[1].Controller)
//		}
//		return nil
//	}}
//
// For a specification in porcupine, [History.Linearizable] checks the requests against a model, and [ByTerminator]
// partitions them.
//
// # Reading the verdicts
//
// Package play attaches a checker to every run, so most programs only read its [Report]:
//
//	outcome, err := play.Run(scenario, play.Options{Algorithm: algorithm})
//	...
//	if v := outcome.Report.Verdict("no-spin"); v.Status == verdict.Violated {
//		fmt.Println(play.Summary(outcome, "no-spin"))
//	}
//
// [Properties] lists the names. A property holds, is violated, is unknown (the run was too short), or does not apply
// (nothing in the run concerns it). Each violation has a rung, which is the strength of its evidence. The checker keeps
// only what a proof needs. The root cause of a violation is found afterwards by replaying the run: see package explain.
//
// # Driving a checker
//
// A runner of your own creates a checker for each run, and tells it when the faults are over:
//
//	c := checker.New(config)
//	world.ObserveOnly(c, checker.Interest())
//	... // Start the nodes, inject the faults, and repair them.
//	c.Settle(world.Now())
//	... // Run on, for at least the time that Converge returns.
//	report := c.Finish(world.Now())
//
// To get the proof that a spin never ends, it also calls [Checker.State] after each event for which
// [Checker.WantsState] is true.
//
// # The parts
//
//	events -> view -> history       what has happened; it knows no excuse
//	the scenario's steps -> clock   what is excused; it knows no symptom
//	history + clock -> properties   in the packages below internal/property, which cannot import this one
//
// This package only connects them, and ends runs. A property is declared by a row in verdict/property.go, and listed in
// property.go. Its method Verdict looks at the end of the run. If it has a method Follow, it also sees each event on
// the way, such as the create of a row. internal/property/safety/own_delete.go is a short example. Every deadline is a
// row of the table in internal/liveness. The row for a route takes its clock and its exemptions from
// view/avoidable.go. Package linear checks linearizability, with porcupine.
//
// The rest of this page explains the terms that the properties share. A row is a terminator in the controllers'
// database; an entry is a terminator in a router's registry.
//
// # What should be there, and what is
//
// A place is a terminator that a router may have to host: the n-th one of a service on that router. The policies in
// the log say what is wanted of it:
//
//	wanted     The service is bound to the router, and its rows may be created. There must be exactly one row.
//	tolerated  The service is bound, but rows may not be created. An old row may stay. Both no row and one are right.
//	unwanted   The service is not bound. There must be no row.
//
// Package view keeps this state, and computes the rows from the log. A row is hosted if its router's registry has an
// entry with the same id that is being established or is established. A place is right if it has the right number of
// rows and each of them is hosted.
//
// The cluster is in the desired set if every place of every connected router is right. Nothing is expected of a router
// that the scenario keeps away, because OpenZiti keeps its rows on purpose.
//
// # The quiet phase
//
// Outside events are faults, repairs and commands of the operator, and also the moment when such a command takes
// effect. Each reaches only some terminators, and excuses nothing about the others. An edit reaches the terminators of
// its service, a fault of a router or a program those that it hosts, and a fault of the leader all of them. A fault
// of a follower reaches those who use it, and a call or a lookup none. The table is in internal/scope.
//
// The quiet phase of a terminator begins after the last event that reaches it, and its deadlines count from there.
// Repeated events would hide everything, so an event also explains only a bounded amount: one cycle of a spin, or the
// time for one delete and one create of an outage.
//
// The quiet phase of the whole cluster begins after the last event of any kind. Only in that phase can the state of the
// world repeat. Report.Quiet is its start.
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
//
// # Proofs that a spin never ends
//
// A place spins if it undoes itself several times in a row: see package spin. A spin may stop, for example when a
// cache entry expires. It never stops if the state of the whole world repeats: the world is deterministic, so it goes
// on as it did before.
//
// The checker compares hashes of the state whenever the worst place is created again. If there was a delete in between,
// no outside event and no random draw, the loop is a lasso. The checker then watches the periods that follow. If one of
// them differs, the hash left something out, and the claim is dropped.
//
// If random numbers were drawn in between, the loop goes on only as long as they come out alike. That is the weaker
// rung adversarial-lasso.
//
// # Deadlines
//
// Package internal/liveness has the table of what the cluster owes, and of what excuses it. A lasting fault stops the
// clock only while it leaves no majority that the router can reach. A missed deadline stays a violation.
//
// A deadline is the sum of the timeouts that can follow one another. The verdict prints that sum. A missed deadline is
// the weakest proof. The runner can therefore continue the run to 4 and to 16 times the deadline and ask again
// (Reconfirm): if the problem is over by then, the system was slow and not stuck. The runner can also replay the run
// from the last outside event on with other random numbers (Forked). If the violation remains in all of these runs,
// the rung becomes statistical.
package checker
