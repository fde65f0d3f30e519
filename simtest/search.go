package simtest

import (
	"fmt"
	"iter"
	"slices"

	"gyre/harness"
	"gyre/harness/evidence"
	"gyre/internal/samestate"
	"gyre/sim"
)

// determinismCheckEvery is the interval, in seeds, at which a plan is run twice to check determinism.
const determinismCheckEvery = 8

// lossBatch is the number of plans with lost datagrams that wait until the plans of all their seeds have run. A
// failure is thus found with the plan of a seed if possible, which the seed alone reproduces.
const lossBatch = 1000

// A trial runs one plan of a search, and returns it with its outcome.
type trial = func() (*Plan, *outcome)

// search proposes the runs of Test and Run, which count themselves in report. Each must be made before the next is
// asked for. There is one for the plan of each seed. If the loss of datagrams is enabled, each plan that sends some is
// run a second time with a few of them lost. Those second runs are collected, and made in batches.
func (s *subject[M]) search(report *Report) iter.Seq[trial] {
	return func(yield func(trial) bool) {
		var lossy []*Plan // the current batch
		for n := range s.config.Seeds {
			ofSeed := func() (*Plan, *outcome) {
				p, o, hosts := s.runSeed(s.config.First+sim.Seed(n), n%determinismCheckEvery == 0, report)
				if len(o.datagrams) > 0 {
					lossy = append(lossy, withLosses(p, o.datagrams, hosts))
				}
				return p, o
			}
			if !yield(ofSeed) {
				return
			}
			if len(lossy) < lossBatch && n < s.config.Seeds-1 {
				continue
			}
			for _, p := range lossy {
				if !yield(func() (*Plan, *outcome) { return p, s.runLossy(p, report) }) {
					return
				}
			}
			lossy = nil
		}
	}
}

// runSeed generates the plan of a seed, runs it, and counts the run in report. It also returns the names of the hosts
// of that seed's world. If the world cannot be built, the plan is empty and the outcome has the reason.
func (s *subject[M]) runSeed(seed sim.Seed, checkDeterminism bool, report *Report) (*Plan, *outcome, []string) {
	b, buildFailure := s.buildWorld(seed)
	if buildFailure != nil {
		return &Plan{Seed: seed}, &outcome{violations: []*violation{buildFailure}, stopped: true}, nil
	}
	p := generatePlan(s.config, b, seed)
	o := s.check(p, checkOptions{twice: checkDeterminism, recordDatagrams: slices.Contains(s.config.Faults, loseVerb)})
	report.addSeed(p, o, checkDeterminism)
	return p, o, b.hostNames()
}

// runLossy runs a plan that loses datagrams, and counts the run in report.
func (s *subject[M]) runLossy(p *Plan, report *Report) *outcome {
	o := s.check(p, checkOptions{})
	report.addLossy(p, o)
	return o
}

func newReport() *Report { return &Report{Drawn: map[string]int{}} }

// addSeed adds the run of a seed's plan p, with outcome o, to the report's statistics. ranTwice says that the plan was
// run a second time to check that it is deterministic.
func (r *Report) addSeed(p *Plan, o *outcome, ranTwice bool) {
	r.Seeds++
	r.Events += o.events
	r.Virtual += o.at.Sub(0)
	for i := range p.Steps {
		r.Drawn[p.Steps[i].Verb]++ // how often each kind of fault or operation was injected
	}
	if o.converged {
		r.Resting++
	}
	if ranTwice && len(o.violations) == 0 {
		r.Twice++
	}
}

// addLossy counts a run with lost datagrams. Its other directives have been counted with its seed.
func (r *Report) addLossy(p *Plan, o *outcome) {
	r.Lossy++
	r.Events += o.events
	r.Virtual += o.at.Sub(0)
	for i := range p.Steps {
		if isLoss(&p.Steps[i]) {
			r.Drawn[loseVerb]++
		}
	}
}

type checkOptions struct {
	twice           bool // check that a second run is identical, and that the fingerprints of the nodes are complete
	recordDatagrams bool
}

// check runs a plan and returns its outcome. Further runs may add a violation: that a second run differs from the
// first, or that a node's state fingerprint (its Canon method) is incomplete, so that a recurring state proves nothing.
func (s *subject[M]) check(p *Plan, options checkOptions) *outcome {
	o := s.runOnce(p, runOptions[M]{recordDatagrams: options.recordDatagrams})
	if o.stopped {
		return o
	}
	if options.twice && !o.same(s.runOnce(p, runOptions[M]{})) {
		o.stopWith(builtinViolation(Determinism, s.describeDivergence(p)))
		return o
	}
	if stateRecurred := o.looped; !stateRecurred {
		return o
	}
	// Verifying the fingerprints costs another run. Do it if a livelock rests on them, or thorough checks were asked for.
	isLivelock := func(v *violation) bool { return v.rung == evidence.Lasso.String() }
	if options.twice || slices.ContainsFunc(o.violations, isLivelock) {
		if omission := s.findIncompleteCanon(p); omission != "" {
			o.violations = slices.DeleteFunc(o.violations, isLivelock) // They are not proven.
			o.stopWith(builtinViolation(Incomplete, omission))
		}
	}
	return o
}

// findIncompleteCanon checks that the nodes' Canon methods, which fingerprint their state, omit nothing. It runs a plan
// to its end, even if the state recurs, and looks for two steps of a node that differ although fingerprint and input
// were equal. It describes the first such pair, or returns "".
func (s *subject[M]) findIncompleteCanon(p *Plan) string {
	var hosts []hostInfo
	steps := samestate.New[M]()
	// watch is called before the run, and installs the recorder of steps. There is nothing to do after the run.
	s.runOnce(p, runOptions[M]{watch: func(b *Bed[M]) func() {
		b.canonCheck, hosts = steps, b.hosts
		return func() {}
	}})
	if len(steps.Differed) == 0 {
		return ""
	}
	d := steps.Differed[0]
	return fmt.Sprintf("Canon of host %s omits state that its steps depend on, such as a counter or the position "+
		"in a random stream: %s", hosts[d.Node-1].name, d)
}

// describeDivergence reruns a nondeterministic plan several times and describes the first difference between the
// traces.
func (s *subject[M]) describeDivergence(p *Plan) string {
	d, _ := harness.Differ(func(trace *harness.Transcript) error {
		s.runOnce(p, runOptions[M]{watch: traceTo[M](trace)})
		return nil
	})
	if d != nil {
		return fmt.Sprintf("two runs of one scenario diverge at line %d of the trace:\n    %s\n    %s\n"+
			"(look for map iteration, a real clock, or randomness that is not from b.Seed)", d.Line, d.One, d.Other)
	}
	return "two runs of one scenario have equal traces, but the state of some node differs " +
		"(look for map iteration, a real clock, or randomness that is not from b.Seed)"
}
