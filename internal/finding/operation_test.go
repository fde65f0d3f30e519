package finding

import (
	"strings"
	"testing"
)

func TestDataRacesOfOneAccessWithOneFunctionAreOneBug(t *testing.T) {
	// race takes accesses such as "get:1", a function and a line.
	race := func(accesses string) (operations []Operation) {
		for at := range strings.FieldsSeq(accesses) {
			function, _, _ := strings.Cut(at, ":")
			operations = append(operations, Operation{Stack: []string{at}, RacesIn: function})
		}
		return operations
	}
	for other, want := range map[string]bool{
		"set:5 get:1": true, "get:2 set:5": true, "get:1 set:6": true,
		"get:2 set:6": false, "size:9 set:5": false, "set:5": false, "": false,
	} {
		if got := SameBug(race("get:1 set:5"), race(other)); got != want {
			t.Errorf("%q: got %t", other, got)
		}
	}
	steps := []Operation{{Stack: []string{"get:1", "a:1"}, Depth: 2}, {Stack: []string{"set:5", "a:2"}, Depth: 2}}
	if !SameBug(race("get:1 set:5"), steps) || SameBug(race("get:2 set:5"), steps) {
		t.Error("the steps of an explanation must match the lines of a data race, whatever their callers")
	}
}

func TestSameOperationsAreTwoBugsIfTheyNeedDifferentFixes(t *testing.T) {
	decided := func(fixIn, involved string) []Operation {
		o := Operation{FixIn: strings.Fields(fixIn), Involved: strings.Fields(involved)}
		take, free := o, o
		take.Stack, free.Stack = []string{"take:1"}, []string{"free:2"}
		return []Operation{take, free}
	}
	lift := decided("lift", "take free lift ferry")
	for _, c := range []struct {
		fixIn, involved string
		want            bool
	}{
		{"lift", "take free lift", true},
		{"ferry", "take free lift ferry", false},
		{"", "take free lift", true},
		{"", "take free ferry", false},
		{"", "", true},
	} {
		if other := decided(c.fixIn, c.involved); SameBug(lift, other) != c.want || SameBug(other, lift) != c.want {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}
