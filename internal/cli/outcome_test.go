package cli

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestErrorsCarryTheirOutcome(t *testing.T) {
	for _, c := range []struct {
		err     error
		outcome Outcome
		rest    error
	}{
		{nil, Holds, nil},
		{io.EOF, BadUsage, io.EOF},
		{Exit(Violated, nil), Violated, nil},
		{fmt.Errorf("wrapped: %w", Exit(Inconclusive, io.EOF)), Inconclusive, io.EOF},
	} {
		if outcome, rest := OutcomeOf(c.err); outcome != c.outcome || rest != c.rest {
			t.Errorf("%v: %s and %v, want %s and %v", c.err, outcome, rest, c.outcome, c.rest)
		}
	}
	bare, full := Exit(Violated, nil), Exit(Violated, io.EOF)
	if bare.Error() != "violated" || full.Error() != "EOF" || !errors.Is(full, io.EOF) {
		t.Errorf("the errors are %q and %q", bare, full)
	}
}
