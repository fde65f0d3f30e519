// Package gotest plays the tests of Go packages under many schedules. The tests need no change: their binary is built
// with package overlay, and a seed decides the order in which its goroutines run. A test that uses testing/synctest is
// played in its bubble, any other as a whole program.
package gotest

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
	"gyre/internal/parallel"
)

// Config is what to play.
type Config struct {
	Patterns []string      // packages, as for go test
	Build    []string      // flags for go list and go build, such as -tags
	Run      string        // which tests, as for go test
	Skip     string        // and which not
	Args     []string      // further arguments of the test binaries
	First    uint64        // first seed
	Count    uint64        // seeds of each test; 0 if only time ends the search
	For      time.Duration // how long to draw seeds; 0 is no limit
	RealFor  time.Duration // how long to draw seeds for a test that is played in real time; 0 is no limit
	Workers  int
	Timeout  time.Duration // of one run, in real time
	Repeat   int           // how often to play each seed; 0 is once
	Shrink   time.Duration // most time for finding a shorter schedule of a failure
	FailFast bool          // end at the first failure
	All      bool          // play every order of each test first, as far as that is possible
	Leaks    bool          // a test fails if it leaves goroutines behind that nothing can wake, also if it always does

	Show  func(Progress)
	Found func(*Failure)
}

// search is a search in progress.
type search struct {
	*Config
	Result
	players chan *player // that have nothing to do
	tests   []*state
	begun   time.Time     // when the first test was played
	runs    atomic.Uint64 // of all players
	turns   sync.Mutex    // guards what next decides by
	anew    atomic.Bool   // a test has begun with its seeds again
	voice   voice
}

// state is what is known of a test.
type state struct {
	Test
	closed atomic.Bool          // it is not played any more
	apart  atomic.Bool          // each seed needs a process of its own
	varies atomic.Bool          // a seed did not give the same run again
	begins atomic.Bool          // its first run in a process goes another way than the others
	fresh  atomic.Int64         // so many seeds need a process of their own for now
	quick  bool                 // a run takes little time
	moved  atomic.Pointer[Test] // the test, if a seed has shown that it needs real time
	share
}

// current returns the test as it is played now.
func (t *state) current() Test {
	if moved := t.moved.Load(); moved != nil {
		return *moved
	}
	return t.Test
}

// Run builds the packages. It plays each test with the schedules that were kept, and then with many seeds.
func Run(ctx context.Context, c *Config) (*Result, error) {
	s, start := &search{Config: c, players: make(chan *player, c.Workers), voice: voice{show: c.Show}}, time.Now()
	defer func() { s.Wall = time.Since(start) }()
	dir, err := os.MkdirTemp("", "gyre-test")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // temporary files that stay do no harm
	if err := s.prepare(ctx, dir); err != nil {
		return nil, err
	}
	for i := range c.Workers {
		b, err := overlay.NewBoard()
		if err != nil {
			return nil, err
		}
		defer b.Close()
		s.players <- &player{
			board: b, timeout: c.Timeout, args: c.Args, number: i, repeat: max(1, c.Repeat), runs: &s.runs,
			voice: &s.voice,
		}
	}
	s.begun = time.Now()
	if len(s.tests) > 0 {
		parallel.Run(ctx, s.plain(ctx, s.tests), c.Workers)
	}
	if len(s.tests) > 0 && c.All && !s.enough() {
		parallel.Run(ctx, s.all(ctx), c.Workers)
	}
	if len(s.tests) > 0 && !s.enough() {
		parallel.Run(ctx, s.seeded(ctx), c.Workers)
	}
	heavy := slices.DeleteFunc(slices.Clone(s.tests), func(t *state) bool { return t.seen || t.closed.Load() })
	if len(heavy) > 0 && !s.enough() { // they get the time that the others have left
		parallel.Run(ctx, s.plain(ctx, heavy), c.Workers)
		parallel.Run(ctx, s.seeded(ctx), c.Workers)
	}
	for s.anew.Swap(false) && !s.enough() {
		parallel.Run(ctx, s.seeded(ctx), c.Workers)
	}
	for _, t := range s.tests {
		t.Test = t.current()
		t.Varies, t.Seeds, t.Took = t.varies.Load(), t.played, t.took
		switch {
		case t.closed.Load():
		case t.seen:
			s.Passed = append(s.Passed, t.Test)
		default:
			s.Unseen++
		}
	}
	s.progress("")
	return &s.Result, ctx.Err()
}

// prepare builds the test binaries.
func (s *search) prepare(ctx context.Context, dir string) error {
	s.progress("looking for tests")
	packages, err := list(s.Patterns, s.Build)
	if err != nil {
		return err
	}
	changes, err := overlay.Cached()
	if err != nil {
		return err
	}
	var with []*Package
	for _, p := range packages {
		tests, err := p.tests(s.Run, s.Skip)
		if err != nil {
			return err
		}
		for _, t := range tests {
			t.strict = s.Leaks
			s.tests = append(s.tests, &state{Test: t})
		}
		if len(tests) > 0 {
			with = append(with, p)
		}
	}
	defer s.voice.during("compiling the tests; the first run also compiles the standard library")()
	s.Broken = build(with, changes, dir, s.Build)
	s.tests = slices.DeleteFunc(s.tests, func(t *state) bool { return t.Package.binary == "" })
	return ctx.Err()
}

func (s *search) progress(doing string) {
	s.Doing, s.Runs, s.Seeds = doing, s.runs.Load(), s.least()
	s.voice.say(s.Progress)
}

// limit returns the time at which no test is played any more, or none.
func (s *search) limit() time.Time {
	if s.For == 0 {
		return time.Time{}
	}
	return s.begun.Add(s.For)
}

// player returns one that has nothing to do, and what to call when it is done.
func (s *search) player(until time.Time) (*player, func()) {
	p := <-s.players
	p.until = until
	return p, func() { s.players <- p }
}

// plain plays the runs of each test that need no seed.
func (s *search) plain(ctx context.Context, tests []*state) *harness.Hunt[*round] {
	h := &harness.Hunt[*round]{Count: uint64(len(tests))}
	h.Play = func(n uint64) *round {
		p, done := s.player(s.limit())
		defer done()
		start := time.Now()
		p.until = s.portion(len(tests) - int(n))
		if p.late() {
			return &round{test: tests[n].Test, over: true}
		}
		r := p.begin(tests[n].Test)
		r.took = time.Since(start)
		return r
	}
	h.Take = func(n uint64, r *round) bool {
		t := tests[n]
		t.Test, t.quick, t.seen, t.took = r.test, r.quick, !r.over, r.took
		return s.take(ctx, h, t, r)
	}
	return h
}

// seeded plays the tests with seeds.
func (s *search) seeded(ctx context.Context) *harness.Hunt[*round] {
	h := &harness.Hunt[*round]{}
	h.Play = func(uint64) *round {
		t, from, n := s.next()
		if t == nil {
			return &round{over: true}
		}
		p, done := s.player(s.limit())
		defer done()
		start := time.Now()
		r := p.seeds(ctx, t, from, n)
		if r.first != nil {
			if judged := p.failure(r.test, r.first); judged.first == nil {
				r.first = nil
				s.move(t, judged.test)
			}
		}
		r.state, r.took = t, time.Since(start)
		return r
	}
	h.Take = func(_ uint64, r *round) bool {
		if r.state == nil { // there is nothing left to play
			h.Stop()
			return true
		}
		s.done(r)
		return s.take(ctx, h, r.state, r)
	}
	return h
}

// take takes what came of a round, and reports whether the search goes on.
func (s *search) take(ctx context.Context, h *harness.Hunt[*round], t *state, r *round) bool {
	if r.apart {
		t.apart.Store(true)
	}
	if r.vary {
		t.varies.Store(true)
	}
	switch {
	case t.closed.Load():
	case r.aside != nil:
		t.closed.Store(true)
		s.Aside = append(s.Aside, *r.aside)
	case r.first != nil:
		t.closed.Store(true)
		s.failed(ctx, h, t, r)
	}
	s.progress("")
	return !s.enough()
}

func (s *search) enough() bool { return s.FailFast && s.Failed > 0 }

// failed looks for the shortest schedule with which a test fails, and reports it.
func (s *search) failed(ctx context.Context, h *harness.Hunt[*round], t *state, r *round) {
	const least = 3 * time.Second // for a failure that is found when the time is nearly over
	s.Failed++
	seeds, took, test, first := t.played, t.took, r.test, r.first
	var f *Failure
	h.After(func() {
		p, done := s.player(time.Time{})
		defer done()
		now := time.Now()
		end := now.Add(s.Shrink)
		if limit := s.portion(len(s.tests)); s.For > 0 && end.After(limit) {
			end = limit
			if soon := now.Add(least); end.Before(soon) {
				end = soon
			}
		}
		f = p.shortest(test, first, func() bool { return time.Now().After(end) || ctx.Err() != nil })
		f.Seeds, f.Took = seeds, took
		p.tell(test, f)
		f.Orders, f.Failing = p.often(ctx, test, end)
		f.Repeated = first.order.Given && first.kept == "" && !f.OfAll()
		f.Kept = first.kept
		if f.Kept == "" && !f.Repeated && test.After == "" && test.Real == "" {
			f.Lost = f.keep()
			f.New = f.Lost == nil
		}
	}, func() {
		s.voice.Lock()
		defer s.voice.Unlock()
		s.Found(f)
	})
}
