package decision

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/wrap"
)

// Width is the number of columns that the lines of a difference take at most. Reports indent them by up to ten.
const Width = 70

// maxActions is the number of actions that each side of a difference shows.
const maxActions = 3

// Contrast describes the first step in which a run with some edit of the model differs from the same run without it.
// locate corrects a place of the run without the edit, whose source is not that of the working tree. It returns nil if
// the steps do not differ.
func Contrast(with, without []Step, locate func(Place) Place) []string {
	i, common := 0, min(len(with), len(without))
	for i < common && with[i].hasTriggerOf(&without[i]) &&
		slices.EqualFunc(with[i].Actions, without[i].Actions, Action.isLike) {
		i++
	}
	if i == max(len(with), len(without)) {
		return nil
	}
	var lines []string
	say := func(format string, args ...any) {
		lines = append(lines, wrap.Words(fmt.Sprintf(format, args...), Width)...)
	}
	const isTheSame = "Without the edit, this run is the same until"
	if i < common && with[i].hasTriggerOf(&without[i]) {
		say("%s %v, when %s %s.", isTheSame, with[i].time(), with[i].Node, with[i].Input)
		added, lost := differingActions(with[i].Actions, without[i].Actions)
		if len(added)+len(lost) == 0 {
			return append(lines, "  with the edit, it does the same in another order")
		}
		return slices.Concat(lines, actionLines("only with the edit, it", added, nil),
			actionLines("only without it, it", lost, locate))
	}
	// Something has differed that steps leave out, such as a heartbeat.
	next := func(subject string, steps []Step, locate func(Place) Place) {
		if i == len(steps) {
			say("%s, no node does anything more.", subject)
			return
		}
		say("%s, %s then %s, at %v.", subject, steps[i].Node, steps[i].Input, steps[i].time())
		lines = append(lines, actionLines("it", steps[i].Actions, locate)...)
	}
	if i > 0 {
		say("%s %v, apart from heartbeats and the packets of raft.", isTheSame, with[i-1].time())
	}
	next("With the edit", with, nil)
	next("Without it", without, locate)
	return lines
}

func (s *Step) time() time.Duration { return time.Duration(s.At) * time.Microsecond }

// hasTriggerOf reports whether two steps respond to the same input, at the same node and time.
func (s *Step) hasTriggerOf(other *Step) bool {
	return s.At == other.At && s.Node == other.Node && s.Input == other.Input
}

// differingActions returns the actions that only one of two steps has. It leaves out bookkeeping, unless there is
// nothing else.
func differingActions(a, b []Action) (onlyA, onlyB []Action) {
	without := func(all []Action, isLeftOut func(Action) bool) []Action {
		return slices.DeleteFunc(slices.Clone(all), isLeftOut)
	}
	isShared := func(x Action) bool { return slices.ContainsFunc(a, x.isLike) && slices.ContainsFunc(b, x.isLike) }
	onlyA, onlyB = without(a, isShared), without(b, isShared)
	if x, y := without(onlyA, Action.isBookkeeping), without(onlyB, Action.isBookkeeping); len(x)+len(y) > 0 {
		return x, y
	}
	return onlyA, onlyB
}

// isBookkeeping reports whether an action only arranges for later steps, in a way that says little about them.
func (a Action) isBookkeeping() bool {
	return strings.HasSuffix(a.Text, aTask) || strings.HasPrefix(a.Text, stops) || strings.HasSuffix(a.Text, " to 0s")
}

// actionLines returns a sentence for each action, followed by its source lines. locate may be nil.
func actionLines(subject string, actions []Action, locate func(Place) Place) (lines []string) {
	var above []Place
	for _, a := range actions[:min(len(actions), maxActions)] {
		for _, line := range wrap.Words(subject+" "+a.String(), Width-2) {
			lines = append(lines, "  "+line)
		}
		for _, p := range a.deciding() {
			if slices.Contains(above, p) { // The callers are those of an earlier action.
				break
			}
			above = append(above, p)
			if locate != nil {
				p = locate(p)
			}
			lines = append(lines, p.lines()...)
		}
	}
	if more := len(actions) - maxActions; more > 0 {
		lines = append(lines, "  and "+cli.Plural(more, "more action"))
	}
	return lines
}
