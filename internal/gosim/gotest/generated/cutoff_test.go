package generated

import (
	"errors"
	"testing"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/workload"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

// A cutProcess is a process whose batch runs out of time in its first run, and whose seeds fail if they run alone.
type cutProcess struct {
	workload.Process
	output string
}

func (cutProcess) Target() diagnose.Test {
	return diagnose.Test{Package: &source.Tree{}, Name: "TestA"}
}
func (cutProcess) LockDir() func()    { return func() {} }
func (cutProcess) Confirming() func() { return func() {} }

func (cutProcess) SeededSchedule(seed uint64) overlay.RunConfig {
	return overlay.RunConfig{Seed: seed, Replay: true}
}

func (cutProcess) Run(string, overlay.RunConfig, ...string) diagnose.Outcome {
	return diagnose.Outcome{Failed: true, Symptoms: []diagnose.Symptom{{Name: "wrong"}}}
}

func (p cutProcess) RunBatch(string, uint64, uint64, ...string) workload.Batch {
	return workload.Batch{Output: "\x00gyre: calls\trun\t1\n" + p.output, Err: errors.New("no time"), OutOfTime: true}
}

func TestRunThatIsCutOffAfterAFailureIsRepeated(t *testing.T) {
	for output, fails := range map[string]bool{"": false, fakebin.ReportFailure("TestA", "wrong", fakebin.LineAt(4)): true} {
		_, last := new(Test).RunSeeds(cutProcess{output: output}, "", 1, 10)
		check.Equal(t, "failed, out of time", []bool{last.Failed, last.OutOfTime}, []bool{fails, !fails})
	}
}
