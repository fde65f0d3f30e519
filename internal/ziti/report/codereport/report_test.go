package codereport

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program"
	"gyre/internal/ziti/realcode"
)

func TestNotesListWhatTheRealCodeDidOtherwise(t *testing.T) {
	var out strings.Builder
	real := &realcode.Outcome{Outcome: &program.Outcome{}}
	Notes(&out, nil, real)
	if out.Len() > 0 {
		t.Errorf("there is nothing to note, but got %q", &out)
	}
	difference := realcode.Remark{Text: "is late"}
	real.Skipped, real.Idle, real.Missing = []string{"skew"}, []string{"heal"}, []string{"mmap"}
	Notes(&out, []realcode.Remark{difference}, real)
	want := "differs " + difference.String() + " not done skew not done heal not simulated mmap"
	if got := strings.Fields(out.String()); strings.Join(got, " ") != strings.Join(strings.Fields(want), " ") {
		t.Errorf("got %q, want %q", &out, want)
	}
}
