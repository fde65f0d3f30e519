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
// The reference skips scenarios that have programs with an SDK, twins or nodes of older releases. Generated upgrades
// begin with the release before the newest. A campaign that also runs older releases generates only what all of
// its algorithms can run.
//
// # Strategies
//
// A strategy turns a seed into a scenario. The default, portfolio, mixes the others:
//
//   - uniform generates it from scratch.
//   - coverage mutates one that has reached a new state, which suits long campaigns.
//   - busy generates one with a repeated fault and steady calls and edits. The baseline has no rates for it.
//   - hosts generates one in which several hosts share a service. The baseline has no rates for it.
//   - priority changes random link latencies at a few points, to provoke rare orders of messages (PCT, ASPLOS 2010).
//   - small generates one, and also runs a share of all small scenarios: see package small.
//   - stories mutates a built-in scenario.
//   - sweep adds one crash, stale answer or lost message. With --scenario, it tries each such fault in turn.
//
// With --for, the default strategy adds these runs of the newest release to a seed (see extras.go):
//
//   - Six drills that the baseline does not have, among them a failover drill and a paired one. They are usually the
//     first runs to catch a mistake in the model.
//   - Nine short scenarios on small clusters, which are usually the first runs to find a bug of the release. Three run
//     with the fixes of the three most common bugs. A new violation is then tried without those fixes, and counts only
//     if it remains.
//   - After the first thousand seeds, a share of all small scenarios.
//
// # Several violations in one run
//
// A run that violates several properties for one reason is saved in one file, as are properties that fail more often
// than the baseline allows for one reason. The file is named after one property, and its line "# also violates:" has
// the others. While that file still fails, a later run with such a violation gets no file of its own. --base and
// --accept check each property separately. A recording of an old release lists the other violations of its run in
// lines that begin with "# found together with:", and makes them known too.
package fuzz
