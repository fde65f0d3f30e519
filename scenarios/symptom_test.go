package scenarios_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

// The report on S05 says that no dial fails, and that dials delete the stale terminators.
func TestDialsDeleteStaleTerminatorsAndSucceed(t *testing.T) {
	text, err := os.ReadFile("suspects/S05-forgotten-validation.txt")
	check.Must(t, err)
	steps, _, _ := strings.Cut(string(text), "\nsettle ")
	lines := []string{steps}
	for n := range 30 {
		lines = append(lines, fmt.Sprintf("3m%ds call svc%d at ctl3", n+1, n%5+1))
	}
	o := runTextWith(t, "ziti-2.1.0", strings.Join(lines, "\n")+"\nsettle 45m\n")
	check.Equal(t, "failed dials", len(o.FailedCalls), 0)
	check.Equal(t, "deleted terminators", o.Report.Deletes, 5)
}
