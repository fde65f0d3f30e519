package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/scenarios/play"
)

// smallMap returns a map of two releases with two by two points, of which one has run.
func smallMap() *Map {
	return &Map{
		Head: Head{Schema: Schema, Algorithms: []string{"old", "new"}, First: "1", Seeds: 3,
			X: Axis{"x", []string{"1", "2"}}, Y: Axis{"y", []string{"5", "10"}}},
		Points:  []PointResult{{Algorithm: "old", X: "1", Y: "5", Violated: map[string]int{"no-spin": 2}, Unknown: 1}},
		options: make([]play.Options, 2),
	}
}

func TestPointShowsItsMostFrequentViolation(t *testing.T) {
	for _, c := range []struct {
		violated map[string]int
		unknown  int
		mark     byte
		text     string
	}{
		{nil, 0, '.', "all holds"},
		{nil, 1, '?', "unknown with 1 of 3 seeds"},
		{map[string]int{"no-spin": 3}, 0, 'S', "no-spin violated with 3 of 3 seeds"},
		{map[string]int{"no-spin": 1, "agree": 2}, 1, 'b',
			"agree violated with 2 of 3 seeds, no-spin violated with 1 of 3 seeds"},
	} {
		p := &PointResult{Violated: c.violated, Unknown: c.unknown}
		if p.mark(3) != c.mark || p.describe(3) != c.text {
			t.Errorf("got %c and %q, want %c and %q", p.mark(3), p.describe(3), c.mark, c.text)
		}
	}
}

func TestGridIncludesBothEnds(t *testing.T) {
	for values, want := range map[int]int{1: 1, 2: 1, 3: 2, 4: 1, 5: 4, 7: 2, 8: 1, 9: 4} {
		if got := gridStep(values); got != want {
			t.Errorf("%d values: step %d, want %d", values, got, want)
		}
	}
}

func TestGridsStandSideBySideIfTheyFit(t *testing.T) {
	marks := map[Point]byte{{0, 0, 0}: 's', {0, 1, 0}: '.', {0, 0, 1}: '?', {1, 0, 0}: '.', {1, 1, 1}: '.', {1, 1, 0}: '.'}
	const legend = "from left to right: x\nfrom bottom to top: y\nS  spins: creates and deletes over and over\n" +
		"?  not violated, but unknown with some seeds\n.  holds\n" +
		"a capital letter: all seeds from 1 on, 3 of them; lower case: some of them\n"
	// The labels take 2 columns, and each grid 18.
	for width, lines := range map[int][]string{
		38: {
			" y  old               new",
			"10  ?                  .",
			" 5  s.                ..",
			"    1              2  1              2",
		},
		37: {
			" y  old", "10  ? ", " 5  s.", "    1              2", "",
			" y  new", "10   .", " 5  ..", "    1              2",
		},
	} {
		var out strings.Builder
		smallMap().Print(&out, marks, width, false)
		if want := strings.Join(lines, "\n") + "\n\n" + legend; out.String() != want {
			t.Errorf("width %d: got\n%swant\n%s", width, &out, want)
		}
	}
}

func TestResumeKeepsOnlyCompletePointsOfTheSameSweep(t *testing.T) {
	saved, other := smallMap().JSONLines(), smallMap()
	other.Seeds++
	for _, c := range []struct {
		text, wantErr string
		points        int
	}{
		{"", "", 0},
		{saved, "", 1},
		{saved + `{"algo`, "", 1},
		{saved + "nonsense\n", "line 3", 0},
		{other.JSONLines(), "the map of another sweep", 0},
		{`{"schema":"other"}` + "\n", "not a sweep file", 0},
	} {
		path, s := filepath.Join(t.TempDir(), "map"), &Map{Head: smallMap().Head}
		if err := os.WriteFile(path, []byte(c.text), 0o644); err != nil {
			t.Fatal(err)
		}
		if IsMap(path) != strings.Contains(c.text, Schema) {
			t.Errorf("%q: IsMap is %t", c.text, IsMap(path))
		}
		err := s.Resume(path)
		s.Close()
		want := s.JSONLines()
		if err != nil {
			want = c.text
		}
		after, _ := os.ReadFile(path)
		if (err != nil) != (c.wantErr != "") || err != nil && !strings.Contains(err.Error(), c.wantErr) ||
			len(s.Points) != c.points || string(after) != want {
			t.Errorf("%q: %d points, %v; the file has %q", c.text, len(s.Points), err, after)
		}
	}
}
