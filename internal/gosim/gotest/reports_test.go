package gotest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
)

// TestRuntimeReportsWhatWentWrongAndWhere covers each insertion of package overlay that overlay.CutReports depends on.
func TestRuntimeReportsWhatWentWrongAndWhere(t *testing.T) {
	endToEnd(t)
	source, err := os.ReadFile("testdata/reports/reports_test.go")
	must(t, err)
	enterModule(t, "reports", map[string]string{"reports_test.go": string(source)})
	tests, w := buildPackage(t, Config{})
	wanted, traceback := docComments(t, "reports_test.go"), regexp.MustCompile(`(?m)^goroutine \d+ `)
	for _, test := range tests {
		o := w.run(test, test.defaultSchedule(), "-test.v")
		var got []string
		for _, s := range o.symptoms {
			got = append(got, strings.TrimSuffix(fmt.Sprintf("%s in %s: %s", s.cause.Kind, s.test, s.cause.Message), ": "))
		}
		switch result, ok := o.reports.Results[test.Name]; {
		case o.Failed:
		case result.Skipped:
			got = append(got, "skips")
		case ok:
			got = append(got, fmt.Sprint("passes in ", result.Took.Truncate(time.Second)))
		}
		expect(t, test.Name, strings.Join(got, "\n"), wanted[test.Name])
		if strings.Contains(o.Output, "\x00") || o.crash != noCrash && !traceback.MatchString(o.ending) {
			t.Errorf("%s has the output %q, which ends with %q", test.Name, o.Output, o.ending)
		}
		// A run in real time has the same reports, but it does not detect deadlocks and leaks.
		if o.Failed && !o.blockedForever {
			expect(t, test.Name+" in real time", w.runInRealTime(test, 0, time.Minute).symptom, o.symptom)
		}
	}

	r, _ := runSearch(t, func(c *Config) { c.Run, c.Count = "Imitates", 1 })
	expect(t, "outcome, failed, passed, leaking", []any{r.Outcome(), r.Failed, len(r.Passed), r.Leaking()},
		[]any{cli.Violated, 1, 1, 0})
}
