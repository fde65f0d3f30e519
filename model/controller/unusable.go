package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has the controller's part of OpenZiti's fix for S63: calls avoid a terminator that its router has reported
// as unusable or unknown (controller/network/unusable_terminators.go, bdf8a698d).

const fixAvoidUnusable model.Suspect = 63

// unusableFor is how long such a report counts.
const unusableFor = sim.Minute

// An unusableMark belongs to a row, so it ends when the terminator is deleted or created again.
type unusableMark struct {
	target
	until sim.Time
}

func (c *controller) markUnusable(t target) {
	if c.has(fixAvoidUnusable) {
		c.clearUnusable(t.term)
		c.unusable = append(c.unusable, unusableMark{t, c.now.Add(unusableFor)})
	}
}

// clearUnusable drops the mark of a terminator, as after a create of one that exists, and all marks that have expired.
func (c *controller) clearUnusable(term model.TermID) {
	c.unusable = slices.DeleteFunc(c.unusable, func(m unusableMark) bool { return m.term == term || m.until <= c.now })
}

// preferUsable returns the targets without a mark, or all of them if each has one (selectPath).
func (c *controller) preferUsable(targets []target) []target {
	isMarked := func(t target) bool {
		return slices.ContainsFunc(c.unusable, func(m unusableMark) bool {
			return m.term == t.term && m.created == t.created && c.now < m.until
		})
	}
	if !slices.ContainsFunc(targets, isMarked) {
		return targets
	}
	if usable := slices.DeleteFunc(slices.Clone(targets), isMarked); len(usable) > 0 && c.applies(fixAvoidUnusable) {
		return usable
	}
	return targets
}

// canonUnusable writes the marks that still count to the state fingerprint.
func (c *controller) canonUnusable(v *sim.Canon) {
	for _, m := range c.unusable {
		if c.now < m.until {
			v.Ref("unusable", model.ClassTerm, uint64(m.term))
			v.When("until", m.until)
		}
	}
}
