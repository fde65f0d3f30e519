package triage

import (
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
)

// A stress test often keeps its goroutines busy until a timer fires. Virtual time hardly advances meanwhile, so such a
// test exceeds runner.SlowLimit and moves to real time. Waiting for that would cost more than a short time limit
// allows. This file predicts it from the beginning of the run.

// runWithPatience is runAndProfile, but stops a busy run after w.Patience. It simulates the test again, with the usual
// limit, unless that run is expected to be too slow as well.
func (w *Triager) runWithPatience(t *runner.Test, probing bool, profile *defaultRunProfile) diagnose.Outcome {
	if !t.FailOnLeak && t.WholeProcess {
		w.BusyLimit = w.Patience
	}
	o := runAndProfile(w.Worker, t, probing, profile)
	wasStoppedEarly := w.BusyLimit > 0 && runner.StoppedAsSlow(&o) && profile.cpu < runner.SlowLimit
	w.BusyLimit = 0
	if !wasStoppedEarly {
		return o
	}
	cpuBefore, start := w.CPU, time.Now()
	inRealTime := w.RunInRealTime(*t, 0, RealTimeLimit(w.Worker, &o))
	busy := min(w.CPU-cpuBefore, time.Since(start))
	passes := !inRealTime.Failed && len(o.FailuresBeforeStop()) == 0
	if passes && expectedCPU(profile.cpu, o.Idles, busy) > runner.SlowLimit {
		return o
	}
	return runAndProfile(w.Worker, t, probing, profile)
}

// expectedCPU returns the CPU time of simulating a test that is busy for the given duration, if its clock has advanced
// so many times in the CPU time that it has used. Each advance is one sleep of the busy goroutines.
func expectedCPU(used time.Duration, advances uint64, busy time.Duration) time.Duration {
	return used * (busy / spinSleep) / time.Duration(max(advances, 1))
}
