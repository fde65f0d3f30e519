package simtest_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

// backup builds a correct system: a writer writes one version a second, and a backup must stay within some of them.
func backup(writes, slack int) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		written, copied := 0, 0
		store := host(b, "backup", node{
			step: func(_ sim.Time, in *sim.Input[word], _ *sim.Outbox[word]) {
				version, _ := strconv.Atoi(string(in.Msg))
				copied = max(copied, version)
			},
			state: func(c *sim.Canon) { c.Count("copied", uint64(copied), uint64(written)) },
		})
		host(b, "writer", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) {
			written = min(written+1, writes)
			out.Datagram(store, word(strconv.Itoa(written)))
		}))
		b.Eventually("copied", func() error { return when(new(written-copied > slack))() })
		b.Stable("the copy", func() (value, wanted any) { return copied, written })
	}
}

func TestWorkloadIsNoOscillation(t *testing.T) {
	c := simtest.Config{Seeds: 4, Settle: 6 * sim.Minute}
	for _, writes := range []int{30, 300} {
		r := simtest.Run(c, backup(writes, 0))
		if r.Finding != nil || !strings.Contains(r.String(), `note: "copied" passed and failed again`) {
			t.Errorf("%d writes: %s\n%v", writes, r, r.Finding)
		}
	}
	expectFinding(t, "only a slow link shows it", replay(t, c, "1s slow writer->backup by=1500ms for=3m", backup(300, 1)), "")
	c.Relapses = 10
	expectFinding(t, "with a stated count", replay(t, c, "", backup(30, 0)), "Config.Relapses allows 10 more")
}

// flapper builds an agent that deletes or creates its row so many times after each restart.
func flapper(changes int) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		left, missing := 0, false
		b.AddProcess("agent", func(p *simtest.Process[word]) {
			if b.Now() > 0 {
				left = changes
			}
			p.Every(50*sim.Millisecond, func() { left = max(left-1, 0); missing = left%2 == 1 })
		})
		b.Eventually("registered", when(&missing))
	}
}

func TestAcceptedOscillationDoesNotExcuseAnEndlessOne(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 2, Faults: []string{"crash"}, Span: 4 * sim.Second, Settle: 6 * sim.Second, Budget: 5}
	test := func(changes int) func(testing.TB) {
		return func(tb testing.TB) { simtest.Test(tb, c, flapper(changes)) }
	}
	goTest(t, test(100)).expect(t, true, "the same run without faults has 0")
	goTest(t, test(100), "gyre.accept", "it ends").expect(t, false, "1 known")
	goTest(t, test(1e9)).expect(t, true, "1 new", "(after it had held)")
}

func TestOscillationThatAnEarlierReleaseHasSavedKeepsItsCount(t *testing.T) {
	const record = "cause: copied: wrong (after it had held) (needs: no fault)\n" +
		`identity: {"notation":"simtest","kind":"copied","message":"wrong","class":"after it had held"}` + "\n"
	c := simtest.Config{Dir: t.TempDir(), Seeds: 1}
	expectFinding(t, "an old file", replay(t, c, record+"\nseed 1\n", backup(30, 0)), "oscillation")
	expectFinding(t, "a new file", replay(t, c, record+"\nrules 2\nseed 1\n", backup(30, 0)), "")
	test := func(tb testing.TB) { simtest.Test(tb, c, backup(30, 0)) }
	check.Must(t, os.Mkdir(c.Dir+"/TestVolumes", 0o777))
	write(t, c.Dir, "TestVolumes/old.txt", record+"\nseed 1\n")
	goTest(t, test).expect(t, true, "Findings: 1 still failing")
	goTest(t, test, "gyre.accept", "later").expect(t, false, "Findings: 1 known")
	goTest(t, test).expect(t, false, "Findings: 1 known")
}

func TestRecurringStateProvesAnOscillationWithoutAFault(t *testing.T) {
	got := replay(t, catalogConfig, everyTenth("poke 0"), func(b *simtest.Bed[word]) {
		missing := false
		n := every(100*sim.Millisecond, func(now sim.Time, _ *sim.Outbox[word]) {
			missing = !missing && now < sim.Time(10*sim.Second)
		})
		n.state = func(c *sim.Canon) { c.Flag("missing", missing) }
		host(b, "agent", n)
		b.AddProcess("bystander", func(*simtest.Process[word]) {})
		b.Op("poke", 1, func(int) {})
		b.Eventually("registered", when(&missing))
	})
	expectFinding(t, "beside noise", got, "the hosts keep returning to the same state")
}

func TestSpinIsFoundWhileAFaultLasts(t *testing.T) {
	for name, unrelated := range unrelatedEvents {
		got := replay(t, catalogConfig, "0s crash replica for=10s\n"+unrelated.plan, func(b *simtest.Bed[word]) {
			c := newCatalog(b, reconciler(true))
			replica := b.AddProcess("replica", func(*simtest.Process[word]) {})
			host(b, "monitor", every(200*sim.Millisecond, func(sim.Time, *sim.Outbox[word]) {
				if !b.Up(replica) {
					c.backlog++
				}
			}))
			unrelated.add(c)
		})
		for _, want := range []string{"without faults has 0", "agent > catalog  delete  now fails", "create  now holds"} {
			expectFinding(t, "beside "+name, got, want)
		}
	}
}

func TestStable(t *testing.T) {
	for name, c := range map[string]struct {
		read reader
		want string
	}{
		"flaps during a fault":      {func(_, down int) (any, any) { return down % 2, nil }, "returning to earlier values"},
		"flaps for a while":         {func(s, _ int) (any, any) { return []int{min(s, 90) % 3}, nil }, "returning to earlier values"},
		"is replaced in a fault":    {func(_, down int) (any, any) { return down, nil }, "without faults has 0"},
		"is replaced now and then":  {func(s, _ int) (any, any) { return s / 100, nil }, "after the last fault"},
		"flaps beside edits":        {func(s, down int) (any, any) { return down % 2, s / 50 }, "oscillation"},
		"changes with a fault":      {func(_, down int) (any, any) { return min(down, 8) % 2, nil }, ""},
		"follows what is wanted":    {func(s, _ int) (any, any) { return s / 3 % 2, s / 3 }, ""},
		"may follow what is wanted": {func(s, _ int) (any, any) { return s % 2, s / 3 }, "not checked"},
		"works off a backlog":       {func(s, _ int) (any, any) { return min(max(s, 100), 200) % 2, min(s, 100) }, ""},
		"approaches its goal":       {func(s, _ int) (any, any) { return min(s, 200), 200 }, ""},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, outage, c.read.build), c.want)
	}
}

func TestFailureOfLivenessShowsWhereItBegan(t *testing.T) {
	got := replay(t, simtest.Config{}, "0s cut agent->catalog for=1m\n20s erase 0", func(b *simtest.Bed[word]) {
		newCatalog(b, reconciler(true))
		b.Op("erase", 1, func(int) { b.Command(catalogHost, "delete") })
	})
	expectFinding(t, "the time", got, "The check has failed since 20s")
	_, beginning, _ := strings.Cut(got, "Where it began")
	expectFinding(t, "the trace", beginning, "deleted")
}

func TestOnlyARunawayLoopTakesInvariantsToTheLimitOfEvents(t *testing.T) {
	for period, want := range map[sim.Duration]string{10 * sim.Millisecond: "<nil> 1 seed", 0: "runaway loop"} {
		r := simtest.Run(simtest.Config{Seeds: 1, Faults: []string{}, Events: 1000}, func(b *simtest.Bed[word]) {
			host(b, "a", node{step: func(now sim.Time, _ *sim.Input[word], out *sim.Outbox[word]) {
				out.Arm(1, max(period, sim.Second-now.Sub(0)))
			}})
			b.Always("ok", func() error { return nil })
		})
		expectFinding(t, period.String(), fmt.Sprint(r.Finding, r), want)
		check.Equal(t, "has a note", strings.Contains(r.String(), "used up Config.Events"), period > 0)
	}
}
