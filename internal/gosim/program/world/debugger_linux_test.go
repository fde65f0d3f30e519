package world

import (
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A slowDebugger notes what happens to the host c, and keeps its program stopped for a while at the second step.
type slowDebugger struct {
	pause         time.Duration
	starts, kills []sim.Time
	steps         int
}

func (*slowDebugger) Input(sim.Stamp, *sim.Input[Message])   {}
func (*slowDebugger) Effect(sim.Stamp, *sim.Effect[Message]) {}
func (*slowDebugger) Event(sim.Time, sim.Outside)            {}

func (d *slowDebugger) BeforeStart(host string, at sim.Time, _ *exec.Cmd) {
	if host == "c" {
		d.starts = append(d.starts, at)
	}
}

func (d *slowDebugger) BeforeKill(host string, at sim.Time, _ *exec.Cmd) {
	if host == "c" {
		d.kills = append(d.kills, at)
	}
}

func (d *slowDebugger) BeforeStep(host string, _ sim.Time, cmd *exec.Cmd) {
	if host != "c" {
		return
	}
	d.steps++
	if d.steps == 2 {
		_ = cmd.Process.Signal(syscall.SIGSTOP)
		time.AfterFunc(d.pause, func() { _ = cmd.Process.Signal(syscall.SIGCONT) })
	}
}

func TestDebuggerMayStopAProgramWithoutChangingTheRun(t *testing.T) {
	const text = "host n1 runs ./toy serve\nclient c runs ./toy talk n1:7000\n50ms crash c for=50ms\nsettle 100ms"
	p, err := scenario.Parse(filepath.Join(programtest.Toy(t), "test.txt"), text)
	if err != nil {
		t.Fatal(err)
	}
	want, err := Run(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func(d time.Duration) { stepTimeout = d }(stepTimeout)
	stepTimeout = 100 * time.Millisecond
	d := &slowDebugger{pause: 5 * stepTimeout}
	got, err := Run(t.Context(), p, nil, d)
	if err != nil || got.Digest != want.Digest {
		t.Fatalf("with a debugger the run is %+v, %v; want the digest %x", got, err, want.Digest)
	}
	ms := sim.Time(sim.Millisecond)
	if !slices.Equal(d.starts, []sim.Time{0, 100 * ms}) || !slices.Equal(d.kills, []sim.Time{50 * ms, 200 * ms}) {
		t.Errorf("c has started at %v and was killed at %v", d.starts, d.kills)
	}
}
