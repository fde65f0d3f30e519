package investigate

import (
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/gosim/overlay"
)

// A Locus says in which functions a failure is decided. Their names can be compared across edits. It is zero if nothing
// is known.
type Locus struct {
	Functions   []string      // those that have the race, sorted
	Stacks      []string      // Functions with their callers and the helpers that they call
	Within      []string      // Stacks without the callers of a window
	Involved    []string      // all that take part in the explanation or are interrupted by the schedule
	Interrupted []source.Site // where the schedule stops a goroutine in one of Functions itself
	// Window has the text of the lines that open and close the windows, if reruns have shown any. See why.Window.
	Window []string

	// These have line numbers, so they can be compared only within one build.
	windows []span   // Functions has their functions if there are any
	callers []string // of their functions
	lines   []span   // of all frames in Involved
}

// A span is a range of the lines of a function.
type span struct {
	function    string
	first, last int
}

func (s span) contains(other span) bool {
	return s.function == other.function && s.first <= other.first && other.last <= s.last
}

// Overlap reports whether two lists of functions have one in common.
func Overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
}

// Replace returns a list of functions with those of l in the place of their callers.
func (l Locus) Replace(functions []string) []string {
	return append(l.withoutCallers(functions), l.Functions...)
}

func (l Locus) withoutCallers(functions []string) []string {
	return slices.DeleteFunc(slices.Clone(functions), func(name string) bool { return slices.Contains(l.callers, name) })
}

// HasWindow reports whether reruns have shown the steps of one function between which no other goroutine may run.
func (l Locus) HasWindow() bool { return len(l.windows) > 0 }

// Locate finds the windows of f, which is shrunk. It also explains f, unless suffices reports true for what the windows
// or a single switch show.
func (f *Failure) Locate(w *runner.Worker, suffices func(Locus) bool, outOfTime func() bool) Locus {
	if !f.Reproducible {
		return f.Locus()
	}
	f.FindWindows(w, outOfTime)
	l := f.Locus()
	if f.Explanation != nil || (l.HasWindow() || isSimple(f.Switches)) && suffices(l) {
		return l
	}
	f.Explanation, f.Evidence = why.Explain(w, f.Test, f.Schedule, f.Symptom, outOfTime)
	return f.Locus()
}

// WithRaces returns l, the Locus of f, with the functions that why.ExplainRaces names among its Stacks.
func (f *Failure) WithRaces(w *runner.Worker, l Locus, outOfTime func() bool) Locus {
	other := *f
	other.Explanation, other.windows = why.ExplainRaces(w, f.Test, f.Schedule, f.Symptom, outOfTime), nil
	stacks := other.Locus().Stacks
	l.Stacks, l.Within = slices.Concat(l.Stacks, stacks), slices.Concat(l.Within, l.withoutCallers(stacks))
	return l
}

// InRecordedWindow returns the Locus of f if its only switch stops a goroutine in one of the functions, in a window
// whose lines have the given text. That takes no run. ok is false if the code has no such window there.
func (f *Failure) InRecordedWindow(functions, window []string) (l Locus, ok bool) {
	if len(f.Stops) != 1 || len(window) == 0 || len(window) > 2 {
		return l, false
	}
	l = f.Locus()
	for _, frame := range f.productFrames(f.Stops[0]) {
		first, last := f.Package.LinesAround(frame.At, window[0], window[len(window)-1])
		if function := f.functionAt(frame.At); slices.Contains(functions, function) && first > 0 && last > 0 {
			l.Functions, l.Window, l.windows = []string{function}, window, []span{{function, first, last}}
			return l, true
		}
	}
	return l, false
}

// FindWindows looks for the windows of f, unless it has done so before.
func (f *Failure) FindWindows(w *runner.Worker, outOfTime func() bool) {
	if !f.soughtWindows {
		f.windows, f.soughtWindows = why.Windows(w, f.Test, f.Schedule, f.Symptom, outOfTime), true
	}
}

// Locus returns where f is decided according to its windows, or else its explanation, or else where its short schedule
// interrupts the code.
func (f *Failure) Locus() (l Locus) {
	stops := f.Stops
	if len(f.Switches) > FewSwitches {
		stops = nil
	}
	for _, stop := range stops {
		l.lines = append(l.lines, f.linesOf(stop.Stopped.Frames)...)
		if f.Explanation == nil { // Any of the frames may have the race.
			stack := functionsOf(f.linesOf(f.productFrames(stop)))
			l.Functions, l.Stacks = append(l.Functions, stack...), append(l.Stacks, stack...)
		}
	}
	if f.Explanation != nil {
		f.addExplanation(&l)
	}
	for _, window := range f.windows {
		f.addWindow(&l, window)
	}
	if l.HasWindow() {
		l.Functions = functionsOf(l.windows)
		l.Within = l.withoutCallers(l.Stacks)
	}
	l.Involved = functionsOf(l.lines)
	slices.Sort(l.Functions)
	l.Functions = slices.DeleteFunc(slices.Compact(l.Functions), func(name string) bool { return name == "" })
	for _, stop := range stops {
		if own := f.productFrames(stop); len(own) > 0 && slices.Contains(l.Functions, f.functionAt(own[0].At)) {
			l.Interrupted = append(l.Interrupted, f.Package.SiteOf(stop.Stopped.Frames, false))
		}
	}
	return l
}

// addExplanation adds the steps of the explanation to l. To say where the bug is, it prefers the code under test to the
// test, and a goroutine that is interrupted between two steps to the one that comes between them.
func (f *Failure) addExplanation(l *Locus) {
	for _, step := range f.Explanation.Steps {
		l.lines = append(l.lines, f.linesOfStep(step.Stack)...)
	}
	steps := preferring(f.Explanation.Steps, isInProduct)
	for _, step := range preferring(steps, func(s explain.Step) bool { return hasTwoSteps(steps, s.Actor) }) {
		stack := functionsOf(f.linesOfStep(withoutTests(step.Stack)))
		l.Functions, l.Stacks = append(l.Functions, stack[f.depthOfRace(step)-1]), append(l.Stacks, stack...)
	}
}

// addWindow adds a window to l, if one call of a function takes both of its steps. That function is the one to fix.
func (f *Failure) addWindow(l *Locus, window why.Window) {
	if len(window.Opens) == 0 || len(window.Closes) == 0 {
		return
	}
	if window.Spawns && strings.HasSuffix(window.Opens[0].File, "_test.go") { // It only decides who begins.
		return
	}
	opens, closes := f.linesOfStep(window.Opens), f.linesOfStep(window.Closes)
	i, j := depthsOfFork(window.Opens, window.Closes)
	from, to := opens[i-1], closes[j-1]
	if i > len(withoutTests(window.Opens)) || from.function != to.function || from.function == "" {
		return
	}
	l.windows = append(l.windows, span{from.function, min(from.first, to.first), max(from.first, to.first)})
	l.Window = slices.Compact(append(l.Window, window.Opens[i-1].Source, window.Closes[j-1].Source))
	l.lines, l.callers = slices.Concat(l.lines, opens, closes), append(l.callers, functionsOf(opens[i:])...)
	l.Stacks = slices.Concat(l.Stacks, functionsOf(opens[:len(withoutTests(window.Opens))]), functionsOf(closes[:j]))
}

// preferring returns those of the steps with a stack that say more about where the bug is, or all of them if none does.
func preferring(steps []explain.Step, saysMore func(explain.Step) bool) []explain.Step {
	steps = slices.DeleteFunc(slices.Clone(steps), func(s explain.Step) bool { return len(s.Stack) == 0 })
	better := slices.DeleteFunc(slices.Clone(steps), func(s explain.Step) bool { return !saysMore(s) })
	if len(better) > 0 {
		return better
	}
	return steps
}

func isInProduct(s explain.Step) bool { return !strings.HasSuffix(s.Stack[0].File, "_test.go") }

func hasTwoSteps(steps []explain.Step, actor string) bool {
	return len(slices.DeleteFunc(slices.Clone(steps), func(s explain.Step) bool { return s.Actor != actor })) > 1
}

// productFrames returns the frames of the code under test among those of a goroutine that a switch has stopped.
func (f *Failure) productFrames(stop overlay.Stop) []overlay.Frame {
	return slices.DeleteFunc(slices.Clone(stop.Stopped.Frames), func(frame overlay.Frame) bool {
		return !f.Package.InModule(frame.At) || strings.Contains(frame.At, "_test.go:")
	})
}

func functionsOf(lines []span) (names []string) {
	for _, line := range lines {
		names = append(names, line.function)
	}
	return names
}

func (f *Failure) linesOf(frames []overlay.Frame) (lines []span) {
	for _, frame := range frames {
		_, line := source.SplitPosition(frame.At)
		lines = append(lines, span{f.functionAt(frame.At), line, line})
	}
	return lines
}

func (f *Failure) linesOfStep(stack []explain.Frame) (lines []span) {
	for _, frame := range stack {
		if !filepath.IsAbs(frame.File) {
			frame.File = filepath.Join(f.Package.WorkDir, frame.File)
		}
		lines = append(lines, span{f.functionAt(frame.Position()), frame.Line, frame.Line})
	}
	return lines
}

// functionAt returns the function of the module under test that contains a position, or "".
func (f *Failure) functionAt(at string) string {
	if !f.Package.InModule(at) {
		return ""
	}
	place, _ := f.Package.PlaceOfLine(at)
	if strings.Contains(place.Function, "/") { // It names a file.
		return ""
	}
	return place.Function
}
