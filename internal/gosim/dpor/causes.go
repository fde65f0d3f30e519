package dpor

import "slices"

// causes knows what in a run came about because of what.
//
// A step is what a goroutine does from a point at which it was chosen to the next such point. Steps are numbered, and a
// clock says which of them are known: what they did may have led to this.
type causes struct {
	run    *Run
	steps  []step
	at     []int    // the step of each point of the run
	states []uint64 // at each point: equal numbers mean that everything can go on in the same ways
	class  uint64   // of the whole run: equal numbers mean that it made no difference
	races  []race
	Doubts
	uses    map[uint64][]use // of each word: the latest of each kind
	timed   uint64           // goroutines that timers have started since time passed last
	workers map[uint32]*worker
	objects map[uint64]*object
	passed  clock  // what was done when time passed last
	synced  clock  // the same for synchronising touches
	times   uint64 // how often it did
	sum     uint64 // a hash of the set of all touches so far
}

type step struct {
	point     int // at which it begins
	goroutine uint32
	by        int // its number among the workers
	clock     clock
	touches   []Touch
}

// A race is a step that might as well have come before an earlier one, with a difference.
type race struct {
	earlier, later int
	needs          clock // what the later one knew when it came to the object
}

// A clock has, for each worker, the last of its steps that is known, counted from 1.
type clock []int32

func (c clock) of(worker int) int {
	if worker < len(c) {
		return int(c[worker])
	}
	return 0
}

func (c *clock) join(other clock) {
	if d := len(other) - len(*c); d > 0 {
		*c = append(*c, make(clock, d)...)
	}
	for i, v := range other {
		(*c)[i] = max((*c)[i], v)
	}
}

// A worker is a goroutine.
type worker struct {
	number int
	clock  clock
	synced clock  // the same for synchronising touches instead of steps, see object
	name   uint64 // by descent: it is the same in runs without a difference
	hash   uint64 // of all that it has done and seen
	sons   uint64
	asks   *Touch // what it stands before
}

// An object is what several workers touch.
type object struct {
	seen   [hows]uint64 // a hash of the set of touches of each kind
	clocks [hows]clock  // of these
	synced clock        // what whoever synchronises with it gets to know
	last   []access     // the latest touch of each worker of each kind
	locked bool
	tries  []access // writes since it was last locked and released: any of them may have taken it without waiting
}

type access struct {
	Touch
	by, step int
}

// explain finds out what came about because of what.
func explain(r *Run) *causes {
	if r.causes != nil {
		return r.causes
	}
	c := &causes{run: r, workers: map[uint32]*worker{}, objects: map[uint64]*object{}, uses: map[uint64][]use{}}
	r.causes = c
	for i := range r.Points {
		p := &r.Points[i]
		c.states = append(c.states, c.state(p))
		w := c.worker(p.runner())
		if p.Kind != Selects {
			c.steps = append(c.steps, step{point: i, goroutine: p.runner(), by: w.number})
		}
		if p.Kind == Selects { // the step goes on
			w.hash = mix(w.hash ^ uint64(p.Choices[p.Took]))
			c.sum += w.hash
		}
		c.at = append(c.at, len(c.steps)-1)
		s := &c.steps[len(c.steps)-1]
		w.clock.join(make(clock, w.number+1))
		w.clock[w.number] = int32(len(c.steps))
		for _, t := range p.Touches {
			c.touch(w, t)
			if t.How != ReadsPlain && t.How != WritesPlain {
				s.touches = append(s.touches, t)
			}
		}
		s.clock = slices.Clone(w.clock)
	}
	c.class = c.sum
	if r.Failed {
		c.class++
	}
	c.stuck()
	return c
}

// stuck looks for races of what could not be done until the end: whoever has the lock might have come later.
func (c *causes) stuck() {
	for i := range c.steps {
		g := c.steps[i].goroutine
		if w := c.workers[g]; w.asks != nil {
			c.steps = append(c.steps, step{point: len(c.run.Points), goroutine: g, by: w.number, clock: slices.Clone(w.clock)})
			c.race(w, *w.asks)
			w.asks = nil
		}
	}
}

func (c *causes) worker(g uint32) *worker {
	w := c.workers[g]
	if w == nil {
		w = &worker{number: len(c.workers), name: mix(uint64(g))}
		w.synced.next(w.number)
		c.workers[g] = w
	}
	return w
}

// state returns a hash of all that decides how a run can go on from a point.
func (c *causes) state(p *Point) uint64 {
	h := mix(c.sum ^ uint64(p.Kind)<<32 ^ c.times)
	if p.Kind == Selects {
		h = mix(h ^ c.worker(p.Goroutine).name)
	}
	for _, g := range p.Choices {
		if p.Kind != Selects {
			h = mix(h ^ c.worker(g).name)
		}
	}
	return h
}

// touch adds a touch of the last step.
func (c *causes) touch(w *worker, t Touch) {
	switch t.How {
	case Times:
		c.times, c.timed = c.times+1, 0
		for _, o := range c.workers {
			c.passed.join(o.clock)
			c.synced.join(o.synced)
			o.synced.next(o.number)
		}
		return
	case Starts, Wakes:
		other := c.worker(uint32(t.Object))
		if t.How == Starts && t.N == 1 {
			c.timed++
			other.name = mix(c.times<<32 | c.timed)
		} else if t.How == Starts {
			w.sons++
			other.name = mix(w.name ^ mix(w.sons))
		}
		if t.N == 1 {
			other.clock.join(c.passed)
			other.synced.join(c.synced)
		} else {
			other.clock.join(w.clock)
			other.synced.join(w.synced)
			w.synced.next(w.number)
		}
		return
	}
	if t.Asks {
		w.asks = &t
		return
	}
	w.asks = nil
	if t.How >= ReadsPlain { // it makes no difference, or the run says nothing
		c.plain(w, t)
		return
	}
	c.Sockets = c.Sockets || t.How == Writes && t.N == Socket
	c.race(w, t)
	c.synchronise(w, t)
}

// synchronise adds a touch whose place among those of others makes a difference.
func (c *causes) synchronise(w *worker, t Touch) {
	o, now := c.object(t.Object), len(c.steps)-1
	same := slices.IndexFunc(o.last, func(a access) bool { return a.by == w.number && a.How == t.How })
	before := uint64(0)
	for h := range hows {
		if after[t.How].has(h) {
			before += mix(o.seen[h] ^ uint64(h))
			w.clock.join(o.clocks[h])
		}
	}
	hash := mix(w.name ^ mix(w.hash^mix(before^mix(c.times<<8|uint64(t.How)))))
	if t.How != Writes || t.N != Deserted {
		w.hash = hash
	}
	c.sum += hash
	o.seen[t.How] += hash
	o.clocks[t.How].join(w.clock)
	o.keep(same, access{Touch: t, by: w.number, step: now})
	if t.How != Adds && t.How != Dones {
		w.synced.join(o.synced)
	}
	if t.variable() {
		c.plain(w, t)
	}
	if t.How != Reads && t.How != Waits {
		o.synced.join(w.synced)
		w.synced.next(w.number)
	}
}

func (c *causes) object(address uint64) *object {
	o := c.objects[address]
	if o == nil {
		o = &object{}
		c.objects[address] = o
	}
	return o
}

// race looks for earlier steps that a touch of the last one might as well have come before.
func (c *causes) race(w *worker, t Touch) {
	o := c.object(t.Object)
	before := o.last
	if t.How == Locks {
		before = append(slices.Clip(before), o.tries...)
	}
	for _, a := range before {
		if a.by == w.number || w.clock.of(a.by) > a.step {
			continue
		}
		if swapped(a.Touch, t) {
			c.races = append(c.races, race{a.step, len(c.steps) - 1, slices.Clone(w.clock)})
			c.Files = c.Files || t.How <= Writes && t.N == File
			c.Reused = c.Reused || t.How == Adds
		}
	}
}

// next counts a touch of a worker.
func (c *clock) next(worker int) {
	c.join(make(clock, worker+1))
	(*c)[worker]++
}

// keep takes the place of an earlier touch, or adds one.
func (o *object) keep(i int, a access) {
	switch {
	case a.How == Locks:
		o.locked, o.tries = true, nil
	case a.How == Unlocks:
		o.locked = false
	case a.How == Writes && !o.locked:
		o.tries = append(o.tries, a)
	}
	if i >= 0 {
		o.last[i] = a
	} else {
		o.last = append(o.last, a)
	}
}

// depends reports whether it makes a difference which of two steps is first, or whether one made the other possible.
func depends(a, b []Touch, runner uint32) bool {
	for _, x := range a {
		if x.How == Times || (x.How == Starts || x.How == Wakes) && uint32(x.Object) == runner {
			return true
		}
		for _, y := range b {
			if x.Object == y.Object && x.How < Starts && y.How < Starts && !free(x, y) {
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
