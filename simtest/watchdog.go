package simtest

import (
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"gyre/sim"
)

// ticks is the number of ticks without a finished event after which a run counts as stuck. Counting ticks instead of
// time allows for a machine that is slow or was asleep.
const ticks = 20

// playOnce plays a plan in a new goroutine. If a step does not end, that is a violation, and the goroutine is left
// behind.
func playOnce[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M]), watch func(*Bed[M]) func()) *outcome {
	var events atomic.Uint64
	done := make(chan *outcome, 1)
	go func() {
		var o *outcome
		defer func() { done <- o }()
		o = playHere(c, p, build, watch, &events)
	}()
	clock := time.NewTicker(c.Patience / ticks)
	defer clock.Stop()
	before, still := uint64(0), 0
	for {
		select {
		case o := <-done:
			if o == nil { // the goroutine ended early, as t.Fatal makes it do
				runtime.Goexit()
			}
			return o
		case <-clock.C:
			now := events.Load()
			still++
			if now != before {
				before, still = now, 0
			}
			if still >= ticks {
				text := fmt.Sprintf("a step, or a check after it, has not ended within %s", c.Patience)
				return &outcome{violation: &violation{Stuck, "", text, stack("simtest.playHere")}, events: now}
			}
		}
	}
}

// stack returns the stack of the goroutine that is running a function.
func stack(function string) string {
	buffer := make([]byte, 1<<20)
	for _, one := range strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
		if strings.Contains(one, function) {
			return one + "\n"
		}
	}
	return ""
}
