// Package traits says what an algorithm of the model does by design, as far as the limits of drills depend on it.
package traits

import "gyre/model"

// PausesAfterRefusedRemove reports whether a router waits before it repeats a remove that a controller has refused.
func PausesAfterRefusedRemove(a model.Algorithm) bool { return hasFix(a, 11) }

// OffersOfflineRouters reports whether a controller offers a program the routers that are not connected to it.
func OffersOfflineRouters(a model.Algorithm) bool { return hasFix(a, 40) }

func hasFix(a model.Algorithm, s model.Suspect) bool {
	return a.Switches().Union(a.Fixes()).Has(s)
}
