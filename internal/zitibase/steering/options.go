// Package steering has the options with which Gyre's own commands steer a run of the model: an explicit schedule,
// callbacks, and optimizations. Every play.Options has them, but only code that can import this package reaches
// them, through [Of] and [With].
package steering

import (
	"gyre/checker"
	"gyre/sim"
)

// Options steer a run. With the zero value, the run depends only on its scenario and its seed.
type Options struct {
	Order *Order // decides the order of messages; nil leaves that to the seed
	Fork  *Fork  // changes the kernel's seed during the run

	After  func(World) // called after every event
	Enough func() bool // called after every event; true ends the run; nil runs all of it
	Panic  bool        // do not recover from a fault, so that its stack is shown
	// NoComparison leaves out the runs with a correct algorithm. It is for runs that have limits of their own.
	NoComparison bool

	Heap   bool            // the plain heap instead of the timing wheel
	Memory *checker.Memory // of an earlier run, which has ended; nil takes new memory
	// LateDigest, with play.Options.NoDigest, computes a digest if most of the run is replayed to be explained. That
	// replay takes no shortcuts.
	LateDigest bool
}

// IsCompared reports whether the runs with a correct algorithm can show a violation of a property.
func IsCompared(property string) bool {
	return property == "reachable" || property == "stays-converged" || property == "no-storm"
}

// A Holder is embedded in play.Options. It has no exported field or method, so it adds nothing to the public API.
type Holder struct{ steering Options }

func (h *Holder) held() *Options { return &h.steering }

// holder is a pointer to a struct that embeds Holder.
type holder interface{ held() *Options }

// Of returns the steering options within a *play.Options.
func Of(options holder) *Options { return options.held() }

// With returns a copy of a play.Options that has the steering options s.
func With[T any, P interface {
	*T
	holder
}](options T, s Options) T {
	*Of(P(&options)) = s
	return options
}

// World is what can be read of the simulated world during a run. An interface with sim.World itself would make every
// package that knows Options compile the whole kernel again, for messages of the model.
type World interface {
	Now() sim.Time
	Events() uint64
	State() uint64
	Draws() uint64
	Roots() uint32
}

// Fork says when a run gets another seed, and which.
type Fork struct {
	At   sim.Time
	Seed sim.Seed
}
