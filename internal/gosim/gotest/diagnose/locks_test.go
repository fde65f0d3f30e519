package diagnose

import (
	"strings"
	"testing"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// parseSteps builds a trace from lines such as "8 asks a x.go:1": goroutine, step, lock and position.
func parseSteps(lines ...string) (steps []overlay.Step) {
	for _, l := range lines {
		f := strings.Fields(l)
		s := overlay.Step{Number: f[0], ID: f[0], Event: overlay.Event(f[1])}
		if s.Event == overlay.EventBlock {
			s.Why = "sync.Mutex.Lock"
		} else {
			s.Object, s.At = uint64(f[2][0]), []string{"/m/" + f[3]}
		}
		steps = append(steps, s)
	}
	return steps
}

// TestLockInversions checks which traces that nest two locks are reported as a possible deadlock.
func TestLockInversions(t *testing.T) {
	p := &source.Tree{Path: "example.com/m", ModuleDir: "/m", Dir: "/m"}
	for name, of := range map[string]struct {
		steps []overlay.Step
		want  int
	}{
		"two orders": {parseSteps("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks b x.go:5", "9 asks a x.go:6"), 1},
		"one order": {parseSteps("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks a x.go:5", "9 asks b x.go:6"), 0},
		"given back before": {parseSteps("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks b x.go:5", "9 frees b x.go:5", "9 asks a x.go:6"), 0},
		"a third lock keeps them apart": {parseSteps("8 asks c x.go:1", "8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3",
			"8 frees a x.go:4", "8 frees c x.go:4", "9 asks c x.go:5", "9 asks b x.go:5", "9 asks a x.go:6"), 0},
		"another one gives it back": {parseSteps("8 asks a x.go:1", "8 asks b x.go:2", "8 frees b x.go:3", "7 frees a x.go:4",
			"9 asks b x.go:5", "9 asks a x.go:6"), 0},
		"all read": {parseSteps("8 reads a x.go:1", "8 reads b x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 reads b x.go:5", "9 reads a x.go:6"), 0},
		"in a library": {parseSteps("8 asks a ../x.go:1", "8 asks b ../x.go:2", "8 frees b x.go:3", "8 frees a x.go:4",
			"9 asks b x.go:5", "9 asks a x.go:6"), 0},
	} {
		for i := range of.steps {
			for k, at := range of.steps[i].At {
				of.steps[i].At[k] = strings.Replace(at, "/m/..", "/lib", 1)
			}
		}
		if got := LockInversions(p, of.steps); len(got) != of.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// TestLockWaitsNameTheHolder checks that each of two deadlocked goroutines is matched with the holder of its lock.
func TestLockWaitsNameTheHolder(t *testing.T) {
	got := LockWaits(parseSteps("8 asks a x.go:1", "9 asks b x.go:2", "8 asks b x.go:3", "8 waits", "9 asks a x.go:4", "9 waits"))
	if len(got) != 2 || got["8"].Holder != (LockRequest{lock: 'b', At: "/m/x.go:2", Goroutine: "9"}) ||
		got["9"].Holder != (LockRequest{lock: 'a', At: "/m/x.go:1", Goroutine: "8"}) {
		t.Error(got)
	}
}

func TestLockCyclesAreRecognized(t *testing.T) {
	for trace, want := range map[string]bool{
		"8 asks a, 9 asks b, 8 asks b, 8 waits, 9 asks a, 9 waits":                              true,
		"7 asks c, 8 asks a, 9 asks b, 8 asks b, 8 waits, 9 asks c, 9 waits, 7 asks a, 7 waits": true,
		"8 asks a, 8 asks b, 8 asks a, 8 waits":                                                 true,
		"8 reads a, 9 asks a, 9 waits, 8 reads a, 8 waits":                                      true,
		"8 asks a, 9 asks b, 9 asks a, 9 waits, 7 asks b, 7 waits":                              false,
		"8 asks a, 8 asks a, 8 waits, 9 frees a, 8 does a":                                      false,
	} {
		var lines []string
		for line := range strings.SplitSeq(trace, ", ") {
			lines = append(lines, line+" x.go:1")
		}
		if got := HasLockCycle(parseSteps(lines...)); got != want {
			t.Errorf("%s: %v", trace, got)
		}
	}
}
