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
