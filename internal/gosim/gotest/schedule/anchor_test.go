package schedule

import (
	"math"
	"testing"

	"gyre/internal/gosim/gotest/source"
)

func TestSitesAreComparedByOperationFunctionAndCode(t *testing.T) {
	original := source.Site{Op: "send", Function: "p.F", Code: "c <- x"}
	for _, c := range []struct {
		other       source.Site
		distance    float64
		couldBecome bool
	}{
		{original, 0, true},
		{source.Site{Op: "send", Function: "p.F", Code: "x <- c"}, 0.1, true},
		{source.Site{Op: "receive", Function: "p.F", Code: "y"}, 7, true},
		{source.Site{Op: "send", Function: "p.G", Code: "c <- y"}, 5, true},
		{source.Site{Op: "send", Function: "p.G", Code: "c <- y + z + z + z + z"}, 6, false},
		{source.Site{Op: "receive", Function: "p.G", Code: "c <- x"}, 6, false},
		{source.Site{Op: "receive", Function: "p.G", Code: "y"}, 10, false},
	} {
		d, could := original.Distance(c.other), original.CouldBecome(c.other)
		if math.Abs(d-c.distance) > 1e-9 || could != c.couldBecome {
			t.Errorf("%q: distance %v, could become %v", c.other, d, could)
		}
	}
	if !source.SiteExit.CouldBecome(source.SiteExit) || source.SiteExit.CouldBecome(siteClock) {
		t.Error("a site outside the source can become only itself")
	}
	if empty, repeated := source.Similarity("{", "}"), source.Similarity("a a a", "a"); empty != 1 || repeated != 0.5 {
		t.Errorf("the similarity is %v without words, and %v with a repeated one", empty, repeated)
	}
	if same, far := source.OccurrenceDistance(4, 4), source.OccurrenceDistance(1, 8); same != 0 || far != 3 {
		t.Errorf("the distances of occurrences are %v and %v", same, far)
	}
	for operation, want := range map[string]bool{"read": true, "write": true, "copy": true, "send": false} {
		if got := (source.Site{Op: operation}).IsPlainAccess(); got != want {
			t.Errorf("%s is a plain access: %v", operation, got)
		}
	}
}
