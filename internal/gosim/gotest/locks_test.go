package gotest

import (
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
)

// told makes a story of lines such as "8 asks a x.go:1": goroutine, step, lock and place.
func told(lines ...string) (steps []overlay.Step) {
	for _, l := range lines {
		f := strings.Fields(l)
		s := overlay.Step{Number: f[0], ID: f[0], Does: overlay.Does(f[1])}
		if s.Does == overlay.Waits {
			s.Why = "sync.Mutex.Lock"
		} else {
			s.Object, s.At = uint64(f[2][0]), []string{"/m/" + f[3]}
		}
		steps = append(steps, s)
	}
	return steps
}

func TestCrossed(t *testing.T) {
	p := &Package{Path: "example.com/m", Module: "/m", Dir: "/m"}
	for name, of := range map[string]struct {
		steps []overlay.Step
		want  int
	}{
		"two orders": {told("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks b x.go:5", "9 asks a x.go:6"), 1},
		"one order": {told("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks a x.go:5", "9 asks b x.go:6"), 0},
		"given back before": {told("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks b x.go:5", "9 frees b x.go:5", "9 asks a x.go:6"), 0},
		"a third lock keeps them apart": {told("8 asks c x.go:1", "8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3",
			"8 frees a x.go:4", "8 frees c x.go:4", "9 asks c x.go:5", "9 asks b x.go:5", "9 asks a x.go:6"), 0},
		"another one gives it back": {told("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "7 frees a x.go:4",
			"9 asks b x.go:5", "9 asks a x.go:6"), 0},
		"all read": {told("8 reads a x.go:1", "8 reads b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 reads b x.go:5", "9 reads a x.go:6"), 0},
		"in a library": {told("8 asks a ../x.go:1", "8 asks b ../x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks b x.go:5", "9 asks a x.go:6"), 0},
	} {
		for i := range of.steps {
			for k, at := range of.steps[i].At {
				of.steps[i].At[k] = strings.Replace(at, "/m/..", "/lib", 1)
			}
		}
		if got := p.crossed(of.steps); len(got) != of.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Of two goroutines that wait for each other, each is told who has its lock.
func TestHolders(t *testing.T) {
	got := holders(told("8 asks a x.go:1", "9 asks b x.go:2", "8 asks b x.go:3", "8 waits", "9 asks a x.go:4", "9 waits"),
		func(at string) string { return at })
	if len(got) != 2 || got["8"] != "which goroutine 9 took at /m/x.go:2" ||
		got["9"] != "which goroutine 8 took at /m/x.go:1" {
		t.Error(got)
	}
}

// What a goroutine does otherwise than in an order that passes is told once, and so is a timer that fires only here.
func TestCause(t *testing.T) {
	f := &Failure{
		Test: Test{Package: &Package{}}, Outcome: Outcome{Failed: true},
		story: []deed{{number: "8", id: "8", text: "a"}, {text: "the timer fires", timer: true},
			{number: "8", id: "8", text: "b"}, {number: "9", id: "9", text: "c"}},
		passing: []deed{{number: "8", id: "8", text: "a"}, {number: "8", id: "8", text: "d"},
			{number: "9", id: "9", text: "c"}},
	}
	got := strings.Join(f.Cause(), "\n")
	const want = "the timer fires, which it does not in an order that passes\n" +
		"goroutine 8 then goes on at b; in an order that passes it goes on at d"
	if got != want {
		t.Error(got)
	}
	if rows := f.Story(); len(rows) != 5 || rows[0] != [2]string{"8 a", "8 a"} || rows[4] != [2]string{"9 c", "9 c"} {
		t.Errorf("%q", rows)
	}
}

// A goroutine that goes on where it was interrupted has not left its way.
func TestInterruptionIsNoCause(t *testing.T) {
	a, b, other := deed{number: "8", text: "a"}, deed{number: "8", text: "b"}, deed{number: "9", text: "c"}
	f := &Failure{story: []deed{a, other, a, b}, passing: []deed{a, b, other}}
	if got := f.Cause(); len(got) > 0 {
		t.Error(got)
	}
}

// A timer that fires in both orders is named if it overtakes a goroutine.
func TestEarlyTimer(t *testing.T) {
	a, timer := deed{number: "8", id: "8", text: "a"}, deed{text: "the timer fires", timer: true}
	f := &Failure{story: []deed{timer, a}, passing: []deed{a, timer}}
	if got := f.Cause(); len(got) != 1 || !strings.HasPrefix(got[0], "the timer fires before goroutine 8 reaches a;") {
		t.Error(got)
	}
	f.story = f.passing
	if len(f.Cause()) > 0 {
		t.Error(f.Cause())
	}
}
