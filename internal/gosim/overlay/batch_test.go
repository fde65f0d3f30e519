package overlay

import (
	"os/exec"
	"testing"
	"time"
)

// A schedule that an earlier replay left in the shared memory must not show up as the results of a batch.
func TestBatchIgnoresEarlierSchedule(t *testing.T) {
	b, err := NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	switches := make([]Switch, 100)
	for i := range switches {
		switches[i] = Switch{Goroutine: 7, Operation: uint32(i + 1), Next: 8}
	}
	b.Attach(exec.Command("x"), RunConfig{Replay: true, Switches: switches})
	b.AttachBatch(exec.Command("x"), []RunConfig{{Seed: 1, StandaloneStart: time.Now()}, {Seed: 2}})
	b.set(offRunsDone, 2)
	for i, r := range b.Runs() {
		if r != (Run{}) {
			t.Errorf("run %d: %+v", i, r)
		}
	}
}
