package diagnose

import (
	"fmt"
	"os/exec"
	"testing"

	"gyre/internal/testkit/check"
)

func goroutineIn(test Test, function, state string, line int) string {
	return fmt.Sprintf("\ngoroutine 7 [%s]:\nm.%s()\n\t%s/a.go:%d +0x1\n", state, function, test.Package.Dir, line)
}

func TestToleratedLeakExcusesNothingElseInABatch(t *testing.T) {
	const leak, failure = "\x00gyre: end\tleak\ngoroutine leak: some\n", "\x00gyre: result\tTestA\tfail\t0\n"
	test := Test{Package: sendingPackage(t), Name: "TestA", AlwaysLeaks: true}
	usual := leak + goroutineIn(test, "F", "chan send", 5)
	test.Leaked = ParseLeaks(test.Package, usual)
	for between, want := range map[string]int{
		leak + goroutineIn(test, "F", "select", 7):          3,
		leak + goroutineIn(test, "F", "sync.Mutex.Lock", 7): 1,
		usual + goroutineIn(test, "G", "chan send", 10):     1,
		failure: 1,
	} {
		check.Equal(t, between, test.ToleratedRuns(usual+between+usual), want)
	}
}

func TestLateLogHasOneCauseAndKeepsItsFormerOne(t *testing.T) {
	test := Test{Package: sendingPackage(t), Name: "TestA"}
	logs := func(text string, line int) Symptom {
		panicked := "\x00gyre: end\tcrash\npanic: Log in goroutine after TestA has completed: " + text + "\n"
		return test.Outcome(panicked+goroutineIn(test, "F", "running", line), new(exec.ExitError)).Symptoms[0]
	}
	first, second := logs("dialling", 5), logs("closing", 7)
	check.Equal(t, "the name", first.Name, second.Name)
	check.Equal(t, "an old file is about it", first.Cause.Former.SameSymptom(first.Cause), true)
}
