package scenario

import (
	"errors"
	"testing"

	"github.com/anishathalye/porcupine"

	"gyre/checker"
	"gyre/gyretest"
)

// In this model, only a terminator that has been created can be deleted. The state is whether it has been.
var createdFirst = porcupine.Model{
	Partition: checker.ByTerminator,
	Init:      func() any { return false },
	Step: func(created, input, output any) (bool, any) {
		if input.(checker.Request).Op == checker.OpCreate {
			return true, true
		}
		return created.(bool) || output != checker.ResultOK, created
	},
}

func deletesFollowCreates(h *checker.History) error {
	if !h.Linearizable(createdFirst) {
		return errors.New("a terminator was deleted before it was created")
	}
	return nil
}

func TestOwnModel(t *testing.T) {
	checks := []checker.Check{{Name: "created-first", Func: deletesFollowCreates}}
	gyretest.TestScenario(t, gyretest.Scenario{File: "testdata/edit.txt", Seeds: 20, Checks: checks})
}
