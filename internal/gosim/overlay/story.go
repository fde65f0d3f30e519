package overlay

import (
	"strconv"
	"strings"
	"time"
)

// A Step is something that a goroutine did, or a timer.
type Step struct {
	Does   Does
	Number string        // of the goroutine in the schedule
	ID     string        // and in stacks
	Object uint64        // the lock or the timer, or the number of the goroutine that it starts
	Why    string        // what it waits for, in the words of the runtime; empty if it has ended
	After  time.Duration // that a timer is set to
	At     []string      // places in the code, the innermost first
}

// Does says what happened in a step. The names are those of the runtime, see gyreStep in _std/runtime/gyre_story.go.
type Does string

// The steps.
const (
	Operates Does = "does"   // an operation that synchronises goroutines
	Asks     Does = "asks"   // for a lock. It has the lock when it goes on
	AsksRead Does = "reads"  // asks for a lock that others may read, too
	Frees    Does = "frees"  // gives a lock back
	Waits    Does = "waits"  // or ends
	Starts   Does = "starts" // another goroutine
	Spans    Does = "spans"  // says how long its next timer takes
	Sets     Does = "sets"   // a timer
	Fires    Does = "fires"  // a timer does
)

// Story returns what the goroutines of the last process did, if its order asked for that. A very long story ends early.
func (b *Board) Story() (steps []Step) {
	if b.word(boardTold) == 0 {
		return nil
	}
	for line := range strings.Lines(string(b.mem[boardStory+1:][:b.word(boardTold)-1])) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(f) != 6 {
			continue
		}
		s := Step{Does: Does(f[0]), Number: f[1], ID: f[2]}
		s.Object, _ = strconv.ParseUint(f[3], 10, 64)
		if n, err := strconv.ParseInt(f[4], 10, 64); err == nil {
			s.After = time.Duration(n)
		} else {
			s.Why = f[4]
		}
		if f[5] != "" {
			s.At = strings.Split(f[5], "\v")
		}
		steps = append(steps, s)
	}
	return steps
}
