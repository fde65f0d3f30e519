// Package gatetest checks from the outside that exit code 0 can be trusted. It has only tests:
//
//   - The differential tests generate packages, or take them from Go's own tests of go test. Whatever fails under
//     go test must not be green under gyre test.
//   - The tests of the ledger plant, fix and accept bugs in each subject, and compare the exit codes with a model.
//     They also plant each other bug beside one that a waiver, the base or the cache excuses.
//
// They are seeded by -gyre.gateseed, and run before a merge, and longer at night. To test another revision, set
// GYRE_CHECKOUT to its directory. GYRE may name a gyre command that is already built.
package gatetest
