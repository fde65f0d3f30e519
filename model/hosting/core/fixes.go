package core

import (
	"gyre/model"
	"gyre/sim"
)

// On is model.Config.On for a registry, which sees its router's configuration only through env.
func On(env Env, s model.Switch) bool {
	switch s := s.(type) {
	case model.Bug:
		return env.Bug(s)
	case model.Suspect:
		return env.Cured(s)
	case model.Cure:
		return env.Without().Has(s)
	}
	return false
}

// FixRecorder is an Env that records which fixes have acted. See model.Config.Applies.
type FixRecorder interface {
	Applies(s model.Suspect) bool
}

// Applies is like On, but also records that the fix has acted, if env keeps such a record.
func Applies(env Env, s model.Suspect) bool {
	if recorder, ok := env.(FixRecorder); ok {
		return recorder.Applies(s)
	}
	return env.Cured(s)
}

// FreeEarlierSlot is called when a create is repeated, with the limiter's slot of the earlier attempt, or 0 if that has
// been answered. ziti-2.1.0 forgets the slot, which stays taken until it times out (S27). The fix frees it as a sign of
// congestion (replaceRateLimitCallback in fabric.go of both registries, d89523927).
func FreeEarlierSlot(env Env, earlier Slot) {
	if earlier != 0 && Applies(env, fixSignalCongestion) {
		env.Limiter().Backoff(earlier)
	}
}

// FreeCreateSlot frees the slot of a create that was sent at the given time, and has succeeded. With the fix for S27, a
// slow success is a sign of congestion (resolveRateLimitCallback in fabric.go of both registries, d89523927).
func FreeCreateSlot(env Env, slot Slot, sentAt sim.Time) {
	if slot != 0 && env.Now().Sub(sentAt) >= env.Params().OperationGuard && Applies(env, fixSignalCongestion) {
		env.Limiter().Backoff(slot)
	} else {
		env.Limiter().Success(slot)
	}
}

// Recreator is a registry that can be told that an operator has deleted one of its terminators. Controllers do that
// only with the fix for S03.
type Recreator interface {
	Recreate(id model.TermID)
}

// CreateTimeout is how long a router waits for the answer to a create, with the fix for S34.
const CreateTimeout = 15 * sim.Second

// RemoveDelay belongs to the fix for S34. It returns how long a remove has to wait for a create that was repeated at
// the given time. The remove may go to another controller and arrive first, and the create would then restore the row.
func (l *RunLoop[T]) RemoveDelay(repeatedAt sim.Time) sim.Duration {
	return repeatedAt.Add(l.env.Params().RequestTimeout).Sub(l.env.Now())
}

// RemoveWaitLeft belongs to the fix for S34. A remove waits for the answer to a request that was sent at the given
// time, and that answer may never come. It returns how soon the run loop has to wake to end the wait, or 0 without the
// fix.
func (l *RunLoop[T]) RemoveWaitLeft(sentAt sim.Time) sim.Duration {
	if !Applies(l.env, fixCreateTimesOut) {
		return 0
	}
	return sentAt.Add(l.env.Params().OperationGuard + sim.Millisecond).Sub(l.env.Now())
}

// TermsOf returns the ids in a remove request or in its reply.
func TermsOf(m *model.Msg) []model.TermID {
	if list, ok := m.Body.(*model.TermList); ok {
		return list.Terms
	}
	return []model.TermID{m.Term}
}

const (
	fixSignalCongestion     model.Suspect = 27
	fixWakeRemovesOnConnect model.Suspect = 30
	fixCreateTimesOut       model.Suspect = 34
)
