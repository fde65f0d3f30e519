package openziti_test

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// TestSweep makes a map of two points, in a file, as a table and as a page. A second sweep with the same file runs
// nothing, although the file ends as that of a killed sweep does.
func TestSweep(t *testing.T) {
	file, table := filepath.Join(t.TempDir(), "map.json"), filepath.Join(t.TempDir(), "map.csv")
	pages := []string{filepath.Join(t.TempDir(), "map.html"), filepath.Join(t.TempDir(), "again.html")}
	args := []string{"sweep", "leader-spin", "--x", "controllers=3,4", "--seeds", "1", "-a", "ziti-2.1.0", "-o", file}
	first, stderr, code := cmdtest.Run(t, append(args, "--csv", table, "--html", pages[0])...)
	if code != command.ExitOK || !strings.Contains(first, "  ..") {
		t.Fatalf("exit %d: %s%s", code, first, stderr)
	}
	f, err := os.Open(table)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if rows, err := csv.NewReader(f).ReadAll(); err != nil || len(rows) != 3 || rows[2][1] != "4" {
		t.Errorf("%v, %q", err, rows)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	spin := strings.Replace(string(text), `"violated":{}`, `"violated":{"no-spin":1}`, 1) + `{"algor` // as if it had been played so
	if err := os.WriteFile(file, []byte(spin), 0o644); err != nil {
		t.Fatal(err)
	}
	if again, stderr, code := cmdtest.Run(t, args...); code != command.ExitOK || !strings.Contains(again, "  S.") {
		t.Errorf("it does not go on with the file: exit %d: %s%s", code, again, stderr)
	}
	if _, stderr, code := cmdtest.Run(t, "report", file, "-o", pages[1]); code != command.ExitOK {
		t.Errorf("exit %d: %s", code, stderr)
	}
	for i, want := range []string{"All properties hold everywhere", "Violations in ziti-2.1.0"} {
		if text, err := os.ReadFile(pages[i]); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%v: %s lacks %q", err, pages[i], want)
		}
	}
	other := append(args, "--seed", "9")
	if _, stderr, code := cmdtest.Run(t, other...); code != command.ExitBadUsage || !strings.Contains(stderr, "the map of another sweep") {
		t.Errorf("exit %d: %s", code, stderr)
	}
}
