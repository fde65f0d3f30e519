package simtest_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

type ticket struct{ id, version int64 }

// Canon panics on the zero message, which no host sends.
func (t *ticket) Canon(c *sim.Canon) { c.Int("id", t.id); c.Int("version", t.version) }

// A registrar replaces its ticket if a mirror has another one. Unless it is fixed, it spins while the mirror lags.
type registrar struct {
	period, editEvery  sim.Duration
	ticks              int // for each round of the loop; 0 is 1
	isFixed, isEndless bool
}

func (r registrar) build(b *simtest.Bed[*ticket]) {
	own, edits := &ticket{}, 0
	b.AddProcess("agent", func(p *simtest.Process[*ticket]) {
		p.Every(sim.Second, func() { p.Datagram(2, own) })
		seen, ticks := &ticket{}, 0
		p.Receive = func(_ sim.NodeID, m *ticket) { seen = m }
		p.Every(r.period, func() {
			ticks++
			switch {
			case ticks%cmp.Or(r.ticks, 1) != 0:
			case own.id == 0:
				own = &ticket{own.version + 1, own.version + 1}
			case r.isFixed && seen.version < own.version:
			case r.isEndless, seen.id != own.id:
				own = &ticket{0, own.version + 1}
			}
		})
	})
	b.AddProcess("mirror", func(p *simtest.Process[*ticket]) {
		p.Receive = p.Datagram
		if r.editEvery > 0 {
			p.Every(r.editEvery, func() { edits++ })
		}
	})
	b.Stable("the ticket", func() (value, wanted any) { return own.id, edits })
}

func (r registrar) test(t *testing.T, dir string, flags ...string) *testRun {
	t.Helper()
	return goTest(t, func(tb testing.TB) { simtest.Test(tb, simtest.Config{Dir: dir, Seeds: 20}, r.build) }, flags...)
}

func TestSlowSpinIsFoundWithTheDefaults(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	for _, r := range []registrar{
		{period: 10 * sim.Second},
		{period: 10 * sim.Minute},
		{period: sim.Second, ticks: 30},
		{period: 10 * sim.Second, editEvery: sim.Minute},
		{period: 30 * sim.Minute, isEndless: true},
		{period: 10 * sim.Second, editEvery: sim.Minute, isEndless: true},
	} {
		c := simtest.Config{Budget: 1}
		if r.isEndless {
			c.Faults = []string{}
		}
		expectFinding(t, fmt.Sprint(r), fmt.Sprint(simtest.Run(c, r.build).Finding), "keeps changing")
		r.isFixed, r.isEndless, c.Seeds = true, false, longtest.OrAtNight(10, 100)
		if f := simtest.Run(c, r.build).Finding; f != nil {
			t.Error(r, f)
		}
	}
}

func TestSlowerLoopDoesNotFixASpin(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	dir := t.TempDir()
	registrar{period: 2 * sim.Second}.test(t, dir).expect(t, true, "1 new")
	pretendEdit(t, dir)
	file := savedFiles(t, dir)[0]
	registrar{period: sim.Minute, isFixed: true}.test(t, dir, "gyre.replay", file).expect(t, false, "1 fixed")
	registrar{period: sim.Minute}.test(t, dir, "gyre.replay", file).expect(t, true, "1 still failing")
}

func TestOneSpinIsOneShortFindingInEveryRun(t *testing.T) {
	dir, buggy := t.TempDir(), registrar{period: 2 * sim.Second}
	for _, state := range []string{"new", "still failing"} {
		r := buggy.test(t, dir)
		r.expect(t, true, "Findings: 1 "+state+" "+state)
		check.Equal(t, "saved files", len(savedFiles(t, dir)), 1)
		if strings.Count(r.output, "\n") > 45 {
			t.Error("the output is too long:\n", r.output)
		}
	}
	file := savedFiles(t, dir)[0]
	expectFinding(t, "the file", read(t, "", file), "\nrules 5\n")
	buggy.test(t, dir, "gyre.replay", file).expect(t, true, "Where it began")
}

func TestSpinIsNoTimingAssumption(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 10, Faults: []string{"slow"}}
	goTest(t, func(tb testing.TB) { simtest.Test(tb, c, registrar{period: 2 * sim.Second}.build) }, "gyre.timing", "off").
		expect(t, true, "(needs: delay)")
}

// A restless node causes every input and effect that has no message.
type restless struct{ peer sim.NodeID }

func (restless) Canon(*sim.Canon) {}

func (n restless) Step(_ sim.Time, in *sim.Input[*ticket], out *sim.Outbox[*ticket]) {
	switch {
	case in.Kind == sim.Boot:
		out.Dial(n.peer, &ticket{})
		out.Arm(1, 3*sim.Second)
	case in.Kind == sim.Up && !in.Accepted:
		out.Close(in.Conn)
	case in.Kind == sim.Expire:
		out.Erase(0, 0)
		out.Exit(sim.Second)
	}
}

func TestCanonSeesOnlyMessagesThatWereSent(t *testing.T) {
	r := simtest.Run(simtest.Config{Seeds: 5}, func(b *simtest.Bed[*ticket]) {
		b.AddHost("a", nil, func(uint32) sim.Node[*ticket] { return restless{2} })
		b.AddHost("b", nil, func(uint32) sim.Node[*ticket] { return restless{1} })
		b.Eventually("nothing", func() error { return nil })
	})
	if r.Finding != nil {
		t.Error(r.Finding)
	}
}
