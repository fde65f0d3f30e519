package simtest

import (
	"fmt"
	"testing"

	"gyre/harness"
	"gyre/internal/testkit/samestate"
	"gyre/internal/testkit/seedflag"
	"gyre/sim"
)

// Test runs deterministic simulation tests on the world that build creates. It generates a plan of faults and
// operations from each seed and runs it. At the first plan that makes a check fail, it fails the test and prints
// the shrunk plan, the end of its trace and the command that reproduces it. The flags -gyre.seed and -gyre.seeds
// override the configuration.
func Test[M sim.Canonical](t testing.TB, c Config, build func(*Bed[M])) {
	t.Helper()
	if err := seedflag.Apply(&c.First, &c.Seeds); err != nil {
		t.Fatal(err)
	}
	r := Run(c, build)
	t.Log(r)
	if f := r.Finding; f != nil {
		f.Repeat = seedflag.Command(t.Name(), f.Seed)
		t.Error(f)
	}
}

// Run is like Test, but returns a report instead of failing a test, and ignores the flags. It runs one plan per
// seed until a check fails or the seeds are used up.
func Run[M sim.Canonical](c Config, build func(*Bed[M])) *Report {
	c = c.withDefaults()
	r := &Report{Drawn: map[string]int{}}
	if c.Seeds < 0 {
		return r
	}
	type run struct {
		plan *Plan
		*violation
	}
	// The hunt calls Play to run plan n, and then Take with the result, until Take returns false.
	h := harness.Hunt[run]{Count: uint64(c.Seeds)}
	h.Play = func(n uint64) run {
		p, v := planForSeed(&c, c.First+sim.Seed(n), build)
		if v == nil {
			r.add(p)
			v = checkPlan(&c, p, build, r, n%determinismCheckEvery == 0)
		}
		return run{p, v}
	}
	h.Take = func(_ uint64, f run) (more bool) {
		if f.violation != nil {
			r.Finding = buildFinding(&c, f.plan, f.violation, build)
		}
		return f.violation == nil
	}
	h.Run()
	return r
}

// determinismCheckEvery is the interval, in seeds, at which a plan is run twice to check determinism.
const determinismCheckEvery = 8

// Replay runs one plan, for example that of a finding, without shrinking it. It returns the finding, or nil if all
// checks hold. An error means that the text of the plan is invalid.
func Replay[M sim.Canonical](c Config, plan string, build func(*Bed[M])) (*Finding, error) {
	c = c.withDefaults()
	b := newBed[M](&c, &Plan{})
	b.populate(&c, build)
	p, err := readPlan(plan, b)
	if err != nil {
		return nil, err
	}
	// A negative budget turns shrinking off.
	c.Budget = -1
	// The last argument also checks that a second run is identical.
	if v := checkPlan(&c, p, build, &Report{}, true); v != nil {
		return buildFinding(&c, p, v, build), nil
	}
	return nil, nil
}

// add counts the directives of a plan.
func (r *Report) add(p *Plan) {
	r.Seeds++
	for i := range p.Steps {
		r.Drawn[p.Steps[i].Verb]++
	}
}

// planForSeed builds a world to learn its hosts and operations, and generates the plan for a seed. If building
// panics, it returns an empty plan and the panic as a violation.
func planForSeed[M sim.Canonical](c *Config, seed sim.Seed, build func(*Bed[M])) (p *Plan, v *violation) {
	p = &Plan{Seed: seed}
	b := newBed[M](c, p)
	defer func() {
		if e := recover(); e != nil {
			v = panicViolation(e)
		}
	}()
	b.populate(c, build)
	return generatePlan(c, b, seed), nil
}

// tryPopulate builds the world and reports whether that completed without a panic.
func tryPopulate[M sim.Canonical](c *Config, b *Bed[M], build func(*Bed[M])) (ok bool) {
	defer func() { ok = recover() == nil }()
	b.populate(c, build)
	return true
}

// checkPlan runs a plan, adds its statistics to r, and returns its violation or nil. If twice is set and the run
// passes, it also checks that a second run is identical and, if the run ended because its state recurred, that the
// nodes' Canon methods, which fingerprint their state, omit nothing.
func checkPlan[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M]), r *Report, twice bool) *violation {
	o := runOnce(c, p, build, nil)
	r.Events += o.events
	r.Virtual += o.at.Sub(0)
	if o.converged {
		r.Resting++
	}
	if o.violation != nil || !twice {
		return o.violation
	}
	if !o.same(runOnce(c, p, build, nil)) {
		return &violation{property: Determinism, text: describeDivergence(c, p, build)}
	}
	if o.looped {
		if text := findIncompleteCanon(c, p, build); text != "" {
			return &violation{property: Incomplete, text: text}
		}
	}
	r.Twice++
	return nil
}

// findIncompleteCanon checks that the nodes' Canon methods, which fingerprint their state, omit nothing. It runs a plan
// to its end, even if the state recurs, and looks for two steps of a node that differ although fingerprint and input
// were equal. It describes the first such pair, or returns "".
func findIncompleteCanon[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M])) string {
	var hosts []hostInfo
	steps := samestate.New[M]()
	runOnce(c, p, build, func(b *Bed[M]) func() {
		b.canonCheck, hosts = steps, b.hosts
		return func() {}
	})
	if len(steps.Differed) == 0 {
		return ""
	}
	d := steps.Differed[0]
	return fmt.Sprintf("Canon of host %s omits state that its steps depend on, such as a counter or the position "+
		"in a random stream: %s", hosts[d.Node-1].name, d)
}

// buildFinding shrinks a failing plan, reruns the result with tracing, and returns the finding. The rerun also
// validates the failure: it becomes a Determinism finding if it does not reproduce, and an Incomplete finding if it
// rests on a state fingerprint (a node's Canon method) that omits something.
func buildFinding[M sim.Canonical](c *Config, p *Plan, v *violation, build func(*Bed[M])) *Finding {
	f := &Finding{Seed: p.Seed, From: len(p.Steps), Plan: p, Property: v.property, Text: v.text, Stack: v.stack}
	if v.property == Stuck {
		return f // every further run would leak a goroutine
	}
	fails := func(p *Plan) bool {
		if v.property == Incomplete {
			return findIncompleteCanon(c, p, build) != ""
		}
		o := runOnce(c, p, build, nil)
		if v.property == Determinism {
			return !o.same(runOnce(c, p, build, nil))
		}
		return o.violation != nil && o.violation.property == v.property
	}
	if b := newBed[M](c, p); c.Budget > 0 && tryPopulate(c, b, build) {
		f.Plan, f.Plays = shrinkPlan(p, b, c.Budget, fails)
	}
	tracer, observe := traceTail[M](c.Tail)
	o := runOnce(c, f.Plan, build, observe)
	f.At, f.Event, f.Digest, f.Trace = o.at, o.events, o.digest, tracer.last()
	switch {
	case v.property == Determinism:
		f.Text = describeDivergence(c, f.Plan, build)
	case v.property == Incomplete:
		f.Text = findIncompleteCanon(c, f.Plan, build)
	case o.violation == nil || o.violation.property != v.property:
		f.Property, f.Text = Determinism, "the failure ("+v.property+": "+v.text+") did not reproduce"
	default:
		v = o.violation
		f.Rung, f.Text, f.Stack = v.rung, v.text, v.stack
		// A livelock is only proven if the fingerprints are complete.
		if o.looped {
			if text := findIncompleteCanon(c, f.Plan, build); text != "" {
				f.Property, f.Rung, f.Text = Incomplete, "", text
			}
		}
	}
	return f
}

// describeDivergence reruns a nondeterministic plan several times and describes the first difference between the
// traces.
func describeDivergence[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M])) string {
	d, _ := harness.Differ(func(trace *harness.Transcript) error {
		runOnce(c, p, build, traceTo[M](trace))
		return nil
	})
	if d != nil {
		return fmt.Sprintf("two runs of one plan diverge at line %d of the trace:\n    %s\n    %s\n"+
			"(look for map iteration, a real clock, or randomness that is not from b.Seed)", d.Line, d.One, d.Other)
	}
	return "two runs of one plan have equal traces, but the state of some node differs " +
		"(look for map iteration, a real clock, or randomness that is not from b.Seed)"
}
