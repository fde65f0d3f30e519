package simtest

import (
	"fmt"
	"slices"
	"testing"

	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/textfile"
	"gyre/sim"
)

// Test runs deterministic simulation tests on the world that build creates. It first replays the failures that earlier
// runs of the test have saved. Then it generates plans of faults and operations from each seed and runs them.
//
// Failures with the same cause are one finding. Test shrinks a new finding, saves it in Config.Dir, and prints it with
// its causes and the command that reproduces it. The test fails if a finding occurs that has not been
// accepted, and if a saved file cannot be read or has lost its test. docs/own-controller.md lists the flags.
func Test[M sim.Canonical](t testing.TB, c Config, build func(*Bed[M])) {
	t.Helper()
	options, err := intest.ReadOptions(t, c.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := intest.ApplySeeds(&c.First, &c.Seeds); err != nil {
		t.Fatal(err)
	}
	s := newSubject(&c, build)
	s.continuesAfterFailure, s.isTimed = true, options.Request != nil && options.Request.For > 0
	s.onExit = func(p *Plan) {
		t.Log("seed " + p.Seed.String() + ": a host, an operation or a check ended the test in this scenario:\n\n" +
			indent(p.String()) + "\nreproduce: " + options.SeedCommand(p.Seed))
	}
	c.Budget = options.ShrinkBudget(c.Budget)
	if *loseFlag { // -gyre.lose adds the loss of datagrams to the faults
		c.Faults = append(slices.Clone(c.Faults), loseVerb)
	}
	// A world that cannot be built is a mistake in the test, and there is no scenario worth saving.
	if _, v := s.buildWorld(c.First); v != nil {
		f := s.explain(&Plan{Seed: c.First}, v, 0)
		f.Repeat = options.SeedCommand(c.First)
		t.Error(cli.Safe(fmt.Sprint(f)))
		return
	}
	runCampaign(t, s, options)
}

// Run is like Test, but returns a report instead of failing a test. It ignores the flags, and neither reads nor writes
// files. It runs the plans of each seed until a check fails or the seeds are used up. A Stable check without a
// verdict gives a finding too, if nothing else does.
func Run[M sim.Canonical](c Config, build func(*Bed[M])) *Report {
	s := newSubject(&c, build)
	r := newReport()
	for run := range s.search(r) {
		if p, o := run(); o.last() != nil {
			r.Finding = s.explain(p, o.last(), c.Budget)
			return r
		} else if r.Finding == nil {
			r.Finding = o.missingVerdict(p)
		}
	}
	return r
}

// Replay runs one plan, for example that of a finding, without shrinking it. It returns the finding, or nil if all
// checks have a verdict and hold. An error means that the text of the plan is invalid. If the text is that of a file
// that Test has saved, and several checks fail, Replay returns the failure that the file records.
func Replay[M sim.Canonical](c Config, plan string, build func(*Bed[M])) (*Finding, error) {
	plan = textfile.Decode([]byte(plan)) // It may be the content of a file.
	record, _, _ := finding.Split(plan)  // parse reports the error
	s := newSubject(&c, build)
	s.continuesAfterFailure = !record.Cause.IsZero()
	p, err := s.parse(plan)
	if err != nil {
		return nil, err
	}
	o := s.check(p, checkOptions{twice: true, isPatient: true, byCount: s.adoptRules(p, record.Cause, plan)})
	if len(o.violations) == 0 {
		return o.missingVerdict(p), nil
	}
	recorded := slices.IndexFunc(o.violations, func(v *violation) bool { return record.Cause.SameSymptom(v.cause()) })
	return s.explain(p, o.violations[max(recorded, 0)], 0), nil
}

// A subject is what is tested: a configuration and a way to build its world.
type subject[M sim.Canonical] struct {
	config *Config
	stated Config // without the defaults
	build  func(*Bed[M])
	// continuesAfterFailure makes a run continue after a check has failed, so that one failure cannot hide another.
	continuesAfterFailure bool
	// canonGap says how a run has shown that the fingerprints are incomplete. It is empty until one has.
	canonGap string

	isTimed bool            // the search may end at any seed, so no kind of plan can wait
	counted []finding.Cause // of the saved files that count relapses; see adoptRules
	onExit  func(*Plan)     // if not nil, is called when the user's code ends the test during a run, as t.Fatal does

	// These serve the Stable checks.
	saved     []finding.Cause
	renamings []renaming
	budget    waitBudget
	lasting   []*lastingSearch
	isFailing bool
	first     *outcome // of the first run, which has a long wait
	roles     map[timerKey]role
	known     []knownUnrest
	unrests   map[string]*violation // the results of findUnrest
	work      uint64                // the cost of all runs so far
}

// newSubject fills in the defaults of c, and returns the subject that has it as its configuration.
func newSubject[M sim.Canonical](c *Config, build func(*Bed[M])) *subject[M] {
	s := &subject[M]{config: c, stated: *c, build: build, unrests: map[string]*violation{}, roles: map[timerKey]role{}}
	*c = c.withDefaults()
	return s
}

func (s *subject[M]) hasStatedTail() bool { return s.stated.Tail != 0 }

func (s *subject[M]) workSoFar() uint64 { return s.work }

// buildWorld builds the world of a seed without running it, to learn its hosts and operations. If building panics, it
// returns the panic as a violation.
func (s *subject[M]) buildWorld(seed sim.Seed) (b *Bed[M], v *violation) {
	b = newBed[M](s.config, &Plan{Seed: seed})
	defer func() {
		if value := recover(); value != nil {
			v = panicViolation(value, b.hostNames())
		}
	}()
	defer cryptoReader.use(&b.random)()
	b.populate(s.config, s.build)
	return b, nil
}

// parse parses a plan, and validates it against the world of the plan's own seed.
func (s *subject[M]) parse(text string) (*Plan, error) {
	var seed sim.Seed
	// If this fails, readPlan reports the mistake, and can say more about it.
	if p, err := ParsePlan(text); err == nil {
		seed = p.Seed
	}
	b, v := s.buildWorld(seed)
	if v != nil {
		return nil, fmt.Errorf("cannot build the world of seed %s: %s", seed, v.text)
	}
	return readPlan(text, b)
}
