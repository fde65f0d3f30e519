package client

import (
	"cmp"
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
	last := c.round()
	for _, again := range c.readings {
		// A change that was seen and is now undone is no mistake in the file. The runs that follow report it.
		clear(again.object.fields)
		if !again.object.isGone {
			c.tryReading(again)
		}
	}
	if !c.isEarlierModel {
		c.probe(last)
	}
}

// tryReadingsOf checks in a dry run that the earlier reads of an object see how it has just been changed.
func (c *client) tryReadingsOf(o *object) {
	for _, again := range c.readings {
		if c.DryRun && again.object == o {
			c.tryReading(again)
		}
	}
}

// tryReading runs a read or a list, and reports a mismatch unless it can tell a written object from a lost one.
func (c *client) tryReading(again *reading) *reply {
	e, vars := again.entry, c.vars(again.vars)
	r := c.send(e, vars)
	for deadline := time.Now().Add(c.lag(e)); again.misfit(r) != "" && time.Now().Before(deadline); {
		time.Sleep(c.lag(e) / 8)
		r = c.send(e, vars)
	}
	switch misfit := again.misfit(r); {
	case !again.object.acknowledged: // The write has been reported.
	case misfit != "":
		c.mismatch(e, misfit)
	case e.Role == hurl.Read && c.exchange(e, c.vars(c.unwritten(again.vars)), r.node).ok():
		c.mismatch(e, "also passes for a value that was never written: assert that the response has {{unique}}")
	}
	return r
}

// misfit says how a reply differs from what has been done to the object, or is "".
func (again *reading) misfit(r *reply) string {
	e, o, unique := again.entry, again.object, again.vars[hurl.Unique]
	count := len(slices.DeleteFunc(r.listed(), func(value string) bool { return value != unique }))
	switch {
	case o.isGone && e.Role == hurl.Read && r.showsAbsence():
		return ""
	case o.isGone && (e.Role == hurl.Read || count > 0):
		return fmt.Sprintf("%s after the delete of %s: if that is right, add absent= or within= to the role", r, unique)
	case !r.ok():
		return r.String()
	case e.Role == hurl.List && (count > 1 || count == 0 && e.Complete && !o.isGone):
		return fmt.Sprintf("%s, in which the capture %s must have %s once", r, e.Object, unique)
	}
	for _, name := range e.Fields {
		if want := cmp.Or(o.fields[name], r.field(name)); r.field(name) != want {
			return fmt.Sprintf("%s, in which the capture %s must have %s: no other update may change it", r, name, want)
		}
	}
	return ""
}

// unwritten returns the variables of a round that has not run. They keep their form, so that the service accepts them.
func (c *client) unwritten(ofRound hurl.Vars) hurl.Vars {
	const unusedRound = 9999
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
