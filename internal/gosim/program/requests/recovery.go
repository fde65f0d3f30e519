package requests

import (
	"maps"
	"slices"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/sim"
)

// A service that answers after the faults, but refuses a write, may be broken or may be right: it may have run out of
// seats. Only a run without faults can tell, in which the clients have tried as many writes by the same time.

// OfOldObject follows the route in the text and in the cause of a failure to change an old object.
const OfOldObject = "of an old object"

// A refusal is a kind of change that the service does not acknowledge.
type refusal struct {
	entry       *hurl.Entry
	ofOldObject bool
}

// Refusals returns the last answer to each write that some client has not seen acknowledged after the faults.
func (c *Checker) Refusals() (all []Mismatch) {
	for _, e := range c.File.Entries {
		for _, name := range slices.Sorted(maps.Keys(c.clients)) {
			for _, isOld := range []bool{false, true} {
				if m, ok := c.clients[name].refused[refusal{e, isOld}]; ok {
					all = append(all, m)
				}
			}
		}
	}
	return all
}

// Recovery returns when the service has answered all clients again, and the most rounds that one has had before.
func (c *Checker) Recovery() (at sim.Time, rounds int) { return c.recovered, c.roundsBefore }

// Unexcused returns the refusals of those writes that fewer clients are refused in the run without faults. One client
// is enough to show that old objects are immutable.
func Unexcused(refusals, withoutFaults []Mismatch) []Mismatch {
	surplus := map[refusal]int{}
	for _, m := range refusals {
		surplus[refusal{m.Entry, m.OfOldObject}]++
	}
	for _, m := range withoutFaults {
		if key := (refusal{m.Entry, m.OfOldObject}); m.OfOldObject {
			surplus[key] = 0
		} else {
			surplus[key]--
		}
	}
	return slices.DeleteFunc(slices.Clone(refusals), func(m Mismatch) bool {
		return surplus[refusal{m.Entry, m.OfOldObject}] <= 0
	})
}
