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
// The comments of these packages have the design:
//
//   - view says which terminators should exist, and which do.
//   - internal/clock says since when the scenario has left a terminator alone.
//   - internal/cause proves that a create has caused the next delete.
//   - internal/lasso proves that a spin never ends.
//   - internal/liveness says what the cluster owes, and internal/bound by when.
package checker
