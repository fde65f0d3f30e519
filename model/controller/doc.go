// Package controller is the model of an OpenZiti controller, as far as terminators are concerned: its database, its
// one way to write to the replicated log, the handlers of routers' requests, the loop that validates terminators,
// sessions, and what each router is told to host.
//
// A controller reads only its own database, which may lag behind the log. This is where most bugs live. What a release
// does differently is a flag in profile.go. A row is a terminator in the database, and HEAD is the newest modelled
// revision of OpenZiti. Codes such as B24 and S11 refer to the catalogue of bugs and suspects in package model.
//
//	profile.go     what each release does differently, and what it understands of routers of another release
//	controller.go  the node: its start, and the dispatch of its inputs
//	db.go          the database, a function of the log; policy.go has what a router may host
//	store.go       the records of the database on disk; snapshot.go
//	dispatch.go    writes to the log; see also forward.go (followers), limiter.go (rate limit), deadlines.go (timeouts)
//	mesh.go        connections to the other controllers
//	routers.go     connections of routers
//	create.go, remove.go, sessions.go, rdm.go (router data model), operator.go   request handlers
//	messaging.go   the validation loop; validation.go has what it does in each generation of releases
//	reference.go, ideal.go   what is different in Gyre's own algorithms
//
// The example Controller of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package controller
