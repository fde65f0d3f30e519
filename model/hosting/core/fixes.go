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
// been answered. OpenZiti forgets the slot, which stays taken until it times out (S27). The optional fix frees it.
func FreeEarlierSlot(env Env, earlier Slot) {
	if earlier != 0 && Applies(env, fixFreeEarlierSlot) {
		env.Limiter().Failed(earlier)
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

// TermsOf returns the ids in a remove request or in its reply.
func TermsOf(m *model.Msg) []model.TermID {
	if list, ok := m.Body.(*model.TermList); ok {
		return list.Terms
	}
	return []model.TermID{m.Term}
}

const (
	fixFreeEarlierSlot      model.Suspect = 27
	fixWakeRemovesOnConnect model.Suspect = 30
)
