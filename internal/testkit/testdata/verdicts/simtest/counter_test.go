package counter

import (
	"errors"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

type tick struct{}

func (tick) Canon(*sim.Canon) {}

// A counter counts the ticks that it gets, and forgets them in a crash.
type counter struct{ n *int64 }

func (c counter) Step(_ sim.Time, in *sim.Input[tick], _ *sim.Outbox[tick]) {
	switch in.Kind {
	case sim.Boot:
		*c.n = 0
	case sim.Command:
		*c.n++
	}
}

func (c counter) Canon(canon *sim.Canon) { canon.Int("n", *c.n) }

// test sends ticks to a counter, and adds the check that register names.
func test(t *testing.T, register func(b *simtest.Bed[tick], counted, sent *int64)) {
	simtest.Test(t, simtest.Config{Seeds: 50}, func(b *simtest.Bed[tick]) {
		var counted, sent int64
		id := b.AddHost("counter", nil, func(uint32) sim.Node[tick] { return counter{&counted} })
		b.Op("tick", 1, func(int) {
			sent++
			b.Command(id, tick{})
		})
		register(b, &counted, &sent)
	})
}

func require(holds func() bool) func() error {
	return func() error {
		if !holds() {
			return errors.New("the count is wrong")
		}
		return nil
	}
}

func TestCorrect(t *testing.T) {
	test(t, func(b *simtest.Bed[tick], counted, sent *int64) {
		b.Always("invents no tick", require(func() bool { return *counted <= *sent }))
	})
}

func TestInvariant(t *testing.T) {
	test(t, func(b *simtest.Bed[tick], counted, _ *int64) {
		var most int64
		b.Always("never goes back", require(func() bool {
			most = max(most, *counted)
			return *counted == most
		}))
	})
}

func TestLiveness(t *testing.T) {
	test(t, func(b *simtest.Bed[tick], counted, sent *int64) {
		b.Eventually("has every tick", require(func() bool { return *counted == *sent }))
	})
}

// A sender counts up to a limit, ten times a second, and sends the first host a tick each time.
type sender struct {
	counter
	limit int64
}

func (s sender) Step(_ sim.Time, in *sim.Input[tick], out *sim.Outbox[tick]) {
	if in.Kind != sim.Deliver && *s.n < s.limit {
		*s.n++
		out.Datagram(1, tick{})
		out.Arm(1, 100*sim.Millisecond)
	}
}

type receiver struct{ counter }

func (r receiver) Step(_ sim.Time, in *sim.Input[tick], _ *sim.Outbox[tick]) {
	if in.Kind == sim.Deliver {
		*r.n++
	}
}

// workload tests a correct system, whose check fails for a moment after each tick.
func workload(t *testing.T, ticks int64) {
	simtest.Test(t, simtest.Config{Seeds: 10, Faults: []string{"pause", "slow"}}, func(b *simtest.Bed[tick]) {
		var counted, sent int64
		b.AddHost("receiver", nil, func(uint32) sim.Node[tick] { return receiver{counter{&counted}} })
		b.AddHost("sender", nil, func(uint32) sim.Node[tick] { return sender{counter{&sent}, ticks} })
		b.Eventually("has every tick", require(func() bool { return counted == sent }))
	})
}

func TestWorkload(t *testing.T) { workload(t, 10) }
func TestTenfold(t *testing.T)  { workload(t, 100) }

// After a restart, the check flaps for twenty seconds.
func TestOscillation(t *testing.T) {
	simtest.Test(t, simtest.Config{Seeds: 10, Faults: []string{"crash"}}, func(b *simtest.Bed[tick]) {
		var n int64
		b.AddHost("sender", nil, func(life uint32) sim.Node[tick] { return sender{counter{&n}, 200 * int64(min(life-1, 1))} })
		b.Eventually("is even", require(func() bool { return n%2 == 0 }))
	})
}
