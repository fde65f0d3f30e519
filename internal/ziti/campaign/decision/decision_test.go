package decision

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

func stepsOf(t *testing.T, scenario, algorithm string) []Step {
	t.Helper()
	file, _ := scenarios.Load(scenario)
	log := &Log{}
	plantest.Play(t, plantest.Parse(t, file.Text), algorithm, play.Options{
		Observers: []sim.Observer[model.Msg]{log}, Lean: true, Hush: true,
	})
	return log.Steps()
}

func TestFirstDifferenceIsWhereTheBugActs(t *testing.T) {
	without := stepsOf(t, "early-remove", "ziti-2.1.0")
	if lines := Contrast(stepsOf(t, "early-remove", "ziti-2.1.0"), without, nil); lines != nil {
		t.Errorf("the same run differs:\n%s", strings.Join(lines, "\n"))
	}
	// With B24 a controller confirms the delete of a row that it has not applied yet.
	text := strings.Join(Contrast(stepsOf(t, "early-remove", "ziti-2.1.0+B24"), without, nil), "\n")
	for _, want := range []string{
		"when ctl1", "only with the edit, it sends remove-reply (ok) to rtr1", "model/controller/remove.go:",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}

// run returns steps in which a router responds to the input before each colon with the actions after it.
func run(steps ...string) (all []Step) {
	for i, text := range steps {
		input, actions, _ := strings.Cut(text, ":")
		step := Step{At: sim.Time(i), Node: "rtr1", Input: input}
		for action := range strings.SplitSeq(actions, ",") {
			step.Actions = append(step.Actions, Action{Text: action, Count: 1})
		}
		all = append(all, step)
	}
	return all
}

func TestContrastShowsOnlyWhatDiffers(t *testing.T) {
	without, later := run("a:x", "b:y,z,queues a task"), run("a:x", "b:y,z,queues a task")
	later[1].At++
	for want, with := range map[string][]Step{
		"when rtr1 b. only with the edit, it w only without it, it z": run("a:x", "b:y,w"),
		"when rtr1 b. only without it, it queues a task":              run("a:x", "b:y,z"),
		"it does the same in another order":                           run("a:x", "b:z,y,queues a task"),
		"With the edit, no node does anything more. Without it, rtr1": run("a:x"),
		"With the edit, rtr1 then b, at 2µs.":                         later,
	} {
		got := strings.Join(strings.Fields(strings.Join(Contrast(with, without, nil), " ")), " ")
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
