package core

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// SendPoll is how often a blocked send looks for room. OpenZiti's waiting sends block until the channel's queue
// has room or their time is up; a step cannot block, so it looks again.
const SendPoll = 10 * sim.Millisecond

// NextTick returns when a ticker that was started at boot ticks next.
func NextTick(boot, now sim.Time, period sim.Duration) sim.Time {
	return boot.Add(period * (now.Sub(boot)/period + 1))
}

// Capped fits a count into a message.
func Capped(n int) uint16 { return uint16(min(n, 1<<16-1)) }

// Unsettled reports whether a terminator in this state still waits for a controller's answer.
func Unsettled(state model.State) bool { return state == model.Establishing || state == model.Deleting }

// Timers lends timer numbers to owners that need a timer for a while. It reuses the numbers that were given back, so
// that the kernel's table stays small. Numbers below Base are the registry's own.
type Timers[T any] struct {
	Base   uint32
	owners []*T
	free   []uint32
}

// Of returns the timer number of owner. If current is not 0, the owner already holds that number and keeps it.
// Otherwise Of allocates a number, reusing a freed one if possible.
func (t *Timers[T]) Of(owner *T, current uint32) uint32 {
	if current != 0 {
		return current
	}
	if n := len(t.free); n > 0 {
		timer := t.free[n-1]
		t.free = t.free[:n-1]
		t.owners[timer-t.Base] = owner
		return timer
	}
	t.owners = append(t.owners, owner)
	return t.Base + uint32(len(t.owners)) - 1
}

// Owner returns who has a timer.
func (t *Timers[T]) Owner(timer uint32) *T {
	i := int(timer) - int(t.Base)
	sim.Assert(i >= 0 && i < len(t.owners) && t.owners[i] != nil, "timer %d has no owner", timer)
	return t.owners[i]
}

// Give takes a timer back; 0 is none.
func (t *Timers[T]) Give(timer uint32) {
	if timer != 0 {
		t.owners[timer-t.Base] = nil
		t.free = append(t.free, timer)
	}
}

// eventIntake is the batching policy of a run loop: how many events it takes before it evaluates its sets.
//
// OpenZiti's event channel is unbuffered, so a goroutine that posts many events waits for the loop to take each.
// The loop therefore sees one or two at a time and evaluates its sets in between. Recordings show it: 120 closes
// in a row make about 60 delete requests, not 3. Two at a time is most frequent, and is the zero value.
//
// If several goroutines post at the same instant, the loop takes anything from one event to all of them, depending
// on the interleaving.
type eventIntake struct {
	rng *sim.Stream
	// tenths is a probability in tenths: that the loop finds yet another event or, with singleSender, that it deviates
	// from taking two.
	tenths       uint64
	singleSender bool // one goroutine posts all events
}

// rowIntake returns the intake for events that one goroutine posts in a row, as it was recorded.
func rowIntake(draw *sim.Stream) eventIntake { return eventIntake{draw, draw.Below(5), true} }

// crowdIntake returns the intake for events that so many goroutines post at the same instant.
func crowdIntake(draw *sim.Stream, goroutines int) eventIntake {
	if goroutines < 2 {
		return eventIntake{}
	}
	return eventIntake{draw, draw.Below(11), false}
}

// Enough reports whether a registry's run loop, having received this many events, stops receiving and processes them.
// It thereby decides the size of a batch, which in OpenZiti depends on how goroutines are scheduled.
func (in eventIntake) Enough(events int) bool {
	switch {
	case in.rng == nil: // The zero value always takes two events.
		return events == 2
	case !in.singleSender: // With several senders, a batch can have any size.
		findsAnother := in.rng.Chance(in.tenths, 10) // a probability of in.tenths/10
		return !findsAnother
	}

	// A single sender's batch usually has two events, and sometimes one or three.
	switch events {
	case 3:
		return true
	case 2:
		takesThird := in.rng.Chance(in.tenths, 10)
		return !takesThird
	default:
		stopsAfterFirst := in.rng.Chance(in.tenths, 10)
		return stopsAfterFirst
	}
}

// SortedKeys returns the keys of an id cache by service and index.
func SortedKeys(cache map[Key]model.TermID) []Key {
	keys := make([]Key, 0, len(cache))
	for key := range cache { //tidy:ok sorted below
		keys = append(keys, key)
	}
	slices.SortFunc(keys, func(a, b Key) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Index, b.Index))
	})
	return keys
}

// CanonTime visits a time that may be Never.
func CanonTime(c *sim.Canon, label string, t sim.Time) {
	c.Flag(label, t != sim.Never)
	if t != sim.Never {
		c.When(label, t)
	}
}
