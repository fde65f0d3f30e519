package investigate

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// ginkgoProgress matches what Ginkgo prints for specs that pass, and its separators.
var ginkgoProgress = regexp.MustCompile(`(?m)^[•S-]+\n+`)

// Messages returns what the test printed, without tracebacks and without its own "--- FAIL" line. Of a Ginkgo suite it
// returns only the reports of the failed specs. If the output does not say why the process ended, a last line does.
func (f *Failure) Messages() string {
	text, _ := diagnose.SplitStacks(f.Described().WithoutOtherRaces(f.Output))
	text = source.Printable(diagnose.RapidMessage(f.Target().UnprintedMessages(&f.Outcome) + text))
	if len(f.Outcome.Switches) > 0 {
		text = diagnose.WithoutRapidsAdvice(text)
	}
	// Ginkgo begins the report of a failed spec with "• [", and ends its output with a summary.
	if _, specs, ok := strings.Cut(text, "• ["); ok && f.Package.Ginkgo {
		specs, _, _ = strings.Cut(specs, "\nSummarizing ")
		text = "• [" + ginkgoProgress.ReplaceAllString(specs, "")
	}
	// Remove the test's "--- FAIL" line and the final "FAIL". The added newlines let these match at the ends of the text.
	header := regexp.MustCompile(`(?m)^--- FAIL: ` + regexp.QuoteMeta(f.Name) + `( \(.*\))?\n`)
	text = strings.TrimSuffix("\n"+header.ReplaceAllString(text+"\n", ""), "\nFAIL\n")
	text = strings.TrimRight(f.Package.RewritePaths(text), " \n")
	if input := f.Described().Input.Description; input != "" {
		text += strings.ReplaceAll("\n"+input, "\n", "\n    ")
	}
	switch {
	case f.StopReason != nil:
		text += fmt.Sprintf("\n    Gyre stopped the test: %v.", f.StopReason)
	case f.ExitErr != nil && f.Crash == diagnose.NoCrash:
		text += fmt.Sprintf("\n    The test process ended: %v.", f.ExitErr)
	}
	return strings.TrimLeft(text, "\n")
}

// Stacks returns the tracebacks that the test printed. Goroutines with equal tracebacks share one entry.
func (f *Failure) Stacks() (stacks []string) {
	_, all := diagnose.SplitStacks(f.Output)
	for _, s := range all {
		if text := s.Format(&f.Package.Tree); text != "" {
			stacks = append(stacks, text)
		}
	}
	return stacks
}

// A TriggerKind says how a Trigger departs from the default schedule.
type TriggerKind int

// The kinds of triggers.
const (
	Preemption TriggerKind = iota // a goroutine that could continue is preempted
	Reordering                    // a goroutine runs before one that has been runnable for longer
	SelectCase                    // a select takes a ready case other than the default one
	Delay                         // a goroutine is delayed, or the whole process is paused
	Hold                          // a goroutine is preempted for as long as others can run
)

// A Trigger is a departure from the default schedule that a failure needs.
type Trigger struct {
	Kind TriggerKind
	source.Row
	Caller source.Location // the call that led to the row's location, if it is in the module under test
	Origin source.Location // the go statement that started the goroutine
}

// Triggers describes the scheduling decisions that the failure needs: the switches of the shrunk schedule, in the order
// in which they happened. The delays of a goroutine that is delayed many times are merged into one trigger.
func (f *Failure) Triggers() (triggers []Trigger) {
	// repeated has an entry only for goroutines with many delays. f.Stops[i] says where switch i happened.
	repeated := f.repeatedDelays()
	for i, stop := range f.Stops[:min(len(f.Stops), len(f.Switches))] {
		delay, wholeProcess := f.Switches[i].Delay()
		sum := repeated[stop.Stopped.ID]
		isOneOfManyDelays := delay != 0 && !wholeProcess && sum != nil
		switch {
		case !isOneOfManyDelays:
			triggers = append(triggers, f.describeSwitch(f.Switches[i], stop))
		case i == sum.first: // the first delay stands for all
			note := fmt.Sprintf("delayed %d times, %s in total, longest here", sum.count, sum.total)
			triggers = append(triggers, f.newTrigger(Delay, sum.longestAt, note))
		}
	}
	return triggers
}

// describeSwitch explains to the user one scheduling decision s that departs from the default schedule. stop says where
// the goroutine that stopped and the one that ran next were. If s has delayed or diverted the former, the result points
// at that one. If s has only chosen which goroutine runs next (a Reordering), it points at the latter.
func (f *Failure) describeSwitch(s overlay.Switch, stop overlay.Stop) Trigger {
	delay, wholeProcess := s.Delay()
	timeAdvanced := s.Goroutine == 0 // Goroutine 0 advances time.
	exited := len(stop.Stopped.Frames) == 0
	blocked := s.Instead != s.Goroutine // Even the default schedule would have run another goroutine (s.Instead).
	switch {
	case wholeProcess:
		return f.newTrigger(Delay, stop.Stopped, fmt.Sprintf("all goroutines paused for %s", delay))
	case delay > 0:
		return f.newTrigger(Delay, stop.Stopped, fmt.Sprintf("delayed for %s", delay))
	case s.Next == overlay.Hold:
		return f.newTrigger(Hold, stop.Stopped, "held while the others run")
	case s.Selects():
		return f.newTrigger(SelectCase, stop.Stopped, "takes another ready case")
	case timeAdvanced && f.FoundExhaustively():
		return f.newTrigger(Reordering, stop.Next, "runs first when several timers are due")
	case exited:
		return f.newTrigger(Reordering, stop.Next, "runs next when "+source.GoroutineName(stop.Stopped.ID)+" exits")
	case blocked:
		return f.newTrigger(Reordering, stop.Next, "runs next when "+source.GoroutineName(stop.Stopped.ID)+" blocks")
	}
	return f.newTrigger(Preemption, stop.Stopped, "")
}

// newTrigger returns the report entry for a scheduling decision that the failure needs, located at the innermost frame
// of g that is in the module under test or, failing that, at g's innermost frame. A goroutine that has not started yet
// is shown at its go statement.
func (f *Failure) newTrigger(kind TriggerKind, g overlay.Goroutine, note string) Trigger {
	p := f.Package
	t := Trigger{Kind: kind, Row: source.Row{Who: source.GoroutineName(g.ID), Note: note}}
	// Origin is the go statement that started g, unless that is in the generated main package of the test.
	if g.Started != "" && !strings.Contains(g.Started, "_testmain.go") {
		t.Origin = p.Locate(g.Started)
	}
	own := slices.IndexFunc(g.Frames, func(frame overlay.Frame) bool { return p.InModule(frame.At) })
	switch {
	case len(g.Frames) == 0:
		t.Location, t.Origin = t.Origin, source.Location{}
	case own >= 0:
		t.Location = p.Locate(g.Frames[own].At)
		if own+1 < len(g.Frames) && p.InModule(g.Frames[own+1].At) {
			t.Caller = p.Locate(g.Frames[own+1].At)
		}
	case g.Frames[len(g.Frames)-1].Function == "os.RemoveAll": // its caller, package testing, has no frames here
		t.Location = source.Location{Code: "the removal of t.TempDir()"}
	default:
		t.Location = p.Locate(g.Frames[0].At)
	}
	return t
}

// A delaySum adds up the delays of one goroutine.
type delaySum struct {
	first          int // the index of the first of these switches
	count          int
	total, longest time.Duration
	longestAt      overlay.Goroutine
}

// repeatedDelays finds the goroutines that the failing schedule delays too often for the report to list every delay. It
// returns the number, total and longest of their delays, by goroutine ID.
func (f *Failure) repeatedDelays() map[string]*delaySum {
	const maxListed = 3
	// A switch is a departure from the default schedule, such as a delay. f.Stops[i] says which goroutine switch i
	// stopped, and where.
	sums := map[string]*delaySum{}
	for i, stop := range f.Stops[:min(len(f.Stops), len(f.Switches))] {
		delay, wholeProcess := f.Switches[i].Delay()
		if delay == 0 || wholeProcess {
			continue
		}
		sum := sums[stop.Stopped.ID]
		if sum == nil {
			sum = &delaySum{first: i}
			sums[stop.Stopped.ID] = sum
		}
		sum.count++
		sum.total += delay
		if delay > sum.longest {
			sum.longest, sum.longestAt = delay, stop.Stopped
		}
	}
	maps.DeleteFunc(sums, func(_ string, sum *delaySum) bool { return sum.count <= maxListed })
	return sums
}

// File returns the path of the saved schedule as it should be printed, or "" if there is none.
func (f *Failure) File() string { return f.Package.DisplayPath(f.SavedTo) }

// StartTime returns the virtual time at which the process started, which can be the cause of a failure.
func (f *Failure) StartTime() time.Time { return runner.StartTime(f.RunConfig()) }
