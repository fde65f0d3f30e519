package clock

import "gyre/sim"

// An Account sums up the time of a lapse that no event explains. Events that recur would otherwise excuse it for ever.
type Account struct {
	sum   sim.Duration
	until sim.Time
}

// Charge adds the time from one moment until now, as far as it has not been added before. It returns by how much the
// sum exceeds Patience times the limit.
func (a *Account) Charge(from, now sim.Time, limit sim.Duration) (excess sim.Duration) {
	if from < now {
		a.sum, a.until = a.sum+now.Sub(max(from, a.until)), now
	}
	return a.sum - Patience*limit
}
