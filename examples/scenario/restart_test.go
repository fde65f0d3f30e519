package scenario

import (
	"testing"

	"gyre/gyretest"
)

func TestRestart(t *testing.T) {
	gyretest.TestScenario(t, gyretest.Scenario{File: "testdata/restart.txt", Version: "1.3.2", Seeds: 100})
}

func TestOldVersionSpins(t *testing.T) {
	gyretest.TestScenario(t, gyretest.Scenario{
		File: "testdata/restart.txt", Version: "1.2.2", Seeds: 5, Violates: []string{"no-spin"},
	})
}
