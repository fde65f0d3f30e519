package generate

import (
	"slices"
	"strings"
	"testing"

	"gyre/sim"
)

func TestNoSettingsCloseAChannelBetweenTwoHeartbeats(t *testing.T) {
	hasBoth, weights := 0, newWeights()
	for seed := range sim.Seed(30_000) {
		g := &generator{rng: seed.Stream("plan"), weights: weights, members: 1, routers: 1}
		g.addSettings()
		text := strings.Join(g.header, "\n")
		if strings.Contains(text, "close-silent") && strings.Contains(text, "heartbeat-every") {
			hasBoth++
		}
		if slices.Contains(g.header, "set close-silent=15s") && slices.Contains(g.header, "set heartbeat-every=20s") {
			t.Fatalf("the settings contradict each other:\n%s", text)
		}
	}
	if hasBoth == 0 {
		t.Error("no header has both settings")
	}
}
