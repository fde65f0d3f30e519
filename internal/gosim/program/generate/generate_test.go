package generate

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestRandomLinkHasAVictimAtOneEnd(t *testing.T) {
	rng, hosts := sim.Seed(1).Stream("test"), []string{"a", "b", "c", "d"}
	for victims, want := range map[int][]string{
		1: {"ab", "ac", "ad", "ba", "ca", "da"}, 2: {"ab", "ac", "ad", "ba", "bc", "bd", "ca", "cb", "da", "db"},
	} {
		links := map[string]int{}
		for range 600 {
			from, to := randomVictimLink(&rng, hosts, hosts[:victims])
			links[from+to]++
		}
		// With two victims, 1/2 + 1/2 * 1/3 of the links join them.
		if !slices.Equal(slices.Sorted(maps.Keys(links)), want) || victims == 2 && links["ab"]+links["ba"] < 350 {
			t.Errorf("with %d victims: %v", victims, links)
		}
	}
}

func TestHalfOfTheDurationsAreLengthenedAndKeepTheirSign(t *testing.T) {
	rng, lengthened := sim.Seed(1).Stream("test"), 0
	for range 200 {
		for _, sign := range []sim.Duration{-1, 0, 1} {
			d := sign
			maybeLengthen(&rng, &d, 3*sim.Millisecond)
			if d == sign {
				continue
			}
			lengthened++
			if d*sign < sim.Millisecond || d*sign > 3*sim.Millisecond {
				t.Fatalf("%v has become %v", sign, d)
			}
		}
	}
	if lengthened < 150 || lengthened > 250 {
		t.Errorf("%d of 400 are lengthened", lengthened)
	}
}

func TestMostFaultsBeginSoonAfterTheStartOrEndOfAnother(t *testing.T) {
	s := &Generator{Base: &scenario.Plan{}, Span: sim.Hour, Learned: Learned{ready: sim.Time(10 * sim.Minute)}}
	other := harness.Directive{At: sim.Time(20 * sim.Minute), For: 10 * sim.Minute}
	rng, afterStart, afterEnd := sim.Seed(1).Stream("test"), 0, 0
	for range 800 {
		switch at := s.pickStartTime(&rng, []harness.Directive{other}); {
		case at < s.ready || at > sim.Time(s.Span):
			t.Fatalf("a fault begins at %v", at)
		case at >= other.At && at < other.At.Add(6*sim.Second):
			afterStart++
		case at >= other.At.Add(other.For) && at < other.At.Add(other.For+6*sim.Second):
			afterEnd++
		}
	}
	if min(afterStart, afterEnd) < 250 || max(afterStart, afterEnd) > 350 {
		t.Errorf("%d follow its start and %d its end, want about 300 each", afterStart, afterEnd)
	}
}

const example = `# kv: a story.

host n1,n2 runs ./kv serve --name {host}
client c1..c4 at 1s every 100ms runs KEY=x ./kv put "a b" {n}
files ../testdata/files
role leader says (now|again) leading
link n1<->n2 latency=5ms jitter=1ms
date 2027-01-31
seed 7

10s     crash n1 for=4s
14s     stop n2
15s     start n2
20s     cut n2->n1,c1<->n1 for=5s
30s     cut leader->n1
settle 1m

expect never data race
expect says ready
expect rests created|deleted
expect succeeds ./kv status
expect linearizable
`

func TestPlanReadsBack(t *testing.T) {
	p, err := scenario.Parse("kv.txt", example)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(example, p.String()); diff != "" {
		t.Error(diff)
	}
	s := Generator{Base: p, Ops: []expect.Op{{Host: "c1", Name: "put", Below: 9}}}
	for seed := range sim.Seed(200) {
		text := s.Plan(seed).String()
		again, err := scenario.Parse("kv.txt", text)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if diff := cmp.Diff(text, again.String()); diff != "" {
			t.Fatalf("seed %d: %s", seed, diff)
		}
	}
}

func TestGeneratedFaultsAreThoseThatTheScenarioAllows(t *testing.T) {
	s := &Generator{Base: programtest.MustParse(t, programtest.ThreeServers+"faults network on n1\nfaults crash, full-disk on n2,c from 2m until 130s\n"+
		"down 2 of n1..n3\nsettle 1m")}
	var seen []string
	for seed := range sim.Seed(200) {
		p := s.Plan(seed)
		for _, d := range p.Steps {
			seen = append(seen, strings.TrimSpace(d.Verb+" "+harness.Join(d.Nodes)))
			early, late := d.At < sim.Time(2*sim.Minute), d.At.Add(d.For) > sim.Time(130*sim.Second)
			if len(d.Nodes) > 0 && (early || late || d.For == 0) || len(d.Pairs) > 0 && !strings.Contains(d.Pairs[0].String(), "n1") {
				t.Fatalf("%s %s", d.At, scenario.FormatDirective(&d))
			}
		}
		seen = append(seen, strings.Repeat("down", len(p.Without)))
	}
	slices.Sort(seen)
	const want = ",break,crash c,crash n2,cut,down,downdown,full-disk c,full-disk n2,half-open,slow,stall"
	if have := strings.Join(slices.Compact(seen), ","); have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
	s = &Generator{Base: programtest.MustParse(t, programtest.ThreeServers+"faults none\nsettle 1m")}
	if p := s.Plan(1); len(p.Steps) > 0 {
		t.Errorf("faults none:\n%s", p)
	}
}

func TestFaultIsConfinedToThePeriodOfItsRule(t *testing.T) {
	// In a period of 1ms there is only one time at which a fault can begin.
	for _, c := range []struct{ from, until, at, wantAt, wantFor string }{
		{"2s", "0s", "2s", "2s", "5s"},
		{"2s", "0s", "20s", "20s", "5s"},
		{"30s", "0s", "1s", "30s", "5s"},
		{"2s", "9s", "3s", "3s", "5s"},
		{"2s", "9s", "8s999ms", "8s999ms", "1ms"},
		{"2s", "2s1ms", "1s", "2s", "1ms"},
		{"2s", "2s1ms", "2s1ms", "2s", "1ms"},
	} {
		d := harness.Directive{At: programtest.TimeOf(c.at), For: 5 * sim.Second}
		rng := sim.Seed(1).Stream("test")
		confine(scenario.FaultRule{From: programtest.TimeOf(c.from), Until: programtest.TimeOf(c.until)}, &rng, &d, 10*sim.Second)
		if d.At.String() != c.wantAt || d.For.String() != c.wantFor {
			t.Errorf("%+v: at %s for %s", c, d.At, d.For)
		}
	}
}

func TestClientIsATargetOnlyIfTheScenarioHitsIt(t *testing.T) {
	s := &Generator{Immune: []string{"immune"}, Base: &scenario.Plan{
		Groups: []scenario.Group{
			{Names: []string{"server", "immune"}},
			{Names: []string{"paused", "crashed", "skewed"}, Client: true},
			{Names: []string{"test"}, Client: true, Test: true},
		},
		Steps: []harness.Directive{
			{Verb: "pause", Nodes: []string{"paused", "test"}},
			{Verb: "crash", Nodes: []string{"crashed"}},
			{Verb: "skew", Nodes: []string{"skewed"}},
		},
	}}
	if got := s.faultTargets(); !slices.Equal(got, []string{"server", "paused", "crashed"}) {
		t.Errorf("the targets are %q", got)
	}
}

// Most faults begin soon after another one has begun or ended. Many last for some time, and a link is that of a server.
func TestGeneratedFaultsOverlapAndTargetServers(t *testing.T) {
	p, err := scenario.Parse("kv.txt", "host n1,n2,n3 runs ./kv\nclient c1..c20 runs ./kv\nsettle 1m")
	if err != nil {
		t.Fatal(err)
	}
	s := &Generator{Base: p}
	soon, long, faults, between, links := 0, 0, 0, 0, 0
	for seed := range sim.Seed(300) {
		steps := s.Plan(seed).Steps
		for i, d := range steps {
			faults++
			if d.For > 3*sim.Second {
				long++
			}
			if slices.ContainsFunc(slices.Delete(slices.Clone(steps), i, i+1), func(other harness.Directive) bool {
				since := d.At.Sub(other.At)
				return since >= 0 && since < sim.Second || since >= other.For && since < other.For+sim.Second
			}) {
				soon++
			}
			for _, pair := range d.Pairs {
				links++
				switch strings.Count(pair.String(), "n") {
				case 0:
					t.Fatalf("a fault for nobody: %s", pair)
				case 2:
					between++
				}
			}
		}
	}
	if 2*soon < faults || 3*long < faults || 3*between < links {
		t.Errorf("of %d faults, %d begin soon after another one and %d are long; of %d links, %d are between servers",
			faults, soon, long, links, between)
	}
}
