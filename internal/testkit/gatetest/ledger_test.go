package gatetest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
)

// A project is code of one subject in which bugs can be planted, in a directory of its own.
type project interface {
	// plant gives the code exactly these bugs.
	plant(bugs []bug)
	// run has Gyre test the units. With the whole budget, it must find every bug in them.
	run(r request) exit
	// edit changes the code in a way that is harmless, and move changes where it lies.
	edit()
	move()
	// saved returns the saved findings of a unit.
	saved(unit string) []string
}

// A bug is in a unit, which is what a command can select: a package, a test or a scenario.
type bug struct{ unit, name string }

// A request says how Gyre is run.
type request struct {
	units  []string
	cut    bool // there is hardly any budget
	accept bool
	base   bool // compare with the last commit
}

// A subject describes a kind of project.
type subject struct {
	bugs       []bug // the others are near the first
	exclusive  bool  // a unit can have only one bug at a time
	forgets    bool  // its runs save nothing, so one with a cut budget may miss a bug that was reported
	newProject func(dir string) project
	excuses    []excuse // those that it has besides acceptances, which the stories check
	steps      [2]int   // the average length of a random sequence, in the sample and in the long test
}

func (s *subject) units() (all []string) {
	for _, b := range s.bugs {
		all = append(all, b.unit)
	}
	return slices.Compact(all)
}

// A status is what the model knows about a bug.
type status struct {
	exists   bool
	reported bool // Gyre has reported it since it was planted
	accepted bool
	// forgettable means that --accept ran while the accepted bug was fixed, and may have given its file to another.
	forgettable bool
}

// A fataler is a *testing.T or a *rapid.T.
type fataler interface {
	Helper()
	Fatalf(format string, args ...any)
}

// A model follows the bugs of a project, and so knows which runs may be green.
type model struct {
	*subject
	t       fataler
	project project
	status  map[bug]*status
	history []string
}

func newModel(t fataler, s *subject, dir string) *model {
	m := &model{subject: s, t: t, project: s.newProject(dir), status: map[bug]*status{}}
	for _, b := range s.bugs {
		m.status[b] = &status{}
	}
	m.project.plant(nil)
	return m
}

func (m *model) note(format string, args ...any) {
	m.history = append(m.history, fmt.Sprintf(format, args...))
}

func (m *model) fail(problem string, e exit) {
	m.t.Helper()
	m.t.Fatalf("%s, after these steps:\n\t%s\n%s", problem, strings.Join(m.history, "\n\t"), e)
}

// existing returns the bugs that exist in the given units.
func (m *model) existing(units []string) []bug {
	return slices.DeleteFunc(slices.Clone(m.bugs), func(b bug) bool {
		return !m.status[b].exists || !slices.Contains(units, b.unit)
	})
}

func (m *model) plant(b bug) {
	for _, other := range m.existing([]string{b.unit}) {
		if m.exclusive {
			m.fix(other)
		}
	}
	m.note("plant %v", b)
	m.status[b].exists = true
	m.project.plant(m.existing(m.units()))
}

func (m *model) fix(b bug) {
	m.note("fix %v", b)
	m.status[b].exists, m.status[b].reported = false, false
	m.project.plant(m.existing(m.units()))
}

func (m *model) edit() { m.note("edit"); m.project.edit() }
func (m *model) move() { m.note("move"); m.project.move() }

// run runs Gyre, and checks its exit code.
func (m *model) run(r request) {
	m.t.Helper()
	e := m.project.run(r)
	m.note("run %+v: exit code %d", r, e.code)
	mayFail := false
	for _, b := range m.existing(r.units) {
		s := m.status[b]
		s.reported = s.reported && !m.forgets || !r.cut
		if r.accept {
			s.accepted, s.forgettable = true, false
		}
		if s.reported && !s.accepted && e.code != 1 {
			m.fail(fmt.Sprintf("%v exists and is not accepted", b), e)
		}
		mayFail = mayFail || !s.accepted || s.forgettable
	}
	if e.code != 0 && (e.code != 1 || !mayFail) {
		m.fail("all bugs that exist are accepted", e)
	}
	for _, s := range m.status {
		s.forgettable = s.forgettable || r.accept && s.accepted && !s.exists
	}
}

// damages are what happens to files in a repository.
var damages = []struct {
	name  string
	apply func(text string) string
}{
	{"a conflict about its acceptance", func(text string) string {
		return regexp.MustCompile(`(?m)^accepted:.*\n|\z`).ReplaceAllString(text, "<<<<<<< HEAD\n$0=======\n>>>>>>> main\n")
	}},
	{"emptied", func(string) string { return "" }},
	{"a conflict about all of it", func(text string) string { return "<<<<<<< HEAD\n" + text + "=======\n" + text + ">>>>>>> main\n" }},
	{"another file", func(string) string { return "<html>Not Found</html>\n" }},
}

// damage damages the n-th saved file of a unit for one run, which must not be green.
func (m *model) damage(unit string, n, how int) {
	m.t.Helper()
	files := m.project.saved(unit)
	path := files[n%len(files)]
	text := must(os.ReadFile(path))
	check(os.WriteFile(path, []byte(damages[how].apply(string(text))), 0o666))
	m.note("damage %s for one run: %s", filepath.Base(path), damages[how].name)
	if e := m.project.run(request{units: []string{unit}, cut: true}); e.code != 1 && e.code != 2 {
		m.fail("a saved file is damaged", e)
	}
	check(os.WriteFile(path, text, 0o666))
}

// stories are sequences of steps that go where short random ones seldom do. Each begins with the first bug accepted.
var stories = []func(m *model){
	func(m *model) { // An acceptance hides no bug beside it.
		for _, b := range m.bugs[1:] {
			m.plant(b)
			m.run(request{units: []string{b.unit}})
			m.run(request{units: []string{b.unit}, cut: true})
			m.fix(b)
		}
	},
	func(m *model) { // It survives, and is not inherited.
		m.edit()
		m.move()
		m.run(request{units: m.units()})
		m.fix(m.bugs[0])
		m.plant(m.bugs[1])
		m.run(request{units: m.units()[:1]})
	},
	func(m *model) { // It needs an intact file.
		for how := range longtest.OrAtNight(2, len(damages)) {
			m.damage(m.bugs[0].unit, 0, how)
		}
	},
}

// actions returns the steps of a random sequence.
func (m *model) actions() map[string]func(*rapid.T) {
	draw := func(t *rapid.T, exists bool) bug {
		fit := slices.DeleteFunc(slices.Clone(m.bugs), func(b bug) bool { return m.status[b].exists != exists })
		if len(fit) == 0 {
			t.Skip()
		}
		return rapid.SampledFrom(fit).Draw(t, "bug")
	}
	selection := func(t *rapid.T) []string {
		if rapid.Bool().Draw(t, "narrow") {
			return []string{rapid.SampledFrom(m.units()).Draw(t, "unit")}
		}
		return m.units()
	}
	return map[string]func(*rapid.T){
		"add a bug": func(t *rapid.T) { m.plant(draw(t, false)); m.run(request{units: selection(t)}) },
		"fix":       func(t *rapid.T) { m.fix(draw(t, true)) },
		"accept":    func(t *rapid.T) { m.run(request{units: selection(t), accept: true}) },
		"run":       func(t *rapid.T) { m.run(request{units: selection(t)}) },
		"cut":       func(t *rapid.T) { m.run(request{units: selection(t), cut: true}) },
		"edit":      func(*rapid.T) { m.edit() },
		"move":      func(*rapid.T) { m.move() },
		"damage": func(t *rapid.T) {
			unit := rapid.SampledFrom(m.units()).Draw(t, "unit")
			if len(m.project.saved(unit)) == 0 {
				t.Skip()
			}
			m.damage(unit, rapid.IntRange(0, 9).Draw(t, "file"), rapid.IntRange(0, len(damages)-1).Draw(t, "how"))
		},
	}
}

// checkLedger checks a subject against the model. A bug that Gyre has reported, and that exists and is not accepted,
// makes every run of its unit fail. A run is green if all bugs in its units are accepted.
func checkLedger(t *testing.T, s *subject) {
	for i, story := range stories {
		t.Run(fmt.Sprint("story ", i+1), func(t *testing.T) {
			if i == 0 {
				longtest.AtNight(t, "it plants each bug in turn")
			}
			t.Parallel()
			m := newModel(t, s, t.TempDir())
			m.plant(s.bugs[0])
			m.run(request{units: m.units()[:1], accept: true})
			story(m)
		})
	}
	for _, e := range s.excuses {
		t.Run(e.name, func(t *testing.T) {
			t.Parallel()
			checkExcuse(t, s, e)
		})
	}
	// Package rapid has only flags, so this subtest runs before any that is parallel.
	t.Run("random", func(t *testing.T) {
		if flag.Lookup("rapid.seed").Value.String() == "0" {
			check(flag.Set("rapid.seed", fmt.Sprint(*seed)))
		}
		for name, value := range map[string]any{
			"checks": longtest.OrAtNight(1, 2), "steps": longtest.OrAtNight(s.steps[0], s.steps[1]), "nofailfile": true,
		} {
			check(flag.Set("rapid."+name, fmt.Sprint(value)))
		}
		rapid.Check(t, func(r *rapid.T) {
			m := newModel(r, s, t.TempDir())
			m.plant(rapid.SampledFrom(s.bugs).Draw(r, "first"))
			r.Repeat(m.actions())
			for !longtest.IsNight() && len(m.history) < s.steps[0] { // The only sequence of the sample must not be empty.
				r.Repeat(m.actions())
			}
			m.run(request{units: m.units(), cut: true})
			t.Log(strings.Join(m.history, "; "))
		})
	})
}

// flags chooses the flags of a command, which are given for the whole budget, for one that is cut, and for accepting.
func (r request) flags(whole, cut []string, accept string) []string {
	switch {
	case r.cut:
		return cut
	case r.accept:
		return append(whole, accept)
	case r.base:
		return append(whole, "--base=HEAD")
	}
	return whole
}
