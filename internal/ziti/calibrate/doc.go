// Package calibrate compares the model with recordings of OpenZiti.
//
// A timeline is a recording of OpenZiti's own router code: a script of actions and replies, and what the code did.
// FORMAT.md describes the format. A timeline goes through these files:
//
//   - parse.go reads a file, words.go the events of version 0, which are told in words.
//   - unsaid.go adds the actions that a script leaves out and the events show.
//   - readings.go lists how the script may be understood where it leaves something open, learned.go and supposed.go
//     find the rules by which requests were answered.
//   - player.go puts one router of the model, alone and whole, before controllers that do what the script says, and
//     writes down what it does. bench.go runs the router, registry.go and sdk.go watch it from inside.
//   - judge.go and spread.go compare, result.go and script.go say what came of it.
//
// What cannot be judged is said and counted, never skipped.
//
// A recording of a whole cluster is what its event logs say about terminators (truth.go). Compare plays a scenario that
// tells the same story, and looks whether the same happens to every service (cluster.go).
package calibrate
