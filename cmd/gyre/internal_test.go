package main

import (
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/trace"
)

// TestLegendWrapsBetweenMarks: on a narrow terminal the legend of a trace breaks between its marks.
func TestLegendWrapsBetweenMarks(t *testing.T) {
	if have := trace.LegendComment(cli.Unlimited); have != "# "+trace.Legend {
		t.Errorf("have %s", have)
	}
	if have := trace.LegendComment(80); !strings.HasSuffix(have, "  ! from outside\n# . timers and tasks") {
		t.Errorf("80 wide:\n%s", have)
	}
}
