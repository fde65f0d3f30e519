package gyretest

import (
	"strings"
	"testing"

	"gyre/internal/campaign/intest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/scenarios/plan"
)

// shortSubject returns the subject of a test that runs one short scenario, with the given name and settle time.
func shortSubject(t *testing.T, o *intest.Options, name, settle string) *subject {
	maker := func(r model.Release, env hosting.Env) hosting.Registry { return busy{releases.New(r, env), env} }
	search, err := newHostingSearch(Hosting{}, maker)
	p, parseErr := plan.Parse(name, "# One.\n\ncluster controllers=1 routers=1\nservice web on rtr1\n\nsettle "+settle)
	if err != nil || parseErr != nil {
		t.Fatal(err, parseErr)
	}
	search.builtin, search.Seeds = []*plan.Plan{p}, 0
	return newSubject(search, o)
}

func TestRunThatReachesALimitFailsUnlessItIsWaived(t *testing.T) {
	dir := t.TempDir()
	for i, step := range []struct {
		scenario, accept, want string
		fails                  bool
	}{
		{"one", "", "their runs reached a limit: one:", true},
		{"one", "it is slow", "waived: one", false},
		{"one", "", "waived: one", false},
		{"two", "", "their runs reached a limit: two:", true},
	} {
		o := &intest.Options{Test: "TestX", Root: dir, Dir: dir, Accept: step.accept}
		subject := shortSubject(t, o, step.scenario, "20m")
		subject.options.Events = 50
		test := intest.Configure(&subject.driver, o, subject)
		messages := test.Messages(test.Run)
		last := messages[len(messages)-1]
		if last.Fails != step.fails || !strings.Contains(strings.Join(strings.Fields(last.Text), " "), step.want) {
			t.Errorf("step %d: have %+v, want %t and %q", i, last, step.fails, step.want)
		}
	}
}

func TestScenarioThatIsTooShortForAVerdictGetsMoreTime(t *testing.T) {
	s := shortSubject(t, &intest.Options{}, "one", "20s")
	out, err := s.review(s.builtin[0])
	if err != nil || len(s.unjudged("one", out)) == 0 {
		t.Fatalf("the scenario is long enough (%v)", err)
	}
	if r := s.runScenario(s.builtin[0], 0); len(r.Problems)+len(r.Failures) > 0 {
		t.Errorf("the registry is correct, but: %+v", r)
	}
	// A registry that does nothing is only late at first.
	s.options.Registry = func(r model.Release, env hosting.Env) hosting.Registry { return idle{releases.New(r, env)} }
	if r := s.runScenario(s.builtin[0], 0); len(r.Problems) > 0 || len(r.Failures) == 0 {
		t.Errorf("the registry hosts nothing, but: %+v", r)
	}
}

// idle is a registry that ignores what it should host.
type idle struct{ hosting.Registry }

func (idle) Host(hosting.Key) {}

// busy is a correct registry whose runs differ from those of the release: it starts a task that does nothing.
type busy struct {
	hosting.Registry
	env hosting.Env
}

func (e busy) Boot(ids map[hosting.Key]model.TermID) {
	e.Registry.Boot(ids)
	e.env.Go(model.Msg{Kind: model.Task, Code: model.NotFound})
}

func (e busy) Task(task model.Msg) {
	if task.Code != model.NotFound {
		e.Registry.Task(task)
	}
}
