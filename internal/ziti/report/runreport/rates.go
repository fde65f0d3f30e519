package runreport

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Seeds is a range of seeds.
type Seeds struct {
	First sim.Seed
	Count int
}

func (s Seeds) last() sim.Seed { return s.First + sim.Seed(s.Count-1) }

// String returns the range as --seeds takes it.
func (s Seeds) String() string { return fmt.Sprintf("%s..%s", s.First, s.last()) }

// A scenario that names no seed gets sampleSeeds of them, or as many as fit into sampleEvents. Events, unlike time, are
// the same on every machine.
const (
	sampleSeeds  = 10
	sampleEvents = 30_000_000
)

// rates counts the results of each planned run over a range of seeds.
type rates struct {
	Seeds
	byRun  [][]tally // indexed like Report.planned
	first  []tally   // of a sample: the results of its first seed
	events uint64

	exercised  map[int]*vacuity.Tally // by run
	unexpected map[int]sim.Seed       // by run: the first seed with a violation that is not expected
	undecided  map[int]sim.Seed       // by run: the first seed that has no verdict, although the scenario expects one
}

// A tally counts the seeds with which a planned run has one result.
type tally struct {
	Result
	count int
	// seed is the first of them that has the gravest outcome, and outcome is that of gyre run with this seed.
	seed    sim.Seed
	outcome cli.Outcome
}

// byGravity orders tallies as their outcomes decide the exit code.
func byGravity(a, b tally) int {
	order := []cli.Outcome{cli.Holds, cli.Inconclusive, cli.Violated, cli.InternalError}
	return cmp.Compare(slices.Index(order, a.outcome), slices.Index(order, b.outcome))
}

// byHarm is byGravity, but orders equal outcomes by their harm.
func byHarm(a, b tally) int { return cmp.Or(byGravity(a, b), cmp.Compare(a.harm, b.harm)) }

// count adds o, which is a planned run with some seed, and t, which is its result.
func (r *Report) count(run int, o Run, t tally) {
	x := r.rates
	x.add(run, t)
	x.events += o.Events
	if x.exercised == nil {
		x.exercised, x.unexpected, x.undecided = map[int]*vacuity.Tally{}, map[int]sim.Seed{}, map[int]sim.Seed{}
	}
	x.exercised[run] = cmp.Or(x.exercised[run], new(vacuity.Tally))
	x.exercised[run].Add(o.Outcome)
	if run >= len(r.Runs) || !r.Sample || !r.checksExpectations() {
		return
	}
	if _, ok := x.unexpected[run]; !ok && r.breaksExpectation(o) {
		x.unexpected[run] = o.Seed
	}
	if _, ok := x.undecided[run]; !ok && len(r.undecided(o)) > 0 {
		x.undecided[run] = o.Seed
	}
}

// breaksExpectation reports whether o, a planned run with some seed, violates a property that the scenario expects to
// hold, or says nothing about.
func (r *Report) breaksExpectation(o Run) bool {
	isBroken := func(e plan.Expectation) bool {
		return o.Breaks(e.Property) && r.hasLine(o, e.Property) && !r.expects(o, e.Property, verdict.Violated)
	}
	return slices.ContainsFunc(r.Plan.Expect, isBroken) || r.unexpected(o) != nil
}

// seedToShow returns the seed that decides the result of a planned run. Of a sample that is the first seed, unless
// another has a graver result.
func (r *Report) seedToShow(run int) sim.Seed {
	x := r.rates
	if r.Sample && r.checksExpectations() {
		if seed, ok := x.unexpected[run]; ok {
			return seed
		}
		if seed, ok := x.undecided[run]; ok {
			return seed
		}
		return x.First
	}
	if r.Sample && byGravity(x.gravest(run), x.first[run]) == 0 {
		return x.First
	}
	return x.gravest(run).seed
}

// add counts the result of one seed.
func (x *rates) add(run int, t tally) {
	i := slices.IndexFunc(x.byRun[run], func(old tally) bool { return old.Words == t.Words })
	if i < 0 {
		x.byRun[run] = append(x.byRun[run], t)
		return
	}
	old := &x.byRun[run][i]
	old.count++
	if byHarm(t, *old) > 0 {
		old.Result, old.seed, old.outcome = t.Result, t.seed, t.outcome
	}
}

// find returns the tally of a run for a result. Its count is 0 if no seed has had that result.
func (x *rates) find(run int, words string) tally {
	if i := slices.IndexFunc(x.byRun[run], func(t tally) bool { return t.Words == words }); i >= 0 {
		return x.byRun[run][i]
	}
	return tally{}
}

// gravest returns the result of a run that would decide the exit code.
func (x *rates) gravest(run int) tally { return slices.MaxFunc(x.byRun[run], byHarm) }

// sample counts the results of the runs that the report has, and of the same runs with the next seeds.
func (r *Report) sample() error {
	r.rates = &rates{Seeds: Seeds{r.Runs[0].Seed, 1}, byRun: make([][]tally, len(r.planned))}
	for run, o := range r.all() {
		r.rates.first = append(r.rates.first, r.tallyOf(run, o))
		r.count(run, o, r.rates.first[run])
	}
	for x := r.rates; x.Count < sampleSeeds && x.events+x.events/uint64(x.Count) <= sampleEvents && !r.isInterrupted(); {
		if err := r.countSeeds(1, sampleSeeds); err != nil {
			return err
		}
	}
	return nil
}

// countSeeds extends the rates by n seeds. total is how many there may be in the end.
func (r *Report) countSeeds(n, total int) error {
	type counted struct {
		tally
		run Run
		err error
	}
	x, runs := r.rates, len(r.planned)
	first, done := x.First+sim.Seed(x.Count), 0
	for c := range parallel.Each(n*runs, func(i int) counted {
		o, err := r.runQuickly(i%runs, first+sim.Seed(i/runs))
		if err != nil {
			return counted{err: err}
		}
		run := r.evaluate(i%runs, Run{Outcome: o})
		return counted{tally: r.tallyOf(i%runs, run), run: run}
	}) {
		if c.err != nil {
			return c.err
		}
		r.count(done%runs, c.run, c.tally)
		r.notePass(done%runs, c.run)
		r.adviser.Learn(c.run.decision(), r.planned[done%runs].Set)
		done++
		isLast := r.isInterrupted() && done%runs == 0 // Every planned run gets the same seeds.
		if done%runs == 0 {
			x.Count++
			r.Live.Show(func() string {
				return fmt.Sprintf("%s  %d of %d seeds", cli.Bar(float64(x.Count)/float64(total)), x.Count, total)
			})
		}
		if isLast {
			break
		}
	}
	return nil
}

func (r *Report) isInterrupted() bool { return r.Interrupted != nil && r.Interrupted() }

// runQuickly makes a planned run with another seed, and with the shortcuts that change no verdict.
func (r *Report) runQuickly(run int, seed sim.Seed) (*play.Outcome, error) {
	planned := r.planned[run]
	return r.trials.Run(r.Plan, play.Options{
		Algorithm: planned.Algorithm, Set: planned.Set, Events: planned.Events, Focus: planned.Focus, Seed: &seed,
		NoDigest: true, Lean: true, Hush: true, Record: true,
	})
}

// tallyOf returns the result of o, which is a planned run with some seed. It is safe for concurrent use.
func (r *Report) tallyOf(run int, o Run) tally {
	alone := r.alone(run, o)
	t := tally{Result: alone.summarizeWithCaveats(0, r.mainProperty()), count: 1, seed: o.Seed, outcome: cli.InternalError}
	if o.Fault == nil {
		t.outcome, _ = alone.conclude()
	}
	if t.outcome == cli.Inconclusive && !t.Fails && t.Words != endsInOutage {
		t.Words = notKnown
	}
	return t
}

// ratesJSON counts the results of one algorithm over a range of seeds.
type ratesJSON struct {
	First   string      `json:"first_seed"`
	Count   int         `json:"seeds"`
	Results []tallyJSON `json:"results"`

	// These are about the whole command, and the same in each line.
	Summary  []rate `json:"summary"`
	Deciding string `json:"deciding_seed"`
}

type tallyJSON struct {
	Result   string `json:"result"`             // for people, as in "spins"
	Status   string `json:"status"`             // holds, violated, unknown or fault
	Property string `json:"property,omitempty"` // the violation that describes these runs best
	Count    int    `json:"seeds"`
	Replay   string `json:"replay"` // of one of them
}

// toRatesJSON returns the rates of a run, or nil if the report has none.
func (r *Report) toRatesJSON(run int) *ratesJSON {
	if r.rates == nil {
		return nil
	}
	statuses := map[cli.Outcome]string{
		cli.Holds: "holds", cli.Violated: "violated", cli.Inconclusive: "unknown", cli.InternalError: "fault",
	}
	seed, _ := r.decidingSeed()
	j := &ratesJSON{First: r.rates.First.String(), Count: r.rates.Count, Summary: r.listRates(), Deciding: seed.String()}
	for _, t := range r.rates.byRun[run] {
		result := tallyJSON{Result: t.Words, Status: statuses[t.outcome], Count: t.count,
			Replay: r.commandFor("run", run, t.seed)}
		if t.outcome == cli.Violated {
			result.Property = t.Main.Property
		}
		j.Results = append(j.Results, result)
	}
	return j
}
