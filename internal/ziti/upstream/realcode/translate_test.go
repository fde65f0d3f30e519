package realcode

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// staged returns a story as a scenario of real programs and as the operator's orders, as text.
func staged(p *plan.Plan) (s *translator, scenario string) {
	s = translatePlan(p, Program{File: "ziti", operator: "operator", Others: map[string]Program{
		"ziti-2.1.0": {File: "newer"}, "rtr2": {File: "own"},
	}})
	return s, s.programPlan(p.Seed, s.newProvisioner()).String()
}

func TestTranslateDirectives(t *testing.T) {
	s, have := staged(plantest.Parse(t, `# a story
cluster controllers=2 routers=2
service web on routers
seed 3
link ctl1<->routers latency=5ms jitter=1ms

1s     elect ctl1
2s     crash routers after=3 for=1s
3s     toggle web on rtr1 every=1s until=4s
5s     cut controllers->rtr2
6s     lag ctl1 by=1s
7s     crash leader
8s     upgrade rtr1 ziti-2.1.0
9s     upgrade rtr1 ziti-1.8.0
settle 45m
`))
	want := `# a story

host ctl1,ctl2 every 3s runs ziti controller run --cli-agent-addr tcp:0.0.0.0:10001 controller.yml
host rtr1 every 3s runs ziti router run --cli-agent-addr tcp:0.0.0.0:10001 router.yml
host rtr2 every 3s runs own router run --cli-agent-addr tcp:0.0.0.0:10001 router.yml
client operator runs operator ctl1:1280 ctl2:1280
files files
role leader says entering leader state|gained leadership
link ctl1<->ctl2 latency=10ms jitter=2ms
link ctl1<->rtr1 latency=5ms jitter=1ms
link ctl1<->rtr2 latency=5ms jitter=1ms
link ctl2<->rtr1 latency=10ms jitter=2ms
link ctl2<->rtr2 latency=10ms jitter=2ms
link rtr1<->rtr2 latency=10ms jitter=2ms
seed 3

2s      crash rtr1,rtr2 for=1s
5s      cut ctl1->rtr2,ctl2->rtr2
7s      crash leader
8s      upgrade rtr1 newer
settle 10m1s
`
	if diff := cmp.Diff(want, have); diff != "" {
		t.Error(diff)
	}
	var texts []string
	for _, o := range s.requests {
		texts = append(texts, o.Text)
	}
	if diff := cmp.Diff([]string{"elect ctl1", "retire web on rtr1", "host web on rtr1"}, texts); diff != "" {
		t.Error(diff)
	}
	if len(s.skipped) != 2 || !strings.Contains(s.skipped[0], "lag") || !strings.Contains(s.skipped[1], "ziti-1.8.0=") {
		t.Errorf("left out: %q", s.skipped)
	}
}

// Other directives may come between the turns of one that repeats.
func TestDirectivesInterleaveWithToggles(t *testing.T) {
	s, _ := staged(plantest.Parse(t, `# a story
cluster controllers=1 routers=1
service web on rtr1
seed 1

1s     toggle web on rtr1 every=2s until=5s
2s     host web on rtr1
3s     retire web on rtr1
settle 45m
`))
	var have []string
	for _, o := range s.requests {
		have = append(have, fmt.Sprint(o.At/1e9, " ", o.Text))
	}
	want := []string{
		"1 retire web on rtr1", "2 host web on rtr1", "3 retire web on rtr1", "3 host web on rtr1", "5 retire web on rtr1",
	}
	if diff := cmp.Diff(want, have); diff != "" {
		t.Error(diff)
	}
}

// Spares run from the start, and wait until another controller is told to take them in.
func TestSparesWaitUntilAdded(t *testing.T) {
	_, have := staged(plantest.Parse(t, `# a story
cluster controllers=1 routers=1 spares=1
service web on rtr1
seed 1

1s     join ctl2 non-voter
2s     leave ctl1
settle 45m
`))
	for _, want := range []string{
		"host ctl1,ctl2 every 3s runs ziti controller run",
		"at 1s runs ziti agent cluster add tls:ctl2:6262 --voter=false --tcp-addr ctl1:10001",
		"at 2s runs ziti agent cluster remove ctl1 --tcp-addr ctl2:10001",
	} {
		if !strings.Contains(have, want) {
			t.Errorf("no %q in\n%s", want, have)
		}
	}
}

// Routers that have different numbers of terminators have a config each.
func TestRoutersWithDifferentCountsGetOwnConfigs(t *testing.T) {
	s, _ := staged(plantest.Parse(t, `# a story
cluster controllers=1 routers=2
service web on rtr1 terminators=3
service api on routers terminators=2
seed 1

1s     host web on rtr2
2s     host web on rtr1
3s     touch web
4s     touch api
settle 45m
`))
	servers := func(list []Request) (all []string) {
		for _, o := range list {
			if n := strings.Count(string(o.Body), `"port"`); n > 0 {
				all = append(all, fmt.Sprintf("%s: %s %s with %d", o.Text, o.Method, o.Path, n))
			}
		}
		return all
	}
	want := []string{
		"config of web: POST configs with 3", "config of api: POST configs with 2",
		"config of web on rtr1: POST configs with 3", "config of web on rtr2: POST configs with 1",
	}
	if diff := cmp.Diff(want, servers(s.newProvisioner().setup)); diff != "" {
		t.Error(diff)
	}
	want = []string{
		"host web on rtr1: PATCH configs/web on rtr1 with 1", "touch web: PATCH configs/web with 3",
		"touch web: PATCH configs/web on rtr1 with 1", "touch web: PATCH configs/web on rtr2 with 1",
		"touch api: PATCH configs/api with 2",
	}
	if diff := cmp.Diff(want, servers(s.requests)); diff != "" {
		t.Error(diff)
	}
}

// Every built-in story gives a scenario that can be read.
func TestBuiltinScenariosTranslate(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "files"), 0o777); err != nil {
		t.Fatal(err)
	}
	translated := 0
	for _, f := range append(scenarios.Builtin(), scenarios.BugStories()...) {
		story := plantest.Parse(t, f.Text)
		if CheckSupported(story) != nil {
			continue
		}
		translated++
		_, text := staged(story)
		if _, err := scenario.Parse(filepath.Join(dir, f.Name+".txt"), text); err != nil {
			t.Errorf("%s\n%s", err, text)
		}
	}
	if translated == 0 {
		t.Error("no scenario is supported")
	}
}
