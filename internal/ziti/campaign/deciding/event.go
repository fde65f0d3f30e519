// Package deciding finds the event that decides a failure of the model: the first step about the harmed terminator in
// which the run differs from the same run with the fix of a bug, or without an edit.
//
// A step is what a node has received, and what it does in response. Raft's traffic and heartbeats are left out. Each
// action has the lines of the model's source that have led to it.
package deciding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// ForBugs returns the event at which the named bugs decide a failed run, for the terminator about. Its line is the one
// at which the model asks for their fix. It returns nil if the algorithm has no switch for these bugs, or if the fix
// changes nothing for that terminator.
func ForBugs(failed *play.Outcome, about verdict.Subject, bugs ...string) *finding.Event {
	fixed, ok := WithFixes(failed.Algorithm, bugs...)
	if !ok || failed.Fault != nil {
		return nil
	}
	return between(failed, failed.As(fixed, play.Supposed{}), Log{About: about, until: endOfHarm(failed)}, "With the fix")
}

// WithFixes returns an algorithm without the named bugs. ok is false if it has a switch for none of them.
func WithFixes(a model.Algorithm, bugs ...string) (fixed model.Algorithm, ok bool) {
	var switches model.Switches
	for _, row := range model.SwitchTable(model.KnownBug, model.SuspectFix) {
		if slices.Contains(bugs, row.Name) {
			switches = switches.With(row.Switch)
		}
	}
	on := a.Switches()
	fixed, err := a.WithSwitches(on.Union(switches.OfKind(model.SuspectFix)).Minus(switches.OfKind(model.KnownBug)))
	return fixed, err == nil && fixed.Switches() != on
}

// endOfHarm returns a time well after the last violation of a run has ended. It returns 0 if there is none, or if one
// lasts. What happens later cannot have decided them.
func endOfHarm(o *play.Outcome) (end sim.Time) {
	for _, v := range o.Report.Verdicts {
		if v.Status != verdict.Violated {
			continue
		}
		hasNoEnd := v.Problem == verdict.Excess && v.Length == 0 // A count of writes does not say when they have ended.
		if v.Going || v.Rung == verdict.Deadline && !v.Over || hasNoEnd {
			return 0
		}
		end = max(end, v.At.Add(v.Length+sim.Hour))
	}
	return end
}

// Between returns the first event in which a run differs from one of another algorithm, or nil. If the two differ only
// in switches, its line is the one at which the model asks for those. inOther introduces what the other run does.
func Between(run, other *play.Outcome, about verdict.Subject, inOther string) *finding.Event {
	return between(run, other, Log{About: about}, inOther)
}

// between is Between with copies of an empty log.
func between(run, other *play.Outcome, empty Log, inOther string) *finding.Event {
	if a, b := run.Algorithm, other.Algorithm; a.Release == b.Release {
		empty.switches = a.Switches().Minus(b.Switches()).Union(b.Switches().Minus(a.Switches()))
	}
	steps := func(o *play.Outcome) []Step {
		log := new(empty)
		play.Watch(o, func(*model.Config) sim.Observer[model.Msg] { return log }, log.IsFull)
		return log.Steps()
	}
	empty.needsStacks = func(sim.Time) bool { return false }
	d := firstDifference(steps(run), steps(other))
	switch {
	case d == nil, empty.until > 0 && d.step().At.Add(tolerance) > empty.until: // Its counterpart may not be logged.
		return nil
	case !empty.switches.Empty():
		return d.event(inOther, d.askedAt())
	}
	// Only the stacks name a line, and now it is known which steps need them.
	empty.needsStacks = func(at sim.Time) bool {
		return d.failing != nil && at == d.failing.At || d.other != nil && at == d.other.At
	}
	traced := firstDifference(steps(run), steps(other))
	return traced.event(inOther, traced.places(func(p Place) Place { return p })[0])
}

// ForEdit returns the event at which an edit of the model decides a run, given the steps with and without it. Its line
// is one of a function that the hunks change, if such a function has acted there. locate turns a place of the run
// without the edit into one of the working tree. The result is nil if the steps do not differ.
func ForEdit(with, without []Step, hunks []finding.Hunk, locate func(Place) Place) *finding.Event {
	d := firstDifference(with, without)
	if d == nil {
		return nil
	}
	places := d.places(locate)
	isEdited := func(p Place) bool {
		return slices.ContainsFunc(hunks, func(h finding.Hunk) bool {
			return strings.HasSuffix(h.File, p.File) && strings.HasSuffix("."+h.Function, "."+p.Function)
		})
	}
	return d.event("Without the edit", places[max(0, slices.IndexFunc(places, isEdited))])
}

// A difference is the first step in which a failing run differs from another one.
type difference struct {
	failing, other *Step    // one of them is nil if only the other run has this step
	added, lost    []Action // those that only the failing run has, and those that it lacks
	isShifted      bool     // the steps differ only in their times
}

// tolerance is the time by which two steps may be apart, and still be the same. What the edit or the fix does for other
// terminators shifts the delays of the network.
const tolerance = 100 * sim.Millisecond

// firstDifference returns the step that decides, or nil if none differs. A timer that is merely set decides nothing.
// But it shows in which kind of node the runs begin to differ, and what differs in others only follows from that.
func firstDifference(failing, other []Step) *difference {
	fillStacks(failing)
	fillStacks(other)
	loggedUntil := min(endOfLog(failing), endOfLog(other))
	for len(failing) > 0 && len(other) > 0 && failing[0].isSame(&other[0]) {
		failing, other = failing[1:], other[1:]
	}
	earliest := func(role string, counts func(Action) bool) (first *difference) {
		for _, node := range nodesOf(slices.Concat(failing, other), role) {
			d := differenceAt(stepsOf(failing, node, counts), stepsOf(other, node, counts))
			if d != nil && (first == nil || d.step().At < first.step().At) {
				first = d
			}
		}
		if first == nil || first.step().At > loggedUntil {
			return nil
		}
		return first
	}
	first := earliest("", func(Action) bool { return true })
	if first == nil {
		return nil
	}
	return cmp.Or(earliest(roleOf(first.step().Node), func(a Action) bool { return !a.isBookkeeping() }), first)
}

// endOfLog returns the time up to which a log has all steps of its run. The programs that are built from earlier
// revisions cut every log at stormSteps, and do not mark that.
func endOfLog(steps []Step) sim.Time {
	if n := len(steps); n == stormSteps || n > 0 && steps[n-1].IsCut {
		return steps[n-1].At
	}
	return sim.Never
}

// nodesOf returns the nodes that take steps. Unless role is empty, they must have that.
func nodesOf(steps []Step, role string) (nodes []string) {
	for _, s := range steps {
		if !slices.Contains(nodes, s.Node) && (role == "" || roleOf(s.Node) == role) {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

// stepsOf returns the steps of a node, with only the actions that count.
func stepsOf(all []Step, node string, counts func(Action) bool) (steps []Step) {
	for _, s := range all {
		if s.Node == node {
			s.Actions = slices.DeleteFunc(slices.Clone(s.Actions), func(a Action) bool { return !counts(a) })
			steps = append(steps, s)
		}
	}
	return steps
}

// differenceAt compares the steps of one node. Steps without an action only serve as the counterparts of others.
func differenceAt(failing, other []Step) *difference {
	acts := func(s Step) bool { return len(s.Actions) > 0 }
	for {
		i, j := slices.IndexFunc(failing, acts), slices.IndexFunc(other, acts)
		d := &difference{}
		switch {
		case i < 0 && j < 0:
			return nil
		case i >= 0 && j >= 0 && failing[i].Input == other[j].Input && failing[i].isNear(&other[j]):
			d.failing, d.other = &failing[i], &other[j]
		case i >= 0 && j >= 0 && failing[i].isLike(&other[j]):
			d.failing, d.other, d.added, d.isShifted = &failing[i], &other[j], failing[i].Actions, true
			return d
		case j < 0 || i >= 0 && failing[i].At <= other[j].At:
			d.failing, d.other = &failing[i], counterpart(&failing[i], other)
		default:
			d.failing, d.other = counterpart(&other[j], failing), &other[j]
		}
		d.added, d.lost = onlyIn(d.failing, d.other), onlyIn(d.other, d.failing)
		if len(d.added)+len(d.lost) > 0 {
			return d
		}
		// The step is in both runs, though perhaps not in the same place.
		failing, other = without(failing, d.failing), without(other, d.other)
	}
}

// without returns the steps that are left to compare once s has found its equal. It may change the order of those that
// come before s.
func without(steps []Step, s *Step) []Step {
	i := 0
	for &steps[i] != s {
		i++
	}
	if !slices.ContainsFunc(steps[:i], func(s Step) bool { return len(s.Actions) > 0 }) {
		return steps[i+1:]
	}
	copy(steps[1:i+1], steps[:i])
	return steps[1:]
}

// counterpart returns the step that responds to the same input as s at about the same time, or nil. It prefers one that
// does the same, and then the nearest.
func counterpart(s *Step, steps []Step) (best *Step) {
	for i := range steps {
		switch other := &steps[i]; {
		case other.At > s.At.Add(tolerance):
			return best
		case other.Input != s.Input || !other.isNear(s):
		case other.isLike(s):
			return other
		case best == nil || other.distance(s) < best.distance(s):
			best = other
		}
	}
	return best
}

func (s *Step) distance(other *Step) sim.Duration {
	return max(s.At, other.At).Sub(min(s.At, other.At))
}
func (s *Step) isNear(other *Step) bool { return s.distance(other) <= tolerance }

func (s *Step) isSame(other *Step) bool {
	return s.At == other.At && s.Node == other.Node && s.Input == other.Input &&
		slices.EqualFunc(s.Actions, other.Actions, Action.isLike)
}

func (s *Step) isLike(other *Step) bool {
	return s.Input == other.Input && len(onlyIn(s, other))+len(onlyIn(other, s)) == 0
}

// onlyIn returns the actions of a that b lacks. Either step may be nil.
func onlyIn(a, b *Step) []Action {
	if a == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(a.Actions), func(x Action) bool {
		return b != nil && slices.ContainsFunc(b.Actions, x.isLike)
	})
}

// isBookkeeping reports whether an action only arranges for later steps.
func (a Action) isBookkeeping() bool {
	begins := func(prefix string) bool { return strings.HasPrefix(a.Text, prefix) }
	return strings.HasSuffix(a.Text, aTask) || begins(stops) || begins(sets) || begins(resizes) || begins(writes)
}

// step returns the step that differs, or the earlier one if that is only its time.
func (d *difference) step() *Step {
	if d.isShifted && d.other.At < d.failing.At {
		return d.other
	}
	return cmp.Or(d.failing, d.other)
}

// places returns the frames of the actions that differ, followed by a zero place. locate is as in ForEdit.
func (d *difference) places(locate func(Place) Place) (places []Place) {
	for _, a := range d.added {
		places = append(places, a.deciding()...)
	}
	for _, a := range d.lost {
		for _, p := range a.deciding() {
			places = append(places, locate(p))
		}
	}
	return append(places, Place{})
}

// askedAt returns the place at which the model has last asked for the switch before the runs parted.
func (d *difference) askedAt() Place {
	for _, a := range slices.Concat(d.lost, d.added) {
		if a.askedInStep {
			return a.asked
		}
	}
	if d.other != nil && d.other.askedInStep {
		return d.other.asked
	}
	return d.step().asked
}

// event puts the difference into words. other introduces the run that does not fail.
func (d *difference) event(other string, at Place) *finding.Event {
	s := cmp.Or(d.failing, d.other)
	e := &finding.Event{
		At: duration(s.At), Node: s.Node, Text: s.Input + ", and " + describe(d.added),
		File: at.File, Line: at.Line, Function: at.Function, Source: strings.TrimSuffix(at.Code, " {"),
	}
	switch {
	case d.isShifted:
		e.Other = other + ", it does so at " + duration(d.other.At).String()
	case d.failing == nil:
		e.Text, e.Other = "does nothing", other+", it "+s.Input+", and "+describe(d.lost)
	case d.other == nil:
		e.Other = other + ", that does not happen"
	case len(d.added) == 0 && len(s.Actions) > 0:
		e.Text, e.Other = s.Input+", and "+describe(s.Actions), other+", it also "+describe(d.lost)
	case len(d.lost) == 0:
		e.Other = other + ", it does not"
	default:
		e.Other = other + ", it " + describe(d.lost)
	}
	return e
}

func duration(t sim.Time) time.Duration { return time.Duration(t) * time.Microsecond }

// describe names the first actions of a step. Notes on why a node acts come last, since they say the least.
func describe(actions []Action) string {
	const shown = 2
	if len(actions) == 0 {
		return "does nothing"
	}
	isNote := func(a Action) int { return min(1, strings.Count(a.Text, notes)) }
	actions = slices.SortedStableFunc(slices.Values(actions), func(a, b Action) int { return isNote(a) - isNote(b) })
	var texts []string
	for _, a := range actions[:min(len(actions), shown)] {
		texts = append(texts, a.String())
	}
	text := strings.Join(texts, " and ")
	if more := len(actions) - shown; more > 0 {
		text += " (and " + cli.Plural(more, "more action") + ")"
	}
	return text
}
