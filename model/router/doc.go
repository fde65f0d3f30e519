// Package router is the model of an edge router that hosts services by itself: its control channels, which controller
// it takes for the leader, the control limiter, the worker pool, and the list of services to host. It drives a
// hosting registry (package hosting), which makes the terminators.
//
// What a release does differently is a row in profile.go. Comments name OpenZiti's files at these revisions, unless
// they say otherwise: ziti-2.1.0 is 804f55abb with openziti/channel v5.0.27, ziti-1.1.8 is 094542732 with channel
// v2.0.136, and ziti-1.0.0 is the parent of 4085c3200.
//
// The example RouterMaker of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package router
