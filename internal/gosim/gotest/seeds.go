package gotest

import (
	"context"
	"fmt"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// plain is the order in which a goroutine runs until it blocks, and then the one that has waited longest.
func (t Test) plain() overlay.Order {
	return overlay.Order{Given: true, Modes: (overlay.Finely | t.leaks()).On(today())}
}

// leaks returns the mode in which a goroutine that stays behind is a failure, if it is one for this test.
func (t Test) leaks() overlay.Modes {
	switch {
	case !t.Whole || strings.Contains(t.Left, "the lock"): // its workers wait for each other's locks
		return 0
	case t.Leaves:
		return overlay.Leaks | overlay.Workers
	case t.strict:
		return overlay.Leaks | overlay.Active
	}
	return overlay.Leaks
}

// seeded returns the order that a seed gives. Some mistakes need a busy machine, others one on which nothing is late,
// so seeds differ in that, too. The time in a bubble stays exact: tests rely on it.
func (t Test) seeded(seed uint64) overlay.Order {
	o := overlay.Seeded(seed)
	if seed%4 == 3 {
		o.Modes = overlay.Plainly
	}
	o.Modes = o.Modes.On(today())
	if !t.Whole {
		o.Modes |= [...]overlay.Modes{0, overlay.Finely}[seed/3%2]
		return o
	}
	busy := [...]overlay.Modes{0, overlay.Held, 0, overlay.Slow, overlay.Held | overlay.Slow}
	o.Modes |= overlay.Finely | t.leaks() | busy[seed/3%5]
	return o
}

// A round is what came of some runs of a test.
type round struct {
	state *state
	seeds uint64 // that were played
	took  time.Duration
	aside *Aside // the test says nothing about schedules
	first *run   // that failed
	test  Test   // with what was found out about it
	apart bool   // each seed needs a process of its own
	vary  bool   // a seed did not give the same run again
	quick bool   // a run takes little time
	over  bool   // there was no time to play it
}

// run is one run of a test.
type run struct {
	order   overlay.Order
	kept    string // the file that its order is from
	outcome Outcome
}

// seeds plays a test with some seeds, until it fails. If the test allows it, one process plays many of them. What fails
// there is played again in a process of its own, and so is the last seed: if that run differs, the test depends on what
// ran before it.
func (p *player) seeds(ctx context.Context, t *state, from, n uint64) *round {
	test := t.current()
	r := &round{test: test}
	if n >= batchMin && t.together() && p.repeat == 1 {
		played, how := p.together(test, from, n)
		r.seeds = played
		if how == alike || how == begun && !t.begins.CompareAndSwap(false, true) {
			return r
		}
		if played < n {
			r.first = p.fails(test, from+played)
			if r.first != nil || p.late() {
				return r
			}
		}
		r.seeds = 0
		if how == begun {
			t.fresh.Store(freshSeeds)
		} else {
			r.apart = true
		}
	}
	hash := uint64(0)
	for i := uint64(0); i < n*uint64(p.repeat) && ctx.Err() == nil; i++ {
		order := t.seeded(from + i/uint64(p.repeat))
		o := p.again(test, order, p.play(test, order))
		if o.cut {
			break
		}
		r.seeds = i/uint64(p.repeat) + 1
		t.fresh.Add(-1)
		if o.Failed {
			r.first = &run{order, "", o}
			break
		}
		r.vary = r.vary || i%uint64(p.repeat) > 0 && o.Hash != hash
		hash = o.Hash
	}
	return r
}

// fails plays a test with a seed, and returns the run if it fails.
func (p *player) fails(t Test, seed uint64) *run {
	order := t.seeded(seed)
	if o := p.again(t, order, p.play(t, order)); o.Failed {
		return &run{order, "", o}
	}
	return nil
}

// batchMin is the least number of seeds for which one process saves time: up to three more runs check it.
const batchMin = 4

// freshSeeds are played in processes of their own if the first run of a test in a process goes another way than the
// others: it may be the only one that prepares something. After that, most runs are none of the first.
const freshSeeds = 100

// likeness says how runs in one process go.
type likeness int

const (
	unlike likeness = iota // one failed, or what ran before it matters
	alike                  // as each does in a process of its own
	begun                  // as in any process in which the test has run once
)

// together plays a test with some seeds in as few processes as it can, and returns how many passed: all, unless they
// are unlike or the time is over.
func (p *player) together(t Test, from, n uint64) (played uint64, how likeness) {
	for played < n {
		runs := p.batch(t, from+played, n-played)
		for _, r := range runs {
			if r.Failed {
				return played, unlike
			}
			played++
		}
		switch {
		case p.late():
			return played, alike
		case played < n && uint64(len(runs)) < overlay.RunsMax: // the process ended in the next one
			return played, unlike
		case played == n:
			return played, p.compare(t, from+n-1, runs[len(runs)-1].Hash)
		}
	}
	return played, alike
}

// compare plays a seed again that was the last one in a process.
func (p *player) compare(t Test, seed, hash uint64) likeness {
	if o := p.play(t, t.seeded(seed)); o.cut || !o.Failed && o.Hash == hash {
		return alike
	}
	if r := p.batch(t, seed-1, 2); p.late() || len(r) == 2 && !r[1].Failed && r[1].Hash == hash {
		return begun
	}
	return unlike
}

// batch plays a test with some seeds in one process, which ends when one of them fails.
func (p *player) batch(t Test, from, n uint64) []overlay.Run {
	var orders []overlay.Order
	for seed := from; seed < from+min(n, overlay.RunsMax); seed++ {
		o := t.seeded(seed)
		if t.Whole {
			o.Alone = date(o)
		}
		orders = append(orders, o)
	}
	c, _ := p.command(t, "-test.failfast", "-test.count", fmt.Sprint(len(orders)))
	p.board.GiveRuns(c, orders)
	_, leave := t.Package.enter(false)
	defer leave()
	_ = p.wait(c) // a failure is played again
	runs := p.board.Runs()
	p.runs.Add(uint64(len(runs)))
	return runs
}

// together reports whether one process may play the test with many seeds.
func (t *state) together() bool {
	return strings.HasPrefix(t.Name, "Test") && t.quick && !t.apart.Load() && t.fresh.Load() <= 0 && !t.Package.ginkgo &&
		t.After == "" && t.current().Real == ""
}

// often plays a test that fails with some orders to see how often it does. Each has a process of its own, and so does
// not depend on what ran before.
func (p *player) often(ctx context.Context, t Test, end time.Time) (orders, failing uint64) {
	const most, least = 50, 2 * time.Second
	if soon := time.Now().Add(least); end.Before(soon) {
		end = soon
	}
	for orders < most && ctx.Err() == nil && time.Now().Before(end) {
		orders++
		if p.fails(t, orders) != nil {
			failing++
		}
	}
	return orders, failing
}
