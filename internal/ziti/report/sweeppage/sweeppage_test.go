package sweeppage

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/ziti/study/sweep"
)

func smallMap() *sweep.Map {
	return &sweep.Map{
		Head: sweep.Head{Algorithms: []string{"old", "new"}, Seeds: 3,
			X: sweep.Axis{Name: "x", Values: []string{"1", "2"}}, Y: sweep.Axis{Name: "y", Values: []string{"5", "10"}}},
		Points: []sweep.PointResult{{Algorithm: "old", X: "1", Y: "5", Violated: map[string]int{"no-spin": 2}, Unknown: 1}},
	}
}

func TestPageIsOptionalButMustBeWritable(t *testing.T) {
	if err := Save("", smallMap(), nil, ""); err != nil {
		t.Errorf("without a path: %v", err)
	}
	if Save(filepath.Join(os.DevNull, "map"), smallMap(), nil, "") == nil {
		t.Error("saving below a file succeeds")
	}
}

func TestPageDescribesEachPointAndOnlyTheFailuresThatOccur(t *testing.T) {
	path := filepath.Join(t.TempDir(), "map.html")
	marks := map[sweep.Point]byte{{}: 's', {X: 1}: 'S', {Map: 1}: '.'}
	if err := Save(path, smallMap(), marks, "gyre sweep"); err != nil {
		t.Fatal(err)
	}
	html, _ := os.ReadFile(path)
	for text, want := range map[string]bool{
		"Violations in old. The others pass":                   true,
		"x=1 y=5: no-spin violated with 2 of 3 seeds":          true,
		"x=2 y=5: skipped, because the points around it agree": true,
		"spins: creates and deletes over and over":             true,
		"storms: repeats": false,
		"x=1 y=10":        false, // no point of that row has a mark
	} {
		if bytes.Contains(html, []byte(text)) != want {
			t.Errorf("%q is on the page: want %t", text, want)
		}
	}
}

func TestPageTitleNamesTheFailingReleases(t *testing.T) {
	for want, failing := range map[string][]string{
		"All properties hold everywhere on this map":                nil,
		"Violations in old. The others pass everywhere on this map": {"old"},
		"Violations in old, new":                                    {"old", "new"},
	} {
		if got := pageTitle(failing, 2); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
