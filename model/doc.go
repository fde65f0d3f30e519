// Package model is a model of OpenZiti's control plane, as far as terminators are concerned. This package has the
// vocabulary: messages, entries of the log, releases, bugs, settings. The components are in subdirectories:
//
//	raftlog     the replicated log of the controllers, on etcd's raft
//	controller  a controller
//	router      an edge router that hosts services by itself
//	hosting     the reconciler inside the router, release by release: the algorithm under test
//	sdk         an application that hosts a service with an SDK
//
// A terminator (Term) is OpenZiti's record that a router hosts a service. A life is one run of a node's process, from
// a start to a crash. Canon methods write a value to a state fingerprint, a digest or a trace; see sim.Canon.
//
// A comment that begins with OpenZiti's file and revision says where a fact comes from; HEAD is openziti/ziti at
// 804f55abb (2026-08-22). No code of OpenZiti is copied: the model is written from what OpenZiti does.
package model
