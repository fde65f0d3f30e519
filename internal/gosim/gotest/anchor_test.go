package gotest

import (
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
)

func TestSitesAreComparedByOperationFunctionAndCode(t *testing.T) {
	original := site{"send", "p.F", "c <- x"}
	for _, c := range []struct {
		other       site
		distance    float64
		couldBecome bool
	}{
		{original, 0, true},
		{site{"send", "p.F", "x <- c"}, 0.1, true},
		{site{"receive", "p.F", "y"}, 7, true},
		{site{"send", "p.G", "c <- y"}, 5, true},
		{site{"send", "p.G", "c <- y + z + z + z + z"}, 6, false},
		{site{"receive", "p.G", "c <- x"}, 6, false},
		{site{"receive", "p.G", "y"}, 10, false},
	} {
		d, could := original.distance(c.other), original.couldBecome(c.other)
		if math.Abs(d-c.distance) > 1e-9 || could != c.couldBecome {
			t.Errorf("%q: distance %v, could become %v", c.other, d, could)
		}
	}
	if !siteExit.couldBecome(siteExit) || siteExit.couldBecome(siteClock) {
		t.Error("a site outside the source can become only itself")
	}
	if empty, repeated := similarity("{", "}"), similarity("a a a", "a"); empty != 1 || repeated != 0.5 {
		t.Errorf("the similarity is %v without words, and %v with a repeated one", empty, repeated)
	}
	if same, far := occurrenceDistance(4, 4), occurrenceDistance(1, 8); same != 0 || far != 3 {
		t.Errorf("the distances of occurrences are %v and %v", same, far)
	}
	for operation, want := range map[string]bool{"read": true, "write": true, "copy": true, "send": false} {
		if got := (site{operation: operation}).isPlainAccess(); got != want {
			t.Errorf("%s is a plain access: %v", operation, got)
		}
	}
}

// sendingPackage returns a package with the file a.go, which sends in lines 5 and 7.
func sendingPackage(t *testing.T) *Package {
	const source = "package m\n\nfunc F() {\n\tgo func() {\n\t\tc <- 1\n\t}()\n\tc <- 1\n}\n\nfunc G() { F() }\n"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a.go"), []byte(source), 0o666); err != nil {
		t.Fatal(err)
	}
	return &Package{Path: "m", modulePath: "m", Dir: dir, ModuleDir: dir, workDir: dir}
}

// framesOf parses frames of the form function@position, the innermost first.
func framesOf(text string) (frames []overlay.Frame) {
	for word := range strings.FieldsSeq(text) {
		function, at, _ := strings.Cut(word, "@")
		frames = append(frames, overlay.Frame{Function: function, At: at})
	}
	return frames
}

func TestSiteIsTheInnermostFrameOutsideTheStandardLibrary(t *testing.T) {
	const send, trimmed = "runtime.chansend1@/go/src/runtime/chan.go:1 ", "runtime.chansend1@runtime/chan.go:1 "
	p := sendingPackage(t)
	for _, c := range []struct {
		frames    string
		wholeCall bool
		want      site
	}{
		{"", false, siteExit},
		{send + "m.G.F.func1@m/a.go:5", false, site{"send", "m.F", "c <- 1"}},
		{trimmed + "m.F@m/a.go:7", true, site{"send", "m.F", "c <- 1"}},
		{"m.inlined@m/a.go:10", false, site{"start", "m.G", "func G() { F() }"}},
		{"runtime.newproc@runtime/proc.go:1 m.F@m/a.go:4", false, site{"go", "m.F", "go func() {"}},
		{"runtime.newproc@runtime/proc.go:1 m.F@m/a.go:4", true, site{"go", "m.F", "go func() { c <- 1 }()"}},
		{trimmed + "x.org/lib.Put@x.org/lib/b.go:1 m.F@m/a.go:7", true, site{"send", "lib.Put", ""}},
		{send + "io.Copy@/go/src/io/io.go:1 main.main@_testmain.go:1", false, site{"send", "io.Copy", ""}},
		{trimmed + "sync.A@sync/a.go:1 sync/atomic.B@sync/atomic/b.go:1 internal/x.C@internal/x/c.go:1", false,
			site{"A", "atomic.B", ""}},
	} {
		if got := p.siteOf(framesOf(c.frames), c.wholeCall); got != c.want {
			t.Errorf("%s: got %q, want %q", c.frames, got, c.want)
		}
	}
	if got := abbreviate(strings.Repeat("é", 161)); got != strings.Repeat("é", 160) {
		t.Errorf("a long line becomes %s", got)
	}
}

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
		stack := &overlay.Stack{Frames: framesOf(frames)}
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
	delay, pause := delayOf(5, false).Next, delayOf(7, true).Next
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
	line7, line10 := Location{"a.go:7", "c <- 1"}, Location{"a.go:10", "func G() { F() }"}
	if !slices.Equal(p.decisive, []ReplayStop{{0, "preemption", line7}, {3, "delay of 5µs", line7}}) ||
		!slices.Equal(p.preparing, []ReplayStop{{2, "preemption", line10}, {4, "select case 1", line7}}) {
		t.Errorf("decisive stops %+v, preparing stops %+v", p.decisive, p.preparing)
	}
	if p.addSteps([]overlay.Switch{to(1, 9, 2)}, nil) {
		t.Error("a switch that the log lacks was found")
	}
}
