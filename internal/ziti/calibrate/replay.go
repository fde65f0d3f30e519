package calibrate

import (
	"fmt"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Replay plays one timeline and compares. The error is a failed assertion of Gyre's own, a sim.Fault.
func Replay(t *Timeline) (Result, error) { return replay(t, model.DefaultParams()) }

// exactSeeds is under how many seeds an exact timeline is replayed at most, if the model does not do exactWork things
// before. Five recorded runs may be equal although one of several equal controllers was chosen by chance in each.
const (
	exactSeeds = 64
	exactWork  = 200_000
)

// replay plays a timeline, and plays it again if it differs and something was left open: by chance, or in its text.
func replay(t *Timeline, params model.Params) (Result, error) {
	first := Result{Suite: t.Suite, Name: t.Name, Title: t.Title, Determinism: t.Determinism}
	s, known := suiteOf(t.Suite)
	switch {
	case !known:
		return first.unjudged(t, fmt.Sprintf("unknown suite %q", t.Suite)), nil
	case !slices.Contains([]string{exact, aggregate, varies}, t.Determinism):
		return first.unjudged(t, fmt.Sprintf("unknown determinism %q", t.Determinism)), nil
	}
	readings := t.readings(s)
	seeds, work := sim.Seed(exactSeeds), 0
	if t.Determinism == varies {
		seeds = 1 // each play tries many
	}
	for seed := sim.Seed(0); seed < seeds && work < exactWork; seed++ {
		for n, reading := range readings {
			r, p, err := replayAs(t, s, params, seed, reading)
			if err != nil || r.Verdict != Differed {
				r.suppose(reading, readings[0], seed)
				return r, err
			}
			if n == 0 && seed == 0 {
				first = r
			}
			work += p.seq
		}
		if seed > 0 {
			continue
		}
		again := func(how reading) (Result, *player, error) { return replayAs(t, s, params, 0, how) }
		r, err := supposed(t, again, readings[0])
		if err != nil || r.Verdict == Agreed {
			r.Supposed = append(r.Supposed, "how requests without a recorded reply were answered")
			return r, err
		}
	}
	return first, nil
}

// suppose notes what was supposed so that a reading agrees with the recording: all in which it differs from the
// likeliest one, and what chance has to do for it.
func (r *Result) suppose(how, likeliest reading, seed sim.Seed) {
	for _, s := range []struct {
		differs bool
		what    string
	}{
		{how.refuses != likeliest.refuses, "that dials to a controller that is away fail at once"},
		{how.lateWorker != likeliest.lateWorker, "that the first worker starts after all jobs of its instant"},
		{how.lateActions != likeliest.lateActions, "that an action comes last in its millisecond"},
		{how.inTurn != likeliest.inTurn, "that controllers connect in the order of their numbers"},
		{how.unnamed != likeliest.unnamed, "terminators that the recording does not name"},
		{seed > 0, "which of several equal things chance has chosen"},
	} {
		if s.differs {
			r.Supposed = append(r.Supposed, s.what)
		}
	}
}

func replayAs(t *Timeline, s suite, params model.Params, seed sim.Seed, how reading) (r Result, p *player, err error) {
	r = Result{Suite: t.Suite, Name: t.Name, Title: t.Title, Determinism: t.Determinism}
	defer func() {
		fault := recover()
		if f, ok := fault.(sim.Fault); ok {
			err = fmt.Errorf("%s: %w", t.Name, f)
		} else if fault != nil {
			panic(fault)
		}
	}()
	again := func(seed sim.Seed) *player { return newPlayer(t, s, params, seed, how) }
	p = again(seed)
	p.play()
	runs := &spreads{}
	if t.Determinism == varies {
		runs = spread(t, again)
	}
	r.Kinds, r.Script = p.judgeAll(runs), p.script()
	for _, kind := range []string{toCreate, toRemove} {
		if how.assumed[kind] && len(p.requests[kind]) > 0 && r.Supposed == nil {
			r.Supposed = []string{"that requests succeed, for nothing says how they were answered"}
		}
	}
	r.sum()
	if p.stuck >= 0 {
		r.Why = fmt.Sprintf("only up to %v ms: %s", t.Events[p.stuck].Ms, p.why)
		if r.Verdict == Agreed {
			r.Verdict = NotJudged
		}
	}
	return r, p, nil
}
