package program

import (
	"maps"
	"slices"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

func TestClientIsATargetOnlyIfTheScenarioHitsIt(t *testing.T) {
	s := &Search{Immune: []string{"immune"}, Base: &scenario.Plan{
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
	s := &Search{Base: &scenario.Plan{}, Span: sim.Hour, ready: sim.Time(10 * sim.Minute)}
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
