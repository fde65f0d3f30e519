package simtest

import (
	"slices"

	"gyre/sim"
)

// A series records how the result of an Eventually check, or the value of a Stable one, changes during a run. It judges
// nothing. Checks are numbered with the Eventually checks first.
type series struct {
	name    string
	changes []change // the relapses up to the deadline, or the changes of the busiest key

	unchecked string // why a Stable check has no verdict

	isKnown bool // the check has been evaluated
	held    bool
	// whileHeld is the fingerprint of the hosts when the check last became true. Only experiments have it.
	whileHeld []uint64

	*stability // nil for an Eventually check
}

func (s series) isStable() bool { return s.stability != nil }

// A change is a relapse of an Eventually check, from true to false, or a change of a Stable value.
type change struct {
	at    sim.Time
	event uint64
	err   error

	outside     int  // the number of hosts, and of the faults and operations so far
	byOperation bool // its step has begun an operation
	inFault     bool

	state uint64   // the fingerprint of the hosts; 0 if there is none
	step  stepKind // only in experiments
}

// newSeries returns an empty series for each check.
func (b *Bed[M]) newSeries(p *Plan) (all []series) {
	for _, c := range b.eventually {
		all = append(all, series{name: c.name})
	}
	for _, c := range b.stable {
		all = append(all, series{name: c.name, stability: newStability(p, b.hostNames())})
	}
	return all
}

// recordResult takes the result of the i-th Eventually check.
func (r *runner[M]) recordResult(i int, err error) {
	s := &r.outcome.series[i]
	if s.isKnown && s.held == (err == nil) {
		return
	}
	isRelapse := s.held
	s.isKnown, s.held = true, err == nil
	if s.held {
		s.whileHeld = r.bed.steps.fingerprints()
		r.notify(i, checkHolds)
		return
	}
	r.notify(i, checkFails)
	if isRelapse {
		r.addRelapse(s, err, r.bed.steps.stateSince(s.whileHeld))
	}
}

// The values that runOptions.onChange gets for an Eventually check.
const checkHolds, checkFails = "holds", "fails"

func (r *runner[M]) notify(check int, value string) {
	if r.onChange != nil {
		r.onChange(check, 0, value)
	}
}

func (r *runner[M]) addRelapse(s *series, err error, state uint64) {
	b := r.bed
	// A host that resumes works off its whole backlog in one instant, which counts once.
	if n := len(s.changes); r.pastDeadline || b.Now() == 0 || n > 0 && s.changes[n-1].at == b.Now() {
		return
	}
	c := r.newChange(err)
	c.state = state
	if b.steps != nil {
		c.step = b.steps.last
	}
	s.changes = append(s.changes, c)
}

// newChange describes a change that the latest event has made.
func (r *runner[M]) newChange(err error) change {
	b := r.bed
	return change{
		at: b.Now(), event: b.Events(), err: err, outside: r.outsideEvents(),
		byOperation: b.operationEvent == b.Events(), inFault: r.hasFaultAt(b.Now()),
	}
}

// recordEarlyResults evaluates the Eventually checks before the faults have ended.
func (r *runner[M]) recordEarlyResults() {
	for i, c := range r.bed.eventually {
		if ok, err := c.try(); ok {
			r.recordResult(i, err)
		}
	}
}

// try evaluates a check at a time for which it need not be prepared. ok is false if it panics.
func (c check) try() (ok bool, err error) {
	defer func() { _ = recover() }()
	return true, c.holds()
}

// outsideEvents returns the number of hosts, and of the faults and operations so far.
func (r *runner[M]) outsideEvents() int {
	faults := 0
	for i := range r.plan.Steps {
		if _, isFault := classOf(&r.plan.Steps[i]); isFault && r.plan.Steps[i].At <= r.bed.Now() {
			faults++
		}
	}
	return len(r.bed.hosts) + faults + r.bed.operationCount()
}

// operationCount returns the number of operations so far. One of them may show in all three counts.
func (b *Bed[M]) operationCount() int { return max(b.operations, b.commands, b.callCount()) }

// callCount returns the number of calls in all histories.
func (b *Bed[M]) callCount() (calls int) {
	for _, h := range b.histories {
		calls += len(h.calls)
	}
	return calls
}

// hasFaultAt reports whether a fault is in force at a time, or messages that it has delayed are still under way.
func (r *runner[M]) hasFaultAt(now sim.Time) bool {
	return slices.ContainsFunc(r.plan.Steps, func(d directive) bool {
		_, isFault := classOf(&d)
		isInstant := isLoss(&d) || isCrashPoint(&d) || d.Verb == "break" || d.Verb == "half-open"
		return isFault && !isInstant && d.At <= now && now <= r.endOf(d)
	})
}

// endOf returns when a fault is over, and the messages that it has delayed have arrived.
func (r *runner[M]) endOf(d directive) sim.Time {
	end := d.At.Add(d.For)
	if d.For == 0 {
		end = r.faultsEnd
	}
	if d.Verb == "slow" {
		end = end.Add(d.Span)
	}
	return end
}
