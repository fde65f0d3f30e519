package overlay

import (
	"os/exec"
	"testing"
	"time"
)

// A schedule that an earlier replay left in the shared memory must not show up as the results of a batch.
func TestBatchIgnoresEarlierSchedule(t *testing.T) {
	b, err := NewBoard()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	switches := make([]Switch, 100)
	for i := range switches {
		switches[i] = Switch{Goroutine: 7, Operation: uint32(i + 1), Next: 8}
	}
	b.Give(exec.Command("x"), Order{Given: true, Switches: switches})
	b.GiveRuns(exec.Command("x"), []Order{{Seed: 1, Alone: time.Now()}, {Seed: 2}})
	b.set(offRunsDone, 2)
	for i, r := range b.Runs() {
		if r != (Run{}) {
			t.Errorf("run %d: %+v", i, r)
		}
	}
}
