package gotest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

func TestRunIsAloneOnlyIfNoOtherOverlapsIt(t *testing.T) {
	p := &Package{}
	firstAlone, unlockFirst := p.lockDir(false)
	if !firstAlone() {
		t.Error("the first run is not alone")
	}
	secondAlone, unlockSecond := p.lockDir(false)
	if secondAlone() {
		t.Error("a run that begins during another is alone")
	}
	unlockSecond()
	if firstAlone() {
		t.Error("a run is alone although another has begun and ended meanwhile")
	}
	unlockFirst()
	thirdAlone, unlockThird := p.lockDir(false)
	defer unlockThird()
	if !thirdAlone() {
		t.Error("a run that begins after all others have ended is not alone")
	}
}

func TestFailureIsRepeatedAloneIfOtherTestsMayHaveCausedIt(t *testing.T) {
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		outcome  Outcome
		repeated bool
	}{
		"passed":                 {Outcome{}, false},
		"failed":                 {Outcome{Failed: true}, true},
		"failed alone":           {Outcome{Failed: true, alone: true}, false},
		"only leaked":            {Outcome{Failed: true, diagnosis: diagnosis{crash: crashLeak}}, false},
		"hung":                   {Outcome{Failed: true, stopReason: errIdle}, true},
		"slow":                   {Outcome{Failed: true, stopReason: errSlow}, false},
		"failed with a child":    {Outcome{Failed: true, Record: childAndSockets}, true},
		"was stopped with child": {Outcome{Failed: true, stopReason: errIdle, Record: childAndSockets}, false},
	} {
		f.set(passes)
		f.test.Package.serial.Store(false)
		got := f.confirmAlone(f.test, overlay.Seeded(1), c.outcome)
		expect(t, name+": failed", got.Failed, c.outcome.Failed && !c.repeated)
		expect(t, name+": tests run one at a time", f.test.Package.serial.Load(), c.repeated)
	}
	f.set(always(failsAt(4)))
	f.test.Package.serial.Store(false)
	f.confirmAlone(f.test, overlay.Seeded(1), Outcome{Failed: true})
	expect(t, "tests run one at a time after a confirmed failure", f.test.Package.serial.Load(), false)
}

func TestSerialPackageIsLockedExclusively(t *testing.T) {
	for _, c := range []struct{ exclusive, serial bool }{{false, false}, {true, false}, {false, true}} {
		p := &Package{}
		p.serial.Store(c.serial)
		_, unlock := p.lockDir(c.exclusive)
		expect(t, fmt.Sprintf("%+v: another test may enter", c), p.dirLock.TryRLock(), !c.exclusive && !c.serial)
		unlock()
	}
}

func TestLateUseOfTIsRetriedWithoutTheLeakCheck(t *testing.T) {
	f := newFake(t, always(usesTLate))
	expect(t, "failed", f.run(f.test, overlay.RunConfig{Seed: 1, Modes: overlay.CheckLeaks}).Failed, true)
	expect(t, "processes", f.history(), "1 1")
	expect(t, "the modes of the second", f.asked()[1].Modes, 0)
}

func TestRunIsChargedAndItsNotesAreClassified(t *testing.T) {
	f := newFake(t, always(fakeResult{points: 7, Record: overlay.Record{Unsupported: []string{"the host h"}}}))
	bubble := Test{Package: f.test.Package, Name: "TestA"}
	o := f.run(bubble, overlay.Seeded(1))
	expect(t, "notes", o.notes, []note{{kind: noteRemoteHost, text: "the host h"}})
	expect(t, "steps", f.steps, processSteps+runSteps+7)
	expect(t, "the CPU time of the package", time.Duration(bubble.Package.cpu.Load()), f.cpu)
	f.runInOneProcess(bubble, 1, 2)
	for _, r := range f.asked() {
		expect(t, "a bubble has no start time", r.StandaloneStart, time.Time{})
	}
}

func TestOutcomeSaysHowTheProcessEnded(t *testing.T) {
	test, exit := Test{Package: fakePackage(t), Name: "TestA"}, &exec.ExitError{}
	expect(t, "a reported failure", test.newOutcome(failsAt(4).output, exit).exitErr, nil)
	expect(t, "an exit", test.newOutcome("", exit).exitErr, error(exit))
	expect(t, "a stop", test.newOutcome("", errIdle).stopReason, errIdle)
	for focus, want := range map[string]string{"": inFirst, inSecond: inSecond, "absent": inFirst} {
		test.focus = focus
		o := test.newOutcome(failsAt(4).output+failsAt(5).output, exit)
		expect(t, "the symptom with the focus "+focus, o.symptom, want)
	}
	test.Name, test.After = "TestB", "TestA"
	expect(t, "only an earlier test has failed", test.newOutcome(failsAt(4).output, exit).Failed, false)
	for _, output := range []string{"", failsAt(4).output + misusesSync.output, failsIn("TestB", 10).output} {
		expect(t, "failed after "+output, test.newOutcome(output, exit).Failed, true)
	}
}

func TestCommandDependsOnWhatIsSimulated(t *testing.T) {
	t.Setenv(sandbox.TempEnv, t.TempDir())
	t.Setenv("GODEBUG", "a=1")
	w, tempDir := &worker{timeout: time.Minute, number: 3, args: []string{"-own"}}, filepath.Join(os.TempDir(), "003")
	must(t, os.MkdirAll(filepath.Join(tempDir, "left"), 0o777))
	const common = "m.test -test.run ^TestA$ -test.paniconexit0 -test.timeout "
	for _, c := range []struct {
		whole, ginkgo bool
		want          string
	}{
		{false, false, "1m0s -test.benchtime 100x -test.parallel 1 -extra -own"},
		{true, false, "0 -test.benchtime 100x -test.parallel 8 -extra -own"},
		{true, true, "0 -test.benchtime 100x -extra -own"},
	} {
		p := &Package{binary: "m.test", Dir: "dir", ginkgo: c.ginkgo}
		cmd, _ := w.testCommand(Test{Package: p, Name: "TestA", WholeProcess: c.whole}, "-extra")
		expect(t, "arguments", strings.Join(cmd.Args, " "), common+c.want)
		expect(t, "directory", cmd.Dir, "dir")
		expect(t, "process group", cmd.SysProcAttr, ownProcessGroup())
		expect(t, "a child cannot keep the worker waiting", cmd.WaitDelay > 0, true)
		for _, entry := range []string{"GODEBUG=a=1,netdns=go", sandbox.TempEnv + "=" + tempDir} {
			expect(t, entry, slices.Contains(cmd.Env, entry), c.whole)
		}
	}
	if entries, err := os.ReadDir(tempDir); err != nil || len(entries) > 0 {
		t.Errorf("the temporary directory has %v, %v", entries, err)
	}
}

func TestWorkerIsOutOfTimeAfterItsDeadlineOrItsBudget(t *testing.T) {
	over, within := func(time.Duration) bool { return true }, func(time.Duration) bool { return false }
	past, future := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	for _, w := range []*worker{{deadline: past}, {overBudget: over}} {
		expect(t, "out of time", w.outOfTime(), true)
	}
	for _, w := range []*worker{{}, {deadline: future, overBudget: within}} {
		expect(t, "out of time", w.outOfTime(), false)
	}
}

func TestOnlyAnIdleProcessIsChargedWallTime(t *testing.T) {
	for cpu, want := range map[time.Duration]time.Duration{0: 100, 4: 100, 5: 5, 300: 300} {
		expect(t, fmt.Sprint(cpu, " of CPU time in 100ns"), chargedTime(cpu, 100), want)
	}
}
