package dpor

import (
	"cmp"
	"slices"
)

// A reversal is a sequence of steps that can follow a prefix of a run, and in which the later step of a race comes
// without the earlier one. Abdulla et al. write it as v = notdep(e, E).proc(e'), for a race of e and e' in the run E.
type reversal struct {
	hb    *happensBefore
	depth int     // the length of the prefix, which ends before e
	steps []*step // the steps after e that do not happen after it, and then last
	last  *step   // e' as it may be after the reversal: its accesses are a prediction, and it has no clock
}

// reverse returns the reversal of a race, and uses buffer for its steps.
func (hb *happensBefore) reverse(r race, buffer []*step) reversal {
	v := reversal{hb: hb, depth: r.earlier.index, steps: buffer[:0], last: r.reversedStep()}
	for _, s := range hb.steps[v.depth+1:] {
		if !s.clock.includes(r.earlier) {
			v.steps = append(v.steps, s)
		}
	}
	v.steps = append(v.steps, v.last)
	return v
}

// reversedStep predicts the later step of a race as it would be if it ran before the earlier one. It would then find
// its objects in another state: an attempt such as TryLock may have the other result, and it may wake the select that
// the earlier step woke. So the kind of each access (none, read or write) is uncertain, and the result gives a range
// for it: atLeast is the weakest possible kind, and op the strongest.
func (r race) reversedStep() *step {
	s := &step{
		event:  event{name: r.later.name, origin: r.later.origin, accesses: slices.Clone(r.later.accesses)},
		thread: r.later.thread, before: r.later.before, yields: r.later.yields, objects: slices.Clone(r.later.objects),
	}
	if r.later.index == r.earlier.index { // the race is between two cases of one select
		s.selectCase = r.later.selectCase
	}
	// An incidental access is one that a step makes only in some states. This step may make those of the earlier one.
	for i, a := range r.earlier.accesses {
		if a.incidental {
			s.accesses, s.objects = append(s.accesses, a), append(s.objects, r.earlier.objects[i])
		}
	}
	for i := range s.accesses {
		s.accesses[i].widen()
	}
	return s
}

// widen makes the range from a.atLeast to a.op cover all that the access may do in another state of the program.
func (a *access) widen() {
	if a.conditional { // Whether it reads or writes depends on the state of its object, as for TryLock.
		a.atLeast = Reads
		if a.op == Reads {
			a.op = Writes
		}
	}
	if a.incidental { // It may not happen at all.
		a.atLeast = noAccess
	}
}

// allRaces yields the races of the run, and a race between each select and each ready case that it did not take. The
// two exclude each other as two calls of Lock do, so the same reversal explores the other case.
func (hb *happensBefore) allRaces(yield func(race) bool) {
	for _, r := range hb.races {
		if !yield(r) {
			return
		}
	}
	for i, s := range hb.steps {
		for _, ready := range hb.run.Steps[i].Cases {
			if ready == s.selectCase {
				continue
			}
			other := *s
			other.selectCase = ready
			if !yield(race{s, &other}) {
				return
			}
		}
	}
}

// isUnfair reports whether the sequence of steps v can be skipped because it starves other goroutines. A fair search
// assumes that a goroutine which yields lets another one run. That is impossible, in any order of these steps, if the
// goroutine of v's last step has yielded more often than all others together have taken steps.
func (v *reversal) isUnfair() bool {
	if !v.hb.run.Fair {
		return false
	}
	others := 0 // the steps of other goroutines, from the start of the run to the end of v
	for _, s := range slices.Concat(v.hb.steps[:v.depth], v.steps) {
		if s.thread != v.last.thread {
			others++
		}
	}
	return v.last.yields > others
}

// An answer is the result of a comparison that may lack information.
type answer int

const (
	no answer = iota
	maybe
	yes
)

// weakInitial reports whether the event e, the next operation of some goroutine, can run before the sequence of steps v
// without changing what v explores. If so, a search that begins with e covers v. The paper on Optimal-DPOR writes this
// as e ∈ WI(v). e must be able to run where v begins.
//
// That is so if e is a step of v that no other step of v happens before, or if it is independent of them all. position
// is its index in v.steps, or len(v.steps) in the second case.
func (v *reversal) weakInitial(e *event) (position int, isInitial answer) {
	// The first step of e's goroutine in v, if there is one, is e.
	position = slices.IndexFunc(v.steps, func(s *step) bool { return s.name == e.name })
	if position < 0 {
		return len(v.steps), v.hb.independent(e, v.steps, v.depth)
	}
	s, earlier := v.steps[position], v.steps[:position]
	otherCase := s.selectCase != e.selectCase && s.selectCase != 0 && e.selectCase != 0 // 0 means no case
	switch {
	case otherCase: // s and e take different cases of a select, so they are different events after all
		return position, no
	case slices.ContainsFunc(earlier, s.before.includes): // the goroutine arrives at s only after an earlier step
		return position, no
	case s == v.last: // the last step is only a prediction and has no vector clock, so compare its accesses
		return position, v.hb.independent(&s.event, earlier, v.depth)
	case slices.ContainsFunc(earlier, s.clock.includes): // an access of s depends on an earlier step
		return position, no
	}
	return position, yes
}

// remove takes the step at a position that weakInitial returned out of v.
func (v *reversal) remove(position int) {
	if position < len(v.steps) {
		copy(v.steps[1:], v.steps[:position])
		v.steps = v.steps[1:]
	}
}

// independent reports whether the event e commutes with all the given steps of this run, that is, whether none of them
// accesses one of e's objects in a conflicting way. The answer is yes, no or maybe.
//
// e may be from another run, whose first depth steps were the same. Addresses differ between runs, so its objects are
// recognized by fingerprints of their uses. An object that is not recognized may be any that the common steps do not
// use and that has the same shape (a hash of its allocation's size and its offset there).
func (hb *happensBefore) independent(e *event, steps []*step, depth int) answer {
	result := yes
	for _, a := range e.accesses {
		recognized := cmp.Or(hb.objectByUse[a.firstUse], hb.objectByUse[a.use]) // a's object in this run, or nil
		for _, s := range steps {
			for i, obj := range s.objects {
				other := &s.accesses[i]
				isSame := obj == recognized
				looksAlike := recognized == nil && obj.firstStep >= depth && a.shape == other.shape
				// The kind of a predicted access is known only to lie between atLeast and op. A conflict is certain if even the
				// weakest kinds conflict, and possible if the strongest do.
				switch {
				case isSame && conflicts[a.atLeast].has(other.atLeast):
					return no
				case (isSame || looksAlike) && conflicts[a.op].has(other.op):
					result = maybe
				}
			}
		}
	}
	return result
}

// store returns the step's event for use after this run. It is a copy, so that it does not keep the run in memory.
func (s *step) store() *event {
	if s.stored == nil {
		e := s.event
		s.stored = &e
	}
	return s.stored
}

// schedule returns the schedule that repeats the first depth steps of the run and continues with the given events.
// Events know a goroutine by its name, a hash that is the same in all runs, but a schedule needs its number, which
// counts the goroutines in the order of their start. So it predicts the numbers of those that the events start.
// firstStarted is the number of the first goroutine that any run starts.
func (hb *happensBefore) schedule(depth int, events []*event, firstStarted uint32) []Switch {
	numberByName, nextNumber := map[uint64]uint32{}, firstStarted
	for _, th := range hb.threads {
		numberByName[th.name] = th.number
	}
	for _, s := range hb.starts {
		if s.step < depth {
			nextNumber = s.number + 1
		}
	}
	schedule := hb.run.switchesBefore(depth)
	for i, e := range events {
		schedule = append(schedule, Switch{Step: depth + i, Next: numberByName[e.name]})
		if e.selectCase != 0 {
			schedule = append(schedule, Switch{Step: depth + i, Next: e.selectCase, Case: true})
		}
		for _, child := range e.children {
			numberByName[child] = nextNumber
			nextNumber++
		}
	}
	return schedule
}
