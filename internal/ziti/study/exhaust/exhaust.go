// Package exhaust model-checks a scenario of the OpenZiti model: it explores every order of message delivery, and
// one crash at every point.
//
// Nodes cannot be copied, so each run starts from the beginning and makes one more switch (a deviation from the
// default schedule) than an earlier run. It stops when it reaches a visited state. That is sound only if equal
// states have equal futures. The state hash therefore covers the whole memory of each process, and a sample of
// such runs continues to the end to check it.
//
// The scenario testdata/small.txt has 21,981 states in ziti-1.0.0. If states are compared only by their processes,
// terminators and kinds of messages, 109 are distinct. For comparison, a campaign of 1,000 random variations reaches
// 70% of these 109:
//
//	go test ./internal/ziti/campaign/fuzz -run '^$' -bench Reach -v
package exhaust

import (
	"fmt"
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Limits of a search. They keep its memory below a gigabyte.
const (
	StatesMax = 5_000_000
	queueMax  = 5_000_000 // schedules that are queued but have not run
	HostsMax  = 16
)

// Of the runs that reach a visited state, the first compareFirst and then one in compareEvery validate state hashing.
const (
	compareFirst = 200
	compareEvery = 50
)

// Config configures a search.
type Config struct {
	Plan       *plan.Plan
	Options    play.Options
	GiveUp     func(*Result) bool // reports whether to give up; nil never does
	NewWatcher func() Watcher     // returns one for each run; may be nil

	hashesDepth bool // take all states at one depth for equal, which a test must notice
	noCrashes   bool // inject no crashes
}

// A Watcher observes one run and is notified whenever the run reaches a new state.
type Watcher interface {
	sim.Observer[model.Msg]
	Reached()
}

// Result summarizes a search.
type Result struct {
	steering.Window
	States, Runs int
	// Work is a measure of the effort that is the same on every machine: the events, and the hashing of states.
	Work uint64
	// runs that continued from a visited state and matched the first run from there
	Compared         int
	Exhaustive       bool // the search was exhaustive
	CompleteLevel    int  // all schedules with at most this many switches have run; noLevel if none has
	NextLevelPercent int  // percentage of the schedules with one more switch that have run

	// the schedule that ended the search, if any; nil also means the seed's own schedule
	Order         *steering.Order
	Failure       *play.Outcome // the outcome of Order, if it violates a property
	UnknownReason string        // why Order has no verdict, if it has none
	Diverged      bool          // Order reached a visited state but continued differently
}

// A branch is a schedule, stored as its parent's schedule plus one switch. nil is the default schedule.
type branch struct {
	parent *branch
	steering.Switch
}

func (b *branch) order() *steering.Order {
	o := &steering.Order{}
	for ; b != nil; b = b.parent {
		o.Switches = append(o.Switches, b.Switch)
	}
	slices.Reverse(o.Switches)
	return o
}

type search struct {
	*Config
	Result
	// for each visited state, the checksum of what follows it without further switches; see run.checksum
	futures   map[uint64]uint64
	nextLevel []*branch // the queue of schedules with one more switch than the current level
	revisits  int       // how often a run has reached a visited state
	memory    checker.Memory
	hasher    memoryHasher
}

// Search model-checks a scenario. It explores schedules (orders of message delivery, with at most one crash)
// breadth-first by their number of switches, that is, deviations from the default schedule. It stops when one
// fails, all have run or the budget is used up.
func Search(c *Config) (*Result, error) {
	if err := CheckSize(c.Plan); err != nil {
		return nil, err
	}
	var defaultSchedule *branch // It has no switch. Level n consists of the schedules with n switches.
	s := &search{
		Config: c, Result: Result{CompleteLevel: noLevel}, futures: map[uint64]uint64{},
		nextLevel: []*branch{defaultSchedule},
	}
	for ; len(s.nextLevel) > 0; s.CompleteLevel++ {
		level := s.nextLevel
		s.nextLevel = nil
		for i, b := range level {
			s.NextLevelPercent = 100 * i / len(level)
			if more, err := s.runSchedule(b); !more || err != nil {
				return new(s.Result), err
			}
		}
	}
	// Also run without a schedule, with the seed's delays, which may cause a failure that reordering cannot.
	err := s.confirm(nil)
	s.Exhaustive = s.Failure == nil && s.UnknownReason == ""
	s.NextLevelPercent = 0
	return new(s.Result), err
}

// CheckSize returns an error if a scenario has too many hosts for Search.
func CheckSize(p *plan.Plan) error {
	if hosts := len(p.Names().Nodes) - 1; hosts > HostsMax {
		return fmt.Errorf("%s has %d hosts: exhaustive search supports at most %d", p.Name, hosts, HostsMax)
	}
	return nil
}

// noLevel is the value of Result.CompleteLevel until the default schedule has run to its end.
const noLevel = -1

func (s *search) outOfBudget() bool {
	return s.States >= StatesMax || len(s.nextLevel) >= queueMax || s.GiveUp != nil && s.GiveUp(&s.Result)
}

// sampleRevisit counts a revisit and reports whether this run should continue to its end, to check that equal
// states have equal futures.
func (s *search) sampleRevisit() bool {
	s.revisits++
	return s.revisits <= compareFirst || s.revisits%compareEvery == 0
}

// runSchedule runs the scenario under schedule b and reports whether the search should continue. As a side effect
// the run queues the schedules that deviate from b at one more point. Search runs take shortcuts, so one that
// fails or has no verdict is confirmed by a full run before it ends the search.
func (s *search) runSchedule(b *branch) (bool, error) {
	r := &run{search: s, branch: b}
	opts := s.searchOptions(r)
	out, err := play.Run(s.Plan, opts)
	if err != nil {
		return false, err
	}

	s.Window = out.Window // the span of time in which schedules are explored
	if r.aborted {        // the budget is used up
		return false, nil
	}
	s.Runs++
	failed := len(failedProperties(out)) > 0
	undecided := !r.pruned && unknownReason(out) != "" // a run that stopped at a visited state needs no verdict
	if failed || undecided {
		err := s.confirm(b.order())
		// confirm sets s.Order if the full run also fails or has no verdict.
		if confirmed := s.Order != nil; err != nil || confirmed {
			return false, err
		}
	}

	// The search prunes runs at states that it has visited. That is unsound if two states with the same hash are followed
	// by different things, so the search then ends, with this schedule as the evidence.
	consistent := r.recordFutures()
	s.Diverged = !consistent
	if s.Diverged {
		s.Order = b.order()
	}
	return consistent, nil
}

// searchOptions returns the options that make a run follow the schedule of r, and let r observe it and stop it early.
// If the search has a watcher for each run, it also sets r.watcher.
func (s *search) searchOptions(r *run) play.Options {
	opts := s.Options
	steered := steering.Of(&opts)
	steered.Order = r.branch.order()
	steered.Order.Visit = r.atChoicePoint
	steered.Enough = r.shouldStop
	opts.Observers = []sim.Observer[model.Msg]{r}
	// The shortcuts: compute no digest, stop at convergence, use the simpler event queue, and reuse allocations.
	opts.NoDigest, opts.Hush, steered.Heap = true, true, true
	steered.Memory = &s.memory
	if s.NewWatcher != nil {
		r.watcher = s.NewWatcher()
		opts.Observers = append(opts.Observers, r.watcher)
	}
	return opts
}

// confirm reruns the scenario with the given order of steps and without the search's shortcuts, as gyre run does.
// If that run fails or has no verdict, it is recorded as the search's result. A nil order uses the seed's own
// message delays.
func (s *search) confirm(order *steering.Order) error {
	o := s.Options
	steering.Of(&o).Order, o.Reconfirm = order, true
	out, err := play.Run(s.Plan, o)
	switch {
	case err != nil:
		return err
	case len(failedProperties(out)) > 0:
		s.Order, s.Failure = order, out
	case unknownReason(out) != "":
		s.Order, s.UnknownReason = order, unknownReason(out)
	}
	return nil
}

// failedProperties returns the violated properties, except advisory ones.
func failedProperties(o *play.Outcome) []string {
	return slices.DeleteFunc(o.Violated(), func(property string) bool { return o.Report.Verdict(property).Advisory })
}

// unknownReason explains why a run has no verdict, or returns "" if it has one.
func unknownReason(o *play.Outcome) string {
	if o.Limit != nil {
		return o.Limit.Error()
	}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Unknown && !v.Advisory {
			return v.Property + ": " + v.Text
		}
	}
	return ""
}
