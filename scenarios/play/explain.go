package play

import (
	"cmp"
	"slices"

	"gyre/checker/explain"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Explained is an outcome with the causes of its violations: its verdicts have Chain, Class, Dispute and Step.
type Explained struct {
	*Outcome
	// Buckets has one for each explained violation, in the order of checker.Properties, or the one of a fault.
	Buckets []verdict.Bucket
}

// Explain finds the causes of violations. It plays the plan again, unless there is nothing to explain, and returns a
// new outcome. If properties are named, it explains only those. Since it then needs no more of the run than what led to
// them, it may take much less time.
func (o *Outcome) Explain(properties ...string) Explained {
	if o.Fault != nil {
		b := verdict.Bucket{Property: verdict.Fault, Class: faultClass(o.Fault.Text), Algorithm: o.Algorithm.Name}
		return Explained{o, []verdict.Bucket{b}}
	}
	var wanted []int
	var open []verdict.Verdict
	for i, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated && (len(properties) == 0 || slices.Contains(properties, v.Property)) {
			wanted = append(wanted, i)
			if !slices.Contains(o.explained, v.Property) {
				open = append(open, v)
			}
		}
	}
	e := Explained{Outcome: o}
	if len(open) > 0 {
		digest := o.explain(open)
		e.Outcome = o.with(open)
		e.Digest = cmp.Or(o.Digest, digest)
	}
	for _, i := range wanted {
		v := &e.Report.Verdicts[i]
		e.Buckets = append(e.Buckets, verdict.Bucket{Property: v.Property, Rung: v.Rung.String(), Class: causalClass(v),
			Algorithm: o.Algorithm.Name})
	}
	return e
}

// explain adds their causes to some verdicts of an outcome. If Options.LateDigest is set and most of the run is needed
// anyway, it plays the rest, too, and returns the digest; otherwise 0.
func (o *Outcome) explain(verdicts []verdict.Verdict) (digest uint64) {
	var r beginning
	r.through = max(1, explain.Through(verdicts))
	late := o.played.LateDigest && o.Digest == 0 && !o.rested && r.through > o.Events/4*3
	digest = o.again(func(cfg *model.Config) sim.Observer[model.Msg] {
		r.Recording = explain.Record(cfg)
		return &r
	}, func() bool { return !late && r.over() }, late, nil)
	r.Explain(verdicts)
	return digest
}

// beginning is a recording of a run up to a step.
type beginning struct {
	*explain.Recording
	through uint64
}

func (r *beginning) over() bool { return r.Steps() >= r.through }

// Input implements sim.Observer.
func (r *beginning) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if !r.over() {
		r.Recording.Input(s, in)
	}
}

// Effect implements sim.Observer.
func (r *beginning) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s.Step <= r.through {
		r.Recording.Effect(s, e)
	}
}

// Event implements sim.Observer.
func (r *beginning) Event(at sim.Time, e sim.Outside) {
	if !r.over() {
		r.Recording.Event(at, e)
	}
}

// with returns a copy of an outcome with these verdicts, which are explained.
func (o *Outcome) with(explained []verdict.Verdict) *Outcome {
	c := *o
	c.Report.Verdicts, c.explained = slices.Clone(o.Report.Verdicts), slices.Clone(o.explained)
	for _, v := range explained {
		i := slices.IndexFunc(c.Report.Verdicts, func(old verdict.Verdict) bool { return old.Property == v.Property })
		c.Report.Verdicts[i] = v
		c.explained = append(c.explained, v.Property)
	}
	return &c
}

// Violated returns the names of the violated properties, in the order of checker.Properties. A run that ended with a
// fault has only verdict.Fault.
func (o *Outcome) Violated() []string {
	if o.Fault != nil {
		return []string{verdict.Fault}
	}
	var names []string
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated {
			names = append(names, v.Property)
		}
	}
	return names
}

// Reproduces reports whether an outcome has a violation in a bucket. If property and rung agree, it explains the
// violation to compare the causes.
func Reproduces(o *Outcome, b verdict.Bucket) bool {
	if o.Fault == nil {
		v := o.Report.Verdict(b.Property)
		if v.Status != verdict.Violated || v.Rung.String() != b.Rung {
			return false
		}
	}
	return slices.Contains(o.Explain(b.Property).Buckets, b)
}

// Watch plays the run of an outcome again, for an observer. The run ends early when enough returns true; nil plays all
// of it.
func Watch(o *Outcome, observer func(cfg *model.Config) sim.Observer[model.Msg], enough func() bool) {
	o.again(observer, enough, false, nil)
}

// again is Watch, and returns the digest of the run if it is wanted. With a remedy the run goes on after the end of the
// plan, where the remedy is carried out.
func (o *Outcome) again(observer func(cfg *model.Config) sim.Observer[model.Msg], enough func() bool, digest bool,
	remedy *plan.Directive) uint64 {
	again := o.played
	again.Seed, again.NoChecks, again.NoDigest, again.After = &o.Seed, true, !digest, nil
	again.Lean = again.Lean && !digest
	again.Measure, again.Record, again.Reconfirm, again.Enough = false, false, false, enough
	r := newPlayer(o.Plan, again, o.params)
	r.remedy = remedy
	r.options.Observers = []sim.Observer[model.Msg]{observer(r.config)}
	fault := r.guard(r.run)
	sim.Assert(fault == nil, "the run differed when it was played again: %v", fault)
	sim.Assert(!digest || r.atEnd.events == o.Events, "the run had %d events, and %d when it was played again", o.Events,
		r.atEnd.events)
	return r.atEnd.digest
}
