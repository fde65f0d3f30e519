package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file puts the claims into words.

// explanation returns the explanation that consists of the claims, and their evidence.
func (s *search) explanation() (*explain.Explanation, []Evidence) {
	first := s.claims[0]
	s.nameActors()
	var e *explain.Explanation
	var evidence []Evidence
	switch {
	case first.timer != nil:
		e, evidence = s.explainTimer(first), []Evidence{first.evidence(1, 2)}
	case first.clock:
		e, evidence = s.explainClock(first), []Evidence{first.evidence(2, 0)}
	case first.late == nil:
		e, evidence = s.explainChoice(first), []Evidence{first.evidence(1, 0)}
	default:
		e, evidence = s.explainRaces()
	}
	if slices.ContainsFunc(s.claims, func(c claim) bool { return c.passing.hasDataRace }) {
		e.Passing.Condition += ", apart from a data race"
	}
	e.Reruns = s.reruns
	return e, evidence
}

func (c claim) evidence(early, late int) Evidence {
	return Evidence{early, late, c.failing.schedule, c.passing.schedule, c.inBetween}
}

// completed returns a step of c as the passing run takes it, if the process ends during it in the failing run. Where it
// ends then shows what it does.
func (c claim) completed(st *step) *step {
	if i, ok := c.passing.indices[st.stepID]; ok && st.end == nil {
		return &c.passing.steps[i]
	}
	return st
}

func (s *search) explainRaces() (*explain.Explanation, []Evidence) {
	var steps []*step
	number := func(st *step) int {
		return 1 + slices.IndexFunc(steps, func(other *step) bool { return other.stepID == st.stepID })
	}
	for _, c := range s.claims {
		for _, st := range []*step{c.early, c.late} {
			if number(st) == 0 {
				steps = append(steps, c.completed(st))
			}
		}
	}
	// The end of a write to a map makes no sense without its beginning.
	for _, st := range steps {
		if begins := s.failure.previous(st); st.begin.kind == withinOp && begins != nil && number(begins) == 0 {
			steps = append(steps, begins)
		}
	}
	inOrderOf := func(r *run) func(a, b *step) int {
		return func(a, b *step) int { return cmp.Compare(r.rank(a), r.rank(b)) }
	}
	slices.SortStableFunc(steps, inOrderOf(s.failure))
	describe := func(st *step) explain.Step {
		d := s.describe(st, number(st))
		d.Text = cmp.Or(d.Text, tellApart(st, steps))
		return d
	}

	e := &explain.Explanation{Summary: s.summary(steps), Passing: new(explain.Passing)}
	for _, st := range steps {
		described := describe(st)
		described.Note = strings.TrimSpace(described.Note + " " + s.originOfLookalike(st, steps))
		asking := step{stepID: st.stepID}
		asking.asks = true
		switch {
		case s.failure.index(&asking) < 0 && !s.failure.makesSameCall(st):
			described.Note = "(does not happen in the failing run)"
		case s.failure.index(&asking) >= 0 && s.failure.index(st) < 0:
			described.Note = "(does not get the lock in the failing run)"
		}
		e.Steps = append(e.Steps, described)
	}
	passing := s.claims[0].passing
	for _, st := range slices.SortedStableFunc(slices.Values(steps), inOrderOf(passing)) {
		if passing.index(st) >= 0 {
			described := describe(st)
			described.Note = s.caseNote(passing, st)
			e.Passing.Steps = append(e.Passing.Steps, described)
		}
	}
	var evidence []Evidence
	var orders []string
	for _, c := range s.claims {
		evidence = append(evidence, c.evidence(number(c.early), number(c.late)))
		orders = append(orders, fmt.Sprintf("%d comes before %d", number(c.late), number(c.early)))
	}
	e.Passing.Condition = "The test passes if " + strings.Join(orders, ", or if ")
	return e, evidence
}

// makesSameCall reports whether r lacks the step st of another run only because the library takes another path through
// the same call, as sync.Map does once the key is there.
func (r *run) makesSameCall(st *step) bool {
	return st.occurrence == 0 && len(st.begin.own) > 0 && slices.ContainsFunc(r.steps, func(other step) bool {
		return other.actor == st.actor && other.begin.kind == st.begin.kind && other.begin.isSameCall(st.begin)
	})
}

// summary says in a sentence how the steps of the claims interleave.
func (s *search) summary(steps []*step) string {
	c, first, last := s.claims[0], steps[0], steps[len(steps)-1]
	between := steps[1 : len(steps)-1]
	intrudes := func(st *step) bool { return st.actor == between[0].actor && st.actor != first.actor }
	summary := "The order of these steps decides"
	switch {
	case c.delayed:
		return fmt.Sprintf("A delay of %s lets %s", s.delay, s.relate(c.early, "get ahead of", c.late))
	case c.isLostWakeup:
		summary = "A wake-up is lost, because " + s.relate(c.early, "signals before", c.late) + " waits"
	case len(between) == 0:
		summary = s.relate(first, "gets ahead of", last)
	case first.actor == last.actor && !slices.ContainsFunc(between, func(st *step) bool { return !intrudes(st) }):
		summary = s.relate(between[0], "runs between two steps of", first)
	}
	if s.delay > 0 {
		summary += fmt.Sprintf(", after a delay of %s", s.delay)
	}
	return summary
}

func (s *search) explainTimer(c claim) *explain.Explanation {
	var frames []overlay.Frame
	for _, at := range s.catalog.tree.OwnPositions(c.timer.stack) {
		frames = append(frames, overlay.Frame{At: at})
	}
	fires := explain.Step{Number: 1, Kind: explain.Timer, Actor: "timer", Stack: s.frames(frames)}
	what := "a timer fire"
	fires.Text = fmt.Sprintf("fires after %s", diagnose.RoundTimeout(c.timer.length))
	if c.timer.sleeper != "" {
		fires.Actor, fires.Text, what = c.timer.sleeper, "wakes up", c.timer.sleeper+" wake up"
	}
	late := s.describe(c.late, 2)
	return &explain.Explanation{
		Summary: fmt.Sprintf("A delay of %s lets %s ahead of %s", s.delay, what, s.who(c.late)),
		Steps:   []explain.Step{fires, late},
		Passing: &explain.Passing{Condition: "The test passes if 2 comes before 1"},
	}
}

func (s *search) explainClock(c claim) *explain.Explanation {
	e := &explain.Explanation{
		Summary: fmt.Sprintf("A delay of %s falls between two uses of the clock", s.delay),
		Passing: &explain.Passing{Condition: "The test passes if the delay comes before 1, or after 2"},
	}
	for i, use := range []*step{c.early, c.late} {
		described := s.describe(use, i+1)
		described.Text = "reads the clock"
		if use.setsTimer() {
			described.Text = "sets a timer"
		}
		e.Steps = append(e.Steps, described)
	}
	return e
}

func (s *search) explainChoice(c claim) *explain.Explanation {
	what, change := "A random number", "draws another number"
	switch c.early.begin.op {
	case "select":
		what, change = "The choice among the ready cases of a select", "takes another case"
	case "range", "map":
		what, change = "The order of a map", "gives the map another order"
	case "Pool.Put":
		what, change = "Whether a sync.Pool keeps an item", "decides otherwise"
	}
	return &explain.Explanation{
		Summary: what + " decides", Steps: []explain.Step{s.describe(c.early, 1)},
		Passing: &explain.Passing{Condition: "The test passes if 1 " + change},
	}
}

// shown returns the place that stands for a step: that of the operation that it performs, or else where it ends.
func (st *step) shown() *place {
	isPast := st.begin.isAfter() || st.begin.kind == starting || st.isRest && !st.end.isSameCall(st.begin)
	if st.end != nil && len(st.end.own) > 0 && (isPast || st.end.kind == afterSyscall) {
		return st.end
	}
	return st.begin
}

func (p *place) isSameCall(other *place) bool {
	return p != nil && p.op == other.op && slices.Equal(p.own, other.own)
}

var accesses = map[string]string{"read": "reads", "write": "writes", "copy": "copies"}

// describe returns a step as explanations have it. It has a text only where its source line could mislead.
func (s *search) describe(st *step, number int) explain.Step {
	at := st.shown()
	frames, started := stackOf(st.actor, at)
	d := explain.Step{Number: number, Kind: explain.Operation, Actor: s.who(st), Stack: s.frames(frames)}
	d.Note = s.caseNote(s.failure, st)
	s.showProtectedStatement(st, &d)
	switch {
	case at.inTesting:
		d.Text = "is in package testing, before or after the test function"
	case at.kind == starting:
		d.Text = "starts"
	case started || len(frames) == 0:
		d.Text = "is in " + at.library
		if started {
			d.Text += ", and stems from"
		}
	case isGoWrapper(frames[0]):
		d.Text = "is in " + at.library
	case st.begin.kind != withinOp && st.end != nil && st.end.kind == withinOp && slices.Equal(at.own, st.end.own):
		d.Text = "begins a write to the map"
	case at == st.end && at != st.begin && !at.isAfter():
		d.Text = "runs up to"
	case at.kind == blocked:
		d.Text = "wakes up in"
	case at.kind == withinOp:
		d.Text = "finishes a write to the map"
	case at != st.end && (at.isAfter() || st.isRest && !st.end.isSameCall(at)):
		d.Text = "continues after"
	}
	return d
}

// tellApart returns the text for a step whose line stands for other operations among the steps too, or else "".
func tellApart(st *step, steps []*step) string {
	at := st.shown()
	for _, other := range steps {
		switch there := other.shown(); {
		case len(at.own) == 0 || len(there.own) == 0 || at.own[0].At != there.own[0].At:
		case at.op != there.op && accesses[at.op] != "":
			return accesses[at.op]
		case at.op != there.op:
			return "is in " + at.op
		case at.library != there.library:
			return "is in " + at.library
		}
	}
	return ""
}

func (s *search) frames(stack []overlay.Frame) (frames []explain.Frame) {
	tree := s.catalog.tree
	for _, f := range stack {
		at := tree.Locate(f.At)
		file, line := source.SplitPosition(at.Position)
		frame := explain.Frame{File: file, Line: line, Function: s.function(f), Source: at.Code}
		// A closure and its call are often on one line.
		if len(frames) == 0 || frames[len(frames)-1] != frame && !at.IsSignature() {
			frames = append(frames, frame)
		}
	}
	return frames
}

// function returns the name of the declaration that contains a frame, without its package and its receiver.
func (s *search) function(f overlay.Frame) string {
	place, _ := s.catalog.tree.PlaceOfLine(f.At)
	if strings.Contains(place.Function, "/") { // It is in no function.
		return ""
	}
	return place.Function[strings.LastIndex(place.Function, ".")+1:]
}

// showProtectedStatement makes a step that takes a lock point at the statement for which it does so, since that is what
// races. In a deadlock the locks themselves matter.
func (s *search) showProtectedStatement(st *step, d *explain.Step) {
	at := st.shown()
	takesLock := strings.HasSuffix(at.op, "Lock") && at == st.begin && len(at.own) > 0 && !at.inTesting
	if !takesLock || len(s.failure.stuckAt) > 0 || s.cycle != nil {
		return
	}
	file, _ := source.SplitPosition(at.own[0].At)
	if line := s.catalog.tree.ProtectedLine(at.own[0].At); line > 0 {
		d.Stack[0].Line, d.Stack[0].Source = line, s.catalog.tree.Locate(fmt.Sprint(file, ":", line)).Code
	}
}

// originOfLookalike says where the goroutine of st was started, if st is its first step and another goroutine takes one
// that looks the same. Otherwise it returns "".
func (s *search) originOfLookalike(st *step, steps []*step) string {
	isOwn := func(other *step) bool { return other.actor == st.actor }
	i := slices.IndexFunc(steps, func(other *step) bool { return !isOwn(other) && other.shown() == st.shown() })
	if i < 0 || steps[slices.IndexFunc(steps, isOwn)] != st {
		return ""
	}
	own, other := st.actor, steps[i].actor
	for own.origin == other.origin && own.nth == other.nth && own.parent != nil && other.parent != nil {
		own, other = own.parent, other.parent
	}
	for _, f := range s.frames(own.origin.own) {
		isSame := func(o explain.Frame) bool { return o == f || o.Source == f.Source && len(steps) > 2 }
		if !slices.ContainsFunc(s.frames(other.origin.own), isSame) {
			return fmt.Sprintf("(started by %s: %s)", f.Position(), f.Source)
		}
	}
	// A loop has started both. That needs saying only if nothing else tells them apart.
	if frames := s.frames(own.origin.own); len(steps) == 2 && len(frames) > 0 && own.nth != other.nth {
		return fmt.Sprintf("(goroutine %d of those started by %s)", own.nth+1, frames[0].Position())
	}
	return ""
}

// relate joins the goroutines of two steps with a verb.
func (s *search) relate(a *step, verb string, b *step) string {
	return s.who(a) + " " + verb + " " + s.who(b)
}

// who names the goroutine of a step.
func (s *search) who(st *step) string {
	if function := s.runs[st.actor]; function != "" {
		return fmt.Sprintf("%s (%s)", function, st.actor.name)
	}
	return st.actor.name
}

// nameActors finds out what the goroutines of the claims run. That is the function in which all their steps are, or
// else the outermost one of the module.
func (s *search) nameActors() {
	s.runs = map[*actor]string{}
	for _, c := range s.claims {
		for _, st := range []*step{c.early, c.late} {
			if st == nil {
				continue
			}
			function := s.activity(st)
			frames := slices.DeleteFunc(slices.Clone(st.shown().own), isGoWrapper)
			earlier, seen := s.runs[st.actor]
			if s.test.IsGenerated() && seen && !strings.Contains(earlier, function) { // It makes several calls.
				function = earlier + ", " + function
			} else if s.test.IsGenerated() && seen {
				function = earlier
			} else if len(frames) > 0 && (function == "" || seen && earlier != function) {
				function = s.outermost(frames[len(frames)-1])
			}
			if len(frames) > 0 {
				s.runs[st.actor] = function
			}
		}
	}
}

// outermost names the function with which a goroutine has begun. The function that contains a function literal, such as
// a constructor that starts workers, may have returned long ago.
func (s *search) outermost(f overlay.Frame) string {
	switch function := s.function(f); {
	case isInTestFile(f) && isClosure(f):
		return ""
	case function == s.test.Name:
		return "test"
	case isClosure(f) && function != "":
		return function + ".func"
	default:
		return function
	}
}

// activity returns the outermost function of the code under test in which a step is. Failing that, it is the outermost
// helper through which a function literal or the test itself has reached the step.
func (s *search) activity(st *step) (function string) {
	frames := slices.DeleteFunc(slices.Clone(st.shown().own), isGoWrapper)
	for i, f := range frames {
		// A function literal says less than the function that it calls.
		if !isInTestFile(f) && (!isClosure(f) || i == 0 && len(frames) > 1) {
			function = s.function(f)
		}
	}
	if function != "" {
		return function
	}
	for _, f := range frames {
		if s.function(f) == s.test.Name {
			break
		}
		if !isClosure(f) {
			function = s.function(f)
		}
	}
	return function
}

// isClosure reports whether a frame is that of a function literal.
func isClosure(f overlay.Frame) bool { return strings.Contains(f.Function, ".func") }

// isGoWrapper reports whether a frame is the one that the compiler generates for the call in a go statement.
func isGoWrapper(f overlay.Frame) bool { return strings.Contains(f.Function, ".gowrap") }
