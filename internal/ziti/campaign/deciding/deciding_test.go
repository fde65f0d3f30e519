package deciding

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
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

func TestEventIsFoundAfterAThousandRestarts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long scenario five times")
	scenario := "cluster controllers=1 routers=1\nservice db on rtr1\nservice web on rtr1\n"
	for minute := 1; minute <= 1000; minute++ {
		scenario += fmt.Sprintf("%dm restart rtr1\n", minute)
	}
	scenario += "1001m touch web\nsettle 5m\n"
	// The steps of an edit come from another program.
	sent := func(algorithm string) (steps []Step) {
		text, err := json.Marshal(logOf(t, scenario, algorithm, verdict.Subject{}))
		check.Must(t, errors.Join(err, json.Unmarshal(text, &steps)))
		return steps
	}
	o := plantest.Play(t, plantest.Parse(t, scenario), "ziti-2.1.0", play.Options{Lean: true})
	for name, e := range map[string]*finding.Event{
		"bug": ForBugs(o, verdict.Subject{}, "S31"), "edit": ForEdit(sent("ziti-2.1.0"), sent("ziti-2.1.0-S31"), nil, samePlace),
	} {
		if e == nil || int(e.At.Minutes()) != 1001 || e.File == "" {
			t.Errorf("%s: got %+v, want an event with a line in minute 1001", name, e)
		}
	}
}

func TestLogHasStacksOnlyWhereTheyAreNeeded(t *testing.T) {
	const needed = sim.Time(sim.Minute)
	log, stacks := &Log{needsStacks: func(at sim.Time) bool { return at >= needed }}, 0
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice web on rtr1\n1m restart rtr1\nsettle 1m\n")
	plantest.Play(t, p, "ziti-2.1.0", play.Options{Observers: []sim.Observer[model.Msg]{log}})
	fillStacks(log.Steps())
	for _, s := range log.Steps() {
		for _, a := range s.Actions {
			check.Equal(t, "stack at "+s.At.String(), a.Stack != nil, s.At >= needed)
			stacks += len(a.Stack)
		}
	}
	check.Equal(t, "any stacks", stacks > 0, true)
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
