package client

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// A dry run has one client and no faults, so that whatever does not match is a mistake in the file.

// dryRun runs two rounds, since some mistakes show only in a repetition. It then reads again what they have written,
// which a later entry may have changed.
func (c *client) dryRun() {
	c.round()
	time.Sleep(time.Second)
	c.round()
	for _, again := range c.readings {
		c.tryReading(again)
	}
}

// tryReading runs a read or a list, and reports a mismatch unless it can tell a written object from a lost one.
func (c *client) tryReading(again *reading) *reply {
	e, vars := again.entry, c.vars(again.vars)
	count := func(r *reply) int {
		return len(slices.DeleteFunc(r.listed(), func(value string) bool { return value != vars[hurl.Unique] }))
	}
	finds := func(r *reply) bool { return r.ok() && (e.Role == hurl.Read || count(r) > 0) }
	r := c.send(e, vars)
	for deadline := time.Now().Add(e.Within); !finds(r) && time.Now().Before(deadline); r = c.send(e, vars) {
		time.Sleep(e.Within / 8)
	}
	switch {
	case !again.object.acknowledged: // The write has been reported.
	case !r.ok():
		c.mismatch(e, r.String())
	case e.Role == hurl.List && (count(r) > 1 || count(r) == 0 && e.Complete):
		c.mismatch(e, fmt.Sprintf("%s, in which the capture %s must have %s once", r, e.Object, vars[hurl.Unique]))
	case e.Role == hurl.Read && c.exchange(e, c.vars(c.unwritten(again.vars))).ok():
		c.mismatch(e, "also passes for a value that was never written: assert that the response has {{unique}}")
	}
	return r
}

// unwritten returns the variables of a round that has not run. They keep their form, so that the service accepts them.
func (c *client) unwritten(ofRound hurl.Vars) hurl.Vars {
	const longestCounter, unusedRound = 15, 9999
	vars := maps.Clone(ofRound)
	for name, value := range vars {
		switch text := hurl.Text(value); {
		case len(text) <= longestCounter:
			vars[name] = text + "9001"
		case text[len(text)-1] == '0':
			vars[name] = text[:len(text)-1] + "1"
		default:
			vars[name] = text[:len(text)-1] + "0"
		}
	}
	vars[hurl.Unique] = c.unique(unusedRound)
	return vars
}
