package deciding

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

func logOf(t *testing.T, scenario, algorithm string, about verdict.Subject) []Step {
	t.Helper()
	log := &Log{About: about}
	plantest.Play(t, plantest.Parse(t, scenario), algorithm, play.Options{
		Observers: []sim.Observer[model.Msg]{log}, Lean: true, Hush: true,
	})
	return log.Steps()
}

func samePlace(p Place) Place { return p }

func TestEditDecidesWhereItActs(t *testing.T) {
	scenario := plantest.Builtin(t, "early-remove").String()
	without := logOf(t, scenario, "ziti-2.1.0", verdict.Subject{})
	check.Equal(t, "the same run", ForEdit(without, without, nil, samePlace), nil)
	// With B24 a controller confirms the delete of a row that it has not applied yet.
	e := ForEdit(logOf(t, scenario, "ziti-2.1.0+B24", verdict.Subject{}), without, nil, samePlace)
	text := strings.Join(e.Lines(200), "\n")
	for _, want := range []string{"ctl1 takes up", "and sends remove-reply (ok) to rtr1", "model/controller/remove.go:"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}

// The fix of S31 acts for db first, which says nothing about web.
func TestEventIsAboutTheHarmedTerminator(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice db on rtr1\nservice web on rtr1\n"+
		"1m touch db\n2m touch web\nsettle 5m\n")
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
	for service, minutes := range []int{1: 1, 2: 2} {
		if service > 0 {
			e := ForBugs(o, verdict.Subject{Service: model.ServiceID(service)}, "S31")
			check.Equal(t, "minute", int(e.At.Minutes()), minutes)
		}
	}
	check.Equal(t, "a fix that does not act", ForBugs(o, verdict.Subject{}, "S47"), nil)
	check.Equal(t, "a bug without a switch", ForBugs(o, verdict.Subject{}, "B01"), nil)
}

// run returns steps, a second apart, in which a router responds to the input before each colon with the actions after it.
func run(steps ...string) (all []Step) {
	for i, text := range steps {
		input, actions, _ := strings.Cut(text, ":")
		step := Step{At: sim.Time(i) * sim.Time(sim.Second), Node: "rtr1", Input: input}
		for action := range strings.FieldsFuncSeq(actions, func(r rune) bool { return r == ',' }) {
			step.Actions = append(step.Actions, Action{Text: action, Count: 1, Stack: []Place{
				{File: "model/a.go", Line: 1, Function: "inner"}, {File: "model/b.go", Line: 2, Function: "outer"},
			}})
		}
		all = append(all, step)
	}
	return all
}

func TestEventSaysWhatDiffers(t *testing.T) {
	without := run("a:x", "b:y,z,queues a task")
	later, jittered := run("a:x", "b:y,z,queues a task"), run("a:x", "b:y")
	later[1].At *= 3
	jittered[0].At++
	for want, with := range map[string][]Step{
		"At 1s, rtr1 b, and w. Without the edit, it z.":                   run("a:x", "b:y,w"),
		"At 1s, rtr1 b, and w. Without the edit, it does not.":            run("a:x", "b:y,z,w"),
		"At 1s, rtr1 b, and y. Without the edit, it also z.":              jittered,
		"b, and y and z. Without the edit, it also queues a task.":        run("a:x", "b:y,z"),
		"rtr1 b, and does nothing. Without the edit, it y and z.":         run("a:x,sets a timer to 1s", "b:"),
		"rtr1 does nothing. Without the edit, it b, and y and z.":         run("a:x"),
		"At 2s, rtr1 c, and v. Without the edit, that does not happen.":   run("a:x", "b:z,y", "c:v"),
		"At 3s, rtr1 b, and y and z. Without the edit, it does so at 1s.": later,
	} {
		if got := ForEdit(with, without, nil, samePlace).Lines(200)[0]; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLineIsInAnEditedFunctionIfOneHasActed(t *testing.T) {
	for function, want := range map[string]string{"registry.outer": "model/b.go", "registry.other": "model/a.go"} {
		e := ForEdit(run("a:x"), run("a:y"), []finding.Hunk{{File: "../model/b.go", Function: function}}, samePlace)
		check.Equal(t, function, e.File, want)
	}
}
