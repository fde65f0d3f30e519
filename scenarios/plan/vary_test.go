package plan_test

import (
	"strings"
	"testing"

	"gyre/scenarios/plan"
)

func TestWithChangesOptionOrSetting(t *testing.T) {
	p, err := plan.Parse("story.txt", "# every=9s in a story stays.\n\ncluster controllers=3 routers=1\nservice web on rtr1\n"+
		"set latency=5ms\n\n1s toggle web on rtr1 every=1s until=9s\n2s watch web every=1s until=9s\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, value string
		count       int
	}{{"every", "2s", 2}, {"controllers", "5", 1}, {"latency", "80ms", 1}, {"jitter", "1ms", 1}} {
		q, err := p.With(c.name, c.value)
		if err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(q.String(), c.name+"="+c.value); n != c.count {
			t.Errorf("%s=%s is there %d times, want %d:\n%s", c.name, c.value, n, c.count, q)
		}
	}
	if q, err := p.With("every", "soon"); err == nil {
		t.Errorf("this is no plan:\n%s", q)
	}
}
