package trace

import "testing"

func TestLegendIsBrokenOnlyBetweenEntries(t *testing.T) {
	for width, want := range map[int]string{
		100: "# " + Legend,
		40:  "# < received  > sent  ~ changed  = saved\n# x refused  ! from outside\n# . timers and tasks",
		39:  "# < received  > sent  ~ changed\n# = saved  x refused  ! from outside\n# . timers and tasks",
	} {
		if have := LegendComment(width); have != want {
			t.Errorf("in %d columns:\n%s\nwant\n%s", width, have, want)
		}
	}
}
