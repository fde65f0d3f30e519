package simtest_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// This file generates control loops whose right verdict is known by construction.

type behaviour string

const (
	converges     behaviour = "converges"
	convergesLate behaviour = "converges once, late"
	worksOffBatch behaviour = "works off a batch"
	replaces      behaviour = "replaces for ever"
	grows         behaviour = "grows for ever"
	spinsInLag    behaviour = "spins during a lag"
)

// A loop keeps a row in a store for each spec. Each of its passes applies the edits, and then does what its behaviour
// says.
type loop struct {
	Behaviour behaviour
	Period    sim.Duration // between passes
	Look      sim.Duration // the period of its timer; if that is shorter, a time stamp tells when a pass is due
	Reads     string       // the host that it asks before each pass, if any

	Keys       int
	FreshNames bool // a new row has a new name
	TwoSteps   bool // a row is deleted in one pass, and created in the next
	Rotates    bool // the loop replaces one row after another, and not always the first

	Editor       string // "operation", the host whose timer makes the edits, or ""
	EditEvery    sim.Duration
	EditsSameKey bool
}

var loops = rapid.Custom(func(t *rapid.T) loop {
	// Unlike rapid.SampledFrom, this does not prefer the first choices.
	below := func(n int, label string) int {
		rng := sim.Seed(rapid.Uint64().Draw(t, label) ^ rapid.Uint64().Draw(t, label)<<1).Stream(label)
		return int(rng.Below(uint64(n)))
	}
	periods := []sim.Duration{
		100 * sim.Millisecond, sim.Second, 2 * sim.Second, 5 * sim.Second, 15 * sim.Second, sim.Minute, 3 * sim.Minute,
		10 * sim.Minute, 30 * sim.Minute, sim.Hour,
	}
	period := below(len(periods), "period")
	l := loop{
		Behaviour: []behaviour{converges, convergesLate, worksOffBatch, replaces, grows, spinsInLag}[below(6, "behaviour")],
		Period:    periods[period], Look: periods[period],
		Reads:      []string{"", "store", "mirror"}[below(3, "reads")],
		Keys:       []int{1, 1, 1, 2, 2, 3, 3, 5, 5, 10, 10, 20, 30, 50, 100, 1000}[below(16, "keys")],
		FreshNames: below(2, "names") == 0, TwoSteps: below(2, "steps") == 0, Rotates: below(2, "rotates") == 0,
		Editor:       []string{"", "operation", "user", "store", "loop"}[below(5, "editor")],
		EditEvery:    []sim.Duration{sim.Second, 15 * sim.Second, sim.Minute, 7 * sim.Minute}[below(4, "edits")],
		EditsSameKey: below(2, "edited key") == 0,
	}
	if below(2, "time stamp") == 0 {
		l.Look = periods[below(period+1, "look")]
	}
	if l.Behaviour == spinsInLag {
		l.Reads = "mirror"
	}
	return l
})

// want returns the message of the right finding, or "" for a correct loop.
func (l loop) want() string {
	return map[behaviour]string{replaces: "keeps changing", spinsInLag: "keeps changing", grows: "keeps growing"}[l.Behaviour]
}

// loopState is all that survives a crash.
type loopState struct {
	loop
	rows, specs map[int]int
	names       []int // of the row of each spec
	applied     int   // the value of the edited spec that its row has
	version     int64 // of the first row
	serial      int
	passes      int
	passedAt    sim.Time
	deleted     int // the spec whose row has yet to be created, or -1
}

func (s *loopState) edited() int {
	if s.EditsSameKey {
		return 0
	}
	return s.Keys
}

func (s *loopState) replace(key int) {
	delete(s.rows, s.names[key])
	s.serial++
	if s.FreshNames {
		s.names[key] = s.serial
	}
	s.rows[s.names[key]] = s.serial
}

// churn replaces a row without need.
func (s *loopState) churn(key int) {
	s.version++
	if s.TwoSteps {
		delete(s.rows, s.names[key])
		s.deleted = key
	} else {
		s.replace(key)
	}
}

// pass is one round of the loop. seen is the version that it has read.
func (s *loopState) pass(seen int64) {
	if key := s.edited(); s.applied != s.specs[key] {
		s.applied = s.specs[key]
		s.replace(key)
	}
	if s.deleted >= 0 {
		s.replace(s.deleted)
		s.deleted, s.version = -1, s.version+1
		return
	}
	s.passes++
	switch s.Behaviour {
	case converges, spinsInLag:
		if s.passes == 1 || s.Behaviour == spinsInLag && seen < s.version {
			s.churn(0)
		}
	case convergesLate:
		if s.passes == max(3, int(5*sim.Minute/s.Period)) {
			s.churn(0)
		}
	case worksOffBatch: // It takes six hours at most.
		size := 1 + (s.Keys-1)/int(6*sim.Hour/s.Period)
		for key := (s.passes - 1) * size; key < min(s.passes*size, s.Keys); key++ {
			s.replace(key)
		}
	case replaces:
		if s.Rotates {
			s.churn(s.passes % s.Keys)
		} else {
			s.churn(0)
		}
	case grows:
		s.serial++
		s.rows[s.serial] = 0
	}
}

func (l loop) build(b *simtest.Bed[*ticket]) {
	type process = simtest.Process[*ticket]
	s := &loopState{loop: l, rows: map[int]int{}, specs: map[int]int{}, names: interval(0, l.Keys+1), serial: l.Keys, deleted: -1}
	for key := range max(l.Keys, s.edited()+1) {
		s.specs[key] = 0
		if l.Behaviour != worksOffBatch || l.Rotates { // Otherwise the batch creates the rows.
			s.rows[key] = 0
		}
	}
	const store, mirror = 1, 2
	edit := func() { s.specs[s.edited()]++ }
	addProcess := func(name string, start func(p *process)) {
		b.AddProcess(name, func(p *process) {
			start(p)
			if l.Editor == name && name != "user" {
				p.Every(l.EditEvery, edit)
			}
		})
	}
	addProcess("store", func(p *process) {
		p.Serve = func(_ sim.NodeID, _ *ticket, reply func(*ticket)) { reply(&ticket{version: s.version}) }
		p.Receive = func(sim.NodeID, *ticket) { edit() }
		if l.Reads == "mirror" {
			p.Every(l.Period/2, func() { p.Datagram(mirror, &ticket{version: s.version}) })
		}
	})
	if l.Reads == "mirror" {
		addProcess("mirror", func(p *process) {
			copied := &ticket{}
			p.Receive = func(_ sim.NodeID, m *ticket) { copied = m }
			p.Serve = func(_ sim.NodeID, _ *ticket, reply func(*ticket)) { reply(copied) }
		})
	}
	addProcess("loop", func(p *process) {
		p.Every(l.Look, func() {
			if l.Look < l.Period && b.Now().Sub(s.passedAt) < l.Period {
				return
			}
			s.passedAt = b.Now()
			if l.Reads == "" {
				s.pass(s.version)
				return
			}
			p.Request(map[string]sim.NodeID{"store": store, "mirror": mirror}[l.Reads], &ticket{}, l.Look, func(seen *ticket, ok bool) {
				if ok {
					s.pass(seen.version)
				}
			})
		})
	})
	switch l.Editor {
	case "operation":
		b.Op("edit", 1, func(int) { edit() })
	case "user":
		addProcess("user", func(p *process) { p.Every(l.EditEvery, func() { p.Datagram(store, &ticket{}) }) })
	}
	b.Stable("the rows", func() (value, wanted any) { return s.rows, s.specs })
}

// mistake searches the loop with the default configuration, and says what is wrong with the verdict.
func (l loop) mistake() string {
	r := simtest.Run(simtest.Config{}, l.build)
	switch f := r.Finding; {
	case f != nil && (l.want() == "" || !strings.Contains(f.Text, l.want())):
		return "wrong finding: " + f.Text
	case f == nil && l.want() != "":
		return "missed"
	case f == nil && strings.Contains(r.String(), "not checked"):
		return "not checked"
	}
	return ""
}

func TestGeneratedLoopsGetTheRightVerdict(t *testing.T) {
	for seed, left := 0, longtest.OrAtNight(longtest.Or(6, 30), 200); left > 0; seed++ {
		l := loops.Example(seed)
		if isCostly := l.Keys > 100 || l.Look < 5*sim.Second; isCostly && !longtest.IsNight() {
			continue
		}
		left--
		if mistake := l.mistake(); mistake != "" {
			t.Errorf("%+v: %s", l, mistake)
		}
	}
}

var firstLoop = flag.Int("first-loop", 1000, "the seed of the first loop of BenchmarkGeneratedLoops")

// BenchmarkGeneratedLoops searches another loop in each iteration, and prints the CPU time and the verdict of each.
func BenchmarkGeneratedLoops(b *testing.B) {
	seed, right, slowest := *firstLoop, 0, time.Duration(0)
	for ; b.Loop(); seed++ {
		l, start := loops.Example(seed), cpuTime()
		mistake := l.mistake()
		took := cpuTime() - start
		if mistake == "" {
			right++
		}
		if l.want() != "" {
			slowest = max(slowest, took)
		}
		fmt.Printf("loop %d\t%.3f\t%+v\t%s\n", seed, took.Seconds(), l, mistake)
	}
	b.ReportMetric(float64(right), "right")
	b.ReportMetric(slowest.Seconds(), "s/slowest-spin")
}
