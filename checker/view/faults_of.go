package view

import (
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// FaultsOf returns a function that reports whether a fault is in force that reaches the terminators of a program on a
// router.
func (v *View) FaultsOf(cfg *model.Config) func(router, program sim.NodeID) bool {
	cluster := scope.NewCluster(cfg)
	return func(router, program sim.NodeID) bool {
		for f := range v.net.faults { //tidy:ok the order does not matter
			if cluster.OfLink(f.node, f.peer).Contains(scope.Scope{Router: router, Program: program}) {
				return true
			}
		}
		return false
	}
}
