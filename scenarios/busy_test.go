package scenarios_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The tests in this file test the checks. They add activity that cures nothing to a scenario in which some releases
// damage web on rtr1. The activity shifts the schedule, so the damage is measured in each run, by counting the entries
// of the log. Whatever damage remains has to be flagged.

// A busyCase is a scenario with steady activity, and the algorithm that runs it.
type busyCase struct {
	algorithm, text string
	// concernsWeb is set if some of the activity can reach web on rtr1. It then comes at most every ten seconds.
	concernsWeb bool
}

// The faults that cause the damage are over at troubleEnds, and a restart may repair it at repairAt. The activity lasts
// throughout, so that no check finds its evidence in a quiet moment.
const (
	troubleEnds = sim.Time(3 * sim.Minute)
	repairAt    = sim.Time(14 * sim.Minute)
)

func busyCases(algorithms ...string) *rapid.Generator[busyCase] {
	return rapid.Custom(func(t *rapid.T) busyCase {
		pick := func(label string, from ...string) string { return from[rapidSource{t}.Pick(len(from), label)] }
		c := busyCase{algorithm: pick("algorithm", algorithms...)}
		lines := []string{
			"cluster routers=3 controllers=" + pick("controllers", "3", "5"),
			"service web on rtr1", "service db on rtr2", "service mail on rtr1",
			fmt.Sprint("seed ", rapid.Uint16().Draw(t, "seed")),
			pick("latency", "set latency=300ms\nlink controllers<->controllers latency=200ms\nlink ctl1<->rtr1 latency=200ms", "set latency=100ms",
				"link controllers<->rtr1 latency=300ms\nlink ctl1<->rtr1 latency=150ms"),
		}
		for range rapid.IntRange(1, 3).Draw(t, "activities") {
			lines = append(lines, fmt.Sprintf("5s %s every=%s until=14m30s", pick("activity",
				"call web at ctl1", "call db at ctl2", "lookup web at ctl3", "touch db", "touch mail", "toggle db on rtr2",
				"delete db on rtr2", "touch-identity rtr2", "restart rtr3 down=1s", "break rtr3<->ctl1", "pause rtr3 for=1s"),
				pick("period", "30s", "7s", "2s")))
		}
		if step := pick("related activity", "", "", "touch web", "transfer follower"); step != "" {
			c.concernsWeb = true
			lines = append(lines, fmt.Sprintf("5s %s every=%s until=14m30s", step, pick("period", "10s", "45s")))
		}
		lines = append(lines, pick("trouble", "2m restart rtr1", "2m crash leader for=30s", "2m break rtr1<->ctl2",
			"2m delete web on rtr1\n14m restart rtr1"), "settle 1s")
		c.text = strings.Join(lines, "\n")
		return c
	})
}

// damage counts what the log does to web on rtr1. It shares no code with the checker.
type damage struct {
	router  sim.NodeID
	service model.ServiceID
	index   uint64
	rows    map[model.TermID]bool
	deletes []sim.Time // that directly follow a create, which leaves out the cleanup of old rows
	created bool       // the last change was a create
	// longestGap is the longest time without a row, between troubleEnds and repairAt.
	longestGap sim.Duration
	emptySince sim.Time
}

func (*damage) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*damage) Event(sim.Time, sim.Outside)            {}

func (d *damage) Effect(s sim.Stamp, effect *sim.Effect[model.Msg]) {
	e, ok := effect.Msg.Body.(*model.Entry)
	if !ok || effect.Msg.Kind != model.NoteApplied || effect.Msg.Index <= d.index {
		return
	}
	d.index = effect.Msg.Index
	switch {
	case e.Verb == model.CreateTerm && e.Router == d.router && e.Service == d.service && effect.Msg.Code == model.OK:
		d.measureGap(s.At)
		d.rows[e.Term], d.created = true, true
	case e.Verb == model.DeleteTerm || e.Verb == model.DeleteTerms:
		for _, id := range append([]model.TermID{e.Term}, e.Terms...) {
			if d.rows[id] {
				delete(d.rows, id)
				if d.created {
					d.deletes = append(d.deletes, s.At)
				}
				d.created, d.emptySince = false, s.At
			}
		}
	}
}

func (d *damage) measureGap(now sim.Time) {
	if len(d.rows) == 0 {
		d.longestGap = max(d.longestGap, min(now, repairAt).Sub(max(d.emptySince, troubleEnds)))
	}
}

// peakDeletes returns the most deletes in one minute.
func (d *damage) peakDeletes() (peak int) {
	for i, at := range d.deletes {
		first, _ := slices.BinarySearch(d.deletes, at.Add(-sim.Minute))
		peak = max(peak, i+1-first)
	}
	return peak
}

// alarmIsConfirmed is the finding of the comparison in the other direction: a judge has to agree with no-spin.
const alarmIsConfirmed = "no-spin: an independent judge"

// A comparison says what an independent judge has found in a run, and whether a check agrees.
type comparison struct {
	finding string
	flagged bool
}

// compare runs c, and compares the checks with the damage, with what gyre check finds in the controllers' logs, and with
// the cycles in the routers' traces.
func (c busyCase) compare(tb testing.TB) (list []comparison) {
	p, a := plantest.Parse(tb, c.text), plantest.Algorithm(tb, c.algorithm)
	d := &damage{router: p.Node("rtr1"), service: model.ServiceID(slices.Index(p.Names().Services, "web")),
		rows: map[model.TermID]bool{}}
	var log bytes.Buffer
	cycles := newCycleCounter()
	events := modellog.Events(p, a.Release, func(_ sim.NodeID, line []byte) { log.Write(line) })
	o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true, Lean: true,
		Observers: []sim.Observer[model.Msg]{d, events, cycles}})
	if err != nil || o.Fault != nil || o.Limit != nil {
		tb.Fatalf("the run did not finish: %v\n%s", err, c.text)
	}
	d.measureGap(repairAt)

	spinFrom, outageFrom := 8, 2*sim.Minute
	if c.concernsWeb {
		spinFrom, outageFrom = 20, 10*sim.Minute // There are up to seven related events in a minute.
	}
	if d.peakDeletes() >= spinFrom {
		list = append(list, comparison{"many deletes: no-spin", o.Breaks("no-spin")},
			comparison{"many deletes: life cycles", o.Report.IllegalLifeCycle},
			comparison{"many deletes: stays-converged", o.Breaks("stays-converged")})
	}
	if d.longestGap >= outageFrom {
		list = append(list, comparison{"no row for minutes: reachable", o.Breaks("reachable")})
	}
	if logShowsSpin(&log) {
		list = append(list, comparison{"a spin in the event log: no-spin", o.Breaks("no-spin")})
	}
	if cycles.spins() {
		list = append(list, comparison{"cycles in a router's trace: no-spin", o.Breaks("no-spin")})
	}
	if o.Breaks("no-spin") {
		isConfirmed := slices.ContainsFunc(list, func(x comparison) bool { return strings.HasSuffix(x.finding, "no-spin") })
		list = append(list, comparison{alarmIsConfirmed, isConfirmed || cycles.most() >= 2})
	}
	return list
}

func logShowsSpin(log *bytes.Buffer) bool {
	judge := oscillation.New()
	for e := range eventlog.Open([]string{"-"}, log).Events() {
		judge.Add(e)
	}
	return slices.ContainsFunc(judge.Findings(), func(f oscillation.Finding) bool { return f.Oscillates() })
}

var busyReleases = []string{"1.2.2", "ziti-2.1.0", "ziti-1.0.0", "ziti-1.4.0"}

func TestRapidActivityHidesNoDamage(t *testing.T) {
	planted.FixSeed(t)
	plantest.Few(t, longtest.OrAtNight(longtest.Or(8, 40), 1000))
	rapid.Check(t, func(rt *rapid.T) {
		c := busyCases(busyReleases...).Draw(rt, "case")
		comparisons := c.compare(t)
		for _, x := range comparisons {
			if !x.flagged && x.finding != alarmIsConfirmed { // The judges know only the spin of sessions.
				rt.Errorf("%s holds with %s in:\n%s", x.finding, c.algorithm, c.text)
			}
		}
	})
}

// TestBusyCasesCauseDamage shows that TestRapidActivityHidesNoDamage has something to compare. Its cases do not depend
// on rapid's flags.
func TestBusyCasesCauseDamage(t *testing.T) {
	const cases = 8
	for n := range cases {
		if busyCases(busyReleases...).Example(n).compare(t) != nil {
			return
		}
	}
	t.Errorf("none of %d runs has any damage", cases)
}

func TestRapidActivityRaisesNoAlarm(t *testing.T) {
	planted.FixSeed(t)
	plantest.Few(t, longtest.OrAtNight(longtest.Or(8, 40), 1000))
	rapid.Check(t, func(rt *rapid.T) {
		c := busyCases("reference", "ideal").Draw(rt, "case")
		o := plantest.Play(t, plantest.Parse(t, c.text), c.algorithm, play.Options{NoDigest: true, Lean: true})
		for _, v := range o.Report.Verdicts {
			if o.Breaks(v.Property) && !v.Advisory {
				rt.Errorf("%s violates %s: %s\n%s", c.algorithm, v.Property, v.Text, c.text)
			}
		}
	})
}

// BenchmarkBusyRuns counts how often the checks agree with the independent judges, and prints each case in which they
// do not. -benchtime 5000x sets the number of runs, and -gyre.seed the first case.
func BenchmarkBusyRuns(b *testing.B) {
	found, flagged := map[string]int{}, map[string]int{}
	cases := busyCases(busyReleases...)
	for n := int(parseFirstSeed(b)); b.Loop(); n++ {
		c := cases.Example(n)
		for _, x := range c.compare(b) {
			found[x.finding]++
			if x.flagged {
				flagged[x.finding]++
			} else {
				fmt.Printf("case %d, %s, %s disagrees: %q\n", n, c.algorithm, x.finding, c.text)
			}
		}
	}
	for _, finding := range slices.Sorted(maps.Keys(found)) {
		fmt.Printf("%s agrees in %d of %d runs\n", finding, flagged[finding], found[finding])
	}
}
