package program

import (
	"gyre/harness"
	"gyre/sim"
)

// resolver finds the hosts that directives name at present.
type resolver struct {
	harness.Cast
	holders map[string]sim.NodeID // of roles
}

// Hosts implements harness.Resolver. A role stands for its current holder, or for no host if it is vacant.
func (r resolver) Hosts(names []string) []sim.NodeID {
	var ids []sim.NodeID
	for _, name := range names {
		if id, role := r.holders[name]; !role {
			ids = append(ids, r.Cast.Hosts([]string{name})...)
		} else if id != 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// assignRoles gives host id every role whose pattern matches a line of its output.
func (w *world) assignRoles(id sim.NodeID, line string) {
	for _, r := range w.plan.Roles {
		if r.Says.MatchString(line) {
			w.roles[r.Name] = id
		}
	}
}

// clearRoles takes all roles from a program that has ended.
func (w *world) clearRoles(id sim.NodeID) {
	for _, r := range w.plan.Roles {
		if w.roles[r.Name] == id {
			w.roles[r.Name] = 0
		}
	}
}
