package hostdebug

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"

	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/sandbox"
	"gyre/sim"
)

// A run is a child process that runs the scenario with Serve.
type run struct {
	cmd     *exec.Cmd
	order   order
	orders  io.Writer
	replies *json.Decoder
	kill    func() // ends the child, and with it all processes in its sandbox
}

// start starts a run, which waits for the first call of advance.
func (s *Session) start(ctx context.Context) (*run, error) {
	r := &run{cmd: s.Child(), order: order{Host: s.Host, Substitute: s.substitute}}
	r.cmd.Stderr = os.Stderr
	orders, inErr := r.cmd.StdinPipe()
	replies, outErr := r.cmd.StdoutPipe()
	if err := cmp.Or(inErr, outErr); err != nil {
		return nil, err
	}
	r.orders, r.replies = orders, json.NewDecoder(replies)

	ctx, cancel := context.WithCancel(ctx)
	started, ended := make(chan error), make(chan struct{})
	go func() {
		defer close(ended)
		runtime.LockOSThread() // The child is killed when the thread that started it ends.
		defer runtime.UnlockOSThread()
		err := r.cmd.Start()
		started <- err
		if err == nil {
			<-ctx.Done()
			_ = r.cmd.Process.Kill() // It may have ended.
			_ = r.cmd.Wait()
		}
	}()
	r.kill = func() { cancel(); <-ended }
	if err := <-started; err != nil {
		r.kill()
		return nil, sandbox.Refused(err)
	}
	return r, nil
}

// advance lets the run go on until the host's first step at or after the given time, or to its end.
func (r *run) advance(until sim.Time) (got reply, err error) {
	r.order.Until = until
	_ = json.NewEncoder(r.orders).Encode(r.order) // If the child has ended, there is no reply either.
	if err := r.replies.Decode(&got); err != nil {
		return reply{}, fmt.Errorf("the run has ended without a result: %w", err)
	}
	if got.Error != "" {
		return reply{}, errors.New(got.Error)
	}
	return got, nil
}

// visiblePID returns the ID that this process has for a child of parent, given the ID that it has in the sandbox.
func visiblePID(parent, inner int) (int, error) {
	for _, p := range proctree.List(parent) {
		if p.Parent == parent && p.InnerPID() == inner {
			return p.PID, nil
		}
	}
	return 0, errors.New("/proc does not show the process of the program")
}
