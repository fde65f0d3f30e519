// Package fuzz makes the model of OpenZiti a subject of package campaign: it generates scenarios from seeds, runs them,
// and attributes their violations.
//
// The result depends only on the configuration, not on the number of workers: workers run seeds in any order, but
// results are merged in seed order. The coverage-guided strategy mutates earlier scenarios that reached new states.
// That pool is published once per epoch, a fixed number of seeds, and a seed of epoch e sees the scenarios of epochs up
// to e-2, so workers rarely wait for each other.
//
// Each violation is attributed to its bug where that is possible (see package attribution). Violations with the same
// cause are one finding. It is known if the release is documented to have the bug or a corpus has it.
//
// A journal has a line for each finished seed. A killed campaign loses only the runs in progress and can be resumed.
//
// The journal says which build of Gyre has run its seeds. With another build, a campaign with --seeds runs them all
// again. One that has only --for continues with the next seed, and says how many seeds only the other build has run
// (foreign in --json). If this build finishes none, the exit code is 3.
//
// The reference skips scenarios that have programs with an SDK or nodes of older releases. Generated upgrades begin
// with the release before the newest. A campaign that also runs older releases generates only what all of its
// algorithms can run.
package fuzz
