// Package model is a model of OpenZiti's control plane, as far as terminators are concerned. A terminator (Term) is
// OpenZiti's record that a router hosts a service. Most programs need few of its names:
//
//   - [Algorithm] is the release to simulate. [Newest], [ForVersion] and [LookupAlgorithm] return one.
//   - [Msg] is what a hosting registry of your own sends and gets. Its comment lists the kinds that matter.
//   - [NewTermID] makes the id of a terminator, and [State] says how far a registry is with it.
//   - [Params] has OpenZiti's timeouts and limits, and [Catalogue] its known bugs.
//
// The other names are the vocabulary that the simulated nodes share. The nodes are in the subdirectories, and each is a
// state machine for package sim:
//
//	raftlog     the replicated log of the controllers, on etcd's raft
//	controller  a controller
//	router      an edge router that hosts services by itself
//	hosting     the reconciler inside the router, release by release: the algorithm under test
//	sdk         an application that hosts a service with an SDK
//
// # How a terminator is created
//
//  1. An operator binds a service to a router. That is an [Entry] in the log, which every controller applies.
//  2. The router learns of it, and calls Host of its hosting registry.
//  3. The registry sends a [CreateRequest] to a controller. Everything that nodes send is a [Msg].
//  4. A follower forwards the request to the leader, which proposes an entry. Each controller adds the row when it
//     applies that entry, and so at a time of its own.
//  5. The router gets a [CreateReply], and the terminator is [Established].
//
// A remove takes the same way. Controllers also validate rows: they ask the router whether it still has a terminator,
// and delete the row if it does not. Most bugs come from a controller that answers, or asks, between the leader's step
// 4 and its own.
//
// # Choosing what to simulate
//
// An [Algorithm] is a release of OpenZiti, or a variant of one. [Algorithms] lists the releases, and [ForVersion] finds
// the one that stands for a version. A variant's name says how it differs from its release:
//
//	model.LookupAlgorithm("ziti-2.1.0")     // the newest release
//	model.LookupAlgorithm("ziti-2.1.0+B24") // with a bug of the Catalogue switched on
//	model.LookupAlgorithm("ziti-2.1.0-S11") // with Gyre's fix for a bug that it still has
//	model.LookupAlgorithm("reference-sync") // Gyre's own algorithm, without one of its cures
//
// Each such difference is a [Switch]: a row of [SwitchTable], and a condition in the code of a node that asks
// [Config.On] about it. So are the faults of clients.
//
// Pass the algorithm to play.Run, as the documentation of package scenarios shows. The nodes of a run share a
// [Config], whose [Params] are OpenZiti's timeouts and limits.
//
// # Reading the code
//
// A life is one run of a node's process, from a start to a crash. Canon methods write a value to a state fingerprint, a
// digest or a trace; see sim.Canon.
//
// A comment that begins with OpenZiti's file and revision says where a fact comes from; HEAD is openziti/ziti at
// 804f55abb (2026-08-22). No code of OpenZiti is copied: the model is written from what OpenZiti does.
package model
