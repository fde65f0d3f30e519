package why

import (
	"slices"
	"strconv"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// maxPoints is the most points of a run that is explained.
const maxPoints = 100_000

// pointsAfterFailure is how far the log of a long run goes beyond the point that is explained.
const pointsAfterFailure = 18_000

// A verdict is how a run has ended.
type verdict int

const (
	unknown   verdict = iota // it was not made, was cut off, or is too long
	passed                   // nothing went wrong, except perhaps for data races
	failed                   // it shows the symptom that is explained, or the same deadlock
	otherwise                // it fails in another way
)

// A run is one execution of the test. It has either steps or a trace.
type run struct {
	schedule             schedule.Schedule
	verdict              verdict
	hash                 uint64 // of the interleaving
	tooLong              bool
	isDataRace           bool     // that is its symptom
	hasDataRace          bool     // it passes, but for that
	points, lastSwitchAt uint64   // as in overlay.Record
	stuckAt              []string // the positions at which goroutines wait for a lock for ever

	steps   []step // in the order of execution
	choices []step // the random numbers that are drawn, and the selects whose case a switch can choose
	clocks  []step // the uses of the clock by the module, if they are logged
	indices map[stepID]int
	actors  map[uint32]*actor // by the number that the runtime gives them in this run
	trace   []overlay.Step
}

func (r *run) passes() bool { return r.verdict == passed }
func (r *run) fails() bool  { return r.verdict == failed }

// A stepID identifies a step in all runs of the test.
type stepID struct {
	actor      *actor
	begin      *place
	occurrence int // how often the goroutine has been at begin before
	// asks means that the goroutine only joins the queue of a mutex. It gets the mutex in another step, whose ID is that
	// of a call that does not have to wait.
	asks bool
}

// A step is what a goroutine does from one of its scheduling points to the next.
type step struct {
	stepID
	g   uint32 // the goroutine's number in this run
	end *place // nil if the process ends during the step

	at         overlay.Point // where the goroutine stood, and where a switch can delay it
	decision   overlay.Point // the last point before the step, where a switch can run another goroutine instead
	traceIndex int           // the trace has at as the goroutine's operation with this number, counted from 1
	timePassed bool          // timers have fired since the previous step
	isRest     bool          // it begins in the middle or at the end of an operation that has several points
	taken      overlay.Point // the end of the select with which the step begins; zero if there is none
}

// run executes the test under a schedule and records its steps, unless the search is spent.
func (s *search) run(sched schedule.Schedule) *run {
	if s.spent() {
		return &run{schedule: sched}
	}
	return s.execute(sched, s.logging)
}

// runTraced is like run, but records the trace, which has the timers and the goroutines' IDs.
func (s *search) runTraced(sched schedule.Schedule) *run {
	if s.spent() {
		return &run{schedule: sched}
	}
	return s.execute(sched, overlay.LogNoPoints)
}

func (s *search) execute(sched schedule.Schedule, logging overlay.PointLogging) *run {
	config := sched.RunConfig()
	config.PointLog, config.Trace = logging, logging == overlay.LogNoPoints
	config.Modes |= overlay.LogCases
	o := s.start(config)
	r := &run{schedule: sched, hash: o.Hash, points: o.Points, lastSwitchAt: o.LastSwitchAt}
	r.stuckAt = stuckAtLocks(&o, s.catalog.tree)
	switch {
	case o.OutOfTime:
		return r
	case o.Symptom == s.test.Focus || s.failure != nil && sharesAny(r.stuckAt, s.failure.stuckAt):
		r.verdict, r.isDataRace = failed, o.Described().Cause.Kind == diagnose.KindRace
	case o.Failed && !s.onlyRaces(&o):
		r.verdict = otherwise
	default:
		r.verdict, r.hasDataRace = passed, o.Failed
	}
	if board := s.worker.Board; config.Trace {
		r.trace = board.Trace()
	} else if log := board.PointLog(); countPoints(log) > maxPoints || board.PointLogIsFull() {
		r.verdict, r.tooLong = unknown, true
	} else {
		r.record(log, o.Switches, s.catalog)
	}
	return r
}

// onlyRaces reports whether all symptoms of a run are data races, and the failure that is explained is none. The
// detector reports a race under most schedules, including those in which it does no harm.
func (s *search) onlyRaces(o *diagnose.Outcome) bool {
	isOther := func(symptom diagnose.Symptom) bool { return symptom.Cause.Kind != diagnose.KindRace }
	return s.failure != nil && !s.failure.isDataRace && !slices.ContainsFunc(o.Symptoms, isOther)
}

// start is the only place that runs the test, so that each run is counted.
func (s *search) start(config overlay.RunConfig) diagnose.Outcome {
	s.reruns++
	config.Window = s.window
	// A deadlock cuts a stress test short, and the log of a run that gets past it would be too long.
	if f := s.failure; f != nil && len(f.stuckAt) > 0 && !s.hasWindow() && config.PointLog != overlay.LogNoPoints {
		config.Window.To = f.points + pointsAfterFailure
	}
	return s.worker.Run(s.test, config)
}

// stuckAtLocks returns the positions at which goroutines wait for a lock after a deadlock or a leak. The symptom names
// only one of them, and so changes if a goroutine gets one lock further into the same deadlock.
func stuckAtLocks(o *diagnose.Outcome, tree *source.Tree) (positions []string) {
	if o.Crash != diagnose.CrashHang && o.Crash != diagnose.CrashLeak {
		return nil
	}
	_, stacks := diagnose.SplitStacks(o.Output)
	for _, s := range stacks {
		if at, _ := s.BlockedAt(tree); s.Reason == diagnose.WaitLock {
			positions = append(positions, at.Position)
		}
	}
	return positions
}

func sharesAny(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// A recorder turns the log of a run's points into its steps.
type recorder struct {
	*run
	catalog  *catalog
	pending  map[uint32]*step         // the step that each goroutine takes next
	visits   map[stepID]int           // by the ID of the first step at a place
	stops    map[uint32]int           // how many of each goroutine's operations were stops, which the trace does not count
	started  []overlay.Point          // the go statements of the current step
	drawn    []step                   // its choices
	switches map[overlay.Point]uint32 // those that the run has made, by pointOf
	decision overlay.Point
	clockRan bool
}

// record sets the steps of r. made are the switches that it has made.
func (r *run) record(log []overlay.Point, made []overlay.Switch, c *catalog) {
	r.indices, r.actors = map[stepID]int{}, map[uint32]*actor{}
	rec := recorder{run: r, catalog: c, pending: map[uint32]*step{}, visits: map[stepID]int{}, stops: map[uint32]int{}}
	places := map[*overlay.Stack]*place{} // a cache, since many points share a stack
	placeOf := func(p overlay.Point) *place {
		if places[p.Stack] == nil {
			places[p.Stack] = c.place(p)
		}
		return places[p.Stack]
	}
	rec.switches = map[overlay.Point]uint32{}
	for _, s := range made {
		rec.switches[pointOf(s)] = s.Next
	}
	exhaustive := r.schedule.Modes&overlay.Exhaustive != 0
	for _, p := range log {
		switch {
		case p.Kind == overlay.PointStart:
			rec.started = append(rec.started, p)
		case p.Kind == overlay.PointCase:
			rec.noteCase(p)
		case p.Kind == overlay.PointDraw || p.Stack.ChoosesCase():
			rec.drawn = append(rec.drawn, step{g: p.Goroutine, at: p})
		case p.Kind == overlay.PointClock:
			if at := placeOf(p); len(at.own) > 0 && !at.inTesting {
				id := stepID{actor: rec.pendingStep(p.Goroutine).actor, begin: at}
				r.clocks = append(r.clocks, step{stepID: id, g: p.Goroutine, at: p})
			}
		default:
			if g := rec.chosen(); exhaustive && g != p.Goroutine && g != schedule.ClockGoroutine {
				rec.arrive(overlay.Point{Goroutine: g, Stack: new(overlay.Stack)}, unlogged)
			}
			rec.arrive(p, placeOf(p))
		}
	}
	// The step in which the process ends has no last point. If it panics, it is the one that matters most.
	if g := rec.lastGoroutine(); g != schedule.ClockGoroutine {
		rec.arrive(overlay.Point{Goroutine: g}, nil)
	}
}

// arrive records the step that ends at the point p, whose place is end.
func (r *recorder) arrive(p overlay.Point, end *place) {
	g := p.Goroutine
	r.noteStartsAndChoices(g)
	if end != nil && !end.running && p.Operation != 0 {
		r.stops[g]++
	}
	switch {
	case g == schedule.ClockGoroutine:
		r.clockRan = true
	case end != nil && end.kind == held: // It has yet to take the step.
	case end != nil && end.kind == queued:
		st := *r.pendingStep(g)
		st.asks = true
		if _, again := r.indices[st.stepID]; !again {
			r.add(st, end)
		}
	default:
		st := r.pendingStep(g)
		r.add(*st, end)
		if end != nil {
			r.pending[g] = &step{stepID: r.visit(st.actor, end), g: g, at: p, isRest: end.continues(st.begin),
				traceIndex: int(p.Operation) - r.stops[g]}
		}
	}
	r.decision = p
}

func (r *recorder) add(st step, end *place) {
	st.end, st.decision, st.timePassed = end, r.decision, r.clockRan
	r.indices[st.stepID] = len(r.steps)
	r.steps, r.clockRan = append(r.steps, st), false
}

// pendingStep returns the step that goroutine g takes next. The log lacks the start of the first goroutine.
func (r *recorder) pendingStep(g uint32) *step {
	if r.pending[g] == nil {
		r.start(g, nil, r.catalog.place(overlay.Point{Kind: overlay.PointStart, Stack: new(overlay.Stack)}))
	}
	return r.pending[g]
}

func (r *recorder) start(g uint32, parent *actor, at *place) {
	a := r.catalog.actor(r.visit(parent, at))
	r.actors[g], r.pending[g] = a, &step{stepID: stepID{actor: a, begin: at}, g: g}
}

// visit counts that a is at a place, and returns the ID of the step that begins there.
func (r *recorder) visit(a *actor, at *place) stepID {
	first := stepID{actor: a, begin: at}
	r.visits[first]++
	return stepID{actor: a, begin: at, occurrence: r.visits[first] - 1}
}

// noteStartsAndChoices records the goroutines that g has started in its current step, and the choices that it has made.
func (r *recorder) noteStartsAndChoices(g uint32) {
	for _, p := range r.started {
		r.start(p.Goroutine, r.actors[g], r.catalog.place(p))
	}
	for _, choice := range r.drawn {
		choice.stepID = stepID{actor: r.actors[choice.g], begin: r.catalog.place(choice.at)}
		r.choices = append(r.choices, choice)
	}
	r.started, r.drawn = r.started[:0], r.drawn[:0]
}

// chosen returns the goroutine that runs after the latest point if the log says so, or else that of the clock.
func (r *recorder) chosen() uint32 {
	p := r.decision
	next := r.switches[overlay.Point{Goroutine: p.Goroutine, Operation: p.Operation}]
	if r.actors[next] != nil {
		return next
	}
	if p.Stack != nil && p.Stack.IsRunning() && next != overlay.Hold {
		return p.Goroutine
	}
	return schedule.ClockGoroutine
}

// lastGoroutine returns the goroutine that runs after the last point, or that of the clock if none does.
func (r *recorder) lastGoroutine() uint32 {
	if g := r.chosen(); g != schedule.ClockGoroutine {
		return g
	}
	// The goroutine that has been runnable longest is next.
	next, since := uint32(schedule.ClockGoroutine), len(r.steps)+1
	for g, st := range r.pending {
		if !r.decision.MayRun(g) || st.begin.kind == exited {
			continue
		}
		if i := r.waitBegin(g, len(r.steps)); i < since || i == since && g < next {
			next, since = g, i
		}
	}
	return next
}

// waitBegin returns the index of the first step in the stretch before step i during which g could have run instead.
func (r *run) waitBegin(g uint32, i int) int {
	for i > 0 && r.steps[i-1].g != g && r.steps[i-1].decision.MayRun(g) {
		i--
	}
	return i
}

// index returns the index of a step of any run in r, or -1 if r does not take it. To get a mutex at once is also to ask
// for it.
func (r *run) index(st *step) int {
	id := st.stepID
	if _, ok := r.indices[id]; !ok {
		id.asks = false
	}
	if i, ok := r.indices[id]; ok {
		return i
	}
	return -1
}

// rank is like index, but puts a step that r does not take after all that it takes.
func (r *run) rank(st *step) int {
	if i := r.index(st); i >= 0 {
		return i
	}
	return len(r.steps)
}

// precedes reports whether r takes the step a, and takes b later or never.
func (r *run) precedes(a, b *step) bool { return r.rank(a) < r.rank(b) }

// previous returns the last step in r of the goroutine of st that precedes st, or nil.
func (r *run) previous(st *step) *step {
	for i := r.rank(st) - 1; i >= 0; i-- {
		if r.steps[i].actor == st.actor {
			return &r.steps[i]
		}
	}
	return nil
}

// numberOf returns the number of a goroutine in r, or that of the clock if r does not start it.
func (r *run) numberOf(a *actor) uint32 {
	for g, other := range r.actors {
		if other == a {
			return g
		}
	}
	return schedule.ClockGoroutine
}

// nameGoroutines gives the goroutines that have no name yet those that they have in a trace of r.
func (r *run) nameGoroutines(trace []overlay.Step) {
	for _, e := range trace {
		g, _ := strconv.ParseUint(e.Number, 10, 32)
		if a := r.actors[uint32(g)]; a != nil && a.name == unnamed {
			a.name = source.GoroutineName(e.ID)
		}
	}
}

func isAt(s overlay.Switch, p overlay.Point) bool {
	return s.Goroutine == p.Goroutine && s.Operation == p.Operation
}

func (r *run) delaysAt(p overlay.Point) bool {
	return slices.ContainsFunc(r.schedule.Switches, func(s overlay.Switch) bool { return isAt(s, p) && s.IsDelay() })
}

// without returns the schedule of r without its switch at p, if it has one.
func (r *run) without(p overlay.Point) schedule.Schedule {
	isHere := func(s overlay.Switch) bool { return isAt(s, p) }
	return *r.schedule.WithSwitches(slices.DeleteFunc(slices.Clone(r.schedule.Switches), isHere))
}

// with returns the schedule of r with a switch to next at p. next is as in overlay.Switch.
func (r *run) with(p overlay.Point, next uint32) schedule.Schedule {
	changed := r.without(p)
	changed.Switches = append(changed.Switches, overlay.Switch{Goroutine: p.Goroutine, Operation: p.Operation, Next: next})
	return changed
}

// pointOf returns the point at which a switch acts, as far as the switch says.
func pointOf(s overlay.Switch) overlay.Point {
	return overlay.Point{Goroutine: s.Goroutine, Operation: s.Operation}
}
