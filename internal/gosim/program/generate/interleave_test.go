package generate

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
)

func TestOnlyServersOfRequestsAreInterleaved(t *testing.T) {
	g := &Generator{First: 1, Immune: []string{"n2"}}
	g.Base = programtest.MustParse(t, programtest.ThreeServers+"faults none\n1s crash n1\nsettle 1s")
	g.serves = map[string]bool{"n1": true, "n2": true, "c": true}
	check.Equal(t, "plans of seed 1", len(g.Aimed(1)), 0)
	plans := g.Aimed(2)
	if len(plans) != 1 {
		t.Fatalf("seed 2 has %d further plans", len(plans))
	}
	check.Equal(t, "timeline", plans[0].Timeline(), "interleave n1\nseed 2\n\nsettle 1s\n")
}
