package play

import (
	"gyre/checker"
	"gyre/checker/gauge"
	"gyre/checker/linear"
	"gyre/internal/harness"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Options say how a scenario is run. Only Algorithm is required.
type Options struct {
	// Algorithm is a model or a version of OpenZiti. The settings of a version apply before those of the scenario.
	Algorithm model.Algorithm
	// Registry replaces the algorithm's hosting registry; nil keeps it. Everything else behaves as the algorithm's
	// release.
	Registry router.Maker
	Seed     *sim.Seed    // instead of the scenario's
	Set      []string     // name=value, applied after the scenario's settings
	Supposed Supposed     // what the run assumes beyond the model
	Shuffle  bool         // draw the order of events of one instant from the seed; a scenario can ask for it, too
	Settle   sim.Duration // least length of the settle phase, if the scenario's is shorter
	Events   uint64       // limit on events; 0 is plan.EventsMax

	Checks    []checker.Check           // your own; their verdicts follow those of the built-in properties
	NoChecks  bool                      // no checker: no verdicts
	Observers []sim.Observer[model.Msg] // see every step of the run
	Measure   bool                      // measure the run: Outcome.Reading
	Record    bool                      // keep the operations of routers and clients in Outcome.Recorder
	// Focus makes the verdicts describe what happens from this time on: see checker.Checker.Focus.
	Focus sim.Time
	// StopAt names a property. The run may end as soon as that is violated for certain: see Outcome.Stopped.
	// The harm of other properties may then not be compared with that of a correct algorithm.
	StopAt string
	// Reconfirm continues a run that missed a deadline, up to 16 times the deadline, unless that takes far more events
	// than the run. Digest, Events and Virtual are those at the end of the scenario. Observers see the continuation, too.
	Reconfirm bool
	// Forks is how many more runs to run after a violation. They differ by chance alone, from the last external event on.
	// The verdicts say how many of them recover.
	Forks uint64

	// NoDigest, Lean and Hush make a run faster, and change no verdict. With NoDigest, Outcome.Digest is 0. With Lean,
	// controllers use a lightweight raft instead of etcd's library; the run and its digest are the same. Hush skips the
	// heartbeats of an idle end, if every observer is a Restarter, and Reconfirm is not set. All other timers fire, and
	// a digest covers only the events that ran.
	NoDigest, Lean, Hush bool

	steeringHolder //nolint:unused // steering.Of reaches it through an interface.

	// forceHeartbeats marks the last attempt, after skipping heartbeats proved unsound.
	forceHeartbeats bool
	skipFrom        sim.Time // when an earlier attempt met activity without heartbeats
}

// steeringHolder makes the name of the embedded field unexported.
type steeringHolder = steering.Holder //nolint:unused // It is the type of that field.

// A Runner runs scenarios like Run. It may remember outcomes, or refuse a run.
type Runner interface {
	Run(p *plan.Plan, options Options) (*Outcome, error)
}

// endsEarly reports whether the options ask to skip the heartbeats of an idle end.
func (o *Options) endsEarly() bool {
	return o.Hush && !o.Reconfirm && !o.NoChecks
}

// eventLimit returns how many events a run may have.
func (o *Options) eventLimit() uint64 {
	if o.Events == 0 {
		return plan.EventsMax
	}
	return o.Events
}

// Outcome is the result of running a scenario.
type Outcome struct {
	Plan      *plan.Plan
	Algorithm model.Algorithm
	Seed      sim.Seed
	Report    checker.Report
	Digest    uint64 // equal digests mean equal runs
	Events    uint64
	Virtual   sim.Duration
	Names     *model.Names
	Limit     *sim.Limit       // the limit that ended the run, if one did: the verdicts are unknown
	Fault     *sim.Fault       // the assertion that failed at step Events, if one did
	Skipped   []string         // directives that could not be carried out, and why
	Idle      []string         // directives that changed nothing, and why
	Recorder  *linear.Recorder // nil unless asked for
	Reading   *gauge.Reading   // nil unless asked for
	Window    steering.Window  // of an explicit schedule
	// FailedCalls has the entries of Skipped that are calls which were made, and reached no terminator.
	FailedCalls []string
	// Porcupine is the second opinion on linearizable. It is zero until CrossCheck has asked for it. Undecided means
	// that the life cycles are legal, and that there were too many answers.
	Porcupine linear.Ruling
	Acted     model.Switches // the fixes of suspects that have acted
	// Consulted has the bugs and fixes that some node has asked about. No other can change the events that were run.
	Consulted model.Switches
	// ComparedEvents are those of the further runs that have compared this one with a correct algorithm.
	ComparedEvents uint64
	// Stopped is set if Options.StopAt has ended the run. The verdicts on all other properties are then unknown.
	Stopped bool
	// Trials, if it is set, makes the reruns of Supposing, which then skip their idle ends.
	Trials Runner

	options Options // options are those of the run, for replays.
	// outgrewHistory is set if the run has ended because its history was too long for Options.Checks.
	outgrewHistory bool
	// endedEarly is set if the heartbeats of the idle end were skipped; see Options.Hush.
	endedEarly  bool
	hadHalfOpen bool
	attempts    []*harness.Attempt
	params      model.Params
	explained   []string // properties
}

// As returns a copy of the outcome for another algorithm and other assumptions, which replays then use. The caller
// must know that they give the same run: see Consulted.
func (o *Outcome) As(a model.Algorithm, s Supposed) *Outcome {
	c := *o
	c.Algorithm, c.options.Algorithm, c.options.Supposed = a, a, s
	return &c
}

// Params returns the parameters of the run.
func (o *Outcome) Params() model.Params { return o.params }

// Observers returns those of the run's options.
func (o *Outcome) Observers() []sim.Observer[model.Msg] { return o.options.Observers }

// Why returns the text of the verdict on a property, or of the assertion that failed.
func (o *Outcome) Why(property string) string {
	if o.Fault != nil {
		return o.Fault.Text
	}
	return o.Report.Verdict(property).Text
}

// NotCarriedOut returns Skipped without FailedCalls.
func (o *Outcome) NotCarriedOut() (steps []string) {
	calls := o.FailedCalls // They are in the same order.
	for _, step := range o.Skipped {
		if len(calls) > 0 && calls[0] == step {
			calls = calls[1:]
		} else {
			steps = append(steps, step)
		}
	}
	return steps
}

// Missed returns the steps of the scenario that have never been carried out in full. Steps that differ only in their
// times count as one, so it is enough if one repetition has taken place.
func (o *Outcome) Missed() (steps []string) {
	if len(o.Skipped) == len(o.FailedCalls) {
		return nil
	}
	isDecided := map[string]bool{}
	for _, a := range o.attempts {
		if !a.IsSkipped {
			isDecided[plan.Text(a.Step)] = true
		}
	}
	for _, a := range o.attempts {
		if text := plan.Text(a.Step); !isDecided[text] {
			isDecided[text], steps = true, append(steps, sim.Duration(a.Step.At).String()+" "+text)
		}
	}
	return steps
}

// LeftOut returns the first step of each verb that the model cannot carry out in full with any seed, as when it lacks
// that operation for a client. Each has the form of the entries of Skipped.
func (o *Outcome) LeftOut() (steps []string) {
	isListed := map[string]bool{}
	for _, a := range o.attempts {
		if a.LeftOut != "" && !isListed[a.Step.Verb] {
			isListed[a.Step.Verb] = true
			steps = append(steps, sim.Duration(a.Step.At).String()+" "+plan.Text(a.Step)+": "+a.LeftOut)
		}
	}
	return steps
}
