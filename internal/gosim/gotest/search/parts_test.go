package search

import (
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
)

func TestCheapSubtestsAreSelectedWithoutTheCostlyOnes(t *testing.T) {
	for name, c := range map[string]struct {
		work map[string]uint64
		want []string
	}{
		"a costly sibling": {map[string]uint64{"bulk": 9000, "renews": 10}, []string{"renews"}},
		"all alike":        {map[string]uint64{"a": 10, "b": 11, "c": 12, "d": 10, "e": 10, "f": 9}, nil},
		"only one":         {map[string]uint64{"a": 10}, nil},
		"not counted":      {map[string]uint64{"a": 0, "b": 0}, nil},
		"a parent of cheap ones stands for them": {
			map[string]uint64{"small": 1, "small/a": 2, "small/b": 3, "limit": 1, "limit/1": 5, "limit/100": 9000},
			[]string{"small", "limit/1"},
		},
		"a slash in a name": {map[string]uint64{"GET_/a": 1, "GET_/b": 9000}, []string{"GET_/a"}},
	} {
		results := map[string]overlay.TestResult{"TestA": {Work: 5}, "TestA/skipped": {Skipped: true}}
		for subtest, work := range c.work {
			results["TestA/"+subtest] = overlay.TestResult{Work: work}
		}
		all := weighSubtests("TestA", results)
		var got []string
		for _, part := range selection(cheapParts(all), all) {
			got = append(got, part.Subtest)
		}
		check.Equal(t, name, got, c.want)
	}
}
