// Package play runs scenarios as deterministic simulations. It builds the cluster, executes the timeline, ends
// every fault when the settle phase begins, and has the checker check the run.
package play

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"gyre/checker"
	"gyre/checker/gauge"
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/harness"
	"gyre/internal/zitibase/cluster"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/model/controller"
	"gyre/model/router"
	"gyre/model/sdk"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Run simulates a scenario with one algorithm and checks its properties. The outcome is immutable, and only
// Explain, Reproduces and Watch replay the run. A violated property, an exceeded limit and a failed assertion are
// all outcomes. An error means that the options are invalid, or name a schedule that does not fit this run.
//
// If the checker tolerates much harm, Run also runs the scenario with a correct algorithm, unseen by the observers.
// Harm that this does not suffer is a violation.
func Run(p *plan.Plan, options Options) (*Outcome, error) {
	outcome, err := runOnce(p, options)
	if err != nil {
		return outcome, err
	}
	outcome.compareWithCorrect()
	// Rerun with other network delays, to see how much the violation depends on timing.
	if options.Forks > 0 && outcome.Fault == nil && len(outcome.Violated()) > 0 {
		if err := runForks(outcome, options, options.Forks); err != nil {
			return nil, err
		}
	}
	return outcome, nil
}

// runOnce is Run without any run beside the one that was asked for.
func runOnce(p *plan.Plan, options Options) (*Outcome, error) {
	params := options.Algorithm.Release.Params()
	if err := setParams(&params, model.SettingsOf(options.Algorithm.Version)); err != nil {
		return nil, err
	}
	impliedHA := params.HA
	if err := overrideParams(&params, p, options.Set); err != nil {
		return nil, err
	}
	// A version whose routers always run the new tunneler has no ha.enabled to switch off. If the scenario names other
	// versions, those may have it, and cluster.Running decides for each router.
	if options.Algorithm.Version != "" && !p.NamesVersions() {
		params.HA = max(params.HA, impliedHA)
	}
	if options.Algorithm.Release == 0 {
		return nil, errors.New("no algorithm: name one of those listed")
	}
	if err := validateChecks(options.Checks); err != nil {
		return nil, err
	}
	// Refuse a scenario that this algorithm does not support.
	if err := p.Plays(options.Algorithm); err != nil {
		return nil, err
	}
	r := newRunner(p, options, params)
	r.fault = r.catchFault(r.run)
	// Heartbeats were turned off to save time, but the cluster was not idle after all.
	if r.skipWasUnsound() {
		return r.rerunWithHeartbeats()
	}
	return r.outcome(), r.scheduler.mismatchError()
}

// overrideParams applies the settings of scenario p to params, and then those in set, which have the form name=value.
func overrideParams(params *model.Params, p *plan.Plan, set []string) error {
	for _, s := range p.Settings {
		if err := params.Set(s.Name, s.Value); err != nil {
			return fmt.Errorf("%s: set: %w", p.Name, err)
		}
	}
	return setParams(params, set)
}

func setParams(params *model.Params, set []string) error {
	for _, s := range set {
		name, value, ok := strings.Cut(s, "=")
		if !ok {
			return fmt.Errorf("bad setting %q: write name=value, as in latency=40ms", s)
		}
		if err := params.Set(name, value); err != nil {
			return err
		}
	}
	return nil
}

// catchFault calls f and converts a failed assertion or any other panic into a fault, unless steering.Options.Panic is
// set. Panics are recovered nowhere else.
func (r *runner) catchFault(f func()) (fault *sim.Fault) {
	if steering.Of(&r.options).Panic {
		f()
		return nil
	}
	defer func() {
		switch v := recover().(type) { //tidy:ok the boundary of a run
		case nil: // There was no panic.
		case sim.Fault:
			fault = &v
		default: // Package fmt survives a method Error that panics.
			fault = &sim.Fault{Text: fmt.Sprintf("panic: %v", v)}
		}
		if fault != nil && r.activeCheck != "" {
			fault.Text = fmt.Sprintf("the check %s panics with seed %s: %s", r.activeCheck, r.config.Seed,
				strings.TrimPrefix(fault.Text, "panic: "))
		}
	}()
	f()
	return nil
}

// runner holds the state of one run of one scenario.
type runner struct {
	plan     *plan.Plan
	options  Options
	config   *model.Config
	cluster  *cluster.Cluster
	timeline *harness.Timeline[*cluster.Cluster]
	checker  *checker.Checker // nil without checks
	recorder *linear.Recorder // nil unless asked for
	gauge    *gauge.Gauge     // nil unless asked for
	reading  *gauge.Reading

	hasWitness       func() bool // for Options.StopAt; may be nil
	stoppedAtWitness bool

	readHistory    func() *checker.History // nil without Options.Checks
	activeCheck    string                  // the name of the check that is running
	reachedEnd     bool
	outgrewHistory bool // the run has ended for that reason

	remedy    *plan.Directive // carried out at the end of the scenario; see remedy.go
	scheduler *scheduler      // nil without steering.Options.Order
	window    steering.Window

	processes []sim.Node[model.Msg] // the newest of each host, in the order of their ids, so the controllers come first

	skip *heartbeatSkip // skip is nil unless heartbeats may be skipped.
	// skipPending is set if the options allow skipping heartbeats and skip has not been created yet.
	skipPending bool
	settling    bool
	report      checker.Report
	limit       *sim.Limit
	lastEvent   uint64 // with which reconfirm gives up; 0 until that begins
	final       finalState
	fault       *sim.Fault
}

// newRunner prepares the configuration and cluster for one run, including nodes pinned to other releases. The
// simulated world is created later, by buildWorld.
func newRunner(p *plan.Plan, o Options, params model.Params) *runner {
	seed := p.Seed
	if o.Seed != nil {
		seed = *o.Seed
	}
	r := &runner{plan: p, options: o, config: buildConfig(p, o.Algorithm, params, seed)}
	o.Supposed.apply(r.config) // switches on the bugs that the options assume
	// Two optional shortcuts make the run faster: a lightweight raft, and no heartbeats once the cluster is idle.
	r.config.LeanRaft = o.Lean
	r.skipPending = o.maySkipHeartbeats()
	r.processes = make([]sim.Node[model.Msg], len(r.config.Names.Nodes)-1)
	r.cluster = cluster.New(r.config)
	for _, s := range p.Settings {
		r.cluster.Chosen = append(r.cluster.Chosen, s.Name+"="+s.Value)
	}
	r.cluster.Chosen = append(r.cluster.Chosen, o.Set...)
	for _, v := range p.Versions {
		for _, id := range p.Members(v.Nodes) {
			// This only selects the release that the node will start with.
			r.cluster.Run(id, v.Release)
		}
	}
	return r
}

// buildWorld creates the simulated world with its timeline, a host for each controller, router and SDK process,
// the links, and the observers that the options ask for.
func (r *runner) buildWorld() {
	params := &r.config.Params
	link := sim.Link{Latency: params.Latency, Jitter: params.Jitter, Queue: int(params.SendQueue)}
	steered := steering.Of(&r.options)
	w := sim.New[model.Msg](sim.Config{
		Seed: r.config.Seed, Names: r.config.Names, Events: r.options.eventLimit(), Heap: steered.Heap, Link: link,
		NoDigest: r.options.NoDigest, Shuffle: (r.plan.Shuffle || r.options.Shuffle) && steered.Order == nil,
		NoHistory: steered.Order == nil, DialsAwaitResume: true,
	})
	w.SetConnTimeouts(r.connTimeouts)
	w.UseMonotonicClocks()
	r.cluster.World = w
	r.timeline = harness.New(r.cluster, cluster.Directives(), newResolver(r.plan, r.cluster, r.config.Names))
	r.cluster.Timeline = r.timeline
	r.timeline.Idle = append(r.timeline.Idle, idleVersions(r.plan)...)
	for id := sim.NodeID(1); int(id) < len(r.config.Names.Nodes); id++ {
		lanes, boot := r.hostOf(id)
		added := w.AddHost(r.config.Names.Nodes[id], lanes, r.wrapBoot(id, boot))
		sim.Assert(added == id, "host %d was added as %d", id, added)
	}
	r.setLinks(link)
	r.addObservers(w)
}

// hostOf returns the work queues (lanes) of a node's host, and the function that starts a process on it.
func (r *runner) hostOf(self sim.NodeID) ([]sim.Lane, func(uint32) sim.Node[model.Msg]) {
	newProcess, lanes := router.New, router.Lanes(&r.config.Params)
	switch {
	case r.plan.IsController(self):
		newProcess, lanes = controller.New, controller.LanesOf(r.config)
	case r.plan.IsSDK(self):
		newProcess, lanes = sdk.New, nil
	case r.options.Registry != nil:
		newProcess = func(cfg *model.Config, self sim.NodeID) sim.Node[model.Msg] {
			return router.NewWith(cfg, self, r.options.Registry)
		}
	}
	return lanes, func(uint32) sim.Node[model.Msg] {
		cfg := r.cluster.Running(self)
		for _, o := range r.options.Observers {
			if o, ok := o.(ProcessObserver); ok {
				o.NewProcess(self, cfg)
			}
		}
		return newProcess(cfg, self)
	}
}

// A ProcessObserver is an observer that needs to know which release each process runs, which upgrades change.
type ProcessObserver interface {
	// NewProcess is called before the first step of each process, with the configuration that it is built from.
	NewProcess(node sim.NodeID, cfg *model.Config)
}

// addObservers attaches the cluster's own observer, the checker and the gauge if the options ask for them, and the
// caller's observers.
func (r *runner) addObservers(w *sim.World[model.Msg]) {
	w.ObserveOnly(r.cluster.Observer(), cluster.Interest())
	if !r.options.NoChecks {
		r.checker = checker.NewIn(cmp.Or(steering.Of(&r.options).Memory, new(checker.Memory)), r.config)
		r.checker.Focus(r.options.Focus)
		if r.options.Record && !r.config.Gossips() { // With gossip there is no log order to check a history against.
			r.recorder = r.checker.Recorder()
		}
		if len(r.options.Checks) > 0 {
			r.readHistory = r.checker.KeepHistory()
		}
		w.ObserveOnly(r.checker, checker.Interest())
		r.hasWitness = r.checker.Witness(r.options.StopAt)
	}
	if r.options.Measure {
		r.gauge = gauge.New(r.config)
		w.Observe(r.gauge)
	}
	for _, o := range r.options.Observers {
		var interest sim.Interest
		if o, ok := o.(harness.SelectiveObserver); ok {
			interest = o.Interest()
		}
		w.ObserveOnly(o, interest)
	}
}

// NodeObserver is an observer that also wants to see the processes themselves. It must not change them.
type NodeObserver interface {
	Booted(self sim.NodeID, process sim.Node[model.Msg])
}

// wrapBoot wraps a host's boot function so that each new process is shown to every NodeObserver. When a scheduler
// dictates the order of events, it also wraps each controller in an instantApplier.
func (r *runner) wrapBoot(self sim.NodeID, boot func(uint32) sim.Node[model.Msg]) func(uint32) sim.Node[model.Msg] {
	return func(life uint32) sim.Node[model.Msg] {
		process := boot(life)
		r.processes[self-1] = process
		for _, o := range r.options.Observers {
			if o, ok := o.(NodeObserver); ok {
				o.Booted(self, process)
			}
		}
		if r.scheduler != nil && r.plan.IsController(self) {
			return instantApplier{process, r.scheduler}
		}
		return process
	}
}

// setLinks gives links between controllers their larger send queue, and then applies the scenario's link lines. The
// argument holds the default settings.
func (r *runner) setLinks(defaults sim.Link) {
	betweenControllers := defaults
	betweenControllers.Queue = meshQueue
	for a := range r.plan.Controllers + r.plan.Spares {
		for b := range r.plan.Controllers + r.plan.Spares {
			if a != b {
				r.cluster.SetLink(sim.NodeID(a+1), sim.NodeID(b+1), betweenControllers)
			}
		}
	}
	for _, setting := range r.plan.Links {
		r.timeline.EachPair([]plan.Pair{setting.Pair}, func(from, to sim.NodeID) {
			link := defaults
			if r.plan.IsController(from) && r.plan.IsController(to) {
				link.Queue = meshQueue
			}
			link.Latency = setting.Latency
			// A negative jitter means the default.
			if setting.Jitter >= 0 {
				link.Jitter = setting.Jitter
			}
			r.cluster.SetLink(from, to, link)
		})
	}
}

// run executes the scenario: it builds the world, fills the timeline, simulates to the end and collects the results.
func (r *runner) run() {
	r.buildWorld()
	end := r.fillTimeline()
	r.runUntil(end)

	now := r.cluster.Now()
	r.final = finalState{r.cluster.Digest(), r.cluster.Events(), now.Sub(0)}
	if r.gauge != nil {
		reading := r.gauge.Read(now)
		r.reading = &reading
	}
	if r.checker != nil {
		r.collectVerdicts(now)
	}
}

// fillTimeline schedules the start of the cluster, the scenario's directives, and the fault-free settle phase after
// them. It returns the time at which the run ends.
func (r *runner) fillTimeline() (end sim.Time) {
	r.timeline.Add(0, func() { r.cluster.Open(r.plan.Manual) })
	settleAt := r.plan.SettleAt
	for i := range r.plan.Steps {
		endsAt := r.timeline.Direct(&r.plan.Steps[i]) // schedules the directive
		settleAt = max(settleAt, endsAt)
	}
	r.timeline.Add(settleAt, r.beginSettle)
	// A forked run switches to other random delays partway through.
	if fork := steering.Of(&r.options).Fork; fork != nil {
		r.timeline.Add(fork.At, func() { r.cluster.Reseed(fork.Seed) })
	}
	// If the options dictate the order of events, the settle phase must be longer.
	extraSettle := r.installScheduler(settleAt)
	end = settleAt.Add(max(r.plan.Settle, r.options.Settle) + extraSettle)
	// A remedy is an extra directive at the end, to test whether it ends an outage.
	if r.remedy != nil {
		r.timeline.Direct(r.remedy)
		end = end.Add(remedyWatchTime)
	}
	return end
}

// collectVerdicts has the checker judge the run that ended at now. If the options say so, the run continues to
// reconfirm a missed deadline.
func (r *runner) collectVerdicts(now sim.Time) {
	r.report = r.checker.Finish(now)
	isTooShort := r.cluster.HasUnfinishedOrders() // The checker learns of a change only from the log.
	ofChecks := r.judgeChecks()
	if r.options.Reconfirm && r.limit == nil && !r.stoppedAtWitness && !r.outgrewHistory {
		r.reconfirm()
	}
	r.report.Verdicts = append(r.report.Verdicts, ofChecks...)
	for i := range r.report.Verdicts {
		v := &r.report.Verdicts[i]
		if isTooShort && v.Property == "converges" && (v.Status == verdict.Holds || v.Status == verdict.NotJudged) {
			*v = verdict.Verdict{Property: v.Property, Status: verdict.Unknown,
				Text: "the run ends before the cluster has confirmed the last change: settle for longer"}
		}
		if r.stoppedAtWitness && v.Property != r.options.StopAt {
			*v = verdict.Verdict{Property: v.Property, Status: verdict.Unknown, Advisory: v.Advisory,
				Text: "the run was stopped when it violated " + r.options.StopAt}
		}
		if r.outgrewHistory && v.Status != verdict.Violated {
			*v = verdict.Verdict{Property: v.Property, Status: verdict.Unknown, Advisory: v.Advisory, Text: historyIsTooLong}
		}
		// An advisory verdict decides nothing, unless the scenario has an expectation for the property.
		v.Advisory = v.Advisory && !r.plan.Expects(v.Property)
	}
}

// beginSettle starts the settle phase: every fault ends, and every process is started.
func (r *runner) beginSettle() {
	r.cluster.SettleWithout(newResolver(r.plan, r.cluster, r.config.Names).Hosts(r.plan.Broken))
	r.settling = true
	if r.checker != nil {
		r.checker.Settle(r.cluster.Now())
	}
}

// finalState is the state of the run at the end of the scenario.
type finalState struct {
	digest  uint64
	events  uint64
	virtual sim.Duration
}

// runUntil runs the world and the timeline up to a time.
func (r *runner) runUntil(end sim.Time) {
	var err error
	if r.reachedEnd, err = r.timeline.Advance(end, r.afterEvent); err != nil {
		limit, ok := errors.AsType[sim.Limit](err)
		sim.Assert(ok, "the world failed: %v", err)
		r.limit = &limit
	}
}

// afterEvent lets the cluster, the livelock detector and the caller's callbacks react to an event. It reports
// whether the run should continue.
func (r *runner) afterEvent() bool {
	r.cluster.Attend() // It configures new processes and handles replies to the operator.
	r.sampleStateForLivelock()
	steered := steering.Of(&r.options)
	if steered.After != nil {
		steered.After(r.cluster.World)
	}
	if r.settling && (r.skipPending || r.skip != nil) && r.timeline.Over() {
		r.maybeSkipHeartbeats()
	}
	r.stoppedAtWitness = r.hasWitness != nil && r.hasWitness()
	mutedTooEarly := r.skip != nil && r.skip.invalidated // Run then starts again.
	r.outgrewHistory = r.readHistory != nil && r.checker.HistoryIsFull()
	isTooLong := r.lastEvent != 0 && r.cluster.Events() >= r.lastEvent
	if mutedTooEarly || r.stoppedAtWitness || r.outgrewHistory || isTooLong {
		return false
	}
	callerHasEnough := steered.Enough != nil && steered.Enough()
	return !callerHasEnough
}

// sampleStateForLivelock gives the checker a fingerprint of the world's state, once the faults have ended. A state that
// recurs is evidence of a livelock, except while an explicit schedule is in control: the timing changes when that ends.
func (r *runner) sampleStateForLivelock() {
	wantsState := r.settling && r.checker != nil && r.checker.WantsState()
	if wantsState && !r.scheduler.active() {
		r.checker.State(r.cluster.Now(), r.cluster.Events(), r.cluster.State(), r.cluster.Draws())
	}
}

// outcome collects the result of the finished run. After a failed assertion, digest, events and time are those at
// the failure.
func (r *runner) outcome() *Outcome {
	heartbeatsMuted := r.skip != nil && r.skip.muted
	o := &Outcome{
		Plan: r.plan, Algorithm: r.options.Algorithm, Seed: r.config.Seed, Report: r.report, Names: r.config.Names,
		Limit: r.limit, Fault: r.fault, Recorder: r.recorder, Reading: r.reading, Window: r.window,
		Digest: r.final.digest, Events: r.final.events, Virtual: r.final.virtual,
		Acted: *r.config.Acted, Consulted: *r.config.Consulted, Stopped: r.stoppedAtWitness,
		options: r.options, endedEarly: heartbeatsMuted, params: r.config.Params, outgrewHistory: r.outgrewHistory,
	}
	steering.Of(&o.options).Memory = nil // Another run may reuse that memory, so a replay must not.
	if r.timeline != nil {
		o.Skipped, o.Idle, o.FailedCalls = r.timeline.Skipped, r.timeline.Idle, r.cluster.FailedCalls
		o.hadHalfOpen, o.attempts = r.cluster.HadHalfOpen(), r.timeline.Attempts
	}
	if w := r.cluster.World; w != nil && r.fault != nil {
		o.Digest, o.Events, o.Virtual = w.Digest(), w.Events(), w.Now().Sub(0)
	}
	return o
}
