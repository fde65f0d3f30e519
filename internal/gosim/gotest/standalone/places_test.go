package standalone

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/fakebin"
)

func TestPlaceListsTheLinesWithTheSameText(t *testing.T) {
	file := filepath.Join(sendingPackage(t).Dir, "a.go")
	for _, c := range []struct {
		line  int
		code  string
		lines []int
	}{{1, "package m", []int{1}}, {7, "c <- 1", []int{5, 7}}, {2, "", []int{2}}, {0, "", []int{0}}, {99, "", []int{99}}} {
		if code, lines := sameLines(file, c.line); code != c.code || !slices.Equal(lines, c.lines) {
			t.Errorf("line %d: got %q at %d", c.line, code, lines)
		}
	}
}

func TestSwitchesBecomeStepsAtPlaces(t *testing.T) {
	const running = "runtime.gyreLogPoint@runtime/a.go:1 "
	point := func(kind overlay.PointKind, goroutine, operation uint32, frames string) overlay.Point {
		stack := &overlay.Stack{Frames: fakebin.FramesOf(frames)}
		return overlay.Point{Kind: kind, Goroutine: goroutine, Operation: operation, Stack: stack}
	}
	const choice = overlay.PointChoice
	p := &placer{pkg: sendingPackage(t), replay: &overlay.Replay{}, indexes: map[uint32]int{}, log: []overlay.Point{
		point(overlay.PointStart, 2, 0, "m.F@m/a.go:4"),
		point(overlay.PointStart, 3, 0, "m.F@m/a.go:4"),
		point(choice, 2, 2, running+"m.F@m/a.go:5"),
		point(choice, 1, 1, running+"m.F@m/a.go:5"),
		point(overlay.PointDraw, 1, 2, "m.G@m/a.go:10"),
		point(choice, 1, 2, running+"m.F@m/a.go:7"),
		point(overlay.PointDraw, 1, 3, "m.G@m/a.go:10"),
		point(choice, 1, 3, running+"testing.(*T).Parallel@testing/t.go:1 m.G@m/a.go:10"),
		point(choice, 3, 1, "x.org/lib.Put@x.org/lib/b.go:1 m.F@m/a.go:7"),
		point(choice, 3, 2, "m.F@m/a.go:7"),
		point(choice, 3, 3, "io.Copy@io/io.go:1"),
		point(choice, 3, 4, ""),
	}}
	to := func(goroutine, operation, next uint32) overlay.Switch {
		return overlay.Switch{Goroutine: goroutine, Operation: operation, Next: next}
	}
	delay, pause := fakebin.DelayOf(5, false).Next, fakebin.DelayOf(7, true).Next
	switches := []overlay.Switch{
		to(1, 2, 3), to(1, 3, 3), to(3, 1, delay), to(3, 2, overlay.EncodeCase(1)), to(3, 3, pause), to(3, 4, 1),
	}
	if !p.addSteps(switches, []overlay.Reseed{{Goroutine: 1, Draw: 3}}) {
		t.Error("a switch was not found")
	}
	want := []overlay.ReplayStep{
		{Text: "preemption at a.go:7: c <- 1", StopFrame: 1, RunsOther: true, Other: 1},
		{Text: "random number at a.go:10: func G() { F() }"},
		{Text: "preemption at a.go:10: func G() { F() }", StopFrame: 2, RunsOther: true, Other: 1},
		{Text: "delay of 5µs at a.go:7: c <- 1", Goroutine: 1, StopFrame: 1, Choice: delay},
		{Text: "select case 1 at a.go:7: c <- 1", Goroutine: 1, Choice: overlay.EncodeCase(1)},
		{Text: "pause of 7µs in io.Copy", Goroutine: 1, Choice: pause},
		{Text: "reordering at the exit of a goroutine", Goroutine: 1, RunsOther: true},
	}
	if len(p.replay.Steps) != len(want) {
		t.Fatalf("the steps are %+v", p.replay.Steps)
	}
	for i, step := range p.replay.Steps {
		step.At = overlay.Place{}
		if !reflect.DeepEqual(step, want[i]) {
			t.Errorf("got %+v, want %+v", step, want[i])
		}
	}
	// The visit of another goroutine does not count, but that of a line with the same text does.
	place := overlay.Place{
		Kind: choice, Callees: []string{"runtime.gyreLogPoint"}, File: "m/a.go", Code: "c <- 1", Lines: []int{5, 7},
		Occurrence: 2,
	}
	if got := p.replay.Steps[0].At; !reflect.DeepEqual(got, place) {
		t.Errorf("got %+v, want %+v", got, place)
	}
	if g := p.replay.Goroutines; len(g) != 2 || !g[0].Started || g[0].ID != 1 || g[1].Origin.Occurrence != 2 {
		t.Errorf("the goroutines are %+v", g)
	}
	line7, line10 := source.Location{Position: "a.go:7", Code: "c <- 1"},
		source.Location{Position: "a.go:10", Code: "func G() { F() }"}
	if !slices.Equal(p.decisive, []Stop{{0, "preemption", line7}, {3, "delay of 5µs", line7}}) ||
		!slices.Equal(p.preparing, []Stop{{2, "preemption", line10}, {4, "select case 1", line7}}) {
		t.Errorf("decisive stops %+v, preparing stops %+v", p.decisive, p.preparing)
	}
	if p.addSteps([]overlay.Switch{to(1, 9, 2)}, nil) {
		t.Error("a switch that the log lacks was found")
	}
}
