package matrix

import (
	"strings"
	"testing"

	"gyre/model"
)

func TestRowsOfAScenario(t *testing.T) {
	spins := Votes{runs: 2, Unknown: 1, Violated: map[string]int{"no-spin": 2, "converges": 1},
		byEvidence: map[string]int{"no-spin (lasso)": 2}}
	late := Votes{runs: 2, Violated: map[string]int{"converges": 1}, byEvidence: map[string]int{"converges": 1}}
	holds, unknown, notRun := Votes{runs: 2}, Votes{runs: 2, Unknown: 1}, Votes{}
	for _, c := range []struct {
		long bool
		row  []Votes
		want string // with | at the end of each line
	}{
		{false, []Votes{holds, unknown, notRun}, "web . ? - |"},
		{false, []Votes{spins, spins, late}, "web: spin 2/2 2/2 . | web: converges 1/2 1/2 1/2 |"},
		{true, []Votes{holds, unknown, notRun}, "web | a holds | b unknown 1/2 | c not run: no SDKs |"},
		{true, []Votes{spins, late, holds}, "web | a no-spin (lasso) 2/2 | b converges 1/2 | c holds |"},
	} {
		var out strings.Builder
		m := &Releases{Long: c.long, Out: &out}
		m.printRows("web", []model.Algorithm{{Name: "a"}, {Name: "b"}, {Name: "c"}}, c.row)
		if got := strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "\n", " | ")), " "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
