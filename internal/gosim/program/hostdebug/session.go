// Package hostdebug opens Delve in the program of one host, at one moment of a scenario's run.
//
// The run takes place in a child process in the sandbox, which holds it at that moment (see [Serve]). Delve attaches
// from outside, where it has the terminal, an editor can reach it, and Linux lets the sandbox's owner trace any process
// in it. The simulator waits for a program that Delve has stopped as for any other step, so the cluster stands still.
package hostdebug

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"sync/atomic"
	"time"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/delve"
	"gyre/internal/gosim/proctree"
	"gyre/sim"
)

// A Session is one use of the debugger.
type Session struct {
	Host   string
	At     sim.Time
	Break  string // a location in Delve's syntax, or empty
	Listen string // the address at which Delve waits for an editor; if it is empty, Delve uses the terminal

	Delve string           // the path of dlv
	Child func() *exec.Cmd // returns a command in the sandbox that calls Serve
	Out   io.Writer

	digest     uint64       // of the run without a debugger
	substitute substitute   // zero if the program runs as it was built
	waiting    *delve.Frame // the goroutine that is inside a call at Break, if no breakpoint finds the moment
}

// Prepare checks that the host runs at that time, builds its program without optimizations, and finds out how to stop
// at Break. Each of these takes a run.
func (s *Session) Prepare(ctx context.Context) error {
	first, end, err := s.rehearse(ctx)
	if err != nil {
		return err
	}
	if err := s.checkRunning(first, end); err != nil {
		return err
	}
	s.digest = end.Digest
	if err := s.useUnoptimized(ctx, first.Executable); err != nil && ctx.Err() == nil {
		s.substitute = substitute{}
		s.say("The program stays optimized, so some variables may be unreadable: %v.", err)
	}
	if s.Break == "" || ctx.Err() != nil {
		return ctx.Err()
	}
	r, h, err := s.runTo(ctx, s.At)
	if err != nil {
		return err
	}
	defer r.kill()
	var pass func()
	if h.At == s.At && !h.Last {
		pass = func() { _, _ = r.advance(s.At + 1) } // Delve notices if the program ends.
	}
	s.waiting, err = (&delve.Program{Delve: s.Delve, PID: h.PID}).Locate(ctx, s.Break, pass)
	return err
}

// rehearse runs the scenario to its end. It also returns the halt at s.At, or nil if there is none.
func (s *Session) rehearse(ctx context.Context) (*halt, *ending, error) {
	r, err := s.start(ctx)
	if err != nil {
		return nil, nil, err
	}
	defer r.kill()
	first, err := r.advance(s.At)
	if err != nil || first.End != nil {
		return nil, first.End, err
	}
	last, err := r.advance(sim.Never)
	return first.Halt, last.End, err
}

// checkRunning returns an error unless the host's program runs at s.At.
func (s *Session) checkRunning(h *halt, end *ending) error {
	switch {
	case s.At > end.At:
		return fmt.Errorf("--at %s is past the end of the run, at %s", explain.At(s.At), explain.At(end.At))
	case h != nil && h.Began <= s.At:
		return nil
	}
	why := "it does not start in this run"
	switch {
	case h != nil && end.Exited >= 0:
		why = fmt.Sprintf("it is down from %s to %s", explain.At(end.Exited), explain.At(h.Began))
	case h != nil:
		why = "it starts at " + explain.At(h.Began).String()
	case end.Exited >= 0:
		why = "it is down from " + explain.At(end.Exited).String() + " on"
	}
	return fmt.Errorf("%s is not running at %s: %s", s.Host, explain.At(s.At), why)
}

// useUnoptimized makes the host run a copy of executable in which all variables can be read. It fails unless the run
// stays the same.
func (s *Session) useUnoptimized(ctx context.Context, executable string) error {
	unoptimized, err := buildUnoptimized(ctx, executable)
	if err != nil || unoptimized == "" {
		return err
	}
	s.substitute = substitute{Old: executable, New: unoptimized}
	_, end, err := s.rehearse(ctx)
	if err == nil && end.Digest != s.digest {
		return fmt.Errorf("a new build of it runs differently; has the source changed since it was built")
	}
	return err
}

// runTo starts a run, and returns it when it is held at the given time.
func (s *Session) runTo(ctx context.Context, at sim.Time) (*run, *halt, error) {
	r, err := s.start(ctx)
	if err != nil {
		return nil, nil, err
	}
	got, err := r.advance(at)
	if err == nil && got.Halt == nil {
		err = fmt.Errorf("%s has ended earlier than in the run before: see gyre run --twice", s.Host)
	}
	if err == nil {
		got.Halt.PID, err = visiblePID(r.cmd.Process.Pid, got.Halt.PID)
	}
	if err != nil {
		r.kill()
		return nil, nil, err
	}
	return r, got.Halt, nil
}

// Run holds the run at the moment, and opens Delve. When the user has ended that, it lets the run finish, and says
// whether the debugger has changed it. Prepare must have succeeded.
func (s *Session) Run(ctx context.Context) error {
	at := s.At
	if s.waiting != nil {
		at++ // The moment must be over.
	}
	r, h, err := s.runTo(ctx, at)
	if err != nil {
		return err
	}
	defer r.kill()
	s.announce(h)

	delveRuns, delveEnded := context.WithCancel(ctx)
	defer delveEnded()
	finished := make(chan *ending, 1)
	var attached atomic.Bool
	go func() {
		// The run may go on once Delve has the program, which stays stopped until the user continues it.
		for delveRuns.Err() == nil && !attached.Load() {
			time.Sleep(5 * time.Millisecond)
			attached.Store(proctree.IsTraced(h.PID))
		}
		if h.Last { // The program must last as long as Delve.
			<-delveRuns.Done()
		}
		last, _ := r.advance(sim.Never) // The session has been useful even if the rest of the run fails.
		finished <- last.End
	}()
	// Delve also fails if the program ends while it detaches, which virtual time makes likely. That does no harm.
	if err := s.openDelve(ctx, &delve.Program{Delve: s.Delve, PID: h.PID}); err != nil && !attached.Load() {
		return err
	}
	delveEnded()
	if end := <-finished; end != nil && end.Digest == s.digest {
		s.say("The debugger has not changed the run: its hash is %016x.", s.digest)
	} else if ctx.Err() == nil {
		s.say("The run has ended differently, as it does if the program is killed or changed.")
	}
	return nil
}

// announce tells the user where the program stands.
func (s *Session) announce(h *halt) {
	s.say("%s is stopped at %s, and the other hosts wait for it.", s.Host, explain.At(s.At))
	switch w := s.waiting; {
	case w != nil:
		s.say("Goroutine %d waits in the call at %s, its frame %d.", w.Goroutine, s.Break, w.Depth)
		if w.Others > 0 {
			s.say("The same line has %s.", cli.Plural(w.Others, "older goroutine"))
		}
	case s.Break != "":
		s.say("It runs on to %s.", s.Break)
	case !h.Last:
		s.say("Set a breakpoint and continue: its next step is at %s.", explain.At(h.At))
	}
	if h.Last {
		s.say("It takes no more steps until it is killed at %s, so it cannot continue.", explain.At(h.At))
	}
}

func (s *Session) openDelve(ctx context.Context, p *delve.Program) error {
	var breakpoints []delve.Breakpoint
	if s.Break != "" && s.waiting == nil {
		breakpoints = []delve.Breakpoint{{Name: "moment", Location: s.Break}}
	}
	switch {
	case s.Listen != "":
		return p.Serve(ctx, s.Listen, breakpoints, s.Out, func(address string) {
			s.say("Delve listens at %s. Attach your editor, or press Ctrl-C to end it.", address)
		})
	case len(breakpoints) > 0:
		return p.Interact(ctx, breakpoints)
	}
	return p.Look(ctx, s.waiting)
}

func (s *Session) say(format string, args ...any) {
	fmt.Fprint(s.Out, cli.Hang(cli.Printable(fmt.Sprintf(format, args...)), cli.Width(cli.PageWidth), 0))
}
