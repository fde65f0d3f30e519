// Package hosting has the hosting registries: the part of an edge router that makes the terminators in the cluster
// match the services that the router should host. It is the algorithm under test. OpenZiti has written it anew several
// times; each generation has a package of its own below this one, and a release is a row in its profile.go.
//
//	core        what a registry is, and the parts that generations share
//	sessions    ziti-1.0.0 to ziti-1.1.8: a goroutine per terminator, which retries for 15 minutes
//	loop        ziti-1.4.0-pre to ziti-2.1.0: one run loop with a set to create and a set to delete
//	binds       the registry beside it, of terminators that SDKs host on a router
//	reference   our own algorithm, which holds every property
//	ideal       a lower bound that no real router can reach
//	releases    makes the registry of a release
//
// This package itself has the names that routers, and programs with a registry of their own, use.
package hosting

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/hosting/releases"
)

// The types of package core that programs with a registry of their own use: what a registry is, what it may ask of its
// router, what some registries and routers can do besides, and what calibration looks at.

type (
	// Registry is the hosting algorithm of one router. [core.Registry] says what it must do, and [Base] has the methods
	// that it may not need.
	Registry = core.Registry
	// Env is what a registry may ask of its router.
	Env = core.Env
	// Key is what a router should host: terminator Index of Service.
	Key = core.Key
	// Event is what happened to a control channel.
	Event = core.Event
	// Limiter is the adaptive control limiter (controller/command/rate_limiter.go, HEAD).
	Limiter = core.Limiter
	// Slot is a place in the limiter's window: one request that may be under way.
	Slot = core.Slot
	// SDK is the registry of the terminators that SDKs host on a router (router/xgress_edge).
	SDK = core.SDK
	// SDKEnv is what this registry may ask of its router.
	SDKEnv = core.SDKEnv
	// Bind is the request of an SDK to a router: to send it the dials of a service.
	Bind = core.Bind
)

type (
	// Sleeper is a registry whose CtrlEvent may sleep before it returns (ziti-1.4.0-pre to ziti-1.8.0).
	Sleeper = core.Sleeper
	// Waiter is a registry that waits for replies.
	Waiter = core.Waiter
	// Desirer is a router that says how new its list of services to host is: the log index it is based on, and whether
	// there is a list.
	Desirer = core.Desirer
	// Auditor is a registry that takes the answers to its audits, as the reference does.
	Auditor = core.Auditor
)

type (
	// Looker is a registry that shows what OpenZiti's own inspect tells of a terminator.
	Looker = core.Looker
	// Looks is what inspect tells of a terminator.
	Looks = core.Looks
	// Recorded is a registry that does what nothing in a router makes it do, but recordings do, and that shows what
	// OpenZiti logs.
	Recorded = core.Recorded
	// EachCloser is a registry that can close terminators from one goroutine each, all at the same instant.
	EachCloser = core.EachCloser
	// JobLister is a registry that shows the terminators of a delete job.
	JobLister = core.JobLister
)

// Control channel events.
const (
	Added         = core.Added
	Disconnected  = core.Disconnected
	Reconnected   = core.Reconnected
	LeaderChanged = core.LeaderChanged
)

// New returns the registry of a release. Boot must be the first call to it.
func New(release model.Release, env Env) Registry { return releases.New(release, env) }
