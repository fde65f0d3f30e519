package dpor

import "slices"

// happensBefore is the happens-before relation of one run, computed with vector clocks, together with what follows
// from it: the races that DPOR must reverse, data races, and fingerprints of states.
type happensBefore struct {
	run         *Run
	steps       []step
	stepOfPoint []int    // the index of the step that each point of the run belongs to
	states      []uint64 // a fingerprint of the state at each point; equal states have the same continuations
	class       uint64   // a fingerprint of the run's partial order; equivalent runs (one Mazurkiewicz trace) share it
	races       []race
	Gaps
	uses           map[uint64][]memoryUse // for each word of memory, each goroutine's latest use of each kind
	timerStarts    uint64                 // the number of goroutines that timers have started since time last advanced
	threads        map[uint32]*thread
	objects        map[uint64]*object
	timerClock     vectorClock // the steps before time last advanced, which happen before what timers trigger
	timerSyncClock vectorClock // the same for the data race detector, see thread.syncClock
	timeAdvances   uint64      // how often time has advanced
	accessHashSum  uint64      // the sum of the hashes of all accesses so far, which does not depend on their order
}

// A step is what a goroutine does from the point at which it is scheduled to the next scheduling point. The papers
// call it a transition or an event. Steps are identified by their index in the run.
type step struct {
	point     int // the index of the point at which the step begins
	goroutine uint32
	thread    int         // the goroutine's index in vector clocks
	clock     vectorClock // the steps that happen before the end of this one
	accesses  []Access    // without plain reads and writes
}

// A race is a pair of dependent steps that could have run in the opposite order. It need not be a data race: two
// goroutines that compete for a mutex race in this sense.
type race struct {
	earlier, later int
	laterClock     vectorClock // the steps that happen before the later step's access
}

// A vectorClock holds, for each thread, 1 + the index of its last step that happens before some event, or 0 if
// there is none. So step s of thread t happens before the event if and only if get(t) > s.
type vectorClock []int32

func (c vectorClock) get(thread int) int {
	if thread < len(c) {
		return int(c[thread])
	}
	return 0
}

// join sets c to the element-wise maximum of c and other.
func (c *vectorClock) join(other vectorClock) {
	if d := len(other) - len(*c); d > 0 {
		*c = append(*c, make(vectorClock, d)...)
	}
	for i, v := range other {
		(*c)[i] = max((*c)[i], v)
	}
}

// A thread is the analysis state of one goroutine.
type thread struct {
	index     int         // its index in vector clocks
	clock     vectorClock // the steps that happen before its current step; DPOR uses this clock
	syncClock vectorClock // counts release operations instead of steps; the data race detector uses this clock
	name      uint64      // derived from its parent's name and its birth order, so it is the same in equivalent runs
	hash      uint64      // a hash of everything that it has done and observed
	children  uint64      // the number of goroutines that it has started
	pending   *Access     // the disabled operation that it waits in front of, or nil
}

// An object is the analysis state of something that goroutines share, such as a mutex or a channel.
type object struct {
	hashSums  [numOps]uint64      // for each Op, the sum of the hashes of the accesses so far
	clocks    [numOps]vectorClock // for each Op, the join of the clocks of these accesses
	syncClock vectorClock         // what a goroutine acquires by synchronizing on the object
	last      []pastAccess        // each goroutine's latest access of each Op
	locked    bool
	tryLocks  []pastAccess // the writes since the mutex was last released; each may be a TryLock that acquired it
}

// A pastAccess is an access together with the thread and the step that made it.
type pastAccess struct {
	Access
	thread, step int
}

// analyze computes the happens-before relation of a run in one pass over its points. The result is cached in the
// run.
func analyze(r *Run) *happensBefore {
	if r.analysis != nil {
		return r.analysis
	}
	hb := &happensBefore{
		run: r, threads: map[uint32]*thread{}, objects: map[uint64]*object{}, uses: map[uint64][]memoryUse{},
	}
	r.analysis = hb
	for i := range r.Points {
		p := &r.Points[i]
		hb.states = append(hb.states, hb.stateHash(p))
		th := hb.thread(p.nextGoroutine())
		if p.Kind != SelectPoint {
			hb.steps = append(hb.steps, step{point: i, goroutine: p.nextGoroutine(), thread: th.index})
		}
		if p.Kind == SelectPoint { // choosing a case does not begin a new step
			th.hash = mix(th.hash ^ uint64(p.Choices[p.Chosen]))
			hb.accessHashSum += th.hash
		}
		hb.stepOfPoint = append(hb.stepOfPoint, len(hb.steps)-1)
		s := &hb.steps[len(hb.steps)-1]
		// Grow the thread's clock to include its own component, and set that to the current step.
		th.clock.join(make(vectorClock, th.index+1))
		th.clock[th.index] = int32(len(hb.steps))
		for _, access := range p.Accesses {
			hb.addAccess(th, access)
			if access.Op != ReadsPlain && access.Op != WritesPlain {
				s.accesses = append(s.accesses, access)
			}
		}
		s.clock = slices.Clone(th.clock)
	}
	hb.class = hb.accessHashSum
	// A failing run never shares its class with a passing one.
	if r.Failed {
		hb.class++
	}
	hb.addPendingRaces()
	return hb
}

// addPendingRaces finds the races of operations that were still disabled when the run ended, as in a deadlock. A
// goroutine that never got its mutex could have taken it before the holder did, so each such operation gets a
// final step of its own.
//
// An operation is disabled while it would block.
func (hb *happensBefore) addPendingRaces() {
	for i := range hb.steps {
		g := hb.steps[i].goroutine
		if th := hb.threads[g]; th.pending != nil {
			final := step{point: len(hb.run.Points), goroutine: g, thread: th.index, clock: slices.Clone(th.clock)}
			hb.steps = append(hb.steps, final)
			hb.findRaces(th, *th.pending)
			th.pending = nil
		}
	}
}

// thread returns the state of goroutine g, which it creates on first use.
func (hb *happensBefore) thread(g uint32) *thread {
	th := hb.threads[g]
	if th == nil {
		th = &thread{index: len(hb.threads), name: mix(uint64(g))}
		th.syncClock.tick(th.index)
		hb.threads[g] = th
	}
	return th
}

// stateHash returns a fingerprint of the state at p: the partial order of the accesses so far, the time, and the
// enabled goroutines in queue order. Runs that reach the same fingerprint have the same continuations.
func (hb *happensBefore) stateHash(p *Point) uint64 {
	h := mix(hb.accessHashSum ^ uint64(p.Kind)<<32 ^ hb.timeAdvances)
	if p.Kind == SelectPoint {
		h = mix(h ^ hb.thread(p.Goroutine).name)
	}
	// At a select the choices are cases and not goroutines, so they are left out.
	for _, g := range p.Choices {
		if p.Kind != SelectPoint {
			h = mix(h ^ hb.thread(g).name)
		}
	}
	return h
}

// addAccess adds an access by th to the current step. Starting or waking a goroutine and advancing time only add
// happens-before edges. A disabled operation is remembered as pending. A plain read or write goes to the data race
// detector. Any other access is checked for races, and then ordered after the accesses that it depends on.
func (hb *happensBefore) addAccess(th *thread, a Access) {
	switch a.Op {
	case AdvancesTime:
		hb.timeAdvances, hb.timerStarts = hb.timeAdvances+1, 0
		for _, o := range hb.threads {
			hb.timerClock.join(o.clock)
			hb.timerSyncClock.join(o.syncClock)
			o.syncClock.tick(o.index)
		}
		return
	case Starts, Wakes:
		other := hb.thread(uint32(a.Object))
		// Give a new goroutine a name that is the same in equivalent runs. N is 1 if a timer started it.
		if a.Op == Starts && a.N == 1 {
			hb.timerStarts++
			other.name = mix(hb.timeAdvances<<32 | hb.timerStarts)
		} else if a.Op == Starts {
			th.children++
			other.name = mix(th.name ^ mix(th.children))
		}
		if a.N == 1 { // a timer did it, after everything that ran before time advanced
			other.clock.join(hb.timerClock)
			other.syncClock.join(hb.timerSyncClock)
		} else {
			other.clock.join(th.clock)
			other.syncClock.join(th.syncClock)
			th.syncClock.tick(th.index)
		}
		return
	}
	if a.Disabled {
		th.pending = &a
		return
	}
	th.pending = nil
	if a.Op >= ReadsPlain { // either synchronization orders it, or it is a data race and the search is incomplete
		hb.checkDataRace(th, a)
		return
	}
	// Note any use of a socket, because it makes the search incomplete.
	hb.Sockets = hb.Sockets || a.Op == Writes && a.N == Socket
	hb.findRaces(th, a)
	hb.addSyncAccess(th, a)
}

// addSyncAccess orders a synchronizing access after the earlier accesses to its object that it depends on. It
// updates the vector clocks of DPOR, the acquire and release clocks of the data race detector, and the hashes. The
// hash of an access covers its thread's history and the accesses that it depends on, so it is the same in all
// equivalent runs.
func (hb *happensBefore) addSyncAccess(th *thread, t Access) {
	o, currentStep := hb.object(t.Object), len(hb.steps)-1
	// previous is the index of this thread's last access of the same kind, which t replaces, or -1.
	previous := slices.IndexFunc(o.last, func(a pastAccess) bool { return a.thread == th.index && a.Op == t.Op })
	predecessors := uint64(0)
	for op := range numOps {
		if dependsOn[t.Op].has(op) {
			predecessors += mix(o.hashSums[op] ^ uint64(op))
			th.clock.join(o.clocks[op])
		}
	}
	hash := mix(th.name ^ mix(th.hash^mix(predecessors^mix(hb.timeAdvances<<8|uint64(t.Op)))))
	if t.Op != Writes || t.N != AbandonedCase { // their order depends on addresses, which differ between runs
		th.hash = hash
	}
	hb.accessHashSum += hash
	o.hashSums[t.Op] += hash
	o.clocks[t.Op].join(th.clock)
	o.record(previous, pastAccess{Access: t, thread: th.index, step: currentStep})
	if t.Op != Adds && t.Op != Dones { // acquire
		th.syncClock.join(o.syncClock)
	}
	if t.isVariable() {
		hb.checkDataRace(th, t)
	}
	if t.Op != Reads && t.Op != Waits { // release
		o.syncClock.join(th.syncClock)
		th.syncClock.tick(th.index)
	}
}

func (hb *happensBefore) object(address uint64) *object {
	o := hb.objects[address]
	if o == nil {
		o = &object{}
		hb.objects[address] = o
	}
	return o
}

// findRaces records a race between the current step and each earlier access to the same object that is reversible
// with this access and does not happen before it. It must be called before addSyncAccess, which orders the two.
func (hb *happensBefore) findRaces(th *thread, t Access) {
	o := hb.object(t.Object)
	candidates := o.last
	// A Lock also competes with each TryLock that may have acquired the mutex.
	if t.Op == Locks {
		candidates = append(slices.Clip(candidates), o.tryLocks...)
	}
	for _, a := range candidates {
		if a.thread == th.index || th.clock.get(a.thread) > a.step { // a happens before t
			continue
		}
		if reversible(a.Access, t) {
			hb.races = append(hb.races, race{a.step, len(hb.steps) - 1, slices.Clone(th.clock)})
			// Note the races that make the search incomplete: on files, and of a WaitGroup's Add.
			hb.Files = hb.Files || t.Op <= Writes && t.N == File
			hb.WaitGroupReused = hb.WaitGroupReused || t.Op == Adds
		}
	}
}

// tick increments the component of a thread.
func (c *vectorClock) tick(thread int) {
	c.join(make(vectorClock, thread+1))
	(*c)[thread]++
}

// record stores a as the latest access of its thread and Op, at index i of o.last or, if i is negative, at the
// end. It also tracks whether the object is a locked mutex.
func (o *object) record(i int, a pastAccess) {
	switch {
	case a.Op == Locks:
		o.locked, o.tryLocks = true, nil
	case a.Op == Unlocks:
		o.locked = false
	case a.Op == Writes && !o.locked:
		// A TryLock is recorded as a write. On an unlocked mutex it may have acquired the lock.
		o.tryLocks = append(o.tryLocks, a)
	}
	if i >= 0 {
		o.last[i] = a
	} else {
		o.last = append(o.last, a)
	}
}

// dependent reports whether a step with the accesses earlier and a later step of goroutine g are dependent: the
// earlier one advances time, starts or wakes g, or has an access that does not commute with one of the later step.
func dependent(earlier, later []Access, g uint32) bool {
	for _, x := range earlier {
		if x.Op == AdvancesTime || (x.Op == Starts || x.Op == Wakes) && uint32(x.Object) == g {
			return true
		}
		for _, y := range later {
			// From Starts on, the Ops do not refer to a shared object.
			if x.Object == y.Object && x.Op < Starts && y.Op < Starts && !independent(x, y) {
				return true
			}
		}
	}
	return false
}

// mix is the mixing function of the splitmix64 generator.
func mix(z uint64) uint64 {
	z += 0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}
