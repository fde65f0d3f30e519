// Package rafttiming tests the timing of the model's raft against hashicorp/raft, which OpenZiti uses. The library runs
// in virtual time, with its own network transport over simulated connections.
//
// It is a module of its own, so that Gyre does not depend on that library. To see the figures, run:
//
//	go -C internal/ziti/upstream/rafttiming test -v
package rafttiming
