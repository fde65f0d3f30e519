package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/display"
	"gyre/internal/harness"
	"gyre/sim"
)

// An outage is a time in which some host or link is unavailable. Faults that overlap, or that leave the programs hardly
// any time between them, make one outage.

// ShortOutage is the length up to which an outage needs no mention: that of the ordinary faults of a search.
const ShortOutage = 15 * sim.Second

// IsOutage reports whether a fault with this verb makes a host or a link unavailable while it lasts.
func IsOutage(verb string) bool {
	return slices.Contains([]string{"crash", "stop", "unplug", "wipe", "pause", "cut", "stall"}, verb)
}

// parseUpTo parses the rest of a line of the form "VERB up to SPAN".
func parseUpTo(verb, rest string) (sim.Duration, error) {
	text, ok := strings.CutPrefix(rest, "up to ")
	if !ok {
		return 0, fmt.Errorf("%s: write %s up to SPAN, as in %s up to 5m", verb, verb, verb)
	}
	span, err := harness.Span(verb, text)
	if err == nil && span < sim.Millisecond {
		err = errors.New(verb + ": the limit must be at least 1ms")
	}
	return span, err
}

// outage follows the faults of a timeline, which must come in the order of their times.
type outage struct {
	from, until sim.Time
	began       bool
}

// add extends the outage by the fault d, or begins a new one with it.
func (o *outage) add(d harness.Directive, recovery sim.Duration) {
	if !o.began || d.At >= o.until.Add(recovery) {
		*o = outage{from: d.At, began: true}
	}
	o.until = max(o.until, d.At.Add(d.For))
}

// recoveryTime returns how long all must be well between two faults for them to be separate outages.
func (p *Plan) recoveryTime() sim.Duration {
	const longest = 5 * sim.Second
	if p.MaxOutage > 0 {
		return min(p.MaxOutage, longest)
	}
	return longest
}

// LongestOutage returns the length of the longest outage among the faults that have a for=.
func (p *Plan) LongestOutage() (longest sim.Duration) {
	var o outage
	for _, d := range p.Steps {
		if IsOutage(d.Verb) && d.For > 0 {
			o.add(d, p.recoveryTime())
			longest = max(longest, o.until.Sub(o.from))
		}
	}
	return longest
}

// exceedsMaxOutage reports whether the plan has an outage that its outages line forbids.
func (p *Plan) exceedsMaxOutage() bool { return p.MaxOutage > 0 && p.LongestOutage() > p.MaxOutage }

// LimitOutages shortens or drops faults, so that no outage is longer than the plan's outages line allows.
func (p *Plan) LimitOutages() {
	if p.MaxOutage == 0 {
		return
	}
	var current outage
	var kept []harness.Directive
	for _, d := range p.Steps {
		if IsOutage(d.Verb) && d.For > 0 {
			extended := current
			extended.add(d, p.recoveryTime())
			d.For = min(d.For, extended.from.Add(p.MaxOutage).Sub(d.At))
			if d.For <= 0 {
				continue
			}
			current.add(d, p.recoveryTime())
		}
		kept = append(kept, d)
	}
	p.Steps = kept
}

// BackoffAfter returns how long a correct program may wait with its next attempt after an outage of the given length.
// A delay that doubles is at most as long as the outage, and jitter may double it once more.
func (p *Plan) BackoffAfter(outage sim.Duration) sim.Duration { return min(2*outage, p.MaxBackoff) }

// TimeToSettle returns how long after the last fault the run is checked.
func (p *Plan) TimeToSettle() sim.Duration { return p.Settle + p.BackoffAfter(p.LongestOutage()) }

// HasDeadlines reports whether an expectation depends on how soon the programs recover from a fault.
func (p *Plan) HasDeadlines() bool {
	return p.HasTest() || slices.ContainsFunc(p.Expect, func(e Expectation) bool {
		return p.IsLiveness(e.String()) || e.IsAboutHistory() && strings.Contains(e.Text, "within=")
	})
}

// OutageAdvice returns the lines that say how long an outage the plan of a shrunk finding needs, and how to rule that
// out. There are none if it needs only a short one.
func (p *Plan) OutageAdvice() []string {
	length := p.LongestOutage()
	if length <= ShortOutage || p.HasCluster() {
		return nil
	}
	// Other faults, or the same at another time, may do with somewhat less.
	safe := harness.Roundings(length/2 + 1)[0]
	losesFailover := func(r ProgressRule) bool { return r.Size < len(r.Hosts) && safe <= r.Within }
	if slices.ContainsFunc(p.ProgressRules(), losesFailover) { // The limit would leave that promise untested.
		return []string{fmt.Sprintf("It needs an outage of about %s.", display.Time(length))}
	}
	return []string{
		fmt.Sprintf("It needs an outage of about %s. If the programs need not survive that,", display.Time(length)),
		fmt.Sprintf("limit the search with a line in the scenario, such as: outages up to %s", display.Time(safe)),
	}
}
