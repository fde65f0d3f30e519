package scenario

import (
	"errors"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"gyre/checker"
	"gyre/gyretest"
)

// In this model, only a terminator that has been created can be deleted. The state is the list of created IDs.
var createdFirst = porcupine.Model{
	Init: func() any { return " " },
	Step: func(state, input, output any) (bool, any) {
		created, r := state.(string), input.(checker.Request)
		isKnown := strings.Contains(created, " "+r.Terminator+" ")
		if r.Op == "create" && !isKnown {
			return true, created + r.Terminator + " "
		}
		return isKnown || output != "ok", created
	},
}

func TestOwnModel(t *testing.T) {
	check := checker.Check{Name: "created-first", Func: func(h *checker.History) error {
		if !porcupine.CheckOperations(createdFirst, h.Operations()) {
			return errors.New("a terminator was deleted before it was created")
		}
		return nil
	}}
	gyretest.TestScenario(t, gyretest.Scenario{File: "testdata/edit.txt", Seeds: 20, Checks: []checker.Check{check}})
}
