package calibrate

import (
	"fmt"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Replay runs one timeline and compares. The error is a failed assertion of Gyre's own, a sim.Fault.
func Replay(t *Timeline) (Result, error) { return replayWithParams(t, model.DefaultParams()) }

// An exact timeline that differs is replayed with up to exactSeeds seeds, or until the model has simulated
// exactEventBudget events. The recorded runs may all have been equal by chance, although the code chooses at random
// among equally good controllers.
const (
	exactSeeds       = 64
	exactEventBudget = 200_000
)

// replayWithParams replays a recording of the real code on the model, and returns how the two compare. A recording
// leaves details open, so it makes several attempts, and returns the first that does not differ, with a note of what it
// had to assume. If all differ, it returns the result of the first.
//
// With seed 0 it tries every way to fill in the details (interpretation), and then guesses at the replies that were not
// recorded. After that it tries the interpretations with further seeds, within a budget of simulated events.
func replayWithParams(t *Timeline, params model.Params) (Result, error) {
	first := Result{Suite: t.Suite, Name: t.Name, Title: t.Title, Determinism: t.Determinism}
	s, known := suiteOf(t.Suite)
	switch {
	case !known:
		return first.markUnchecked(t, fmt.Sprintf("unknown suite %q", t.Suite)), nil
	case !slices.Contains([]string{exact, aggregate, varies}, t.Determinism):
		return first.markUnchecked(t, fmt.Sprintf("unknown determinism %q", t.Determinism)), nil
	}
	interpretations := t.interpretations(s)
	likeliest := interpretations[0]
	seeds := sim.Seed(exactSeeds)
	if t.Determinism == varies {
		seeds = 1 // replayOnce itself tries many seeds for such a timeline
	}

	simulatedEvents := 0
	for seed := sim.Seed(0); seed < seeds && simulatedEvents < exactEventBudget; seed++ {
		for n, interp := range interpretations {
			r, replay, err := replayOnce(t, s, params, seed, interp)
			if err != nil || r.Verdict != Differed {
				r.noteAssumptions(interp, likeliest, seed)
				return r, err
			}
			if isFirstAttempt := n == 0 && seed == 0; isFirstAttempt {
				first = r
			}
			simulatedEvents += replay.scheduled
		}
		if seed == 0 { // No interpretation fits. Before trying other seeds, guess at the replies.
			replayWith := func(how interpretation) (Result, *replayer, error) { return replayOnce(t, s, params, seed, how) }
			r, err := searchReplies(t, replayWith, likeliest)
			if err != nil || r.Verdict == Agreed {
				r.Assumptions = append(r.Assumptions, "how requests without a recorded reply were answered")
				return r, err
			}
		}
	}
	return first, nil
}

// noteAssumptions lists in r.Assumptions what had to be assumed to reproduce a recording. An interpretation is a set
// of guesses about what the recording leaves open. Each guess in which the used interpretation departs from the
// likeliest one is listed, and so is the need for a seed other than 0.
func (r *Result) noteAssumptions(used, likeliest interpretation, seed sim.Seed) {
	for _, s := range []struct {
		differs bool
		what    string
	}{
		{used.dialsRefused != likeliest.dialsRefused, "that dials to a controller that is away fail at once"},
		{used.lateWorker != likeliest.lateWorker, "that the first worker starts after all jobs of its instant"},
		{used.lateActions != likeliest.lateActions, "that an action comes last in its millisecond"},
		{used.connectInOrder != likeliest.connectInOrder, "that controllers connect in the order of their numbers"},
		{used.unnamedTerminators != likeliest.unnamedTerminators, "terminators that the recording does not name"},
		{seed > 0, "which of several equal things chance has chosen"},
	} {
		if s.differs {
			r.Assumptions = append(r.Assumptions, s.what)
		}
	}
}

// replayOnce replays a recorded timeline on the model with one seed and one interpretation (a set of guesses about what
// the recording leaves open), and compares the events. A nondeterministic timeline is also run with many seeds, to find
// the model's range. A failed assertion of the model is returned as an error.
func replayOnce(t *Timeline, s suite, params model.Params, seed sim.Seed,
	interp interpretation) (r Result, p *replayer, err error) {
	r = Result{Suite: t.Suite, Name: t.Name, Title: t.Title, Determinism: t.Determinism}
	defer func() {
		fault := recover()
		if f, ok := fault.(sim.Fault); ok {
			err = fmt.Errorf("%s: %w", t.Name, f)
		} else if fault != nil {
			panic(fault)
		}
	}()
	newReplay := func(seed sim.Seed) *replayer { return newReplayer(t, s, params, seed, interp) }
	p = newReplay(seed)
	p.replayToEnd()
	runs := &modelRanges{} // what the model does with other seeds; empty for a deterministic timeline
	if t.Determinism == varies {
		runs = sampleSeeds(t, newReplay)
	}
	r.Kinds, r.Script = p.compareAllKinds(runs), p.describeScript()
	// Say so if the result rests on the guess that requests succeed.
	restsOnGuess := func(kind string) bool { return interp.successAssumed[kind] && len(p.requests[kind]) > 0 }
	if restsOnGuess(toCreate) || restsOnGuess(toRemove) {
		r.Assumptions = []string{"that requests succeed, for nothing says how they were answered"}
	}
	r.setVerdict()
	// An action of the script could not be performed, so the rest is unchecked and the timeline cannot agree.
	if p.scriptFailed() {
		r.Why = fmt.Sprintf("only up to %v ms: %s", t.Events[p.failedAction].Ms, p.failure)
		if r.Verdict == Agreed {
			r.Verdict = NotJudged
		}
	}
	return r, p, nil
}
