package property

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/sim"
)

// This file reads the clock for the properties that judge single events, such as a delete or a request.

// Calm returns the time since the last outside event that has reached any terminator.
func (r *Run) Calm() sim.Duration { return r.Now().Sub(r.Clock.Latest()) }

// ScopeOf returns the narrowest scope that has a place.
func (r *Run) ScopeOf(place int32) scope.Scope {
	return scope.OfPlace(r.View.PlaceAt(place).Place, &r.View.of.SDKs)
}

// PhaseOf returns the current quiet phase of a place.
func (r *Run) PhaseOf(place int32) clock.Phase { return r.Clock.Phase(r.ScopeOf(place)) }

// ReactionsOver reports whether the last outside event that reached a place is so long ago that nothing can be a
// reaction to it any more.
func (r *Run) ReactionsOver(place int32) bool { return r.placePast(place, 0) }

// PastDeadline reports whether the time for converging has passed, too.
func (r *Run) PastDeadline(place int32) bool {
	return r.placePast(place, bound.OneByOne(&r.Config.Params, r.View.NumPlaces()))
}

func (r *Run) placePast(place int32, extra sim.Duration) bool {
	return r.Now() > sim.Time(r.shortestReaction) && r.owesRest(r.ScopeOf(place), extra) && r.View.Healthy(place) &&
		!r.View.HasMixedVersions()
}

// owesRest reports whether the terminators in s have been left alone for longer than reactions take, and some extra
// time. An obstacle can have new effects at any time.
func (r *Run) owesRest(s scope.Scope, extra sim.Duration) bool {
	since := r.Clock.UndisturbedSince(s)
	return r.PastReaction(since, extra) && r.PastReaction(since, extra+r.View.SlackSince(s, since))
}

// HasTakenTooLong reports whether work that began at a time has taken longer than converging does without faults.
// Unlike PastDeadline, no fault that is in force postpones that.
func (r *Run) HasTakenTooLong(began sim.Time) bool {
	return r.PastReaction(began, bound.OneByOne(&r.Config.Params, r.View.NumPlaces()))
}

// GetsNoAnswer reports whether the scenario lets no answer reach the host of a place.
func (r *Run) GetsNoAnswer(place int32) bool {
	s := r.ScopeOf(place)
	return r.View.BlocksAnswers(s.Router, s.Program)
}

// RouterPastDeadline is like PastDeadline, for what a router does about no particular terminator. An event that has
// reached any of its terminators can explain that.
func (r *Run) RouterPastDeadline(router sim.NodeID) bool {
	whole, extra := scope.Scope{Router: router}, bound.OneByOne(&r.Config.Params, r.View.NumPlaces())
	isPast := func(event sim.Time) bool { return r.PastReaction(event, extra+r.View.SlackSince(whole, event)) }
	if !r.owesRest(whole, extra) || !isPast(r.lastReached[router]) {
		return false
	}
	for i := range r.View.of.Places {
		if r.View.of.Places[i].Router == router {
			r.lastReached[router] = max(r.lastReached[router], r.Clock.of.LastRestart(r.ScopeOf(int32(i))))
		}
	}
	return isPast(r.lastReached[router]) && !r.View.HasMixedVersions()
}

// PastReaction reports whether the time that Reaction allows after an outside event, and some extra time, has passed.
func (r *Run) PastReaction(event sim.Time, extra sim.Duration) bool {
	elapsed := r.Now().Sub(event) - extra
	return event != sim.Never && elapsed > r.shortestReaction && elapsed > r.Deadlines.ReactionAfter(event)
}

// WasRight reports whether all terminators have been right at some time since the scenario's last step. If not, the
// run has ended with work open.
func (r *Run) WasRight() bool { return r.History.RightAfterStep != sim.Never }
