package simtest

import (
	"fmt"
	"testing"

	"gyre/harness"
	"gyre/internal/testkit/samestate"
	"gyre/internal/testkit/seedflag"
	"gyre/sim"
)

// Test tests the worlds that build makes. It draws a plan from each seed and plays it. It fails at the first plan that
// makes a check fail, and prints the shrunk plan, the end of its trace and the command that repeats it. The flags
// -gyre.seed and -gyre.seeds override the configuration.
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

// Run is Test without a test. It plays plans until there is a finding or all seeds are played.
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
	h := harness.Hunt[run]{Count: uint64(c.Seeds)}
	h.Play = func(n uint64) run {
		p, v := drawFor(&c, c.First+sim.Seed(n), build)
		if v == nil {
			r.add(p)
			v = examine(&c, p, build, r, n%twiceEvery == 0)
		}
		return run{p, v}
	}
	h.Take = func(_ uint64, f run) (more bool) {
		if f.violation != nil {
			r.Finding = explain(&c, f.plan, f.violation, build)
		}
		return f.violation == nil
	}
	h.Run()
	return r
}

// twiceEvery is the distance between seeds that are played twice.
const twiceEvery = 8

// Replay plays one plan, for instance one from a finding, and returns its finding, or nil if all checks hold. It does
// not shrink the plan. The error says what is wrong with the text of the plan.
func Replay[M sim.Canonical](c Config, plan string, build func(*Bed[M])) (*Finding, error) {
	c = c.withDefaults()
	b := newBed[M](&c, &Plan{})
	b.raise(&c, build)
	p, err := readPlan(plan, b)
	if err != nil {
		return nil, err
	}
	c.Budget = -1
	if v := examine(&c, p, build, &Report{}, true); v != nil {
		return explain(&c, p, v, build), nil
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

// drawFor draws the plan of a seed. If the world cannot be built, it returns an empty plan and a violation.
func drawFor[M sim.Canonical](c *Config, seed sim.Seed, build func(*Bed[M])) (p *Plan, v *violation) {
	p = &Plan{Seed: seed}
	b := newBed[M](c, p)
	defer func() {
		if e := recover(); e != nil {
			v = panicked(e)
		}
	}()
	b.raise(c, build)
	return draw(c, b, seed), nil
}

// built builds a world and reports whether that worked.
func built[M sim.Canonical](c *Config, b *Bed[M], build func(*Bed[M])) (ok bool) {
	defer func() { ok = recover() == nil }()
	b.raise(c, build)
	return true
}

// examine plays a plan, and plays it again if twice is set.
func examine[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M]), r *Report, twice bool) *violation {
	o := playOnce(c, p, build, nil)
	r.Events += o.events
	r.Virtual += o.at.Sub(0)
	if o.resting {
		r.Resting++
	}
	if o.violation != nil || !twice {
		return o.violation
	}
	if !o.same(playOnce(c, p, build, nil)) {
		return &violation{property: Determinism, text: differ(c, p, build)}
	}
	if o.looped {
		if text := missing(c, p, build); text != "" {
			return &violation{property: Incomplete, text: text}
		}
	}
	r.Twice++
	return nil
}

// missing plays a plan to its end, also when the state comes back. It says what shows that the canonical state of a
// node is not complete, or returns an empty text.
func missing[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M])) string {
	var hosts []hostInfo
	steps := samestate.New[M]()
	playOnce(c, p, build, func(b *Bed[M]) func() {
		b.steps, hosts = steps, b.hosts
		return func() {}
	})
	if len(steps.Differed) == 0 {
		return ""
	}
	d := steps.Differed[0]
	return fmt.Sprintf("Canon of host %s leaves out something that its steps depend on, such as a counter, or how often "+
		"it has drawn a number: %s", hosts[d.Node-1].name, d)
}

// explain shrinks a plan and returns the finding.
func explain[M sim.Canonical](c *Config, p *Plan, v *violation, build func(*Bed[M])) *Finding {
	f := &Finding{Seed: p.Seed, From: len(p.Steps), Plan: p, Property: v.property, Text: v.text, Stack: v.stack}
	if v.property == Stuck {
		return f // every further play would leave a goroutine behind
	}
	fails := func(p *Plan) bool {
		if v.property == Incomplete {
			return missing(c, p, build) != ""
		}
		o := playOnce(c, p, build, nil)
		if v.property == Determinism {
			return !o.same(playOnce(c, p, build, nil))
		}
		return o.violation != nil && o.violation.property == v.property
	}
	if b := newBed[M](c, p); c.Budget > 0 && built(c, b, build) {
		f.Plan, f.Plays = smaller(p, b, c.Budget, fails)
	}
	tracer, observe := watch[M](c.Tail)
	o := playOnce(c, f.Plan, build, observe)
	f.At, f.Event, f.Digest, f.Trace = o.at, o.events, o.digest, tracer.last()
	switch {
	case v.property == Determinism:
		f.Text = differ(c, f.Plan, build)
	case v.property == Incomplete:
		f.Text = missing(c, f.Plan, build)
	case o.violation == nil || o.violation.property != v.property:
		f.Property, f.Text = Determinism, "it failed before ("+v.property+": "+v.text+"), and does not when played again"
	default:
		v = o.violation
		f.Rung, f.Text, f.Stack = v.rung, v.text, v.stack
		if o.looped {
			if text := missing(c, f.Plan, build); text != "" {
				f.Property, f.Rung, f.Text = Incomplete, "", text
			}
		}
	}
	return f
}

// differ plays a plan again and again, and returns the first difference.
func differ[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M])) string {
	d, _ := harness.Differ(func(trace *harness.Transcript) error {
		playOnce(c, p, build, observe[M](trace))
		return nil
	})
	if d != nil {
		return fmt.Sprintf("two runs of one plan part at line %d of the trace:\n    %s\n    %s\n"+
			"(a map that is ranged over, a clock, or a draw that is not from b.Seed?)", d.Line, d.One, d.Other)
	}
	return "two runs of one plan have equal traces, but the state of some node differs: it keeps something that is " +
		"left to chance (a map that is ranged over, a clock, or a draw that is not from b.Seed)"
}
