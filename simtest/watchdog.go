package simtest

import (
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// watchdogTicks is the number of ticks without a finished event after which a run counts as stuck. Counting ticks
// instead of elapsed time tolerates a machine that is slow or was suspended.
const watchdogTicks = 20

// runWatched runs a plan in a new goroutine, under a watchdog. If no event finishes within Config.Patience, it
// returns a Stuck violation with that goroutine's stack, and leaks the goroutine, which cannot be stopped.
func (s *subject[M]) runWatched(p *Plan, options runOptions[M]) *outcome {
	if options.stopAt == nil {
		options.stopAt = func(*violation) bool { return !s.continuesAfterFailure }
	}
	var events atomic.Uint64
	done := make(chan *outcome, 1)
	go func() {
		var o *outcome
		defer func() { done <- o }()
		o = runInline(s, p, options, &events)
	}()
	ticker := time.NewTicker(s.config.Patience / watchdogTicks)
	defer ticker.Stop()
	lastCount, idleTicks := uint64(0), 0
	for {
		select {
		case o := <-done:
			if o == nil { // the goroutine ended early, as t.Fatal makes it do
				if s.onExit != nil {
					s.onExit(p)
				}
				runtime.Goexit()
			}
			return o
		case <-ticker.C:
			count := events.Load()
			idleTicks++
			if count != lastCount {
				lastCount, idleTicks = count, 0
			}
			if idleTicks >= watchdogTicks {
				text := fmt.Sprintf("a step, or a check after it, did not return within %s", s.config.Patience)
				v := builtinViolation(Stuck, text)
				v.stack = stackOf("simtest.runInline")
				return &outcome{violations: []*violation{v}, stopped: true, events: count}
			}
		}
	}
}

// stackOf returns the stack of the goroutine that is running a function.
func stackOf(function string) string {
	buffer := make([]byte, 1<<20)
	for _, one := range strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
		if strings.Contains(one, function) {
			return one + "\n"
		}
	}
	return ""
}
