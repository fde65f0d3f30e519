// Package calibrate checks the model's fidelity by comparing it with recordings of OpenZiti.
//
// A timeline is a recording of OpenZiti's own router code: a script of actions and replies, and the events that
// the code produced. FORMAT.md describes the format. Parse reads a file of timelines and infers the actions that a
// script omits. Replay then runs one router of the model against scripted controllers and compares its events with
// the recorded ones: exactly if the recording is deterministic, and otherwise with their range over many seeds.
// Where a recording leaves something open, such as how requests were answered, Replay tries the plausible
// interpretations and reports which one it had to assume. Events that cannot be checked are counted and reported,
// never skipped.
//
// A recording of a whole cluster is what its event logs say about terminators (ReadLives). Compare runs a scenario
// that describes the same incident, and checks that the same happens to every service.
package calibrate
