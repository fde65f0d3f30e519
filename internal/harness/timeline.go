package harness

import (
	"fmt"
	"slices"

	"gyre/sim"
)

// World is what a timeline needs of a simulated world. Every sim.World has it, whatever its messages.
type World interface {
	Step(limit sim.Time) (bool, error)
	Now() sim.Time
	Up(id sim.NodeID) bool
	Life(id sim.NodeID) uint32
	Paused(id sim.NodeID) bool

	Start(id sim.NodeID)
	Crash(id sim.NodeID)
	CrashAfter(id sim.NodeID, effects int)
	Wipe(id sim.NodeID)
	Pause(id sim.NodeID)
	Resume(id sim.NodeID)
	Skew(id sim.NodeID, by sim.Duration)
	Overload(id sim.NodeID, factor int)
	Cut(from, to sim.NodeID)
	Mend(from, to sim.NodeID)
	Slow(from, to sim.NodeID, by sim.Duration)
	Stall(from, to sim.NodeID)
	Unstall(from, to sim.NodeID)
	HalfOpen(told, untold sim.NodeID)
	Break(a, b sim.NodeID)
}

// Row defines one kind of directive: its syntax, its help text, what it does and how it ends.
type Row[W World] struct {
	Usage  Usage
	Text   string // one sentence for people
	Reason string // why no built-in scenario uses it, if none does

	// On applies the directive to one target. It returns why that changes nothing, or an empty string if it does.
	On func(w W, d *Directive, t Target) string
	// End undoes On: when for= is over, when another directive ends it, or when the settle phase begins.
	End func(w W, t Target)
	// Boot tells a process that has just started that the directive is still in force, if the process cannot know.
	Boot func(w W, d *Directive, id sim.NodeID)

	Ends     string // instead of On: the verbs that it ends, separated by blanks
	Level    bool   // it sets a level: the same level again changes nothing, and it outlives processes
	Starts   bool   // a host that it took down is started again when for= or down= is over
	Quiet    bool   // it disturbs nothing, so the settle phase does not wait for it
	Declares bool   // it may name a new service

	Effects Effects // what it prevents or changes
}

// Form is the part of a Row that is needed to parse, print and document a directive.
type Form struct {
	Usage           Usage
	Text, Reason    string
	Quiet, Declares bool
	Effects         Effects
}

// Form returns the form of the directive.
func (r *Row[W]) Form() Form { return Form{r.Usage, r.Text, r.Reason, r.Quiet, r.Declares, r.Effects} }

// Target is what a directive applies to: a host, one direction of a link, a service, or a service on a host.
type Target struct {
	Service    uint64
	Host, Peer sim.NodeID
	Life       uint32 // of the host's process when the directive took effect
}

// Resolver finds the hosts and services that the names in a directive stand for at present.
type Resolver interface {
	Hosts(names []string) []sim.NodeID
	Services(name string) []uint64
	Linked(a, b sim.NodeID) bool
	HostName(id sim.NodeID) string
	Several(name string) bool // whether a name stands for several hosts or services
}

// RestartDown is how long a restarted process is down, unless down= says otherwise.
const RestartDown = sim.Second

// Timeline carries out directives at their times and ends them. Faults of one kind may overlap: when one of them is
// over, the newest of the others applies.
type Timeline[W World] struct {
	Skipped []string // directives that could not be carried out, and why
	Idle    []string // directives, or parts of them, that changed nothing, and why

	Attempts []*Attempt // one for each time that a directive was due
	Current  *Attempt   // the one that is being made, or nil

	world     W
	rows      []Row[W]
	resolver  Resolver
	scheduled []scheduledAction // pending, in order of time and then of insertion
	storage   []scheduledAction // the whole array of scheduled, whose front is free once those actions are done
	active    activeFaults
}

// An Attempt is one execution of a directive.
type Attempt struct {
	Step      *Directive
	IsSkipped bool   // some part of it could not be carried out
	LeftOut   string // why no run can carry out some part of it, or ""
}

type scheduledAction struct {
	at sim.Time
	do func()
}

// New returns an empty timeline for a world.
func New[W World](w W, rows []Row[W], resolver Resolver) *Timeline[W] {
	return &Timeline[W]{world: w, rows: rows, resolver: resolver}
}

// Add puts an action that is no directive on the timeline.
func (t *Timeline[W]) Add(at sim.Time, do func()) {
	i := len(t.scheduled)
	if i == cap(t.scheduled) {
		if 2*i >= len(t.storage) {
			t.storage = make([]scheduledAction, 2*i+8)
		}
		t.scheduled = append(t.storage[:0], t.scheduled...)
		clear(t.storage[i:])
	}
	for i > 0 && t.scheduled[i-1].at > at {
		i--
	}
	t.scheduled = slices.Insert(t.scheduled, i, scheduledAction{at, do})
}

// Over reports whether nothing is left to be done.
func (t *Timeline[W]) Over() bool { return len(t.scheduled) == 0 }

// Direct puts a directive (one line of a scenario) on the timeline, including its repetitions or the end of its fault.
// It returns the time until which the caller must wait for the directive to be over.
func (t *Timeline[W]) Direct(d *Directive) sim.Time {
	rowIndex := slices.IndexFunc(t.rows, func(r Row[W]) bool { return r.Usage.Verb() == d.Verb })
	sim.Assert(rowIndex >= 0, "there is no directive %s", d.Verb)
	row := &t.rows[rowIndex]
	if row.Usage.Has("every=") {
		return t.scheduleRepeating(rowIndex, d)
	}
	t.Add(d.At, func() { t.execute(rowIndex, d) })
	length := row.duration(d)
	if length > 0 {
		t.Add(d.At.Add(length), func() { t.expire(d) })
	}
	return d.At.Add(length)
}

// scheduleRepeating schedules a directive that repeats every d.Span until d.Until, and returns the time of its last
// repetition. If the directive disturbs nothing (Quiet), nobody need wait for that, so it returns the first.
func (t *Timeline[W]) scheduleRepeating(rowIndex int, d *Directive) sim.Time {
	t.Add(d.At, func() { t.repeat(rowIndex, d, d.At) })
	if t.rows[rowIndex].Quiet {
		return d.At
	}
	period := d.Span
	laterRepetitions := d.Until.Sub(d.At) / period
	return d.At.Add(max(0, laterRepetitions*period))
}

// repeat carries a directive out at one of its times, and puts the next one on the timeline.
func (t *Timeline[W]) repeat(i int, d *Directive, at sim.Time) {
	t.execute(i, d)
	if next := at.Add(d.Span); next <= d.Until {
		t.Add(next, func() { t.repeat(i, d, next) })
	}
}

// Advance runs the world up to time end, executing the timeline's actions when they are due. It calls proceed
// after each event of the world and stops early if that returns false. It reports whether it reached end. The
// error is a limit that the world exceeded.
func (t *Timeline[W]) Advance(end sim.Time, proceed func() bool) (bool, error) {
	for {
		limit := end
		if len(t.scheduled) > 0 {
			limit = min(end, t.scheduled[0].at)
		}
		executedEvent, err := t.world.Step(limit)
		switch {
		case err != nil:
			return false, err
		case executedEvent:
			if !proceed() {
				return false, nil
			}
		case len(t.scheduled) == 0 || t.scheduled[0].at > end:
			return true, nil
		// The world has reached the time of the next action.
		default:
			do := t.scheduled[0].do
			t.scheduled[0].do = nil
			t.scheduled = t.scheduled[1:]
			do()
		}
	}
}

// LeaveOut records that the simulation cannot do what the current directive asks for, whatever the seed. It returns
// why, for the result of Row.On.
func (t *Timeline[W]) LeaveOut(target Target, why string) string {
	if t.Current != nil {
		t.Current.LeftOut = t.resolver.HostName(target.Host) + " " + why
	}
	return why
}

// Skip records that something could not be carried out.
func (t *Timeline[W]) Skip(what, why string) { t.SkipPartOf(t.Current, what, why) }

// SkipPartOf is Skip for something that an earlier attempt has begun. If of is nil, no directive counts as skipped.
func (t *Timeline[W]) SkipPartOf(of *Attempt, what, why string) {
	if of != nil {
		of.IsSkipped = true
	}
	t.Skipped = append(t.Skipped, fmt.Sprintf("%s %s: %s", t.world.Now(), what, why))
}
