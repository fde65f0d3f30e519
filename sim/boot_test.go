package sim

import "testing"

// restless is a node that exits in its first step. Its state must not be visited before that step.
type restless struct {
	t      *testing.T
	booted bool
}

func (n *restless) Step(_ Time, in *Input[word], out *Outbox[word]) {
	n.booted = true
	if in.Kind == Boot {
		out.Exit(Second)
	}
}

func (n *restless) Canon(*Canon) {
	if !n.booted {
		n.t.Error("the state of a process was visited before its first step")
	}
}

// TestStateBeforeFirstStep asks for the world's state between the restart of a process and its first step.
func TestStateBeforeFirstStep(t *testing.T) {
	w := New[word](Config{})
	host := w.AddHost("a", nil, func(uint32) Node[word] { return &restless{t: t} })
	w.Start(host)
	w.State()
	for checks := range 3 { // a life has two events: its restart and its first step
		for range checkpointEvery + 1 {
			if _, err := w.Step(Never); err != nil {
				t.Fatal(checks, err)
			}
		}
	}
}
