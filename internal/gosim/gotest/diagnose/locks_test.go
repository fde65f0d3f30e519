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
