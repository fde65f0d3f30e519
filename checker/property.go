package checker

import (
	"slices"

	"gyre/checker/internal/property"
	"gyre/checker/internal/property/answers"
	"gyre/checker/internal/property/repair"
	"gyre/checker/internal/property/replication"
	"gyre/checker/internal/property/safety"
	"gyre/checker/internal/property/spin"
	"gyre/checker/internal/property/stores"
	"gyre/checker/internal/property/storm"
	"gyre/checker/verdict"
	"gyre/model"
)

// newProperties returns the properties of one run, in the order of Report.Verdicts.
func newProperties(withGossip bool) []property.Property {
	noSpin, staysConverged := spin.New()
	linearizable, sessionReads := answers.New()
	all := []property.Property{
		noSpin, repair.Converges(), staysConverged, repair.NoOrphan(), repair.NoMissing(), repair.NoDuplicate(),
		storm.NoStorm(), repair.Agree(), replication.Replicated(), repair.NoStuck(), safety.NeverGivesUp(),
		safety.ValidDelete(), safety.OwnDelete(), linearizable, sessionReads, repair.Reachable(), repair.SameValues(),
	}
	if withGossip {
		all = append(all, stores.SameView(), stores.StoreRests(), stores.NoForbidden(), stores.KeepsCost())
	}
	return all
}

// Properties describes the properties that every run has, in the order of Report.Verdicts.
func Properties() []verdict.Property { return describe(newProperties(false)) }

// AllProperties is Properties, with those that only runs with ziti-gossip have.
func AllProperties() []verdict.Property { return describe(newProperties(true)) }

// PropertiesOf describes the properties by which runs of a release are judged.
func PropertiesOf(release model.Release) []verdict.Property {
	if release != model.ZitiGossip {
		return Properties()
	}
	return slices.DeleteFunc(AllProperties(), func(p verdict.Property) bool {
		return p.Name == "linearizable" || p.Name == "session-reads"
	})
}

func describe(properties []property.Property) (list []verdict.Property) {
	for _, p := range properties {
		list = append(list, verdict.About(p.Name()))
	}
	return list
}

// dispatch passes an event to the properties, and records it as the latest activity.
func (c *Checker) dispatch(e property.Event) {
	c.run.Causes.LastActivity, c.lastBusy = max(c.run.Causes.LastActivity, e.Stamp.Step), max(c.lastBusy, e.Stamp.At)
	c.notify(e)
}

func (c *Checker) notify(e property.Event) {
	c.event = e // Storing it in the checker avoids an allocation.
	for _, f := range c.followers {
		f.Follow(c.run, &c.event)
	}
}
