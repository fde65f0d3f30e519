package checker

import (
	"gyre/checker/internal/bound"
	"gyre/model"
	"gyre/sim"
)

// Bound is a length of time computed from the configuration, and the sum that it comes from.
type Bound struct {
	Length sim.Duration
	Text   string // "dialing again 15s + an election 16s + ..."
}

// reactionBound returns how long after the last outside event the system may still react to it: the sum of the longest
// waits that can follow each other, each counted once. A backoff counts with its limit or, if that is less, with the
// longest wait that it can have reached in a run whose last outside event was at quiet.
func reactionBound(cfg *model.Config, quiet sim.Time) Bound {
	return Bound(bound.Reaction(cfg, quiet))
}

// Converge returns the deadline for the desired set, counted from the last outside event: the reaction bound plus, for
// each of keys terminators, one remove and one create, one after the other, as if every window had shrunk to one.
func Converge(cfg *model.Config, quiet sim.Time, keys int) Bound {
	return Bound(bound.Converge(cfg, quiet, keys))
}
