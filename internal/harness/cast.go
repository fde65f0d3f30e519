package harness

import (
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// Cast is a list of host names; the first is that of host 1. It resolves names for a world in which each name
// stands for one host and every two hosts are linked.
type Cast []string

// Hosts implements Resolver.
func (c Cast) Hosts(names []string) []sim.NodeID {
	var ids []sim.NodeID
	for _, name := range names {
		if i := slices.Index(c, name); i >= 0 {
			ids = append(ids, sim.NodeID(i+1))
		}
	}
	return ids
}

// HostName implements Resolver.
func (c Cast) HostName(id sim.NodeID) string { return c[id-1] }

// Linked implements Resolver.
func (c Cast) Linked(a, b sim.NodeID) bool { return a != b }

// Services implements Resolver.
func (c Cast) Services(string) []uint64 { return nil }

// Several implements Resolver and Nouns.
func (c Cast) Several(string) bool { return false }

// Wrong implements Nouns.
func (c Cast) Wrong(_, word string) string {
	if slices.Contains(c, word) {
		return ""
	}
	return fmt.Sprintf("there is no host %q (have %s)", word, strings.Join(c, ", "))
}

// Name implements sim.Namer.
func (c Cast) Name(_ sim.Class, id uint64) string {
	if id < 1 || id > uint64(len(c)) {
		return fmt.Sprint(id)
	}
	return c[id-1]
}
