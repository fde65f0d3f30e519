package cli

import "testing"

func TestShrunkDoesNotClaimAReductionThatDidNotHappen(t *testing.T) {
	if got, want := Shrunk(5, 1)+"; "+Shrunk(2, 2), "5 directives shrunk to 1; 2 directives kept"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
