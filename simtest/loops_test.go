package simtest_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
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

	spinsHot          behaviour = "answers its own writes"
	spinsAfterRestart behaviour = "spins once it is restarted after its boot"
	panicsInLag       behaviour = "panics after many unanswered requests"
	panicsLate        behaviour = "panics after an hour"

	blinks behaviour = "deletes a row now and then, and restores it in its next pass"

	// In these, the loop reads from one of three replicas.
	spinsInIsolation behaviour = "spins while its replica is cut off from both peers"
	spinsAfterOutage behaviour = "spins on a replica that is cut off, after it has been down for seconds"
	ignoresOldReads  behaviour = "ignores a replica that is behind"

	// In these, controllers change what is wanted.
	buildsCommits behaviour = "deploys an image for each commit"
	buildsTags    behaviour = "deploys an image for the commit of each image"
	scalesOnce    behaviour = "is scaled after each edit"
	fights        behaviour = "is scaled up and down by two controllers"
	flaps         behaviour = "is scaled by what it has made"
)

var behaviours = []behaviour{
	converges, converges, convergesLate, convergesLate, worksOffBatch, worksOffBatch, scalesOnce, scalesOnce,
	replaces, replaces, grows, grows, spinsInLag, spinsHot, spinsAfterRestart, panicsInLag, panicsLate, fights, flaps,
	blinks, blinks, spinsInIsolation, spinsAfterOutage, ignoresOldReads, ignoresOldReads, buildsCommits, buildsCommits,
	buildsTags, buildsTags,
}

// A loop keeps a row in a store for each spec. Each of its passes applies the edits, and then does what its behaviour
// says.
type loop struct {
	Behaviour behaviour
	Period    sim.Duration // between passes
	Look      sim.Duration // the period of its timer; if that is shorter, a time stamp tells when a pass is due
	Reads     string       // the host that it asks before each pass, if any
	Boot      sim.Duration // before that, its passes only apply the edits
	Watches   bool         // a message, and not the next pass, applies what a scaler wants
	Replicas  bool         // the mirror has a peer, and each passes on what it has
	Lists     bool         // the store sorts the names of all rows every two seconds

	Keys       int
	FreshNames bool // a new row has a new name
	TwoSteps   bool // a row is deleted in one pass, and created in the next
	Rotates    bool // the loop replaces one row after another, and not always the first

	Editor       string // "operation", "pass" for the loop's own timer, the host whose timer makes them, or ""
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
		Behaviour: behaviours[below(len(behaviours), "behaviour")],
		Period:    periods[period], Look: periods[period],
		Reads:      []string{"", "store", "mirror"}[below(3, "reads")],
		Keys:       []int{1, 1, 1, 2, 2, 3, 5, 5, 10, 20, 40, 50, 100, 300, 1000, 1000}[below(16, "keys")],
		FreshNames: below(2, "names") == 0, TwoSteps: below(2, "steps") == 0, Rotates: below(2, "rotates") == 0,
		Editor:       []string{"", "operation", "user", "store", "loop", "pass"}[below(6, "editor")],
		EditEvery:    []sim.Duration{sim.Second, 15 * sim.Second, sim.Minute, 7 * sim.Minute}[below(4, "edits")],
		EditsSameKey: below(2, "edited key") == 0,
		Boot:         []sim.Duration{0, 0, 0, 3 * sim.Minute, 20 * sim.Minute}[below(5, "boot")],
	}
	if below(2, "time stamp") == 0 {
		l.Look = periods[below(period+1, "look")]
	}
	l.Lists = l.Keys <= 100 && below(4, "lists") == 0
	l.Watches = below(2, "watches") == 0
	switch l.Behaviour {
	case spinsInLag, panicsInLag:
		l.Reads = "mirror"
	case spinsInIsolation, spinsAfterOutage, ignoresOldReads:
		// The runs with small lasting faults do not wait for a slow boot, or for a slow loop beside fast timers.
		if l.Behaviour == spinsAfterOutage {
			l.Period = min(l.Period, 2*sim.Second)
		}
		l.Reads, l.Replicas, l.Look, l.Boot, l.Lists = "mirror", true, l.Period, 0, false
	case scalesOnce, fights, flaps, blinks, buildsCommits, buildsTags:
		l.Editor = strings.Replace(l.Editor, "pass", "user", 1)
	}
	if l.Editor == "pass" { // Nothing tells a spin from the work of such edits, unless a key changes often between them.
		l.EditEvery, l.Rotates = max(l.EditEvery, 40*l.Period), false
	}
	return l
})

// want returns the message of the right finding, or "" for a correct loop.
func (l loop) want() string {
	switch l.Behaviour {
	case converges, convergesLate, worksOffBatch, scalesOnce, ignoresOldReads, buildsCommits:
		return ""
	case grows:
		return "keeps growing"
	case panicsInLag, panicsLate:
		return "index out of range"
	}
	return "keeps changing"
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

	head       int // the edits that a pass can fetch
	enrolments int // one for each life of the loop that has seen the end of the boot
	isBooted   bool
	unanswered int
	hidden     *int // the content of the row that it has deleted for one pass
}

// scaled is the spec that controllers change.
const scaled = -1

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

// blink deletes the first row every ten minutes, and restores it as it was.
func (s *loopState) blink() {
	if s.hidden != nil {
		s.rows[s.names[0]], s.hidden = *s.hidden, nil
	} else if s.passes%max(3, int(10*sim.Minute/s.Period)) == 0 {
		s.hidden = new(s.rows[s.names[0]])
		delete(s.rows, s.names[0])
	}
}

// pass is one round of the loop. seen is the version that it has read.
func (s *loopState) pass(seen int64) {
	if key := s.edited(); s.applied != s.specs[key] {
		s.applied = s.specs[key]
		s.replace(key)
	}
	if size, ok := s.specs[scaled]; ok {
		s.rows[scaled] = size
	}
	if !s.isBooted {
		return
	}
	if s.deleted >= 0 {
		s.replace(s.deleted)
		s.deleted, s.version = -1, s.version+1
		return
	}
	s.passes++
	switch s.Behaviour {
	case converges, ignoresOldReads:
		if s.passes == 1 {
			s.churn(0)
		}
	case spinsInLag, spinsInIsolation, spinsAfterOutage:
		if s.passes == 1 && s.Behaviour != spinsAfterOutage || seen < s.version {
			s.churn(0)
		}
	case blinks:
		s.blink()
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
	case spinsAfterRestart:
		if s.enrolments > 1 {
			s.churn(0)
		}
	case panicsLate:
		_ = make([]struct{}, sim.Hour/s.Period)[s.passes-1]
	}
}

// addScalers adds the controllers that change what is wanted.
func (s *loopState) addScalers(b *simtest.Bed[*ticket]) {
	var watcher sim.NodeID
	add := func(name string, period sim.Duration, act func()) {
		s.specs[scaled], s.rows[scaled] = 2, 2
		if s.Watches && watcher == 0 {
			watcher = b.AddProcess("watcher", func(p *simtest.Process[*ticket]) {
				p.Receive = func(sim.NodeID, *ticket) { s.rows[scaled] = s.specs[scaled] }
			})
		}
		b.AddProcess(name, func(p *simtest.Process[*ticket]) {
			p.Every(period, func() {
				if act(); s.Watches {
					p.Datagram(watcher, &ticket{})
				}
			})
		})
	}
	period := max(s.Period, sim.Second)
	switch s.Behaviour {
	case buildsCommits, buildsTags:
		s.specs[scaled], s.rows[scaled] = 0, 0
		l := pipeline{s.Behaviour == buildsTags, s.Behaviour == buildsCommits || s.Rotates, s.Watches}
		l.add(b, period, func(tag int) { s.specs[scaled] = tag })
	case scalesOnce:
		add("scaler", period, func() { s.specs[scaled] = 4 + s.specs[s.edited()]%3 })
	case flaps:
		add("scaler", period, func() { s.specs[scaled] = 6 - s.rows[scaled] })
	case fights:
		add("scaler", period*3/4, func() { s.specs[scaled] = min(s.specs[scaled]+1, 8) })
		add("syncer", period, func() { s.specs[scaled] = 2 })
	}
}

// addMirrors adds the hosts that copy the version from the store, which is the first host.
func (l loop) addMirrors(b *simtest.Bed[*ticket]) {
	add := func(name string, peer sim.NodeID) {
		b.AddProcess(name, func(p *simtest.Process[*ticket]) {
			copied := &ticket{}
			p.Serve = func(_ sim.NodeID, _ *ticket, reply func(*ticket)) { reply(copied) }
			p.Receive = func(from sim.NodeID, m *ticket) {
				if !l.Replicas || m.version > copied.version {
					copied = m
				}
				if l.Replicas && from != peer {
					p.Datagram(peer, m)
				}
			}
		})
	}
	if l.Reads == "mirror" {
		add("mirror", 3)
	}
	if l.Replicas {
		add("peer", 2)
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
	const store, mirror, peer = 1, 2, 3
	edit := func() { s.specs[s.edited()]++ }
	pass := func(seen int64) {
		if l.Replicas && !b.Up(store) { // It cannot write.
			return
		}
		if l.Editor == "pass" {
			s.specs[s.edited()] = s.head
		}
		s.pass(seen)
	}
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
		if l.Lists {
			p.Every(2*sim.Second, func() { _ = slices.Sorted(maps.Keys(s.rows)) })
		}
		if l.Reads == "mirror" {
			p.Every(l.Period/2, func() { p.Datagram(mirror, &ticket{version: s.version}) })
		}
		if l.Replicas {
			p.Every(l.Period/2, func() { p.Datagram(peer, &ticket{version: s.version}) })
		}
	})
	l.addMirrors(b)
	addProcess("loop", func(p *process) {
		isEnrolled := false
		if l.Behaviour == spinsAfterOutage && b.Now().Sub(s.passedAt) > 4*sim.Second { // Its session has expired.
			s.version++
		}
		if l.Behaviour == spinsHot {
			var answer func()
			answer = func() { s.replace(0); p.After(10*sim.Millisecond, answer) }
			p.After(l.Boot, answer)
		}
		p.Every(l.Look, func() {
			if s.isBooted = b.Now().Sub(0) >= l.Boot; s.isBooted && !isEnrolled {
				isEnrolled = true
				s.enrolments++
			}
			if l.Look < l.Period && b.Now().Sub(s.passedAt) < l.Period {
				return
			}
			s.passedAt = b.Now()
			if l.Reads == "" {
				pass(s.version)
				return
			}
			p.Request(map[string]sim.NodeID{"store": store, "mirror": mirror}[l.Reads], &ticket{}, l.Look, func(seen *ticket, ok bool) {
				if ok {
					s.unanswered = 0
					pass(seen.version)
				} else if l.Behaviour == panicsInLag {
					_ = make([]struct{}, max(1, 20*sim.Minute/l.Period))[s.unanswered]
					s.unanswered++
				}
			})
		})
	})
	switch l.Editor {
	case "operation":
		b.Op("edit", 1, func(int) { edit() })
	case "user":
		addProcess("user", func(p *process) { p.Every(l.EditEvery, func() { p.Datagram(store, &ticket{}) }) })
	case "pass":
		addProcess("user", func(p *process) { p.Every(l.EditEvery, func() { s.head++ }) })
	}
	s.addScalers(b)
	b.Stable("the rows", func() (value, wanted any) { return s.rows, s.specs })
}

// mistake tests the loop with the default configuration, and says what is wrong with the verdict.
func (l loop) mistake(tb testing.TB) string {
	tb.Helper()
	r := &testRun{TB: tb}
	simtest.Test(r, simtest.Config{Dir: tb.TempDir()}, l.build)
	for _, cleanup := range r.cleanups {
		cleanup()
	}
	switch output := strings.Join(strings.Fields(r.output), " "); {
	case r.failed && l.want() != "" && strings.Contains(output, l.want()):
		return ""
	case strings.Contains(output, "not checked"):
		return "no verdict: " + output
	case r.failed:
		return "wrong finding: " + output
	case l.want() != "":
		return "missed"
	}
	return ""
}

func TestGeneratedLoopsGetTheRightVerdict(t *testing.T) {
	for seed, left := 0, longtest.OrAtNight(longtest.Or(6, 30), 200); left > 0; seed++ {
		l := loops.Example(seed)
		if isCostly := l.Keys > 100 || l.Look < 5*sim.Second || l.Lists || l.Behaviour == spinsHot; isCostly && !longtest.IsNight() {
			continue
		}
		left--
		if mistake := l.mistake(t); mistake != "" {
			t.Errorf("%+v: %s", l, mistake)
		}
	}
}

var firstLoop = flag.Int("first-loop", 1000, "the seed of the first loop of BenchmarkGeneratedLoops")

// BenchmarkGeneratedLoops tests another loop in each iteration, and prints the CPU time and the verdict of each. A
// faulty loop is in time if it is reported within 10 CPU seconds, and a correct one if it passes within 20.
func BenchmarkGeneratedLoops(b *testing.B) {
	seed, right, inTime, slowest := *firstLoop, 0, 0, map[bool]time.Duration{}
	for ; b.Loop(); seed++ {
		l, start := loops.Example(seed), cpuTime()
		mistake := l.mistake(b)
		took, isFaulty := cpuTime()-start, l.want() != ""
		if mistake == "" {
			right++
		}
		if took <= 10*time.Second || !isFaulty && took <= 20*time.Second {
			inTime++
		}
		slowest[isFaulty] = max(slowest[isFaulty], took)
		fmt.Printf("loop %d\t%.3f\t%+v\t%s\n", seed, took.Seconds(), l, mistake)
	}
	b.ReportMetric(float64(right), "right")
	b.ReportMetric(float64(inTime), "in-time")
	b.ReportMetric(slowest[true].Seconds(), "s/slowest-faulty")
	b.ReportMetric(slowest[false].Seconds(), "s/slowest-correct")
}
