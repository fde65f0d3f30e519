package scenario

import (
	"fmt"
	"testing"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/sim"
)

func lastsASecond(h *checker.History) error {
	for _, t := range h.Terminators {
		if t.Deleted != sim.Never && t.Deleted.Sub(t.Created) < sim.Second {
			return fmt.Errorf("%s on %s lasted %v", t.Service, t.Router, t.Deleted.Sub(t.Created))
		}
	}
	return nil
}

func TestTerminatorsLast(t *testing.T) {
	checks := []checker.Check{{Name: "lasts-a-second", Func: lastsASecond}}
	gyretest.TestScenario(t, gyretest.Scenario{File: "testdata/restart.txt", Seeds: 20, Checks: checks})
}
