package runner

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestGinkgoSuiteGetsNoParallelFlag(t *testing.T) {
	c, _ := new(Worker).testCommand(Test{
		Package: &build.Package{Ginkgo: true}, Name: "TestSuite", Options: Options{WholeProcess: true},
	})
	if slices.Contains(c.Args, "-test.parallel") {
		t.Error(c.Args)
	}
}

func TestRunIsAloneOnlyIfNoOtherOverlapsIt(t *testing.T) {
	p := &packageDir{}
	firstAlone, unlockFirst := p.lock(false)
	if !firstAlone() {
		t.Error("the first run is not alone")
	}
	secondAlone, unlockSecond := p.lock(false)
	if secondAlone() {
		t.Error("a run that begins during another is alone")
	}
	unlockSecond()
	if firstAlone() {
		t.Error("a run is alone although another has begun and ended meanwhile")
	}
	unlockFirst()
	thirdAlone, unlockThird := p.lock(false)
	defer unlockThird()
	if !thirdAlone() {
		t.Error("a run that begins after all others have ended is not alone")
	}
}

func TestFailureIsRepeatedAloneIfOtherTestsMayHaveCausedIt(t *testing.T) {
	f := newFake(t, fakebin.Passes)
	for name, c := range map[string]struct {
		outcome  diagnose.Outcome
		repeated bool
	}{
		"passed":                 {diagnose.Outcome{}, false},
		"failed":                 {diagnose.Outcome{Failed: true}, true},
		"failed alone":           {diagnose.Outcome{Failed: true, Alone: true}, false},
		"only leaked":            {diagnose.Outcome{Failed: true, Diagnosis: diagnose.Diagnosis{Crash: diagnose.CrashLeak}}, false},
		"hung":                   {diagnose.Outcome{Failed: true, StopReason: ErrIdle}, true},
		"slow":                   {diagnose.Outcome{Failed: true, StopReason: ErrSlow}, false},
		"failed with a child":    {diagnose.Outcome{Failed: true, Record: fakebin.ChildAndSockets}, true},
		"was stopped with child": {diagnose.Outcome{Failed: true, StopReason: ErrIdle, Record: fakebin.ChildAndSockets}, false},
	} {
		f.Set(fakebin.Passes)
		f.Pool.dirOf(f.test.Package).serial.Store(false)
		got := f.ConfirmAlone(f.test, overlay.Seeded(1), c.outcome)
		check.Equal(t, name+": failed", got.Failed, c.outcome.Failed && !c.repeated)
		check.Equal(t, name+": tests run one at a time", f.Pool.dirOf(f.test.Package).serial.Load(), c.repeated)
	}
	f.Set(fakebin.Always(fakebin.FailsAt(4)))
	f.Pool.dirOf(f.test.Package).serial.Store(false)
	f.ConfirmAlone(f.test, overlay.Seeded(1), diagnose.Outcome{Failed: true})
	check.Equal(t, "tests run one at a time after a confirmed failure", f.Pool.dirOf(f.test.Package).serial.Load(), false)
}

func TestSerialPackageIsLockedExclusively(t *testing.T) {
	for _, c := range []struct{ exclusive, serial bool }{{false, false}, {true, false}, {false, true}} {
		p := &packageDir{}
		p.serial.Store(c.serial)
		_, unlock := p.lock(c.exclusive)
		check.Equal(t, fmt.Sprintf("%+v: another test may enter", c), p.dirLock.TryRLock(), !c.exclusive && !c.serial)
		unlock()
	}
}

func TestLateUseOfTIsRetriedWithoutTheLeakCheck(t *testing.T) {
	f := newFake(t, fakebin.Always(fakebin.UsesTLate))
	check.Equal(t, "failed", f.Run(f.test, overlay.RunConfig{Seed: 1, Modes: overlay.CheckLeaks}).Failed, true)
	check.Equal(t, "processes", f.History(), "1 1")
	check.Equal(t, "the modes of the second", f.Asked()[1].Modes, 0)
}

func TestRunIsChargedAndItsNotesAreClassified(t *testing.T) {
	f := newFake(t, fakebin.Always(fakebin.Result{Points: 7, Record: overlay.Record{Unsupported: []string{"the host h"}}}))
	bubble := Test{Package: f.test.Package, Name: "TestA"}
	o := f.Run(bubble, overlay.Seeded(1))
	check.Equal(t, "notes", o.Notes, []diagnose.Note{{Kind: diagnose.NoteRemoteHost, Text: "the host h"}})
	check.Equal(t, "steps", f.Steps, StepsPerProcess+StepsPerRun+7)
	check.Equal(t, "the steps of the package", f.Pool.Steps(bubble.Package).Load(), f.Steps)
	check.Equal(t, "the CPU time of the package", time.Duration(f.Pool.CPU(bubble.Package).Load()), f.CPU)
	f.RunInOneProcess(bubble, 1, 2)
	for _, r := range f.Asked() {
		check.Equal(t, "a bubble has no start time", r.StandaloneStart, time.Time{})
	}
}

func TestOutcomeSaysHowTheProcessEnded(t *testing.T) {
	test, exit := Test{Package: fakePackage(t), Name: "TestA"}, &exec.ExitError{}
	check.Equal(t, "a reported failure", test.Target().Outcome(fakebin.FailsAt(4).Output, exit).ExitErr, nil)
	check.Equal(t, "an exit", test.Target().Outcome("", exit).ExitErr, error(exit))
	check.Equal(t, "a stop", test.Target().Outcome("", ErrIdle).StopReason, ErrIdle)
	for focus, want := range map[string]string{"": fakebin.InFirst, fakebin.InSecond: fakebin.InSecond, "absent": fakebin.InFirst} {
		test.Focus = focus
		o := test.Target().Outcome(fakebin.FailsAt(4).Output+fakebin.FailsAt(5).Output, exit)
		check.Equal(t, "the symptom with the focus "+focus, o.Symptom, want)
	}
	test.Name, test.After = "TestB", "TestA"
	check.Equal(t, "only an earlier test has failed", test.Target().Outcome(fakebin.FailsAt(4).Output, exit).Failed, false)
	for _, output := range []string{"", fakebin.FailsAt(4).Output + fakebin.MisusesSync.Output,
		fakebin.FailsIn("TestB", 10).Output} {
		check.Equal(t, "failed after "+output, test.Target().Outcome(output, exit).Failed, true)
	}
}

func TestCommandDependsOnWhatIsSimulated(t *testing.T) {
	t.Setenv(sandbox.TempEnv, t.TempDir())
	t.Setenv("GODEBUG", "a=1")
	w, tempDir := &Worker{Timeout: time.Minute, Number: 3, Args: []string{"-own"}}, filepath.Join(os.TempDir(), "003")
	check.Must(t, os.MkdirAll(filepath.Join(tempDir, "left"), 0o777))
	const common = "m.test -test.run ^TestA$ -test.paniconexit0 -test.timeout "
	for _, c := range []struct {
		whole, ginkgo bool
		want          string
	}{
		{false, false, "1m0s -test.benchtime 100x -extra -own"},
		{true, false, "0 -test.benchtime 100x -extra -own"},
		{true, true, "0 -test.benchtime 100x -extra -own"},
	} {
		p := &build.Package{Tree: source.Tree{Dir: "dir"}, Binary: "m.test", Ginkgo: c.ginkgo}
		cmd, _ := w.testCommand(Test{Package: p, Name: "TestA", Options: Options{WholeProcess: c.whole}}, "-extra")
		check.Equal(t, "arguments", strings.Join(cmd.Args, " "), common+c.want)
		check.Equal(t, "directory", cmd.Dir, "dir")
		check.Equal(t, "process group", cmd.SysProcAttr, build.OwnProcessGroup())
		check.Equal(t, "a child cannot keep the worker waiting", cmd.WaitDelay > 0, true)
		for _, entry := range []string{"GODEBUG=a=1,netdns=go", sandbox.TempEnv + "=" + tempDir} {
			check.Equal(t, entry, slices.Contains(cmd.Env, entry), c.whole)
		}
	}
	if entries, err := os.ReadDir(tempDir); err != nil || len(entries) > 0 {
		t.Errorf("the temporary directory has %v, %v", entries, err)
	}
}

func TestWorkerIsOutOfTimeAfterItsDeadlineOrItsBudget(t *testing.T) {
	over, within := func(time.Duration) bool { return true }, func(time.Duration) bool { return false }
	past, future := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	for _, w := range []*Worker{{Deadline: past}, {OverBudget: over}} {
		check.Equal(t, "out of time", w.OutOfTime(), true)
	}
	for _, w := range []*Worker{{}, {Deadline: future, OverBudget: within}} {
		check.Equal(t, "out of time", w.OutOfTime(), false)
	}
}

func TestOnlyAnIdleProcessIsChargedWallTime(t *testing.T) {
	for cpu, want := range map[time.Duration]time.Duration{0: 100, 4: 100, 5: 5, 300: 300} {
		check.Equal(t, fmt.Sprint(cpu, " of CPU time in 100ns"), chargedTime(cpu, 100), want)
	}
}

func TestNoRunBeginsAfterTheCutoff(t *testing.T) {
	f := newFake(t, fakebin.Passes)
	f.Cutoff = time.Unix(1, 0)
	check.Equal(t, "out of time", f.Run(f.test, f.test.DefaultSchedule()).OutOfTime, true)
	check.Equal(t, "processes", f.History(), "")
}
