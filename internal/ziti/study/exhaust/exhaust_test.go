package exhaust

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/testkit/longtest"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

const hosting = "20s host web on rtr1\n"

// config is a search of one controller and two routers that gives up after some runs.
func config(t *testing.T, release, timeline string, runs int) *Config {
	t.Helper()
	if !strings.Contains(timeline, "settle") {
		timeline += "settle 45m\n"
	}
	p, err := plan.Parse("small", "# small: a test.\n\ncluster controllers=1 routers=2\nseed 1\n"+timeline)
	a, ok := model.LookupAlgorithm(release)
	if err != nil || !ok {
		t.Fatal(release, err)
	}
	return &Config{Plan: p, Options: play.Options{Algorithm: a}, GiveUp: func(r *Result) bool { return r.Runs >= runs }}
}

func searched(t *testing.T, c *Config) *Result {
	t.Helper()
	r, err := Search(c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestEqualStatesHaveEqualFutures runs every run to its end that reaches a known state.
func TestEqualStatesHaveEqualFutures(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a thousand runs")
	for _, release := range []string{"ziti-1.0.0", "ziti-2.1.0", "reference"} {
		for calm, timeline := range map[bool]string{true: "20s host web on routers\n",
			false: hosting + "20s pause rtr1 for=3s\n21s restart rtr2 down=2s\n22s cut rtr1<->ctl1 for=2s\n"} {
			c := config(t, release, timeline, compareFirst)
			c.noCrashes = calm
			if r := searched(t, c); r.Diverged || r.Compared < 10 {
				t.Errorf("%s: %s, order %v, %d compared", release, r, r.Order, r.Compared)
			}
		}
	}
}

func TestStatesThatOnlySeemEqualDiverge(t *testing.T) {
	c := config(t, "ziti-1.4.0", "service web on rtr1\n20s restart rtr1\n25s host db on rtr1\n", 30)
	c.noCrashes = true
	if searched(t, c).Diverged {
		t.Error("equal memory went on differently")
	}
	c.hashesDepth = true
	if r := searched(t, c); !r.Diverged || !strings.HasPrefix(r.String(), "unknown") {
		t.Error(r)
	}
}

func TestResultTextAndStatus(t *testing.T) {
	for _, c := range []struct {
		timeline string
		runs     int
		want     string
	}{
		{hosting, 1000, "all interleavings pass"},
		{hosting, 2, "incomplete: the default schedule passes"},
		{hosting, 0, "unknown: no schedule ran"},
		{hosting + "30h settle 45m\n", 1000, "unknown: "}, // it has too many events
	} {
		config := config(t, "ziti-2.1.0", c.timeline, c.runs)
		config.noCrashes, config.Options.Events = true, 10_000
		if r := searched(t, config); !strings.HasPrefix(r.String(), c.want) {
			t.Errorf("got  %s\nwant %s", r, c.want)
		}
	}
}

// TestFailingCrashIsFoundAndReproduced finds the crash that loses a request, and repeats it from what is printed.
func TestFailingCrashIsFoundAndReproduced(t *testing.T) {
	c := config(t, "ziti-2.1.0", hosting, 0)
	var out bytes.Buffer
	code, _ := cli.OutcomeOf(Command{Plan: c.Plan, TimeLimit: time.Hour, JSON: true, Out: &out, Err: io.Discard,
		CommandLine: func(play.Options) string { return "" }}.Run([]play.Options{c.Options}))
	var a releaseReport
	if err := json.Unmarshal(out.Bytes(), &a); err != nil || code != cli.Violated {
		t.Fatal(code, err, out.String())
	}
	repeat := func(text string) (_ *play.Outcome, err error) {
		if steering.Of(&c.Options).Order, err = steering.ParseOrder(text); err != nil {
			return nil, err
		}
		return play.Run(c.Plan, c.Options)
	}
	for text, want := range map[string][]string{strings.TrimPrefix(a.Replay, " --order "): a.Violated, "plain": nil} {
		if o, err := repeat(text); err != nil || !slices.Equal(failedProperties(o), want) {
			t.Errorf("order %s does not violate just %v: %v", text, want, err)
		}
	}
	for _, text := range []string{"", "m", "1", "1m", "1m-1", "1m99", "1c9", "1c1,2c2", "9999m0", "2m0,1m0"} {
		if _, err := repeat(text); err == nil {
			t.Errorf("order %q was run", text)
		}
	}
}

func TestMemoryHashDistinguishesValues(t *testing.T) {
	type node struct {
		self *node
		any  any
	}
	var r memoryHasher
	hash := func(v any) uint64 {
		n := &node{any: v}
		n.self = n
		return r.hash(n)
	}
	values := func() []any {
		return []any{nil, 1, uint(1), true, false, "a", new(1), new(2), [][]int{{1}, {}}, [][]int{{}, {1}},
			map[int]int{1: 2, 2: 1, 3: 3}, map[int]int{1: 1, 2: 2, 3: 3}}
	}
	for i, a := range values() {
		for k, b := range values() {
			if (hash(a) == hash(b)) != (i == k) {
				t.Errorf("%#v and %#v", a, b)
			}
		}
	}
}
