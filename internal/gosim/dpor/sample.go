package dpor

import "errors"

// Sample looks for a failure in a test of any size, by reversing the races that its runs record. It makes no claim of
// coverage. It runs the default schedule and then reversals, until a run fails, none is left, or outOfTime reports
// true.
//
// A race is known by the two lines of code that it is between. The next reversal is one of the pair of lines that has
// been reversed least often, so a few runs try every kind of race, however many steps lie between them. Each new
// interleaving contributes its own races, which leads to bugs that need several reversals.
func Sample(run Runner, outOfTime func() bool) (*Result, error) {
	s := &searcher{Result: Result{Bound: -1}, run: run, outOfTime: outOfTime, classes: map[uint64]bool{}}
	pool := &racePool{byLines: map[[2]uint64]*raceKind{}, planned: map[uint64]bool{}}
	for schedule, ok := []Switch(nil), true; ok; schedule, ok = pool.next() {
		distinctBefore := s.Distinct
		hb, err := s.analyze(schedule)
		switch {
		case errors.Is(err, errStop): // a run has failed, or no time is left
			return &s.Result, nil
		// The run sent on a channel that was assumed to be only ever closed, so it was not analyzed. Try the next race.
		case errors.Is(err, errSignalSentOn):
		case err != nil:
			return &s.Result, err
		case s.Distinct > distinctBefore: // the interleaving is new
			pool.add(hb)
		}
	}
	return &s.Result, nil
}

// A racePool holds the races that have not been reversed yet.
type racePool struct {
	kinds   []*raceKind // in the order of their discovery
	byLines map[[2]uint64]*raceKind
	planned map[uint64]bool // fingerprints of the reversals that have been returned
}

// A raceKind holds the races between two lines of code.
type raceKind struct {
	waiting  []recordedRace // oldest first
	reversed int
}

type recordedRace struct {
	race
	hb *happensBefore
}

// maxWaiting limits the races of one kind, each of which keeps its run in memory.
const maxWaiting = 64

// add queues the races of an analyzed run for reversal, grouped by the pair of code positions that they are between. A
// group that is full drops further races.
func (p *racePool) add(hb *happensBefore) {
	for r := range hb.allRaces {
		lines := [2]uint64{hb.position(r.earlier), hb.position(r.later)}
		kind := p.byLines[lines]
		if kind == nil {
			kind = &raceKind{}
			p.kinds = append(p.kinds, kind)
			p.byLines[lines] = kind
		}
		if len(kind.waiting) < maxWaiting {
			kind.waiting = append(kind.waiting, recordedRace{r, hb})
		}
	}
}

// position returns the program counter of the operation of a step, or 0 if that is not known.
func (hb *happensBefore) position(s *step) uint64 {
	if s.index == len(hb.run.Steps) || len(hb.run.Steps[s.index].Accesses) == 0 {
		return 0
	}
	return hb.run.Steps[s.index].Accesses[0].PC
}

// next removes a race from the pool and returns the schedule that reverses it. Races between the same two lines of code
// are of one kind, and it takes the kind that has been reversed least often. It skips a race if an equivalent schedule
// has been returned before, and reports false if no race is left.
func (p *racePool) next() ([]Switch, bool) {
	for {
		var rarest *raceKind
		for _, kind := range p.kinds {
			if len(kind.waiting) > 0 && (rarest == nil || kind.reversed < rarest.reversed) {
				rarest = kind
			}
		}
		if rarest == nil {
			return nil, false
		}
		r := rarest.waiting[0]
		rarest.waiting = rarest.waiting[1:]
		schedule, fingerprint := r.shortestReversal()
		if !p.planned[fingerprint] {
			p.planned[fingerprint] = true
			rarest.reversed++
			return schedule, true
		}
	}
}

// shortestReversal returns a schedule that makes the two steps of a race happen in the other order. It repeats the
// recorded run up to the earlier step, then runs only the steps that the later one depends on, and then the later one.
// Such a short schedule makes a failure quick to shrink. Equivalent schedules have the same fingerprint.
func (r recordedRace) shortestReversal() (schedule []Switch, fingerprint uint64) {
	reversed := r.hb.reverse(r.race, nil)
	// Of the steps that could come first, keep those that happen before the later step, and that step itself.
	var events []*event
	for _, s := range reversed.steps {
		if s == reversed.last || reversed.last.before.includes(s) {
			events = append(events, &s.event)
		}
	}
	// The fingerprint covers the later step, by what it depends on and which select case it takes, and the repeated
	// prefix. It is a sum, so the order of independent steps in the prefix does not matter.
	fingerprint = mix(reversed.last.origin + uint64(reversed.last.selectCase))
	for _, s := range r.hb.steps[:reversed.depth] {
		fingerprint += s.hash
	}
	// Goroutines are numbered as they start. The schedule needs the first number to predict the others.
	var firstStarted uint32
	if len(r.hb.starts) > 0 {
		firstStarted = r.hb.starts[0].number
	}
	return r.hb.schedule(reversed.depth, events, firstStarted), fingerprint
}
