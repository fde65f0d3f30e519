package gotest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
)

// TestRuntimeReportsWhatWentWrongAndWhere covers each insertion of package overlay that overlay.CutReports depends on.
func TestRuntimeReportsWhatWentWrongAndWhere(t *testing.T) {
	endtoend.Test(t)
	source, err := os.ReadFile("testdata/reports/reports_test.go")
	check.Must(t, err)
	fakebin.EnterModule(t, "reports", map[string]string{"reports_test.go": string(source)})
	tests, w := endtoend.Build(t, build.Config{})
	wanted, traceback := docComments(t, "reports_test.go"), regexp.MustCompile(`(?m)^goroutine \d+ `)
	for _, test := range tests {
		o := w.Run(test, test.DefaultSchedule(), "-test.v")
		var got []string
		for _, s := range o.Symptoms {
			got = append(got, strings.TrimSuffix(fmt.Sprintf("%s in %s: %s", s.Cause.Kind, s.Test, s.Cause.Message), ": "))
		}
		switch result, ok := o.Reports.Results[test.Name]; {
		case o.Failed:
		case result.Skipped:
			got = append(got, "skips")
		case ok:
			got = append(got, fmt.Sprint("passes in ", result.Took.Truncate(time.Second)))
		}
		check.Equal(t, test.Name, strings.Join(got, "\n"), wanted[test.Name])
		if strings.Contains(o.Output, "\x00") || o.Crash != diagnose.NoCrash && !traceback.MatchString(o.Ending) {
			t.Errorf("%s has the output %q, which ends with %q", test.Name, o.Output, o.Ending)
		}
		// A run in real time has the same reports, but it does not detect deadlocks and leaks.
		if o.Failed && !o.BlockedForever {
			check.Equal(t, test.Name+" in real time", w.RunInRealTime(test, 0, time.Minute).Symptom, o.Symptom)
		}
	}

	r, _ := runSearch(t, func(c *Config) { c.Run, c.Count = "Imitates", 1 })
	check.Equal(t, "outcome, failed, passed, leaking", []any{r.Outcome(), r.Failed, len(r.Passed), r.Leaking()},
		[]any{cli.Violated, 1, 1, 0})
}
