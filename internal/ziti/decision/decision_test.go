package decision

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/plantest"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

func decisionsOf(t *testing.T, scenario, algorithm string) []Step {
	t.Helper()
	file, _ := scenarios.Load(scenario)
	log := &Log{}
	plantest.Play(t, plantest.Parse(t, file.Text), algorithm, play.Options{
		Observers: []sim.Observer[model.Msg]{log}, Lean: true, Hush: true,
	})
	return log.Steps()
}

func throughFile(t *testing.T, a *Archive) *Archive {
	t.Helper()
	path := filepath.Join(t.TempDir(), "runs.gz")
	if err := a.Write(path); err != nil {
		t.Fatal(err)
	}
	read, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func TestFirstDifferenceIsWhereTheBugActs(t *testing.T) {
	a := &Archive{}
	a.Put("run", decisionsOf(t, "early-remove", "ziti-2.1.0"))
	a.PutFailed("group", []int{3, 5})
	recorded := throughFile(t, a)
	if d := recorded.Compare("run", decisionsOf(t, "early-remove", "ziti-2.1.0")); d != nil {
		t.Errorf("the same run differs:\n%s", strings.Join(d.Lines("run"), "\n"))
	}
	if !slices.Equal(recorded.Failed["group"], []int{3, 5}) {
		t.Errorf("the failed runs are %v", recorded.Failed)
	}

	// With B24 a controller confirms the delete of a row that it has not applied yet.
	d := recorded.Compare("run", decisionsOf(t, "early-remove", "ziti-2.1.0+B24"))
	if d == nil {
		t.Fatal("B24 makes no difference")
	}
	text := strings.Join(d.Lines("early-remove"), "\n")
	for _, want := range []string{"when ctl1", "now it sends remove-reply (ok)", "model/controller/remove.go:"} {
		if !strings.Contains(text, want) || !d.IsDirect() {
			t.Errorf("want %q in a direct difference:\n%s", want, text)
		}
	}
}

// run returns steps in which a router responds to the input before each colon with the action after it.
func run(steps ...string) (all []Step) {
	for i, text := range steps {
		input, action, _ := strings.Cut(text, ":")
		d := Decision{Role: aRouter, Input: input, Actions: []Action{{Text: action, Count: 1}}}
		all = append(all, Step{Decision: d, Node: "rtr1", isNovel: !slices.Contains(steps[:i], text)})
	}
	return all
}

func TestDifferenceInAStepThatIsNotRecorded(t *testing.T) {
	a := &Archive{}
	a.Put("run", run("a:x", "a:x", "a:x", "b:y", "b:y"))
	recorded := throughFile(t, a)
	for want, steps := range map[string][]Step{
		"":                               run("a:x", "a:x", "a:x", "b:y", "b:y"),
		"now it z it no longer x":        run("a:x", "a:x", "a:z", "b:y", "b:y"),
		"next step is that a router b":   run("a:x", "a:x", "a:x", "a:x"),
		"ends where, in its recording":   run("a:x", "a:x"),
		"The recording has no such step": run("a:x", "a:x", "a:x", "b:y", "b:y", "a:x"),
	} {
		got := ""
		if d := recorded.Compare("run", steps); d != nil {
			got = strings.Join(strings.Fields(strings.Join(d.Lines("run"), " ")), " ")
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRecordedPlaceFollowsItsLine(t *testing.T) {
	const file, code = "internal/ziti/decision/source.go", "const maxPlaces = 5"
	if p := (Place{File: file, Line: 1, Code: code}).moved(); lineOf(file, p.Line) != code {
		t.Errorf("line %d is %q", p.Line, lineOf(file, p.Line))
	}
	if p := (Place{File: file, Line: 7, Code: "a line that is gone"}).moved(); p.Line != 7 {
		t.Errorf("it has moved to line %d", p.Line)
	}
}

func TestDamagedArchiveIsAnError(t *testing.T) {
	a, path := &Archive{}, filepath.Join(t.TempDir(), "runs.gz")
	a.Put("run", run("a:x"))
	if err := a.Write(path); err != nil {
		t.Fatal(err)
	}
	data, _ := os.ReadFile(path)
	for _, damaged := range [][]byte{nil, []byte("text"), data[:len(data)/2]} {
		if err := os.WriteFile(path, damaged, 0o666); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(path); err == nil || !strings.Contains(err.Error(), "is damaged") {
			t.Errorf("%d bytes: %v", len(damaged), err)
		}
	}
}

func TestOnlyAParticularDifferenceIsClear(t *testing.T) {
	a := &Archive{}
	a.Put("run", run("a:x", "b:queues a task", "b:queues a task"))
	for _, c := range []struct {
		steps []Step
		want  bool
	}{
		{run("a:y"), true},
		{run("c:x"), false},
		{run("a:x", "b:takes a task"), false},
		{append(run("a:x", "b:queues a task"), run("a:x")...), false}, // The response is the recorded one.
	} {
		if d := a.Compare("run", c.steps); d.IsClear() != c.want {
			t.Errorf("IsClear() = %v for\n%s", !c.want, strings.Join(d.Lines("run"), "\n"))
		}
	}
}

func TestDifferenceShowsOnlyWhatHasChanged(t *testing.T) {
	flush, send := Action{Text: "sets a timer to about 0s", Count: 1}, Action{Text: "sends x", Count: 1}
	closes := func(n int) Action { return Action{Text: "closes", Count: n} }
	for want, now := range map[string][]Action{
		"now it closes 1 time instead of 3":     {closes(1), send},
		"it does the same in another order":     {send, flush, closes(3)},
		"it no longer sets a timer to about 0s": {closes(3), send},
	} {
		d := Difference{Now: &Step{Decision: Decision{Actions: now}}, Recorded: &Decision{Actions: []Action{flush, closes(3), send}}}
		lines := d.Lines("run")
		if got := strings.TrimSpace(lines[len(lines)-1]); got != want || d.IsClear() != strings.HasPrefix(want, "now") {
			t.Errorf("got %q, want %q; IsClear() = %v", got, want, d.IsClear())
		}
	}
}
