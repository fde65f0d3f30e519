package page

import (
	"slices"
	"sort"
	"strings"
	"time"

	"gyre/internal/explain"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// Limits and lengths, in pixels, of the sequence diagram beside the steps of an explanation.
const (
	maxLanes  = 8 // With more actors there is no diagram, and the steps only name them.
	laneWidth = 22
)

// A story is an explanation as the template "story" shows it: a column for the failing run and, if its steps are
// known, one for the passing run.
type story struct {
	*explain.Explanation
	Lanes   []lane
	Timed   bool // the steps show their times
	Columns []column
}

// A lane is the vertical line of a host or a goroutine.
type lane struct {
	Name string
	X    int
}

type column struct {
	Passes bool
	Run    int // the index of its run in the pictures, or -1 if the page has none
	Rows   []row
}

// A row is a step with its place in the diagram.
type row struct {
	explain.Step
	X, PeerX    int  // 0 for none
	sameCallers bool // the callers of its innermost frame are those of the row above
}

// newStory lays out an explanation, which may be nil. failing and passing are the values of column.Run.
func newStory(e *explain.Explanation, failing, passing int) *story {
	if e == nil {
		return nil
	}
	s, x := &story{Explanation: e}, map[string]int{}
	if names := actors(e); len(names) <= maxLanes {
		for i, name := range names {
			x[name] = i*laneWidth + laneWidth/2
			s.Lanes = append(s.Lanes, lane{name, x[name]})
		}
	}
	add := func(c column, steps []explain.Step) {
		for i, step := range steps {
			c.Rows = append(c.Rows, row{step, x[step.Actor], x[step.Peer], i > 0 && haveSameCallers(steps[i-1], step)})
			s.Timed = s.Timed || step.At != 0
		}
		if len(c.Rows) > 0 {
			s.Columns = append(s.Columns, c)
		}
	}
	add(column{Run: failing}, e.Steps)
	if e.Passing != nil {
		add(column{Passes: true, Run: passing}, e.Passing.Steps)
	}
	return s
}

// Width returns the width of the diagram.
func (s *story) Width() int { return len(s.Lanes) * laneWidth }

// Sentence ends text with a full stop.
func (*story) Sentence(text string) string { return strings.TrimSuffix(text, ".") + "." }

// Micros returns the time of the step as the scripts count it.
func (r row) Micros() sim.Time { return timeOf(r.Step) }

// Barb returns how far the head of the step's arrow reaches back from its tip.
func (r row) Barb() int {
	if r.PeerX > r.X {
		return -6
	}
	return 6
}

// FoldsStack reports whether the callers of the step's innermost frame are a click away. They matter for a goroutine's
// operation, whose innermost frames are often those of a helper, unless the row above has the same ones.
func (r row) FoldsStack() bool {
	return len(r.Stack) > 1 && (r.sameCallers || r.Kind != explain.Operation && r.Kind != explain.Timer)
}

func haveSameCallers(a, b explain.Step) bool {
	return a.Kind == b.Kind && len(a.Stack) > 1 && len(b.Stack) > 1 && slices.Equal(a.Stack[1:], b.Stack[1:])
}

func timeOf(s explain.Step) sim.Time { return sim.Time(s.At / time.Microsecond) }

// actors returns the hosts or goroutines that an explanation names, in the order in which they appear.
func actors(e *explain.Explanation) (names []string) {
	steps := e.Steps
	if e.Passing != nil {
		steps = slices.Concat(steps, e.Passing.Steps)
	}
	for _, s := range steps {
		for _, name := range []string{s.Actor, s.Peer} {
			if name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// markedEvents returns the indexes of the events that the steps stand for.
func markedEvents(run *recording.Run, steps []explain.Step) (marked []int) {
	listsMessages := slices.ContainsFunc(steps, func(s explain.Step) bool { return s.Kind == explain.Message })
	for _, s := range steps {
		if listsMessages && s.Kind == explain.Event { // Those that matter are steps of their own.
			s.Kind = explain.Log
		}
		marked = append(marked, eventsOf(run, s)...)
	}
	slices.Sort(marked)
	return slices.Compact(marked)
}

// eventsOf returns the events that a step stands for. A host can do many things at one time, so these are the ones of
// the step's kind that also have its text or, if the step words it differently, all of that kind.
func eventsOf(run *recording.Run, s explain.Step) []int {
	var ofKind, withText []int
	at := timeOf(s)
	first := sort.Search(len(run.Events), func(i int) bool { return run.Events[i].At >= at })
	for i := first; i < len(run.Events) && run.Events[i].At == at; i++ {
		e := &run.Events[i]
		if !isOfKind(run, e, s) {
			continue
		}
		ofKind = append(ofKind, i)
		text := strings.TrimPrefix(e.Text, "| ")
		if s.Kind != explain.Event && (strings.Contains(s.Text, text) || strings.Contains(text, s.Text)) {
			withText = append(withText, i)
		}
	}
	if len(withText) > 0 {
		return withText
	}
	return ofKind
}

// isOfKind reports whether an event is of the kind of a step, and has its hosts. See trace.Legend for the marks.
func isOfKind(run *recording.Run, e *recording.Event, s explain.Step) bool {
	switch host := run.Hosts[e.Node]; {
	case s.Kind == explain.Fault:
		return e.Mark == '!' && (s.Actor == "" || host == s.Actor || host == s.Peer)
	case host != s.Actor:
		return false
	case s.Peer != "":
		return run.Hosts[e.To] == s.Peer
	}
	// What a program sends at the same time may be for a bystander, but a node of a model handles one input at a time.
	return !e.IsMessage() || s.Kind == explain.Event
}
