package decision

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
)

// A Difference is the first decision in which a run differs from its recording.
type Difference struct {
	Now *Step // nil if the run has ended
	// Recorded is nil if the recorded run had ended, or had repeated a decision of which nothing else is known.
	Recorded *Decision
}

// A recording has the novel decisions of a run at the positions of their steps, and nil at those of the others.
type recording []*Decision

func record(run []Step) recording {
	r := make(recording, len(run))
	for i := range run {
		if run[i].isNovel {
			r[i] = new(run[i].Decision) // A copy lets the other steps be freed.
		}
	}
	return r
}

// firstDifference returns nil if the run and the recording have the same decisions.
func firstDifference(run []Step, r recording) *Difference {
	for i := range run {
		now := &run[i]
		switch {
		case i >= len(r):
			return &Difference{Now: now}
		case r[i] != nil && !now.isLike(r[i]):
			return &Difference{Now: now, Recorded: r[i]}
		case r[i] == nil && now.isNovel:
			earlier := r[:i].lastWithInputOf(&now.Decision)
			if earlier != nil && earlier.isLike(&now.Decision) { // The recording has repeated some other decision here.
				earlier = nil
			}
			return &Difference{Now: now, Recorded: earlier}
		}
	}
	for _, next := range r[len(run):] {
		if next != nil {
			return &Difference{Recorded: next}
		}
	}
	return nil
}

// lastWithInputOf returns the latest decision that has responded to the input of d, or nil.
func (r recording) lastWithInputOf(d *Decision) *Decision {
	for _, earlier := range slices.Backward(r) {
		if earlier != nil && earlier.hasInputOf(d) {
			return earlier
		}
	}
	return nil
}

// IsDirect reports whether a node has responded to the same input in another way. Otherwise an earlier step must have
// differed in something that decisions leave out, such as the exact time of a timer.
func (d *Difference) IsDirect() bool {
	return d.Now != nil && d.Recorded != nil && d.Now.hasInputOf(d.Recorded)
}

// IsClear reports whether the difference is direct, its input is a particular one, and more has changed than
// bookkeeping or the order of the actions. Two steps in which raft wakes a controller may have nothing to do with each
// other.
func (d *Difference) IsClear() bool {
	now, recorded := d.sides()
	isTelling := func(a Action) bool { return !a.isBookkeeping() }
	return d.IsDirect() && !d.Now.isVague && slices.ContainsFunc(slices.Concat(now, recorded), isTelling)
}

// isBookkeeping reports whether an action only arranges for later steps, in a way that says little about them.
func (a Action) isBookkeeping() bool {
	return strings.HasSuffix(a.Text, aTask) || strings.HasPrefix(a.Text, stops) || strings.HasSuffix(a.Text, toAbout+"0s")
}

// sides returns the actions of the run and of the recording. If the difference is direct, it leaves out those that both
// have, and bookkeeping unless there is nothing else.
func (d *Difference) sides() (now, recorded []Action) {
	if d.Now != nil {
		now = d.Now.Actions
	}
	if d.Recorded != nil {
		recorded = d.Recorded.Actions
	}
	if !d.IsDirect() {
		return now, recorded
	}
	without := func(all []Action, isLeftOut func(Action) bool) []Action {
		return slices.DeleteFunc(slices.Clone(all), isLeftOut)
	}
	isShared := func(a Action) bool {
		return slices.ContainsFunc(d.Now.Actions, a.isLike) && slices.ContainsFunc(d.Recorded.Actions, a.isLike)
	}
	now, recorded = without(now, isShared), without(recorded, isShared)
	added, lost := without(now, Action.isBookkeeping), without(recorded, Action.isBookkeeping)
	if len(added)+len(lost) > 0 {
		return added, lost
	}
	return now, recorded
}

// mergeCounts joins each action that both sides have, with different counts, into one of now.
func mergeCounts(now, recorded []Action) (merged, lost []Action) {
	merged, lost = slices.Clone(now), slices.Clone(recorded)
	for i, a := range merged {
		if k := slices.IndexFunc(lost, func(old Action) bool { return old.Text == a.Text }); k >= 0 {
			merged[i].Text = fmt.Sprintf("%s %s instead of %d", a.Text, cli.Plural(a.Count, "time"), lost[k].Count)
			merged[i].Count, lost = 1, slices.Delete(lost, k, k+1)
		}
	}
	return merged, lost
}

// Site names the function that has made the decision, as in "sendCreate in model/hosting/loop/run.go". Runs that first
// differ at the same site most likely do so for the same reason. It returns "" if the site is not known.
func (d *Difference) Site() string {
	now, recorded := d.sides()
	for _, a := range slices.Concat(now, recorded) {
		if d.IsDirect() && len(a.Stack) > 0 {
			return a.deciding()[0].Function + " in " + a.deciding()[0].File
		}
	}
	return ""
}

// Width is the number of columns that the lines of a difference take at most.
const Width = 78

// maxActions is the number of actions that each side of a difference shows.
const maxActions = 3

// Lines describes the difference. name is that of the run, as in "drill 12".
func (d *Difference) Lines(name string) []string {
	now, recorded := d.sides()
	var lines []string
	say := func(format string, args ...any) {
		lines = append(lines, cli.Wrap(fmt.Sprintf(format, args...), Width)...)
	}
	const firstDiffers = "What has changed: the recorded run of %s first differs at %v, when %s %s."
	switch {
	case d.Now == nil:
		say("What has changed: the run of %s ends where, in its recording, %s %s.", name, d.Recorded.Role, d.Recorded.Input)
		return append(lines, actionLines("it", recorded, true)...)
	case d.IsDirect():
		say(firstDiffers, name, d.at(), d.Now.Node, d.Now.Input)
		if len(now)+len(recorded) == 0 {
			return append(lines, "  it does the same in another order")
		}
		now, recorded = mergeCounts(now, recorded)
		return slices.Concat(lines, actionLines("now it", now, false), actionLines("it no longer", recorded, true))
	}
	say(firstDiffers, name, d.at(), d.Now.Node, d.Now.Input)
	lines = append(lines, actionLines("it", now, false)...)
	if d.Recorded == nil {
		say("The recording has no such step.")
		return lines
	}
	say("In the recording, the next step is that %s %s.", d.Recorded.Role, d.Recorded.Input)
	return append(lines, actionLines("it", recorded, true)...)
}

func (d *Difference) at() time.Duration {
	return (time.Duration(d.Now.At) * time.Microsecond).Truncate(time.Millisecond)
}

// actionLines returns a sentence for each action, followed by its source lines.
func actionLines(subject string, actions []Action, isRecorded bool) (lines []string) {
	var above []Place
	for _, a := range actions[:min(len(actions), maxActions)] {
		for _, line := range cli.Wrap(subject+" "+a.String(), Width-2) {
			lines = append(lines, "  "+line)
		}
		for _, p := range a.deciding() {
			if slices.Contains(above, p) { // The callers are those of an earlier action.
				break
			}
			above = append(above, p)
			if isRecorded {
				p = p.moved()
			}
			lines = append(lines, p.String())
		}
	}
	if more := len(actions) - maxActions; more > 0 {
		lines = append(lines, "  and "+cli.Plural(more, "more action"))
	}
	return lines
}

// String returns the place as an indented line, with as much of its code as fits.
func (p Place) String() string {
	code := p.Code
	if code == "" {
		code = "in " + p.Function
	}
	return cli.Truncate(fmt.Sprintf("    %s:%d  %s", p.File, p.Line, strings.TrimSuffix(code, " {")), Width, "...")
}
