package longtest

import (
	"slices"
	"strconv"
	"testing"
)

func TestEachElementHasItsTurnOnceAndNoNightIsEmpty(t *testing.T) {
	t.Setenv(Variable, Night.String())
	list := []int{1, 2, 3, 4, 5}
	for _, nights := range []int{1, 2, 5, 9} {
		var all []int
		for i := range min(nights, len(list)) {
			t.Setenv(NightVariable, strconv.Itoa(20_003+i))
			share := Tonight(nights, list)
			if len(share) == 0 {
				t.Errorf("night %d of %d has no element", i, nights)
			}
			all = append(all, share...)
		}
		if slices.Sort(all); !slices.Equal(all, list) {
			t.Errorf("%d nights have %v, want %v", nights, all, list)
		}
	}
	t.Setenv(NightVariable, "")
	if got := Tonight(3, list); !slices.Equal(got, list) {
		t.Errorf("outside of a nightly run, got %v, want %v", got, list)
	}
}

func TestEachElementHasItsTurnInWeeklyRuns(t *testing.T) {
	t.Setenv(Variable, Week.String())
	list := []int{1, 2, 3, 4, 5, 6, 7}
	var all []int
	for week := range list {
		t.Setenv(NightVariable, strconv.Itoa(20_003+7*week))
		all = append(all, Tonight(len(list), list)...)
	}
	if slices.Sort(all); !slices.Equal(all, list) {
		t.Errorf("seven weeks have %v, want %v", all, list)
	}
}
