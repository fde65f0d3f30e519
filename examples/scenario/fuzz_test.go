package scenario

import (
	"testing"

	"gyre/gyretest"
)

func FuzzScenario(f *testing.F) {
	f.Add("cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n1m restart rtr1\nsettle 45m")
	f.Fuzz(func(t *testing.T, text string) {
		gyretest.TestScenario(t, gyretest.Scenario{Text: text, Version: "reference"})
	})
}
