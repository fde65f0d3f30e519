package program

import (
	"fmt"
	"strings"
	"testing"
)

func TestHistoriesOfProgramsAreChecked(t *testing.T) {
	const swaps = "'call put x 1' return 'call cas x 1 2' 'return ok' 'call cas x 1 3' "
	for _, c := range []struct{ scenario, want string }{
		{"client c runs ./toy says " + swaps + "'return fail'\nexpect linearizable", "holds; 3 of 3 operations answered"},
		{"client c runs ./toy says " + swaps + "'return ok'\nexpect linearizable", "c  cas x 1 2 returned ok"},
		{"client c runs ./toy says 'call put x 1' 'call get x'\nexpect linearizable",
			"unknown: expect linearizable: no operation completed; 0 of 2 operations answered (0%)"},
		{"client c runs ./toy says 'call swap x 1'\nexpect linearizable", `unknown: c printed "call swap x 1" at `},
		{"host n runs ./toy says 'call swap x 1' return\nexpect linearizable", `unknown: n printed "call swap x 1" at `},
		{"host n runs ./toy says 'call to b failed'\nclient c runs ./toy says 'call get x' return\nexpect linearizable",
			"holds; 1 of 1"},
		{"client c runs ./toy says 'call add s 1' return 'call incr n 1' 'return 1' 'call count n' 'return 1' " +
			"'call members s' return\nexpect counter\nexpect set", "expect set (missing element)"},
		{"client a runs ./toy says 'call add s 1' return\nclient b at 3s runs ./toy says 'call members s' return\n" +
			"2s heal\nexpect set within=2s", "unknown: expect set within=2s: no members operation began"},
		{"client c runs ./toy says 'call lock a' 'return held'\nexpect succeeds ./toy shows {history}\nexpect never held.,",
			`"op":"lock","args":["a"],"status":"completed","result":"held"`},
	} {
		o, _ := runScenario(t, toy(t), c.scenario+"\nsettle 5s")
		got := "holds"
		if v := o.Violation; v != nil {
			got = fmt.Sprintf("%s (%s) %s\n%s", v.Property, v.Class, v.Text, strings.Join(v.Because, "\n"))
		} else if o.Unknown() != "" {
			got = "unknown: " + o.Unknown()
		}
		if got += "; " + o.Answered.String(); !strings.Contains(got, c.want) {
			t.Errorf("%s\ngot  %s\nwant %s", c.scenario, got, c.want)
		}
	}
}
