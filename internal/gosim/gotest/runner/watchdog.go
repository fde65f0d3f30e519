package runner

import (
	"errors"
	"fmt"
	"os/exec"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// stallLimit is how much CPU time a run may use without a scheduling step. A run that is idle may last twice as
// long.
const stallLimit = 8 * time.Second

// SlowLimit is the CPU time after which a run that is Worker.Probing is stopped, to see whether real time is faster.
const SlowLimit = stallLimit

// The reasons for which the watchdog stops a run. See also timeoutError.
var (
	errOutOfTime    = errors.New("no time is left")
	ErrChildSockets = errors.New("it uses both sockets and a child process")
	ErrSlow         = errors.New("it computes for much longer than in real time")
	ErrSpins        = errors.New("a goroutine spins and lets no other run")
	ErrIdle         = errors.New("it waits for an external event that does not come")
)

// timeoutError returns the reason for stopping a run that exceeded a timeout.
func timeoutError(timeout time.Duration) error {
	return fmt.Errorf("it ran for longer than %s", timeout)
}

// supervise runs a command under the watchdog. It returns the watchdog's reason if that stopped the process, and
// otherwise the result of Wait. A process that hangs is asked for its stacks before it is killed.
func (w *Worker) supervise(t Test, c *exec.Cmd) error {
	start, begin := time.Now(), (*exec.Cmd).Start
	if t.Package.OnlyTypes { // Nobody has decided that these methods may be called.
		begin = sandbox.StartConfined
	}
	if err := begin(c); err != nil {
		return err
	}
	var stopReason error
	exited, watchDone := make(chan bool), make(chan bool)
	go func() {
		defer close(watchDone)
		stopReason = w.watch(c.Process.Pid, start, exited)
		// These reasons are not hangs, so the stacks are of no interest.
		if errors.Is(stopReason, errOutOfTime) || errors.Is(stopReason, ErrChildSockets) || errors.Is(stopReason, ErrSlow) {
			_ = c.Process.Kill()
		} else if stopReason != nil {
			_ = c.Process.Signal(overlay.StackDumpSignal) // not SIGQUIT, which a test may catch
			kill := time.AfterFunc(stallLimit, func() { _ = c.Process.Kill() })
			<-exited
			kill.Stop()
		}
	}()
	spare := w.killWhenInterrupted(c)
	err := c.Wait()
	close(exited)
	<-watchDone
	if !spare() {
		return errOutOfTime
	}
	// If the test started child processes, kill those that it left behind.
	if w.Board.Uses().Has(overlay.UsedChild) {
		build.KillProcessGroup(c.Process.Pid)
	}
	if stopReason != nil {
		return stopReason
	}
	if errors.Is(err, exec.ErrWaitDelay) { // the test has passed
		return nil
	}
	return err
}

// watch is the watchdog of a test process. It returns nil once exited is closed, or else the reason why the process
// must be stopped: it is out of time or has stalled. A run that is to find out whether the test can be simulated
// (w.probing) is also stopped as soon as the test appears to need real time.
func (w *Worker) watch(pid int, start time.Time, exited chan bool) error {
	const (
		interval     = stallLimit / 16
		idleTime     = 2 * stallLimit // a test is idle if it takes no step for so long,
		idleCPU      = stallLimit / 8 // and uses less CPU time than this meanwhile
		childTimeout = stallLimit / 4 // while probing, for a test that has both a child process and a socket
	)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	// A reading is the state of the process at one tick. The test makes progress while its count of scheduling steps
	// grows.
	type reading struct {
		at    time.Time
		CPU   time.Duration
		steps uint64
	}
	previous, lastProgress := reading{at: start}, reading{at: start}
	var spent time.Duration // the time that counts against the timeout
	var cutoff <-chan time.Time
	if !w.Cutoff.IsZero() && !w.confirming {
		cutoff = time.After(time.Until(w.Cutoff))
	}
	for {
		select {
		case <-exited:
			return nil
		case <-cutoff:
			return errOutOfTime
		case <-tick.C:
		}
		now := reading{time.Now(), overlay.CPUTime(pid), w.Board.Progress()}
		spent += chargedTime(now.CPU-previous.CPU, now.at.Sub(previous.at))
		previous = now
		progressed, cpuSinceProgress := now.steps != lastProgress.steps, now.CPU-lastProgress.CPU
		hasBegun := now.steps > 0
		idle := hasBegun && now.at.Sub(lastProgress.at) > idleTime && cpuSinceProgress < idleCPU
		switch {
		case w.mustStop(now.CPU):
			return errOutOfTime
		case w.Probing && spent > childTimeout && w.Board.Uses().Has(overlay.UsesChild|overlay.UsedPort):
			return ErrChildSockets // a child process cannot reach simulated sockets
		case spent > w.Timeout:
			return timeoutError(w.Timeout)
		case w.Probing && now.CPU > w.slowLimit() && progressed:
			return ErrSlow // it advances, but real time may be faster
		case progressed:
			lastProgress = now
		case cpuSinceProgress > stallLimit:
			return ErrSpins // it computes without ever reaching a scheduling step
		case idle:
			return ErrIdle
		}
	}
}

// slowLimit returns SlowLimit, or BusyLimit if that applies to the run in progress.
func (w *Worker) slowLimit() time.Duration {
	const longLoop = 100_000 // scheduling points
	if w.BusyLimit > 0 && w.Board.Points() > longLoop && w.Board.Choices()&overlay.ChoseClock != 0 {
		return min(w.BusyLimit, SlowLimit)
	}
	return SlowLimit
}

// chargedTime returns how much of an interval of wall time counts against the timeout of a process that has used cpu in
// it. While the process computes, only its CPU time counts, so that a busy machine does not make tests fail.
func chargedTime(cpu, wall time.Duration) time.Duration {
	if cpu < wall/20 { // below 5% it is idle, not merely short of CPU
		return wall
	}
	return cpu
}

// StoppedAsSlow reports whether the run was stopped to see if real time is faster, as it is for a test that
// computes until a second has passed.
func StoppedAsSlow(o *diagnose.Outcome) bool { return errors.Is(o.StopReason, ErrSlow) }
