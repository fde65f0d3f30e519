package program

import (
	"errors"
	"regexp"
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// Time passes whenever a program looks at the clock or asks the system for something, and no two programs start at one
// instant. In earlier releases it stood still while a program ran. What they have found is played like that for ever:
// it would not fail again otherwise.

// The words of a clock line.
const (
	moves  = "moves"
	stands = "stands"
)

// found matches the first line of what Finding.Text returns: the name of the scenario, and a Violation.
var found = regexp.MustCompile(`^# .+: (\d+(h|m|s|ms|us))+( [a-z0-9./-]+)?: `)

func (p *Plan) clock(how string) error {
	p.Clock = how
	if how != moves && how != stands {
		return errors.New("clock: write clock moves, which is the usual, or clock stands")
	}
	return nil
}

// order returns what a program is told that starts with a number from the seed.
func (p *Plan) order(luck uint64) overlay.Order {
	o := overlay.Seeded(luck)
	if p.Clock != stands {
		o.Modes = overlay.Clock
	}
	return o
}

// wind sets the clock of a host whose program starts. No other host's clock shows the same, not even after a fault that
// has killed both. No clock goes back, and no message arrives before it was sent if there are fewer hosts than it takes
// microseconds.
func (w *world) wind(h *host, luck uint64) {
	span := linkUsual.Latency
	for _, l := range w.plan.Links {
		span = min(span, l.Latency)
	}
	const lead = 5 // microseconds that a program gets ahead by looking at the clock
	span = max(span-lead, sim.Duration(len(w.plan.Cast())))
	for i := range uint64(span) {
		late := time.Duration(1+(luck>>1+i)%uint64(span)) * time.Microsecond
		taken := slices.ContainsFunc(w.hosts, func(other *host) bool { return other != h && other.late == late })
		if !taken {
			if w.clock().Add(late).After(h.stopped.Add(lead * time.Microsecond)) {
				h.late = late
			}
			return
		}
	}
}

// clock returns the time on the host's clock, if no fault has changed that.
func (h *host) clock(w *world) time.Time { return w.clock().Add(h.home.late) }
