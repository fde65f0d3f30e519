package old

import (
	"testing"
	"time"
)

// TestTick sees a tick that waits in the channel. The timers of Go 1.23 never show one.
func TestTick(t *testing.T) {
	timer := time.NewTimer(time.Millisecond)
	time.Sleep(20 * time.Millisecond)
	if len(timer.C) == 0 {
		t.Error("the timer has not fired")
	}
}
