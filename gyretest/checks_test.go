package gyretest_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"gyre/checker"
	"gyre/gyretest"
)

func TestCrashInAModelNamesTheCheckAndTheSeed(t *testing.T) {
	const inChild = "CRASH_IN_A_MODEL"
	if os.Getenv(inChild) != "" {
		model := porcupine.Model{Init: func() any { return 0 }, Step: func(_, _, _ any) (bool, any) { panic("no") }}
		run(t, gyretest.Scenario{Text: restart, Seeds: 1, Checks: []checker.Check{{Name: "mine", Func: func(h *checker.History) error {
			porcupine.CheckOperations(model, h.Operations())
			return nil
		}}}})
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	child := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$")
	child.Dir, child.Env = t.TempDir(), append(os.Environ(), inChild+"=1", "TMPDIR="+t.TempDir())
	out, err := child.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "{check: mine, seed: 1}") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestPanicInAModelIsAFinding(t *testing.T) {
	for want, change := range map[string]func(m *porcupine.Model){
		"Init of the model panicked: no":  func(m *porcupine.Model) { m.Init = func() any { panic("no") } },
		"Hash of the model panicked: no":  func(m *porcupine.Model) { m.Hash = func(any) uint64 { panic("no") } },
		"Equal of the model panicked: no": func(m *porcupine.Model) { m.Equal = func(any, any) bool { panic("no") } },
		"Step of the model panicked: no": func(m *porcupine.Model) {
			m.Step = func(_, _, _ any) (bool, any) { panic("no") }
		},
		"in StepContext the input was {": func(m *porcupine.Model) {
			m.StepContext = func(context.Context, any, any, any) (bool, any) { panic("in StepContext") }
		},
		"in Partition": func(m *porcupine.Model) {
			m.Partition = func([]porcupine.Operation) [][]porcupine.Operation { panic("in Partition") }
		},
	} {
		t.Chdir(t.TempDir())
		// Porcupine compares states only if it has to try a second order. So two operations overlap, and a third fails.
		m := porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, input, _ any) (bool, any) { return input != "last", state },
			Partition: func([]porcupine.Operation) [][]porcupine.Operation {
				return [][]porcupine.Operation{{}, {{Return: 1}, {Return: 1}, {Input: "last", Call: 2, Return: 3}}}
			},
		}
		if strings.Contains(want, "input") {
			m.Partition = checker.ByTerminator
		}
		change(&m)
		run(t, scenarioWithModel(m)).expect(true, "new: mine fails", "it panics with seed 1", want)
	}
}

func TestOwnModelDecidesItsCheck(t *testing.T) {
	for _, isLegal := range []bool{true, false} {
		t.Chdir(t.TempDir())
		r := run(t, scenarioWithModel(porcupine.Model{
			Partition: checker.ByTerminator,
			Init:      func() any { return 0 },
			Step:      func(state, _, _ any) (bool, any) { return isLegal, state },
		}))
		if r.expect(!isLegal); !isLegal {
			r.expect(true, "not linearizable in my model")
		}
	}
}

func scenarioWithModel(m porcupine.Model) gyretest.Scenario {
	return gyretest.Scenario{Text: oneService, Seeds: 1, Checks: []checker.Check{{Name: "mine", Func: func(h *checker.History) error {
		if !h.Linearizable(m) {
			return errors.New("not linearizable in my model")
		}
		return nil
	}}}}
}
