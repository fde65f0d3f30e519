package dpor

import (
	"cmp"
	"slices"
)

// happensBefore is the happens-before relation of one run, computed with vector clocks, together with what follows
// from it: the races that DPOR must reverse, data races, and fingerprints.
type happensBefore struct {
	run   *Run
	steps []*step // those of the run, in order
	class uint64  // a fingerprint of the partial order; equivalent runs (one Mazurkiewicz trace) share it
	races []race
	Gaps

	threads     map[uint32]*thread // by goroutine number
	objects     map[uint64]*object // by address
	objectByUse map[uint64]*object // by access.use
	starts      []start            // in order
	signals     map[uint64]bool    // the addresses of the channels that are assumed never to be sent on
	uses        map[uint64][]memoryUse
	stepOfTick  []*step
	idleClock   vectorClock // everything before the last moment at which no goroutine was enabled
	busy        []*thread   // the threads that have run since then
	timerStarts uint64      // the number of goroutines that timers have started
}

// A step is a Step with its place in the happens-before relation.
type step struct {
	event
	index   int
	thread  *thread
	begin   tick
	before  vectorClock // what happens before its goroutine arrives at the operation
	clock   vectorClock // the same with the step itself, and with the steps that its accesses depend on
	hash    uint64      // a fingerprint of the step and of all that happens before it
	yields  int         // how often its goroutine has yielded before
	objects []*object   // the object of each access
	stored  *event      // see step.store
}

// An event is the part of a step that keeps its meaning in other runs, where addresses and goroutine numbers differ.
type event struct {
	name       uint64 // the name of its thread
	selectCase uint32 // as Step.Case
	origin     uint64 // a fingerprint of step.before, which determines the operation and its objects
	accesses   []access
	children   []uint64 // the names of the goroutines that it starts
}

// An access is a synchronizing Access as the reduction sees it. Its object is identified by the uses of it.
type access struct {
	use         uint64 // a fingerprint of this use, derived from event.origin
	firstUse    uint64 // the same for the object's first use in the run
	shape       uint32 // as Access.Shape
	op          Op
	atLeast     Op   // the same as op, except in a prediction: there op is an upper bound, and this a lower one
	conditional bool // whether it reads or writes depends on the state of the object
	incidental  bool // whether the step makes it at all depends on the state of another object
}

// A race is a pair of dependent steps that could have run in the opposite order. It need not be a data race: two
// goroutines that compete for a mutex race in this sense.
type race struct{ earlier, later *step }

// A thread is the analysis state of one goroutine.
type thread struct {
	index    int    // in vector clocks
	name     uint64 // derived from its parent's name and its birth order, so it is the same in equivalent runs
	number   uint32
	clock    vectorClock
	children uint64
	yields   int
	pending  *Access // the operation that it has stopped in front of, or nil
	lastStep *step   // the latest step in which it ran, if it is in happensBefore.busy
}

// A start records that a step started the goroutine with this number.
type start struct {
	step   int
	number uint32
}

// An object is the analysis state of something that goroutines share, such as a mutex or a channel.
type object struct {
	firstUse  uint64
	firstStep int
	latest    []pastAccess // each goroutine's latest access of each Op
	counting  []counterOp  // all operations, if it is a WaitGroup
}

type pastAccess struct {
	op   Op
	step *step
}

// analyze computes the happens-before relation of a run, and its races, in one pass over its steps. signals has the
// addresses of the channels that are assumed to be only ever closed, and may be nil.
func analyze(r *Run, signals map[uint64]bool) *happensBefore {
	hb := &happensBefore{
		run: r, signals: signals, threads: map[uint32]*thread{}, objects: map[uint64]*object{},
		objectByUse: map[uint64]*object{}, uses: map[uint64][]memoryUse{}, stepOfTick: []*step{nil},
	}
	steps := make([]step, len(r.Steps))
	for i := range r.Steps {
		s, recorded := &steps[i], &r.Steps[i]
		hb.steps = append(hb.steps, s)
		s.index, s.selectCase = i, recorded.Case
		hb.addStep(s, hb.thread(recorded.Goroutine), recorded.Accesses)
		// hb.class identifies the partial order. As a sum, it does not depend on the order of independent steps.
		hb.class += s.hash
		hb.addEffects(s, recorded.Accesses)
	}
	hb.addPendingSteps() // the operations that goroutines were about to perform when the run ended
	// The analysis lets the operations of a WaitGroup commute, which is right only if it is used in the usual way.
	for _, o := range hb.objects {
		hb.WaitGroupReused = hb.WaitGroupReused || !isUsedInRounds(o.counting)
	}
	return hb
}

// addPendingSteps finds the races of operations that were still disabled when the run ended, as in a deadlock. A
// goroutine that never got its mutex could have taken it before the holder did.
func (hb *happensBefore) addPendingSteps() {
	for _, s := range hb.steps {
		if th := s.thread; th.pending != nil && blockingOps.has(th.pending.Op) {
			operation := *th.pending
			operation.Pending = false
			hb.addStep(&step{index: len(hb.steps)}, th, []Access{operation})
		}
	}
}

// thread returns the state of a goroutine, which it creates on first use.
func (hb *happensBefore) thread(number uint32) *thread {
	th := hb.threads[number]
	if th == nil {
		th = &thread{index: len(hb.threads), name: mix(uint64(number)), number: number}
		hb.threads[number] = th
	}
	return th
}

// advance gives th a new tick within step s.
func (hb *happensBefore) advance(th *thread, s *step) tick {
	now := tick(len(hb.stepOfTick))
	hb.stepOfTick = append(hb.stepOfTick, s)
	th.clock.set(th.index, now)
	return now
}

// fingerprint identifies the steps that a clock includes, in a way that is the same in all equivalent runs.
func (hb *happensBefore) fingerprint(c vectorClock) (sum uint64) {
	for _, t := range c {
		if t != 0 {
			sum += hb.stepOfTick[t].hash
		}
	}
	return mix(sum)
}

// addStep places s, a step of thread th, in the happens-before relation, and records its races. It describes the step's
// past twice: when the goroutine arrives at the operation, and after the operation has synchronized with others. Each
// description is a vector clock and a hash that is the same in all equivalent runs.
func (hb *happensBefore) addStep(s *step, th *thread, accesses []Access) {
	s.thread, s.name, s.yields = th, th.name, th.yields
	th.pending = nil
	hb.joinAwaitedWrite(th, accesses)

	// On arrival.
	s.before = slices.Clone(th.clock)
	s.origin = mix(th.name ^ hb.fingerprint(th.clock))

	hb.addAccesses(s, accesses)
	hb.findRaces(s) // also joins the conflicting steps into th.clock

	// After the operation.
	s.hash = mix(s.origin ^ hb.fingerprint(th.clock) + uint64(s.selectCase))
	s.begin = hb.advance(th, s)
	s.clock = slices.Clone(th.clock)

	// Let later steps conflict with this one, unless it is an operation that was still blocked at the end of the run.
	if hasHappened := s.index < len(hb.run.Steps); hasHappened {
		for i, o := range s.objects {
			o.record(pastAccess{s.accesses[i].op, s})
		}
	}
}

// joinAwaitedWrite handles a step whose accesses begin with Awaits, which means that thread th could go on only because
// of the last write to the object. It orders th after that write, as if th had blocked and the write had woken it.
func (hb *happensBefore) joinAwaitedWrite(th *thread, accesses []Access) {
	if len(accesses) == 0 || accesses[0].Op != Awaits || accesses[0].Pending {
		return
	}
	for _, write := range hb.objects[accesses[0].Object].conflicting(Awaits, th.clock, nil) {
		th.clock.join(write.step.clock)
	}
}

// addAccesses fills in s.accesses with the synchronizing operations that step s has performed, and s.objects with the
// objects, such as mutexes, on which it performed them.
//
// Addresses differ between runs, so other runs must recognize an object by how it is used. For that each access gets a
// fingerprint, access.use. It is derived from s.origin, the hash of all that happens before the step, by mixing that
// once more for each access.
func (hb *happensBefore) addAccesses(s *step, accesses []Access) {
	use := s.origin
	for i := range accesses {
		recorded := &accesses[i]
		if !recorded.synchronizes() || recorded.Pending || recorded.Op == Awaits {
			continue
		}
		// Some receives from a channel that is only ever closed need no access at all.
		a, matters := hb.reduce(recorded)
		if !matters {
			continue
		}
		// An atomic access after the step's first is incidental: whether it happens depends on what the step found. An
		// example is the first store of an atomic.Value, which is made within the step that finds it empty.
		if recorded.hasClass(Atomic) && len(s.accesses) > 0 {
			a.incidental = true
		}

		obj := hb.objects[recorded.Object]
		// A select that this step wakes stops waiting on its other channels. Which those are depends on other goroutines,
		// so s.origin does not identify them. Their first use does.
		if obj != nil && recorded.hasClass(AbandonedCase) {
			a.use = obj.firstUse
		} else {
			use = mix(use)
			a.use = use
		}
		if obj == nil {
			obj = &object{firstUse: a.use, firstStep: s.index}
			hb.objects[recorded.Object] = obj
		}
		a.atLeast = a.op // the two differ only for an access that is predicted, and this one was observed
		a.firstUse = obj.firstUse
		hb.objectByUse[a.use] = obj

		s.accesses, s.objects = append(s.accesses, a), append(s.objects, obj)
		if a.op == Adds || a.op == Dones || a.op == Waits { // the object is a WaitGroup
			obj.counting = append(obj.counting, counterOp{a.op, s, int(recorded.N)})
		}
	}
}

// reduce returns the access that stands for a recorded one, and false if none is needed. On a channel that is only
// ever closed, the order of the waiting receivers makes no difference. A blocking receive from it does not even
// depend on the close; the goroutine's next step does.
func (hb *happensBefore) reduce(recorded *Access) (a access, matters bool) {
	a = access{op: recorded.Op, shape: recorded.Shape, incidental: recorded.hasClass(AbandonedCase)}
	receives := a.incidental || recorded.hasClass(Receive) || recorded.hasClass(BlockingReceive)
	if receives && hb.signals[recorded.Object] {
		a.op = Reads
		return a, recorded.N != BlockingReceive
	}
	a.conditional = receives || a.op == TryLocks || recorded.hasClass(Send) || recorded.hasClass(FailedTryLock)
	return a, true
}

// findRaces orders s after the earlier steps that conflict with it, by joining their clocks into that of its thread,
// and records its races: the pairs of steps that could have run in the opposite order.
func (hb *happensBefore) findRaces(s *step) {
	// Collect the conflicting accesses that are not ordered before s yet, latest first.
	var earlier []pastAccess
	blocking := false
	for i, o := range s.objects {
		op := s.accesses[i].op
		earlier = o.conflicting(op, s.before, earlier)
		blocking = blocking || blockingOps.has(op)
	}
	slices.SortFunc(earlier, func(a, b pastAccess) int { return cmp.Compare(b.step.index, a.step.index) })

	// An operation that can block, such as Lock, cannot overtake the Unlock that enabled it. It races with the latest
	// operation that could have disabled it, such as the previous Lock.
	if blocking {
		disables := func(a pastAccess) bool { return disabledBy[s.accesses[0].op].has(a.op) }
		if i := slices.IndexFunc(earlier, disables); i >= 0 {
			hb.races = append(hb.races, race{earlier[i].step, s})
		}
	}

	// Any other operation races with each conflicting step that no later one of them happens after. Since the latest come
	// first, the clock already includes the steps that do not qualify.
	for _, a := range earlier {
		if s.thread.clock.includes(a.step) {
			continue
		}
		s.thread.clock.join(a.step.clock)
		if !blocking {
			hb.races = append(hb.races, race{a.step, s})
			// Note concurrent use of files, which makes the search incomplete.
			hb.Files = hb.Files || hb.usesFiles(s) && hb.usesFiles(a.step)
		}
	}
}

func (hb *happensBefore) usesFiles(s *step) bool {
	return slices.ContainsFunc(hb.run.Steps[s.index].Accesses, func(a Access) bool { return a.hasClass(File) })
}

// conflicting appends to list the latest accesses to o that conflict with op and that clock does not include. A nil
// object has none.
func (o *object) conflicting(op Op, clock vectorClock, list []pastAccess) []pastAccess {
	if o == nil {
		return list
	}
	for _, a := range o.latest {
		if conflicts[op].has(a.op) && !clock.includes(a.step) {
			list = append(list, a)
		}
	}
	return list
}

// record stores a as the latest access of its thread and Op.
func (o *object) record(a pastAccess) {
	for i, old := range o.latest {
		if old.op == a.op && old.step.thread == a.step.thread {
			o.latest[i] = a
			return
		}
	}
	o.latest = append(o.latest, a)
}

// addEffects handles what step s does besides synchronizing on objects. It orders the goroutines that s starts or wakes
// after it, checks its uses of variables for data races, and notes the use of sockets or of t.Parallel, whose
// interleavings the search cannot cover.
func (hb *happensBefore) addEffects(s *step, accesses []Access) {
	th := s.thread
	hb.markBusy(th, s) // the next timer that fires happens after this step
	for i := range accesses {
		a := &accesses[i]
		hb.Sockets = hb.Sockets || a.hasClass(Socket)
		hb.Parallel = hb.Parallel || a.hasClass(ParallelTest)
		switch {
		case a.Unscheduled: // no other goroutine could run, so there is nothing to order
		case a.Pending: // the goroutine stopped in front of the operation
			th.pending = a
		case a.isVariable():
			hb.checkDataRace(th, s, a)
		case a.Op == Yields:
			th.yields++
		case a.Op == Starts || a.Op == Wakes:
			hb.addEdge(th, s, a)
		case a.Op == Resumes: // the resumed coroutine makes the remaining accesses of the step
			hb.addEdge(th, s, a)
			th = hb.thread(uint32(a.Object))
			hb.markBusy(th, s)
		}
	}
}

func (hb *happensBefore) markBusy(th *thread, s *step) {
	if th.lastStep == nil {
		hb.busy = append(hb.busy, th)
	}
	th.lastStep = s
}

// addEdge orders another goroutine after whatever has started, woken or resumed it: either thread th in step s, or a
// timer. a is that access, and a.Object the other goroutine's number.
func (hb *happensBefore) addEdge(th *thread, s *step, a *Access) {
	other := hb.thread(uint32(a.Object))
	byTimer := a.N == ByTimer
	if byTimer {
		// Time advances only when no goroutine can run, so a timer fires after everything so far.
		hb.updateIdleClock()
		other.clock.join(hb.idleClock)
	} else {
		hb.advance(th, s)
		other.clock.join(th.clock)
	}
	if a.Op == Starts {
		hb.recordStart(other, th, s, byTimer)
	}
}

// updateIdleClock makes hb.idleClock include everything so far, by adding the threads that have run since its last
// update (hb.busy).
func (hb *happensBefore) updateIdleClock() {
	for _, busy := range hb.busy {
		hb.advance(busy, busy.lastStep)
		hb.idleClock.join(busy.clock)
		busy.lastStep = nil
	}
	hb.busy = hb.busy[:0]
}

// recordStart records that child was started in step s, by parent or by a timer. It gives child its name, a hash that
// identifies it in all equivalent runs: the name says which child of its parent it is, or which of those of timers.
func (hb *happensBefore) recordStart(child, parent *thread, s *step, byTimer bool) {
	hb.starts = append(hb.starts, start{s.index, child.number})
	if byTimer {
		hb.timerStarts++
		child.name = mix(^hb.timerStarts)
		return
	}
	parent.children++
	child.name = mix(parent.name ^ mix(parent.children))
	s.children = append(s.children, child.name)
}
