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

// Explain returns a copy of the outcome in which violations have their causal chains. Recording causes is
// expensive, so Run does not; Explain replays the run for the violations that are not yet explained. If properties
// are named it explains only those, and stops the replay as soon as it has seen what led to them.
func (o *Outcome) Explain(properties ...string) Explained {
	// A Fault is a failed assertion. A bucket is the key by which failures are deduplicated.
	if o.Fault != nil {
		b := verdict.Bucket{Property: verdict.Fault, Class: faultClass(o.Fault.Text), Algorithm: o.Algorithm.Name}
		return Explained{o, []verdict.Bucket{b}}
	}

	var requested []int // indexes of the verdicts to explain
	var unexplained []verdict.Verdict
	for i, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated && (len(properties) == 0 || slices.Contains(properties, v.Property)) {
			requested = append(requested, i)
			if !slices.Contains(o.explained, v.Property) {
				unexplained = append(unexplained, v)
			}
		}
	}

	result := Explained{Outcome: o}
	if len(unexplained) > 0 {
		digest := o.replayAndExplain(unexplained)
		result.Outcome = o.withExplained(unexplained)
		result.Digest = cmp.Or(o.Digest, digest)
	}
	for _, i := range requested {
		v := &result.Report.Verdicts[i]
		result.Buckets = append(result.Buckets, verdict.Bucket{Property: v.Property, Rung: v.Rung.String(),
			Class:     causalClass(v),
			Algorithm: o.Algorithm.Name})
	}
	return result
}

// replayAndExplain fills in the causes of the verdicts, by replaying the run with a recorder up to the last step that
// they depend on. If that is most of the run anyway, it may go on to the end to compute the run's hash (digest),
// provided that Options.LateDigest asks for this and the run has none yet. It returns that hash, or 0.
func (o *Outcome) replayAndExplain(verdicts []verdict.Verdict) (digest uint64) {
	var recording prefixRecording
	recording.through = max(1, explain.Through(verdicts))
	needsMostOfRun := recording.through > o.Events/4*3
	wantDigest := o.options.LateDigest && o.Digest == 0 && !o.endedEarly && needsMostOfRun
	record := func(cfg *model.Config) sim.Observer[model.Msg] {
		recording.Recording = explain.Record(cfg)
		return &recording
	}
	enough := func() bool { return !wantDigest && recording.complete() }
	digest = o.replay(record, enough, wantDigest, nil /* remedy */)
	recording.Explain(verdicts)
	return digest
}

// prefixRecording records a run up to step through, and ignores the rest.
type prefixRecording struct {
	*explain.Recording
	through uint64
}

func (r *prefixRecording) complete() bool { return r.Steps() >= r.through }

// Input implements sim.Observer.
func (r *prefixRecording) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if !r.complete() {
		r.Recording.Input(s, in)
	}
}

// Effect implements sim.Observer.
func (r *prefixRecording) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s.Step <= r.through {
		r.Recording.Effect(s, e)
	}
}

// Event implements sim.Observer.
func (r *prefixRecording) Event(at sim.Time, e sim.Outside) {
	if !r.complete() {
		r.Recording.Event(at, e)
	}
}

// withExplained returns a copy of the outcome in which the given explained verdicts replace the originals.
func (o *Outcome) withExplained(explained []verdict.Verdict) *Outcome {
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
// failed assertion has only verdict.Fault.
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

// Watch replays the run of an outcome, for an observer. The run ends early when enough returns true; nil runs all
// of it.
func Watch(o *Outcome, observer func(cfg *model.Config) sim.Observer[model.Msg], enough func() bool) {
	o.replay(observer, enough, false, nil)
}

// replay runs the outcome's scenario again, without the checker and with a new observer. The run stops early once the
// callback enough returns true. The run's hash is computed and returned only if digest is set. A non-nil remedy is an
// extra directive, executed at the end of the scenario, after which the run continues for remedyWatchTime. A
// replay that diverges is an assertion failure.
func (o *Outcome) replay(observer func(cfg *model.Config) sim.Observer[model.Msg], enough func() bool, digest bool,
	remedy *plan.Directive) uint64 {
	// Repeat the run with its own seed, but without the checks, callbacks and extra work of the first time.
	options := o.options
	options.Seed, options.NoDigest = &o.Seed, !digest
	options.NoChecks = true
	options.After, options.Enough = nil, enough
	// A replay that computes the hash takes no shortcuts, so it uses the real raft library and not the lightweight one.
	options.Lean = options.Lean && !digest
	options.Measure, options.Record, options.Reconfirm = false, false, false
	r := newRunner(o.Plan, options, o.params)
	r.remedy = remedy
	r.options.Observers = []sim.Observer[model.Msg]{observer(r.config)}
	fault := r.catchFault(r.run)
	sim.Assert(fault == nil, "the run differed when it was run again: %v", fault)
	sim.Assert(!digest || r.final.events == o.Events, "the run had %d events, and %d when it was run again", o.Events,
		r.final.events)
	return r.final.digest
}
