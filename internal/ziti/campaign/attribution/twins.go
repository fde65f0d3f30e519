package attribution

import "gyre/model"

// sharedIdentity is the bug of two routers with one identity. It is not among the suspects, because its fix also acts
// after any half-open connection, and so would excuse violations in campaigns, which never generate twins.
var sharedIdentity = suspect{id: 24, title: "two routers with one identity delete each other's terminators"}

// isDueToTwins reports whether a scenario has two routers with one identity, and their fix removes the violation.
func (e *experiment) isDueToTwins(property string) bool {
	key := trialKey{fixes: model.SwitchesOf(sharedIdentity.id)}
	return len(e.failed.Plan.Twins) > 0 && Covers(e.failed.Algorithm) &&
		e.actsAndHolds(property, key, sharedIdentity.id) && e.holdsForAllSeeds(property, key)
}
