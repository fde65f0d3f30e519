package gyretest

import (
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"runtime"
	"sync"

	"pgregory.net/rapid"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/sim"
)

// This file lets rapid choose seeds, tell failures apart, and say why it has no examples.

// testDrawnSeeds runs as many seeds again as s has run, from one that rapid draws.
//
// It draws only when the property has ended. A failure that rapid has saved is the sequence of its draws, so one more
// draw within the property would give other values to all later ones.
func (s *search) testDrawnSeeds(t *rapid.T) {
	t.Cleanup(func() {
		t.Helper()
		if isPanicking() { // The example has failed or is discarded, and another panic would replace that result.
			return
		}
		untried := uint64(s.First) + uint64(s.Seeds)
		s.First = sim.Seed(rapid.Uint64Range(untried, untried+math.MaxUint32).Draw(t, "seed"))
		s.testSeeds(t, true)
	})
}

// isPanicking reports whether a panic has called the present cleanup function. Unlike recover, it lets that continue.
func isPanicking() bool {
	var callers [16]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for {
		if frame, more := frames.Next(); frame.Function == "runtime.gopanic" || !more {
			return frame.Function == "runtime.gopanic"
		}
	}
}

// tracebackFrames is how many frames of a failure rapid looks at.
const tracebackFrames = 32

// fatalAs is t.Fatal with a traceback that depends on nothing but the violated property. While it shrinks, rapid keeps
// the traceback. So it keeps the property, and does not mind whether a fixed seed or a drawn one violates that.
func fatalAs(t TB, property, text string) {
	t.Helper()
	fatalBelow(t, tracebackFrames, crc32.ChecksumIEEE([]byte(property)), text)
}

// fatalBelow calls t.Fatal below some frames, each of which has one of two lines, as the bits of path say.
func fatalBelow(t TB, frames int, path uint32, text string) {
	t.Helper()
	switch {
	case frames == 0:
		t.Fatal(cli.Safe(text))
	case path%2 == 0:
		fatalBelow(t, frames-1, path/2, text)
	default:
		fatalBelow(t, frames-1, (path-1)/2, text)
	}
}

// notedDiscards has a key for each test and each kind of reason that noteDiscard has printed.
var notedDiscards sync.Map

// noteDiscard prints why an example of rapid is discarded, once for each kind of reason. If too few examples remain,
// rapid fails the test without their logs, and a *rapid.T gives no access to the log of the test.
func noteDiscard(t TB, problem *campaign.Problem) {
	if _, ok := t.(*rapid.T); !ok {
		return
	}
	if _, isNoted := notedDiscards.LoadOrStore([2]string{t.Name(), problem.Reason}, true); !isNoted {
		fmt.Fprintln(os.Stdout, cli.Remark(cli.OneRun, "%s discards examples that have no verdict, such as %s", t.Name(),
			problem.Detail))
	}
}
