package simtest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// slowReader is like reader, but its clock ticks once a minute.
func slowReader(value func(minute int) any) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		minute := 0
		b.AddProcess("clock", func(p *process) { p.Every(sim.Minute, func() { minute++ }) })
		b.Stable("the value", func() (any, any) { return value(minute), nil })
	}
}

func TestWaitJudgesWhatStillChanges(t *testing.T) {
	for name, c := range map[string]struct {
		value func(minute int) any
		want  string
	}{
		"one late change":          {func(m int) any { return m > 20*60 }, ""},
		"a slow ramp":              {func(m int) any { return min(m, 12*60) / 30 }, ""},
		"a batch of days":          {func(m int) any { return interval(0, min(m/60, 72)) }, ""},
		"is replaced every 5h":     {func(m int) any { return m / 300 }, "keeps changing"},
		"flaps for hours":          {func(m int) any { return min(m, 300) / 10 % 2 }, "has returned to an earlier value"},
		"leaks":                    {func(m int) any { return make([]bool, m/600) }, "keeps growing"},
		"leaks, and drops the old": {func(m int) any { return interval(max(0, m/60-3), m/60) }, "keeps changing"},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, "", slowReader(c.value)), c.want)
	}
}

func TestRareStepOfALargeValueIsRead(t *testing.T) {
	longtest.BeforeMerge(t, "it waits for a day")
	expectFinding(t, "the same row", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		rows := mapOf(200, func(i int) (int, bool) { return i, true })
		b.AddProcess("loop", func(p *process) {
			p.Every(sim.Second, func() {})
			p.Every(sim.Hour, func() {
				delete(rows, 7)
				p.After(sim.Millisecond, func() { rows[7] = true })
			})
		})
		b.Stable("the rows", func() (value, wanted any) { return rows, nil })
	}), "now [7] removed")
}

func TestSizeOfAValueHidesNoSpin(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	for _, keys := range []int{10, 40, 1000} {
		l := loop{Behaviour: blinks, Period: sim.Second / 10, Look: sim.Second / 10, Boot: 20 * sim.Minute, Keys: keys}
		got := fmt.Sprint(simtest.Run(noFaults, l.build).Finding)
		expectFinding(t, fmt.Sprint(keys), got, "now [0] removed")
		expectFinding(t, fmt.Sprint(keys), got, "now [0] = 0")
	}
}

func TestBatchOfALargeValueHidesNoSpinAfterIt(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	expectFinding(t, "after 400 changes", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		rows, passes := mapOf(500, func(i int) (int, int) { return i, 0 }), 0
		b.AddProcess("loop", func(p *process) {
			p.Every(sim.Second, func() {
				passes++
				rows[min(passes, 400)], rows[0] = 1, 0
				if passes%601 == 0 {
					delete(rows, 0)
				}
			})
		})
		b.Stable("the rows", func() (value, wanted any) { return rows, nil })
	}), "now [0] removed")
}

func TestInvariantsHoldWhileARunWaits(t *testing.T) {
	expectFinding(t, "a late failure", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		slowReader(func(int) any { return 1 })(b)
		b.Always("early", func() error { return when(new(b.Now() > sim.Time(sim.Hour)))() })
	}), "at 1h1m")
}

func TestFailureShowsKeyValuesHostAndFault(t *testing.T) {
	for behaviour, want := range map[behaviour][]string{
		spinsInLag: {"keeps changing at [0]", "while the fault lasts", "mirror > loop", "now [0] removed", "now [0] = ", "never heal",
			"The last fault before that: 0s cut store->mirror"},
		grows: {"keeps growing", "Some added keys", "mirror > loop", "now [5] = 0", "No fault comes before that"},
	} {
		l := loop{Behaviour: behaviour, Period: sim.Hour, Look: sim.Hour, Reads: "mirror", Keys: 2, TwoSteps: true}
		r := goTest(t, func(tb testing.TB) { simtest.Test(tb, simtest.Config{Dir: t.TempDir(), Seeds: 4}, l.build) })
		text := strings.Join(strings.Fields(r.output), " ")
		for _, part := range want {
			expectFinding(t, string(behaviour), text, part)
		}
		if strings.Count(r.output, "\n") > 45 {
			t.Error("the output is too long:\n", r.output)
		}
		t.Log(r.output)
	}
}

func TestPanicWhileAFaultLastsIsAFinding(t *testing.T) {
	l := loop{Behaviour: panicsInLag, Period: sim.Minute, Look: sim.Minute, Reads: "mirror", Keys: 1}
	dir := t.TempDir()
	for _, state := range []string{"1 new", "1 still failing"} {
		goTest(t, func(tb testing.TB) { simtest.Test(tb, simtest.Config{Dir: dir, Seeds: 10}, l.build) }).
			expect(t, true, state, "index out of range", "never heal")
	}
}

func TestHostIsRestartedAfterASlowBoot(t *testing.T) {
	l := loop{Behaviour: spinsAfterRestart, Period: sim.Minute, Look: sim.Minute, Boot: 20 * sim.Minute, Keys: 1}
	expectFinding(t, "default", fmt.Sprint(simtest.Run(simtest.Config{}, l.build).Finding), "crash loop")
	expectFinding(t, "stated", fmt.Sprint(simtest.Run(simtest.Config{Span: sim.Minute}, l.build).Finding), "<nil>")
}

func TestHotLoopEndsTheSearch(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	l := loop{Behaviour: spinsHot, Period: sim.Minute, Look: sim.Minute, Keys: 1}
	goTest(t, func(tb testing.TB) { simtest.Test(tb, simtest.Config{Dir: t.TempDir()}, l.build) }).
		expect(t, true, "keeps changing", "its first changes are shown", "the other seeds are not run")
}

func TestFastChangesFailOnlyIfTheyGoOn(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	for name, c := range map[string]struct {
		from, to sim.Duration
		want     string
	}{
		"a burst at the start": {0, 200 * sim.Second, ""},
		"a late burst":         {30 * sim.Minute, 35 * sim.Minute, ""},
		"a late spin":          {20 * sim.Minute, sim.Hour, "keeps changing"},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			version := 0
			b.AddProcess("loop", func(p *process) {
				var step func()
				step = func() {
					if version++; b.Now().Sub(0) < c.to {
						p.After(8*sim.Millisecond, step)
					}
				}
				p.After(c.from, step)
			})
			b.Stable("the version", func() (value, wanted any) { return version, nil })
		}), c.want)
	}
}

func TestGrowthBesideEditsThatCannotBeHeldIsJudgedEarly(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	l := loop{Behaviour: grows, Period: sim.Second, Look: sim.Second, Keys: 1, Editor: "pass", EditEvery: sim.Minute}
	f := simtest.Run(noFaults, l.build).Finding
	if f == nil || !strings.Contains(f.Text, "keeps growing") || f.At > sim.Time(90*sim.Minute) {
		t.Error("want growth within 90 minutes, got:", f)
	}
}

func TestGrowthIsJudgedBeforeItIsCostly(t *testing.T) {
	longtest.BeforeMerge(t, "it has long runs")
	for most, want := range map[int]string{1000: "", 1e9: "keeps growing"} {
		largest := 0
		expectFinding(t, fmt.Sprint(most), replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			rows := map[int]int{}
			b.AddProcess("loop", func(p *process) {
				p.Every(sim.Second/2, func() { largest = max(largest, len(rows)) })
				p.Every(10*sim.Second, func() { rows[min(len(rows), most-1)] = 0 })
			})
			b.Stable("the rows", func() (value, wanted any) { return rows, nil })
		}), want)
		if largest > 2000 {
			t.Errorf("the wait went on until there were %d rows", largest)
		}
	}
}

func TestStatedLongestKeepsFaultsShort(t *testing.T) {
	l := loop{Behaviour: spinsInLag, Period: sim.Minute, Look: sim.Minute, Reads: "mirror", Keys: 1}
	expectFinding(t, "default", fmt.Sprint(simtest.Run(simtest.Config{Seeds: 10}, l.build).Finding), "never heal")
	expectFinding(t, "stated", fmt.Sprint(simtest.Run(simtest.Config{Seeds: 10, Longest: sim.Minute}, l.build).Finding), "<nil>")
}

func TestGrowthDuringAFaultFailsOnlyIfItGoesOn(t *testing.T) {
	c := simtest.Config{Seeds: 10, Faults: []string{"crash"}}
	for most, want := range map[int]string{40: "<nil>", 1e9: "keeps growing"} {
		r := simtest.Run(c, func(b *simtest.Bed[word]) {
			pods, node := []int{}, b.AddProcess("node", func(*process) {})
			b.AddProcess("loop", func(p *process) {
				p.Every(sim.Second, func() {
					if !b.Up(node) && len(pods) < most {
						pods = append(pods, len(pods))
					}
				})
			})
			b.Stable("the pods", func() (value, wanted any) { return pods, nil })
		})
		expectFinding(t, fmt.Sprint(most), fmt.Sprint(r.Finding), want)
	}
}

var (
	spinning = slowReader(func(m int) any { return m })
	leaking  = slowReader(func(m int) any { return make([]bool, m/600) })
	both     = slowReader(func(m int) any { return []any{m % 2, make([]bool, m/600)} })
)

func testIn(t *testing.T, dir string, build func(*simtest.Bed[word]), flags ...string) *testRun {
	t.Helper()
	return goTest(t, func(tb testing.TB) { simtest.Test(tb, simtest.Config{Dir: dir, Seeds: 3}, build) }, flags...)
}

func TestAcceptedSpinDoesNotCoverGrowth(t *testing.T) {
	dir := t.TempDir()
	testIn(t, dir, spinning, "gyre.accept", "later").expect(t, false, "1 known")
	testIn(t, dir, spinning).expect(t, false, "1 known")
	testIn(t, dir, both).expect(t, true, "1 new", "1 known", "keeps growing")
}

// oldRecord returns the head of a file that an earlier release has saved.
func oldRecord(class, needs, rules string) string {
	cause, list := "no fault", ""
	if needs != "" {
		cause, list = needs, `,"needs":["`+needs+`"]`
	}
	return "cause: the value: the value keeps changing (" + class + ") (needs: " + cause + ")\n" +
		`identity: {"notation":"simtest","kind":"the value","message":"the value keeps changing","class":"` + class + `"` + list +
		"}\n\n" + rules + "\nseed 1\n"
}

func TestSavedFindingOfStableKeepsItsRules(t *testing.T) {
	const class = "oscillates before its deadline"
	moves := reader(func(_, down int) (any, any) { return interval(0, down), nil })
	spins := reader(func(s, _ int) (any, any) { return s % 2, s / 15 })
	for _, c := range []struct {
		name, rules string
		read        reader
		want        string
	}{
		{"many keys", "", moves, "oscillation"},
		{"many keys", "rules 3", moves, ""},
		{"edits that cannot be held", "", spins, ""},
		{"edits that cannot be held", "rules 3", spins, "oscillation"},
		{"edits that cannot be held", "rules 4", spins, "not checked"},
	} {
		got := replay(t, simtest.Config{}, oldRecord(class, "crash", c.rules)+outage, c.read.build)
		expectFinding(t, c.name+", "+c.rules, got, c.want)
	}
}

func spinsBesideATimer(b *simtest.Bed[word]) {
	passes, edits := 0, 0
	b.AddProcess("host", func(p *process) {
		p.Every(sim.Second, func() { passes++ })
		p.Every(15*sim.Second, func() { edits++ })
	})
	b.Stable("the value", func() (value, wanted any) { return passes % 2, edits })
}

func TestOldFindingKeepsItsAcceptanceUnderANewSymptom(t *testing.T) {
	leaksFast := slowReader(func(m int) any { return make([]bool, min(m, 3)+m/600) })
	for _, c := range []struct {
		class, rules string
		build        func(*simtest.Bed[word])
	}{
		{"after it had held", "rules 3", leaking},
		{"after it had held", "rules 2", leaksFast},
		{"oscillates before its deadline", "rules 3", spinsBesideATimer},
	} {
		dir := t.TempDir()
		check.Must(t, os.Mkdir(dir+"/TestVolumes", 0o777))
		write(t, dir, "TestVolumes/old.txt", oldRecord(c.class, "", c.rules))
		testIn(t, dir, c.build).expect(t, true, "Findings: 1 still failing")
		testIn(t, dir, c.build, "gyre.accept", "later").expect(t, false, "Findings: 1 known")
		testIn(t, dir, c.build).expect(t, false, "Findings: 1 known")
	}
}

func TestOldFilesOfOneSpinWithTwoSymptomsStayKnown(t *testing.T) {
	dir := t.TempDir()
	check.Must(t, os.Mkdir(dir+"/TestVolumes", 0o777))
	write(t, dir, "TestVolumes/a.txt", oldRecord("oscillates before its deadline", "", "rules 3"))
	write(t, dir, "TestVolumes/b.txt", oldRecord("after it had held", "", "rules 3"))
	testIn(t, dir, spinsBesideATimer).expect(t, true, "Findings: 2 still failing")
	testIn(t, dir, spinsBesideATimer, "gyre.accept", "later").expect(t, false, "Findings: 2 known")
}
