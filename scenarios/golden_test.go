package scenarios_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"gyre/scenarios/plan"
)

// checkGolden calls compute for each line "INPUT => RESULT" of a file, which must not depend on the runs of the model.
// With -update it writes the results to the file. The last line counts the others, so that a file that has lost some
// does not pass.
func checkGolden(t *testing.T, file string, compute func(t *testing.T, words []string) string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	cases := regexp.MustCompile(`\n# \d+ cases\n$`).ReplaceAllString(string(text), "")
	lines := strings.Split(strings.TrimSpace(cases), "\n")
	lastLine := fmt.Sprintf("\n# %d cases\n", len(lines))
	if !strings.HasSuffix(string(text), lastLine) && !*update {
		t.Fatalf("%s does not end with %q: restore what it has lost, or use -update", file, strings.TrimSpace(lastLine))
	}
	for i, line := range lines {
		input, want, _ := strings.Cut(line, " => ")
		got := compute(t, strings.Fields(input))
		if got != want && !*update {
			t.Errorf("%s:%d: %s\n\twant %s\n\tgot  %s", file, i+1, input, want, got)
		}
		lines[i] = input + " => " + got
	}
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+lastLine), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// hashOf returns a short hash of the values as JSON.
func hashOf(t *testing.T, values ...any) string {
	t.Helper()
	text, err := json.Marshal(values)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%.4x", sha256.Sum256(text))
}

// oneLineScenario prints a scenario without its description and expectations, with semicolons between the lines.
func oneLineScenario(p *plan.Plan) string {
	var lines []string
	for line := range strings.Lines(p.WithoutExpectations()) {
		if words := strings.Fields(line); len(words) > 0 && words[0][0] != '#' {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return strings.Join(lines, "; ")
}
