package realcode

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// TestSearchShrinksFirstFailureOfEachKind looks for the stories in which a stand-in for the code fails: it cannot
// bear a cut link. One is found, and has nothing else. The others are counted, and so is that one in the next search.
func TestSearchShrinksFirstFailureOfEachKind(t *testing.T) {
	var found []*Finding
	var sum Tally
	s := Search{
		FirstSeed: 1, Count: 100, ShrinkLimit: time.Minute, OnProgress: func(t Tally) { sum = t },
		Corpus: t.TempDir(), OnFinding: func(f *failure) { found = append(found, f.Case) },
	}
	s.runPlan = func(p *plan.Plan) (*Pair, error) {
		if err := CheckSupported(p); err != nil || slices.ContainsFunc(p.Settings,
			func(s plan.Setting) bool { return !appliesToRealCode(s) }) {
			t.Errorf("the code cannot run this: %v\n%s", err, p)
		}
		real := &Outcome{Outcome: &expect.Outcome{}, World: &World{Detector: oscillation.New()}}
		if i := slices.IndexFunc(p.Steps, func(d plan.Directive) bool { return d.Verb == "cut" }); i >= 0 {
			real.Violation = &expect.Violation{Property: scenario.Failed, Host: "rtr1",
				Text: fmt.Sprint("panic: cut off, seed ", p.Seed)}
		}
		return &Pair{Model: &World{Detector: oscillation.New()}, Code: real}, nil
	}
	if v, err := s.Run(t.Context()); err != nil || v.Outcome() != cli.Violated || len(found) != 1 || sum.KnownFailures == 0 {
		t.Fatalf("%d found, %+v: %v", len(found), sum, err)
	}
	f, before := found[0], sum.KnownFailures
	if len(f.Scenario.Steps) != 1 || f.Scenario.Steps[0].Verb != "cut" ||
		!strings.HasPrefix(f.Failure.Kind, scenario.Failed) {
		t.Errorf("%+v\n%s", f.Failure, f.Scenario)
	}
	paths := SavedFiles(s.Corpus)
	if len(paths) != 1 {
		t.Fatalf("saved: %q", paths)
	}
	text, _ := os.ReadFile(paths[0])
	if again, err := plan.Parse(paths[0], string(text)); err != nil || !strings.Contains(again.Story[0], "cut off") {
		t.Errorf("%v\n%s", err, text)
	}
	if v, err := s.Run(t.Context()); err != nil || v.Outcome() != cli.Holds || len(found) != 1 || sum.KnownFailures != before+1 {
		t.Errorf("the second search has %d findings, and knows %d: %v", len(found), sum.KnownFailures, err)
	}
}

// Where in a loop a program was stuck does not matter.
func TestKindIgnoresPositionInLoop(t *testing.T) {
	kind := func(inner, outer string) string {
		reason := &expect.ExitReason{Status: "stuck: busy", InnerFunc: inner, OuterFunc: outer}
		return kindOf(&expect.Violation{Property: scenario.Failed, Text: reason.String(), Exit: reason})
	}
	one, other := kind("db.read", "cache.run"), kind("cache.run", "cache.run")
	if one != other || one == kind("db.read", "cache.stop") {
		t.Errorf("%q and %q", one, other)
	}
}

// TestFinalMismatchIgnoresRecentChanges compares what the two worlds have in the end. What has just changed does
// not count, nor what the model does after the code has ended.
func TestFinalMismatchIgnoresRecentChanges(t *testing.T) {
	at := oscillation.Place{Service: "web", Router: "rtr1", Host: "rtr1"}
	world := func(minutes ...int) *World { // a create, a delete, a create, and so on
		w := &World{Detector: oscillation.New(), changes: map[oscillation.Place][]change{}}
		for i, m := range minutes {
			kind := []eventlog.Kind{eventlog.Created, eventlog.Deleted}[i%2]
			w.changes[at] = append(w.changes[at], change{at: startTime.Add(time.Duration(m) * time.Minute), kind: kind})
		}
		return w
	}
	for _, c := range []struct {
		model, code []int
		want        string
	}{
		{[]int{1}, []int{2}, ""},
		{[]int{1, 2, 3}, []int{1}, ""},
		{[]int{1}, nil, "only the model has the terminator"},
		{[]int{1, 2}, []int{1}, "only the code has the terminator"},
		{[]int{10}, nil, ""},
		{[]int{15}, nil, ""},
	} {
		real := &Outcome{Outcome: &expect.Outcome{Virtual: 10*sim.Minute + sim.Second}, World: world(c.code...)}
		if got := (&Pair{Model: world(c.model...), Code: real}).Failure().Kind; got != c.want {
			t.Errorf("model %v, code %v: %q, want %q", c.model, c.code, got, c.want)
		}
	}
}

// TestFailureSharedWithModelIsNoFinding: a failure that the model shows too is no finding. One of another property is.
func TestFailureSharedWithModelIsNoFinding(t *testing.T) {
	world := func(property string) *World {
		w := &World{Detector: oscillation.New()}
		if property != "" {
			f := oscillation.Finding{Verdict: verdict.Verdict{Property: property, Status: verdict.Violated}}
			w.Findings = append(w.Findings, f)
		}
		return w
	}
	for _, c := range []struct{ model, code, want string }{
		{"", oscillation.NoSpin, oscillation.NoSpin},
		{oscillation.NoSpin, oscillation.NoSpin, ""},
		{oscillation.NoMissing, oscillation.NoSpin, oscillation.NoSpin},
		{oscillation.NoSpin, "", ""},
	} {
		real := &Outcome{Outcome: &expect.Outcome{}, World: world(c.code)}
		if got := (&Pair{Model: world(c.model), Code: real}).Failure().Kind; got != c.want {
			t.Errorf("the model shows %q, the code %q: %q, want %q", c.model, c.code, got, c.want)
		}
	}
}

// What ends a search: an error of a run, the caller, or one of its own.
func TestSearchEndsOnErrorOrRequest(t *testing.T) {
	wrong := errors.New("no such program")
	fails := func(p *plan.Plan) (*Pair, error) {
		real := &Outcome{Outcome: &expect.Outcome{}, World: &World{Detector: oscillation.New()}}
		real.Violation = &expect.Violation{Property: scenario.Failed,
			Text: fmt.Sprint("panic: ", strings.Repeat("x", int(p.Seed)))}
		return &Pair{Model: &World{Detector: oscillation.New()}, Code: real}, nil
	}
	for _, c := range []struct {
		name    string
		play    func(p *plan.Plan) (*Pair, error)
		stop    bool
		corpus  string
		found   int
		want    error
		outcome cli.Outcome
	}{
		{"a run without a verdict does not", func(*plan.Plan) (*Pair, error) { return nil, sim.Limit{} }, false, t.TempDir(), 0, nil, cli.Inconclusive},
		{"an error does", func(*plan.Plan) (*Pair, error) { return nil, wrong }, false, t.TempDir(), 0, wrong, cli.Inconclusive},
		{"each story fails in another way", fails, false, t.TempDir(), 20, nil, cli.Violated},
		{"the caller wants no more", fails, true, t.TempDir(), 1, nil, cli.Violated},
		{"it cannot be saved", fails, true, os.DevNull, 1, nil, cli.Violated},
	} {
		found := 0
		s := Search{FirstSeed: 1, Count: 20, Workers: 1, Corpus: c.corpus, StopFirst: c.stop, OnProgress: func(Tally) {}, runPlan: c.play}
		s.OnFinding = func(*failure) { found++ }
		v, err := s.Run(t.Context())
		if !errors.Is(err, c.want) || found != c.found || err == nil && v.Outcome() != c.outcome || (v.SaveErrors != nil) != (c.corpus == os.DevNull) {
			t.Errorf("%s: found %d, want %d; %v, want %v; %+v", c.name, found, c.found, err, c.want, v)
		}
	}
}

// A smaller story fails in the same way. What fails in another way, or in none, is no smaller story.
func TestShrinkPreservesFailureKind(t *testing.T) {
	s := Search{ShrinkLimit: time.Minute, OnProgress: func(Tally) {}}
	s.runPlan = func(p *plan.Plan) (*Pair, error) {
		real := &Outcome{Outcome: &expect.Outcome{}, World: &World{Detector: oscillation.New()}}
		has := func(verb string) bool {
			return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return d.Verb == verb })
		}
		if has("cut") && has("crash") {
			real.Violation = &expect.Violation{Property: scenario.Failed, Text: "panic: split"}
		} else if len(p.Steps) > 0 {
			real.Violation = &expect.Violation{Property: scenario.Failed, Text: "panic: slow"}
		}
		return &Pair{Model: &World{Detector: oscillation.New()}, Code: real}, nil
	}
	p, err := plan.Parse("a", "# a: a story.\n\ncluster controllers=1 routers=2\nservice web on rtr1\nseed 1\n\n"+
		"1s pause rtr2 for=1s\n10s cut ctl1<->rtr1 for=1s\n20s crash rtr1\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	both, _ := s.runPlan(p)
	f := s.shrink(t.Context(), p, both.Failure())
	if len(f.Scenario.Steps) != 2 || f.Scenario.Steps[0].Verb != "cut" || !strings.Contains(f.Failure.Text, "split") ||
		f.OriginalSteps != 3 {
		t.Errorf("%+v\n%s", f, f.Scenario)
	}
}
