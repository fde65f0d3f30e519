package scenario

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"gyre/gyretest"
)

func TestAnyLatency(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := fmt.Sprintf(`
			cluster controllers=%d routers=1
			service web on rtr1
			set latency=%dms
			1m restart rtr1
			settle 45m`,
			rapid.IntRange(1, 5).Draw(t, "controllers"), rapid.IntRange(1, 200).Draw(t, "latency"))
		gyretest.TestScenario(t, gyretest.Scenario{Text: text, Version: "reference"})
	})
}
