package sdk_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/model"
)

// withoutReport are the faults for which no report has a scenario. Do not add to them.
var withoutReport = []model.ClientFault{
	model.LogsInAfterErrors, model.IgnoresHints, model.WaitsLong, model.KeepsUnconfirmed, model.AnswersOldWay,
	model.DropsUnlisted, model.ForgetsRefused, model.KeepsToken, model.KeepsFirstLogin,
}

// TestEachFaultOfAClientIsComplete names the step of internal/ziti/README.md that was left out.
func TestEachFaultOfAClientIsComplete(t *testing.T) {
	constants := regexp.MustCompile(`(?s)BindsOnce ClientFault = iota(.*?)\)`).FindStringSubmatch(read(t, "../clientfaults.go"))
	if constants == nil {
		t.Fatal("model/clientfaults.go has no list of constants")
	}
	code, reports, rows := read(t, "*.go"), read(t, "../../scenarios/reports.table"), model.ClientCatalogue()
	for n, name := range append([]string{"BindsOnce"}, strings.Fields(constants[1])...) {
		i := slices.IndexFunc(rows, func(row model.ClientFaultInfo) bool { return int(row.Fault) == n })
		if i < 0 {
			t.Errorf("add a row for %s to clientBugs, in model/clientfaults.go", name)
			continue
		}
		row := rows[i]
		if len(row.In) == 0 {
			t.Errorf("add a line for %s to internal/ziti/upstream/facts/facts.table, and run internal/ziti/upstream/facts/update", row.ID)
		}
		if row.Lacking {
			continue
		}
		if !regexp.MustCompile(`\bmodel\.` + name + `\b`).MatchString(code) {
			t.Errorf("add the rule for %s to model/sdk: nothing there asks has(model.%s)", row.ID, name)
		}
		if !strings.Contains(reports, "| "+row.ID+" |") && !slices.Contains(withoutReport, row.Fault) {
			t.Errorf("add a scenario that shows %s to scenarios/reports, and its line to scenarios/reports.table", row.ID)
		}
	}
}

// read returns the text of the files that match a pattern, except for tests.
func read(t *testing.T, pattern string) string {
	t.Helper()
	names, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(name, "_test.go") {
			all.Write(text)
		}
	}
	return all.String()
}
