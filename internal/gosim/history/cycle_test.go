package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

var dependencyNames = []string{writeWrite: "ww", writeRead: "wr", readWrite: "rw", realTime: "rt", onward: "on"}

// graphOf parses edges such as "0 ww 1, 1 rw 0".
func graphOf(text string) (g txnGraph) {
	for e := range strings.SplitSeq(text, ",") {
		var from, to int
		var kind string
		if _, err := fmt.Sscan(e, &from, &kind, &to); err != nil {
			panic(err)
		}
		for len(g) <= max(from, to) {
			g = append(g, nil)
		}
		g.add(from, to, dependency(slices.Index(dependencyNames, kind)), nil)
	}
	return g
}

// formatCycle formats a cycle as a path, such as "0 ww 1 rw 0".
func formatCycle(cycle []edge) string {
	if len(cycle) == 0 {
		return ""
	}
	text := fmt.Sprint(cycle[len(cycle)-1].to)
	for _, e := range cycle {
		text += fmt.Sprintf(" %s %d", dependencyNames[e.kind], e.to)
	}
	return text
}

func TestShortestCycleThatObeysTheRuleIsFound(t *testing.T) {
	const txns = 5 // Nodes from 5 on are junctions.
	writes, all := cycleRule{upTo: writeWrite}, cycleRule{upTo: realTime}
	snapshot := cycleRule{upTo: readWrite, separateReadWrites: true}
	for _, c := range []struct {
		name, edges string
		rule        cycleRule
		want        string
	}{
		{"diamond", "0 ww 1, 0 ww 2, 1 ww 3, 2 ww 3", all, ""},
		{"edge that the rule excludes", "0 ww 1, 1 wr 0", writes, ""},
		{"last edge that the rule includes", "0 ww 1, 1 wr 0", cycleRule{upTo: writeRead}, "0 ww 1 wr 0"},
		{"excluded shortcut", "0 ww 1, 1 wr 0, 1 ww 2, 2 ww 0", writes, "0 ww 1 ww 2 ww 0"},
		{"excluded parallel edge", "0 rw 1, 0 ww 1, 1 ww 0", writes, "0 ww 1 ww 0"},
		{"dead end", "0 ww 3, 0 ww 1, 1 ww 0", writes, "0 ww 1 ww 0"},
		{"path into a cycle", "0 ww 1, 1 ww 2, 2 ww 1", writes, "1 ww 2 ww 1"},
		{"shorter cycle later", "0 ww 1, 1 ww 2, 2 ww 0, 3 ww 4, 4 ww 3", writes, "3 ww 4 ww 3"},
		{"longer cycle later", "0 ww 1, 1 ww 2, 2 ww 0, 2 ww 3, 3 ww 4, 4 ww 1", writes, "0 ww 1 ww 2 ww 0"},
		{"write skew", "0 rw 1, 1 rw 0", cycleRule{upTo: readWrite}, "0 rw 1 rw 0"},
		{"write skew in a snapshot", "0 rw 1, 1 rw 0", snapshot, ""},
		{"adjacent around the start", "0 rw 1, 1 ww 2, 2 rw 0", snapshot, ""},
		{"adjacent through a junction", "0 rw 5, 5 on 1, 1 rw 2, 2 ww 0", snapshot, ""},
		{"long fork", "0 wr 1, 1 rw 2, 2 wr 3, 3 rw 0", snapshot, "0 wr 1 rw 2 wr 3 rw 0"},
		{"junctions do not count", "0 ww 1, 1 ww 2, 2 ww 0, 0 rt 5, 5 on 6, 6 on 7, 7 on 2", all, "0 rt 2 ww 0"},
	} {
		g := graphOf(c.edges)
		if got := formatCycle(shortCycle(g, min(txns, len(g)), c.rule)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// A ring of transactions comes before a cycle of two, and each of them uses up one starting point.
func TestCycleSearchTriesALimitedNumberOfStarts(t *testing.T) {
	for ring, want := range map[int]int{maxCycleStarts - 1: 2, maxCycleStarts: maxCycleStarts} {
		g := make(txnGraph, ring+2)
		for i := range ring {
			g.add(i, (i+1)%ring, writeWrite, nil)
		}
		g.add(ring, ring+1, writeWrite, nil)
		g.add(ring+1, ring, writeWrite, nil)
		if cycle := shortCycle(g, len(g), cycleRule{upTo: writeWrite}); len(cycle) != want {
			t.Errorf("after a ring of %d: a cycle of %d edges, want %d", ring, len(cycle), want)
		}
	}
}

func TestSearchStopsWhenItIsBackAtTheStart(t *testing.T) {
	s := &cycleSearch{graph: graphOf("0 ww 1, 1 ww 0, 1 ww 2, 2 ww 3, 3 ww 0")}
	s.findComponents()
	if arrival, ok := s.searchUntilBackAt(0)[2*3]; ok {
		t.Errorf("the search has gone on to node 3: %+v", arrival)
	}
}

func TestComponentsAreThoseOfMutualReachability(t *testing.T) {
	// Node 3 has an edge into a component that is complete by then, and one that the rule excludes.
	s := &cycleSearch{graph: graphOf("0 ww 1, 1 ww 2, 2 ww 1, 0 ww 3, 3 ww 2, 3 rw 0, 4 ww 5, 5 ww 6, 6 ww 4")}
	sizes := s.findComponents()
	var got []int
	for node := range s.graph {
		got = append(got, sizes[s.component[2*node]])
	}
	if want := []int{1, 2, 2, 1, 3, 3, 3}; !slices.Equal(got, want) {
		t.Errorf("the nodes are in components of sizes %v, want %v", got, want)
	}
}
