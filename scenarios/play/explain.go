package play

import (
	"cmp"
	"slices"

	"gyre/checker/explain"
	"gyre/checker/verdict"
	"gyre/internal/harness"
	"gyre/internal/messageclass"
	"gyre/internal/zitibase/steering"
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
		b := verdict.Bucket{Property: verdict.Fault, Class: messageclass.OfFault(o.Fault.Text), Algorithm: o.Algorithm.Name}
		return Explained{o, []verdict.Bucket{b}}
	}

	if len(properties) == 0 {
		properties = o.Violated()
	}
	var requested []int // indexes of the verdicts to explain
	var unexplained []verdict.Verdict
	for i, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated && slices.Contains(properties, v.Property) {
			requested = append(requested, i)
			if !slices.Contains(o.explained, v.Property) && v.Problem != verdict.OwnCheck {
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

// replayAndExplain fills in the causes of the verdicts. It replays the run with a recorder, and stops after the last
// step that they depend on.
//
// A run that was made without its hash (digest) can get it on the way, if steering.Options.LateDigest asks for that
// and the replay must cover most of the run anyway. The replay then goes on to the end and returns the hash; otherwise
// it returns 0.
func (o *Outcome) replayAndExplain(verdicts []verdict.Verdict) (digest uint64) {
	lastNeededStep := max(1, explain.Through(verdicts))
	recording := prefixRecording{through: lastNeededStep}
	record := func(cfg *model.Config) sim.Observer[model.Msg] {
		recording.Recording = explain.Record(cfg)
		return &recording
	}

	lacksDigest := steering.Of(&o.options).LateDigest && o.Digest == 0
	needsMostOfRun := lastNeededStep > o.Events/4*3
	wantDigest := lacksDigest && needsMostOfRun && !o.endedEarly && !o.outgrewHistory
	enough := func() bool { return !wantDigest && recording.complete() }

	digest = o.replay(replayOptions{observer: record, enough: enough, digest: wantDigest, lean: true}).digest
	recording.Explain(verdicts)
	return digest
}

// prefixRecording records a run up to step through, and ignores the rest.
type prefixRecording struct {
	*explain.Recording
	through uint64
}

var _ harness.SelectiveObserver = (*prefixRecording)(nil)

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
// failed assertion has only verdict.Fault. One spin is one failure, so linearizable is left out if it only repeats that
// another property has seen a terminator oscillate.
//
// The result includes advisory violations, which do not fail gyre run. For the verdict of that command in a test, call
// [gyre/gyretest.TestScenario].
func (o *Outcome) Violated() []string {
	if o.Fault != nil {
		return []string{verdict.Fault}
	}
	var names []string
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated && !o.repeatsOscillation(v) {
			names = append(names, v.Property)
		}
	}
	return names
}

// CountsAsFailure reports whether v belongs in a count of failures: it is not advisory, and it is not linearizable in a
// run whose oscillation another property reports. A property that the scenario has expectations for always counts.
func (o *Outcome) CountsAsFailure(v *verdict.Verdict) bool {
	isRepeated := v.Property == Linearizable && o.Report.IllegalLifeCycle && o.Report.HasNeedlessDeletes() &&
		!o.Plan.Expects(Linearizable)
	return !v.Advisory && !isRepeated
}

// repeatsOscillation reports whether v is an illegal life cycle in a run that fails for needless deletes anyway.
func (o *Outcome) repeatsOscillation(v *verdict.Verdict) bool {
	return v.Problem == verdict.Oscillates && o.Report.HasNeedlessDeletes()
}

// BeginsWithStaleAnswer reports whether the violation of a property is part of a cycle of creates and deletes that a
// stale answer has started. A single relapse has no cycle of its own, but the same delete may be illegal in a life
// cycle.
func (o *Outcome) BeginsWithStaleAnswer(property string) bool {
	created := o.Report.Verdict(property).Evidence.Undo.Created
	if property == "stays-converged" && created != 0 && created == o.Report.LifeCycles.Evidence.Undo.Created {
		property = Linearizable
	}
	cycle := o.Explain(property).Report.Verdict(property).Dispute
	return cycle != nil && cycle.Stale != nil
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
	o.replay(replayOptions{observer: observer, enough: enough})
}

// replayOptions says how a replay differs from the run that it repeats.
type replayOptions struct {
	observer func(cfg *model.Config) sim.Observer[model.Msg] // returns the only observer of the replay
	enough   func() bool                                     // ends the replay by returning true; may be nil
	digest   bool                                            // compute the hash of the run
	lean     bool                                            // use the lightweight raft, unless there is a hash

	// remedy, if not nil, is an extra directive at the end of the scenario. The run goes on for remedyWatchTime after it.
	remedy *plan.Directive
}

// replay runs the outcome's scenario again with the same seed, so that a new observer can watch it. The result has a
// hash if how asks for it. A replay that is seen to diverge from the first run is an assertion failure.
func (o *Outcome) replay(how replayOptions) finalState {
	options := o.options
	options.Seed = &o.Seed
	steering.Of(&options).Enough = how.enough
	options.NoDigest = !how.digest
	options.Lean = (options.Lean || how.lean) && !how.digest // A hash is computed with the real raft library.
	// Do not repeat the checks, the callback and the measurements of the first run.
	options.NoChecks, steering.Of(&options).After = true, nil
	options.Measure, options.Record, options.Reconfirm = false, false, false

	r := newRunner(o.Plan, options, o.params)
	r.remedy = how.remedy
	r.options.Observers = []sim.Observer[model.Msg]{how.observer(r.config)}
	fault := r.catchFault(r.run)
	sim.Assert(fault == nil, "the run differed when it was run again: %v", fault)
	if how.digest { // Such a replay runs to the end, so its events can be counted.
		sim.Assert(r.final.events == o.Events, "the run had %d events, and %d when it was run again", o.Events,
			r.final.events)
	}
	return r.final
}
