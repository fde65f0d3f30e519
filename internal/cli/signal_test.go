package cli

import (
	"slices"
	"testing"
)

func TestOnlyTheFirstSignalCallsTheHandlerOfACommand(t *testing.T) {
	var calls []string
	original := interrupt
	defer func() { interrupt = original }()
	interrupt = func() { calls = append(calls, "end the process") }
	AtSignal(func() { calls = append(calls, "shut down") })
	Signal()
	Signal()
	if want := []string{"shut down", "end the process"}; !slices.Equal(calls, want) {
		t.Errorf("have %q, want %q", calls, want)
	}
}
