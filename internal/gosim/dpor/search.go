package dpor

// A Result says what is known of the orders of a test.
type Result struct {
	Failing  []Switch // an order in which it fails; nil if there is none, and empty if it fails by itself
	Played   int
	Differ   int  // how many of them made a difference
	All      bool // every order was played, but for those that make none
	Switches int  // without All: every order with so many switches was played, or fewer; -1 if not even one was
	Part     int  // and how much of those with one more, in percent
	Doubts
}

// Doubts are reasons why orders may be missing.
type Doubts struct {
	Naked   *[2]uint64 // two places that use a variable without synchronisation; 0 stands for an atomic operation
	Sockets bool       // were used
	Files   bool       // were used by two goroutines at a time
	Reused  bool       // a WaitGroup was added to while somebody may have waited for it
}

const (
	blind = 200 // how many orders with one switch are played whether or not they seem to make a difference
	few   = 500 // after so many orders a test does not count as small
	most  = 2   // how many switches are counted; nearly all bugs need no more
)

// A search has one way of choosing the next order. It returns no run when none is left.
type search interface {
	step(Play) (*Run, []Switch, error)
}

// Search plays the orders of a test until one fails, none is left, or it is over. It begins with no switch and with
// one, and leaves none of these out: goroutines may share something that no run tells of. Then it tries whether the
// test is small. If not, it plays the orders with two switches, and goes on without a limit.
func Search(play Play, over func() bool) (*Result, error) {
	s := &searcher{Result: Result{Switches: -1}, play: play, over: over, classes: map[uint64]bool{}}
	first, counted, all := newLevels(1), newLevels(most), &reduced{}
	first.every = true
	naked := func() bool { return s.Naked != nil }
	_ = s.follow(first, func() bool { return s.Played >= blind }) &&
		s.follow(all, func() bool { return naked() || s.Played >= few }) &&
		s.follow(counted, naked) &&
		s.follow(all, naked)
	if len(s.Failing) > most { // fewer may do
		s.follow(counted, naked)
	}
	return &s.Result, s.err
}

type searcher struct {
	Result
	play    Play
	over    func() bool
	classes map[uint64]bool
	err     error
}

// follow plays the orders of a search until there are enough. It reports whether another search should follow.
func (s *searcher) follow(with search, enough func() bool) bool {
	l, counts := with.(*levels)
	for !enough() {
		if s.over() {
			return false
		}
		run, order, err := with.step(s.play)
		switch {
		case run != nil && run.Failed:
			s.add(run)
			s.Failing = append([]Switch{}, order...)
			return false
		case err != nil:
			s.err = err
			return false
		case run == nil:
			s.All = !counts || !l.dropped
			return !s.All
		}
		s.add(run)
		if counts && l.whole() >= s.Switches {
			s.Switches, s.Part = l.whole(), 100*l.played/len(l.now)%100
		}
	}
	return true
}

func (s *searcher) add(run *Run) {
	c := explain(run)
	s.classes[c.class] = true
	s.Played, s.Differ = s.Played+1, len(s.classes)
	s.Sockets, s.Files, s.Reused = s.Sockets || c.Sockets, s.Files || c.Files, s.Reused || c.Reused
	if s.Naked == nil {
		s.Naked = c.Naked
	}
}
