package sweep

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestPageDescribesEachPointAndOnlyTheFailuresThatOccur(t *testing.T) {
	path := filepath.Join(t.TempDir(), "map.html")
	marks := map[Point]byte{{0, 0, 0}: 's', {0, 1, 0}: 'S', {1, 0, 0}: '.'}
	if err := smallMap().WriteHTML(path, marks, "gyre sweep"); err != nil {
		t.Fatal(err)
	}
	html, _ := os.ReadFile(path)
	for text, want := range map[string]bool{
		"Violations in old. The others pass":                   true,
		"x=1 y=5: no-spin violated with 2 of 3 seeds":          true,
		"x=2 y=5: skipped, because the points around it agree": true,
		"spins: creates and deletes without end":               true,
		"storms: repeats":                                      false,
		"x=1 y=10":                                             false, // no point of that row has a mark
	} {
		if bytes.Contains(html, []byte(text)) != want {
			t.Errorf("%q is on the page: want %t", text, want)
		}
	}
}
