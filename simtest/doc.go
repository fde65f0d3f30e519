// Package simtest runs deterministic simulation tests from go test. Test injects faults into a Bed of hosts, operations
// and checks, and saves each failure as a regression test. docs/own-controller.md is the guide, and has the flags.
package simtest
