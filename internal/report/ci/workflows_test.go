package ci

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestWorkflows: the workflows call the project's own script, and have pinned actions, minimal permissions and a
// timeout.
func TestWorkflows(t *testing.T) {
	files, err := filepath.Glob("../../../.github/workflows/*.yml")
	if err != nil || len(files) < 4 {
		t.Fatal(files, err)
	}
	pinned := regexp.MustCompile(`^[\w.-]+/[\w./-]+@[0-9a-f]{40} # v\d[\d.]*$|^\./\.github/actions/`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"\npermissions:\n  contents: read\n", "\nconcurrency:\n  group: "} {
			if !strings.Contains(string(text), want) {
				t.Errorf("%s has no %q", file, want)
			}
		}
		// With a file, setup-go installs exactly the patch release that it names, and forbids a switch to another.
		if strings.Contains(string(text), "go-version-file:") {
			t.Errorf("%s: some nested modules need a later Go than go.mod names: use go-version", file)
		}
		machines, ends := 0, 0
		for line := range strings.Lines(string(text)) {
			line = strings.TrimPrefix(strings.TrimSpace(line), "- ")
			if action, ok := strings.CutPrefix(line, "uses: "); ok && !pinned.MatchString(action) {
				t.Errorf("%s: %s is not pinned to a commit", file, action)
			}
			if strings.HasPrefix(line, "runs-on: ") {
				machines++
			}
			if strings.HasPrefix(line, "timeout-minutes: ") {
				ends++
			}
			if mode, ok := strings.CutPrefix(line, "run: .ci/campaign "); ok {
				script, err := os.ReadFile("../../../.ci/campaign")
				if err != nil || !strings.Contains(string(script), "#   .ci/campaign "+strings.Fields(mode)[0]+" ") {
					t.Errorf("%s: the script has no mode %s (%v)", file, mode, err)
				}
			}
		}
		if machines == 0 || machines != ends {
			t.Errorf("%s: %d jobs, %d of them with timeout-minutes", file, machines, ends)
		}
	}
}
