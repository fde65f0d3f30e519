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
package fuzz
