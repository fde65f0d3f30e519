package dpor

import "errors"

// errLeftover ends the runs of MayLeaveState as soon as there is an answer.
var errLeftover = errors.New("a run uses state that an earlier one has left")

// MayLeaveState reports whether what a run leaves behind could hide a race condition from later runs in its process.
// run must make all runs in one new process, with no garbage collection in between.
//
// Some state is written only under some schedules. So MayLeaveState runs the default schedule and up to reversals of
// its races, and then each of them once more. A test whose goroutines do not race at all needs a single run.
//
// State can hide a race if goroutines race for an object that another run uses too, such as a global mutex. The object
// stands for the variables that it protects, which are not recorded if they belong to a library. It also can if a run
// reads a variable or a channel that an earlier one has written. The caches that libraries fill on first use do not
// count unless goroutines race for them.
func MayLeaveState(run Runner, reversals int) (bool, error) {
	probe := &stateProbe{run: run, written: WrittenMemory{}, used: map[uint64]bool{}, contested: map[uint64]bool{}}
	err := probe.explore(reversals)
	if errors.Is(err, errLeftover) {
		return true, nil
	}
	return false, err
}

// A stateProbe makes runs in one process and compares them.
type stateProbe struct {
	run       Runner
	passed    [][]Switch      // the schedules of the runs so far
	written   WrittenMemory   // the variables and channels that these runs have written
	used      map[uint64]bool // the addresses of the objects on which they have synchronized
	contested map[uint64]bool // the addresses of those for which their goroutines have raced
	sawRace   bool
}

// explore looks for state that one run of a test leaves behind for the next, and returns errLeftover if it finds any.
// It runs the default schedule, then up to reversals schedules that each reverse a race, and then all of these once
// more. It stops without an error if a reversal fails, because the process may be unusable after that.
func (p *stateProbe) explore(reversals int) error {
	switch first, err := p.observe(nil); {
	case err != nil:
		return err
	case first.Failed: // the caller has seen the default schedule pass
		return ErrNondeterministic
	case !p.sawRace: // there is no race that leftover state could hide
		return nil
	}
	p.passed = nil // Sample begins with the default schedule, too
	result, err := Sample(p.observe, func() bool { return len(p.passed) > reversals })
	switch {
	case err != nil:
		return err
	case result.Failed && len(p.passed) == 0: // the default schedule has failed this time
		return ErrNondeterministic
	case result.Failed || len(p.passed) == 1: // a reversal has failed, or there was none to run
		return nil
	}
	// Repeat the schedules. Each has passed before, so a failure must come from what the runs in between left behind.
	for _, schedule := range p.passed {
		again, err := p.observe(schedule)
		if err != nil {
			return err
		}
		if again.Failed {
			return errLeftover
		}
	}
	return nil
}

// observe runs one schedule and, if it passes, compares it with the earlier runs and adds it to p.passed. It returns
// errLeftover if the run shares state with one of them that could hide a race. It is a Runner.
func (p *stateProbe) observe(schedule []Switch) (*Run, error) {
	r, err := p.run(schedule)
	switch {
	case err != nil || r.Failed:
		return r, err
	case r.Cost() > maxCost:
		return nil, ErrTooLarge
	}
	if sharesState := p.add(r); sharesState {
		return nil, errLeftover
	}
	p.passed = append(p.passed, schedule)
	return r, nil
}

// add records the next run, and reports whether it shares state with an earlier one that could hide a race.
func (p *stateProbe) add(r *Run) bool {
	signals, _ := new(signalSites).learn(r) // the channels that this run suggests are only ever closed
	hb := analyze(r, signals)
	p.sawRace = p.sawRace || len(hb.races) > 0 || hb.DataRace != nil
	if sharesObject := p.addObjects(r, hb.contestedObjects()); sharesObject {
		return true
	}
	// A variable or channel that an earlier run wrote and this one reads matters only if there is a race to hide.
	readsEarlierWrite := p.written.add(r, (*Access).isVariableOrChannel)
	return readsEarlierWrite && p.sawRace
}

// addObjects records the objects, such as mutexes, on which the run r synchronizes. contested holds those for which its
// goroutines race. It stops and reports true at an object that an earlier run has used too, if goroutines race for it
// in at least one of the two runs.
func (p *stateProbe) addObjects(r *Run, contested map[uint64]bool) (shared bool) {
	used := map[uint64]bool{}
	for i := range r.Steps {
		for _, a := range r.Steps[i].Accesses {
			if a.synchronizes() {
				used[a.Object] = true
			}
		}
	}
	for object := range used {
		usedEarlier, contestedEarlier := p.used[object], p.contested[object]
		if contestedEarlier || usedEarlier && contested[object] {
			return true
		}
		p.used[object], p.contested[object] = true, contested[object]
	}
	return false
}

// isVariableOrChannel reports whether the access reads or changes a variable or the content of a channel.
func (a *Access) isVariableOrChannel() bool {
	usesChannel := a.hasClass(Send) || a.hasClass(Receive) || a.hasClass(BlockingReceive)
	return a.holdsState() && (a.isVariable() || usesChannel)
}

// contestedObjects returns the addresses of the objects that the races of the run are about. It leaves out the one
// object that stands for all sockets.
func (hb *happensBefore) contestedObjects() map[uint64]bool {
	contested := map[uint64]bool{}
	for _, r := range hb.races {
		for _, a := range hb.run.Steps[r.earlier.index].Accesses {
			if a.synchronizes() && !a.hasClass(Socket) {
				contested[a.Object] = true
			}
		}
	}
	return contested
}
