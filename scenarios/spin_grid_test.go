package scenarios_test

import (
	"fmt"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The tests in this file check the spin under the three conditions of its report: several controllers, frequent changes
// and high latency.

// A gridCase is a cluster in which web changes steadily, and its router restarts.
type gridCase struct {
	isProgram       bool // a program with an SDK hosts web, and not the router itself
	change          string
	controllers     int
	latency, period time.Duration
	seed            sim.Seed
}

var (
	gridLatencies = []time.Duration{1e6, 10e6, 100e6, 400e6, time.Second}
	gridPeriods   = []time.Duration{time.Second, 2 * time.Second, 10 * time.Second, time.Minute}
)

// gridCases returns every combination. Their seeds count up from the given one.
func gridCases(seed sim.Seed) (all []gridCase) {
	for _, c := range []gridCase{
		{change: "touch web"}, {change: "toggle web on rtr1"}, {change: "touch-identity rtr1"},
		{isProgram: true, change: "touch web"}, {isProgram: true, change: "rebind sdk1"},
	} {
		for _, c.controllers = range []int{3, 5} {
			for _, c.latency = range gridLatencies {
				for _, c.period = range gridPeriods {
					c.seed = seed + sim.Seed(len(all))
					all = append(all, c)
				}
			}
		}
	}
	return all
}

func (c gridCase) String() string {
	host := "service web on rtr1"
	if c.isProgram {
		host = "sdk web via rtr1 legacy=ctl1"
	}
	// The router prefers ctl1, as it must to spin for long. The old releases keep no leader above 250ms.
	return fmt.Sprintf("cluster controllers=%d routers=1\n%s\nseed %d\nset latency=%v\nlink rtr1<->ctl1 latency=%v\n"+
		"link controllers<->controllers latency=%v\n1m %s every=%v until=5m\n2m restart rtr1\nsettle 1m\n", c.controllers,
		host, c.seed, c.latency, c.latency*3/4, min(c.latency, 200*time.Millisecond), c.change, c.period)
}

// spinning returns the newest version in which the case can spin.
func (c gridCase) spinning() string {
	if c.isProgram {
		return "ziti-1.1.8"
	}
	return "1.2.2"
}

// A cycleCounter finds a spin in the router's own trace, and shares no code with the checks. A cycle is a terminator that
// the router gives up for an ended session, within moments of the answer that has confirmed its create.
type cycleCounter struct {
	confirmed map[model.TermID]sim.Time
	cycles    map[termPlace][]sim.Time
}

type termPlace struct {
	router  sim.NodeID
	service model.ServiceID
}

func newCycleCounter() *cycleCounter {
	return &cycleCounter{map[model.TermID]sim.Time{}, map[termPlace][]sim.Time{}}
}

func (*cycleCounter) Event(sim.Time, sim.Outside) {}

func (c *cycleCounter) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Kind == sim.Deliver && in.Msg.Kind == model.CreateReply && in.Msg.Code == model.OK {
		c.confirmed[in.Msg.Term] = s.At
	}
}

func (c *cycleCounter) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if e.Kind != sim.Note || m.Kind != model.NoteState || m.From != model.Established || m.Code != model.WhySession {
		return
	}
	if at, ok := c.confirmed[m.Term]; ok && s.At.Sub(at) < 10*sim.Millisecond {
		place := termPlace{s.Node, m.Service}
		c.cycles[place] = append(c.cycles[place], s.At)
	}
}

// most returns the most cycles of one terminator within a minute.
func (c *cycleCounter) most() (most int) {
	for _, times := range c.cycles {
		first := 0
		for last, at := range times {
			for at.Sub(times[first]) > sim.Minute {
				first++
			}
			most = max(most, last+1-first)
		}
	}
	return most
}

func (c *cycleCounter) spins() bool { return c.most() >= 5 }

func (c gridCase) run(tb testing.TB, algorithm string) (*play.Outcome, *cycleCounter) {
	cycles := newCycleCounter()
	o := plantest.Play(tb, plantest.Parse(tb, c.String()), algorithm,
		play.Options{NoDigest: true, Lean: true, Record: true, Observers: []sim.Observer[model.Msg]{cycles}}).CrossCheck()
	if o.Fault != nil || o.Limit != nil {
		tb.Fatalf("%s has not finished: fault %v, limit %v\n%s", algorithm, o.Fault, o.Limit, c)
	}
	return o, cycles
}

// gridSample returns every n-th case, or all of them at night. n shares no factor with the sizes of the grid.
func gridSample(n int) (sample []gridCase) {
	night, _ := longtest.NightNumber()
	for i, c := range gridCases(sim.Seed(1 + 1000*night)) {
		if i%n == 0 || longtest.IsNight() {
			sample = append(sample, c)
		}
	}
	return sample
}

func TestSpinIsFlaggedUnderTheConditionsOfItsReport(t *testing.T) {
	spins := 0
	for _, c := range gridSample(longtest.Or(17, 3)) {
		o, cycles := c.run(t, c.spinning())
		if !cycles.spins() {
			continue
		}
		spins++
		if !o.Breaks("no-spin") {
			t.Errorf("%s has %d cycles in a minute, but %s\n%s", c.spinning(), cycles.most(), o.Why("no-spin"), c)
		}
	}
	if spins == 0 {
		t.Error("nothing has spun")
	}
}

// withoutSpin lists the correct algorithms, and releases with the fix.
var withoutSpin = []string{"ideal", "reference", "1.3.2", "ziti-1.4.0", "ziti-1.8.0", model.Newest().Name}

// eachWithoutSpin runs the case, as it is and with ten times the changes, in each of the algorithms that can run it.
func (c gridCase) eachWithoutSpin(tb testing.TB, algorithms []string, visit func(gridCase, string, *play.Outcome)) {
	for _, c.period = range []time.Duration{c.period, c.period / 10} {
		for _, algorithm := range algorithms {
			if plantest.Parse(tb, c.String()).Plays(plantest.Algorithm(tb, algorithm)) == nil {
				o, _ := c.run(tb, algorithm)
				visit(c, algorithm, o)
			}
		}
	}
}

func TestFrequentChangesAloneAreNoSpin(t *testing.T) {
	for i, c := range gridSample(longtest.Or(37, 7)) {
		algorithm := withoutSpin[i%len(withoutSpin)]
		c.eachWithoutSpin(t, []string{algorithm}, func(c gridCase, _ string, o *play.Outcome) {
			if o.Breaks("no-spin") || o.Report.IllegalLifeCycle {
				t.Errorf("%s: %s; %s\n%s", algorithm, o.Why("no-spin"), o.Report.LifeCycles.Text, c)
			}
		})
	}
}

// The router gives up each terminator while its create is under way, and sends the deletes only after an answer.
func TestProgramThatRebindsFasterThanItsCreatesDoesNotSpin(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	c := gridCase{isProgram: true, change: "rebind sdk1", controllers: 5, latency: time.Millisecond,
		period: 100 * time.Millisecond, seed: 5181}
	if o, _ := c.run(t, "ziti-2.1.0"); o.Breaks("no-spin") {
		t.Error(o.Why("no-spin"))
	}
}

// BenchmarkSpinGrid prints the grid of docs/measurements.md, and each case in which a check is wrong. Run it with
// -benchtime 1x. -gyre.seed sets the first seed.
func BenchmarkSpinGrid(b *testing.B) {
	type cell struct{ spins, byCause, byLifeCycle int }
	for b.Loop() {
		cells, runs, alarms := map[[2]time.Duration]cell{}, 0, 0
		for _, c := range gridCases(parseFirstSeed(b)) {
			if o, cycles := c.run(b, c.spinning()); cycles.spins() {
				x := cells[[2]time.Duration{c.latency, c.period}]
				cells[[2]time.Duration{c.latency, c.period}] = cell{
					x.spins + 1, x.byCause + count(o.Breaks("no-spin")), x.byLifeCycle + count(o.Report.IllegalLifeCycle),
				}
				if !o.Breaks("no-spin") {
					fmt.Printf("%s: missed %d cycles in a minute: %q\n", c.spinning(), cycles.most(), c)
				}
			}
			c.eachWithoutSpin(b, withoutSpin, func(c gridCase, algorithm string, o *play.Outcome) {
				runs++
				if o.Breaks("no-spin") || o.Report.IllegalLifeCycle {
					alarms++
					fmt.Printf("%s: %s; %s: %q\n", algorithm, o.Why("no-spin"), o.Report.LifeCycles.Text, c)
				}
			})
		}
		var table strings.Builder
		w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
		for _, latency := range gridLatencies {
			fmt.Fprint(w, latency)
			for _, period := range gridPeriods {
				x := cells[[2]time.Duration{latency, period}]
				fmt.Fprintf(w, "\t%v: %d / %d / %d", period, x.spins, x.byCause, x.byLifeCycle)
			}
			fmt.Fprintln(w)
		}
		w.Flush()
		fmt.Printf("runs that spin / flagged by no-spin / by the life cycle, by latency and period of the changes:\n%s"+
			"%d alarms in %d runs of %v\n", &table, alarms, runs, withoutSpin)
	}
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}
