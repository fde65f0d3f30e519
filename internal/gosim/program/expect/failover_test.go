package expect

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/programtest"
)

func TestOnlyFaultsThatOutlastItsSpanTestAProgressRule(t *testing.T) {
	const all = "progress while a or b or c is down"
	for _, c := range []struct{ lines, form, want string }{
		{"", "", all},
		{"1s crash a for=1s", "", all},
		{"1s crash a,b for=5s", "", all},
		{"1s crash a for=3s", "", "progress while b or c is down"},
		{"1s pause b", "", "progress while a or c is down"},
		{"1s crash a for=3s\n5s pause b for=3s\n9s crash c for=3s", "", ""},
		{"1s stall a->b for=1s", " despite stalls", all + "; progress during a stall"},
		{"1s stall a->b for=3s", " despite stalls", all},
	} {
		w := newStubWorld(t, "host a,b,c runs ./kv\nclient k runs ./kv\n"+c.lines+"\n13s heal\nsettle 1s\n"+needsTwo+c.form+" says x")
		var script []string
		for second := 1; second < 14; second++ {
			script = append(script, fmt.Sprintf("%ds k | x", second))
		}
		if violation := w.play(strings.Join(script, ";")); violation != "" {
			t.Fatal(violation)
		}
		programtest.WantList(t, c.lines, UntestedProgress(w.plan, w.Outcome.Outlasted), c.want)
	}
}
