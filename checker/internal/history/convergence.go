package history

import "gyre/sim"

// Convergence says when all terminators of the connected routers were right.
type Convergence struct {
	// LastStep is when the scenario has last done anything, whatever that reaches. It excuses nothing. Reports count from
	// there, and it bounds how far a backoff can have grown.
	LastStep sim.Time
	// RightAfterStep is the first time since then at which all were right, or Never.
	RightAfterStep sim.Time
	WrongSince     sim.Time // Never while all are right
	Recovered      sim.Time // when they have last become right
}

// AddStep records that the scenario does something.
func (r *Record) AddStep(at sim.Time) { r.LastStep, r.RightAfterStep = at, sim.Never }

// SetRight records whether all terminators of the connected routers are right, and whether any router is connected. It
// must be called between two events, when all effects of the first are known.
func (r *Record) SetRight(allRight, isConnected bool) {
	switch {
	case !allRight:
		r.WrongSince = min(r.WrongSince, r.now())
		return
	case r.WrongSince != sim.Never:
		r.WrongSince, r.Recovered = sim.Never, r.now()
	}
	if isConnected {
		r.RightAfterStep = min(r.RightAfterStep, r.now())
	}
}
