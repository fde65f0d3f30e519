package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
)

// runDir has the server's socket and the preloaded library, as the server sees it. It is emptied at each start.
const runDir = hostfs.Private + "/server"

// A Server is one life of a real server. The caller kills and reaps its process, and then calls Close.
type Server struct {
	kind      *Kind
	pid       int
	home      string             // the real path of the host's working directory
	runDir    *os.File           // the path of a socket must be short, so it goes through this descriptor
	clock     *os.File           // nil if the server has the real clock
	processes []proctree.Process // when they were last all blocked
	started   bool               // it has become ready, or has exited
	conns     []*conn            // in the order of their arrival
	sent      []byte             // records for the simulator
}

// Start starts cmd, which has the user's arguments and is confined to root, as a server of this kind. Its clock begins
// at now, and seed determines the random numbers that can be controlled.
func (k *Kind) Start(
	ctx context.Context, cmd *exec.Cmd, root *hostfs.Root, now time.Time, seed uint64,
) (s *Server, err error) {
	s = &Server{kind: k, home: root.Own + hostfs.Home}

	// Prepare the server's files. dir is the real path of the directory for its socket and its clock.
	dir := root.Own + runDir
	err = errors.Join(proctree.Available(), os.RemoveAll(dir), os.Mkdir(dir, 0o755))
	if err == nil && k.prepare != nil {
		err = k.prepare(ctx, cmd.Path, s.home)
	}
	if err != nil {
		return nil, err
	}

	// Start it in namespaces of its own, with the virtual clock.
	cmd.Args = append([]string{cmd.Path}, k.arguments(cmd.Args[1:])...)
	cmd.SysProcAttr = isolate(cmd.SysProcAttr)
	s.runDir, err = os.Open(dir)
	err = errors.Join(err, s.preload(cmd, dir, seed), s.setClock(now))
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	s.pid = cmd.Process.Pid
	return s, nil
}

// Close releases the resources of a server whose process has ended.
func (s *Server) Close() {
	for _, c := range s.conns {
		c.socket.close()
	}
	s.runDir.Close()
	s.clock.Close()
}

// An Input is what reaches a server at one moment of virtual time.
type Input struct {
	Now     time.Time // on the host's clock
	Records []byte    // as a simulated program receives them
	Tick    bool      // the time that the last Output asked for has come
	Stop    bool      // the server is asked to shut down
}

// An Output is what a server has done in one step.
type Output struct {
	Records  []byte        // as a simulated program sends them; valid until the next step
	NextTick time.Duration // when the server should look at its clock; 0 if it need not
	Exited   bool
}

// The simulator cannot know when a server's next timeout is due, so it lets the server look at these intervals.
const (
	tickWhileAsked = 100 * time.Millisecond // a client waits for an answer
	tickWhileIdle  = time.Second            // clients are connected
)

// Step passes an input to the server, and waits in real time until the server has done all that it can. The first step
// also waits until it is ready. An error of ctx means that it took too long.
func (s *Server) Step(ctx context.Context, in Input) (Output, error) {
	s.sent = s.sent[:0]
	if err := s.setClock(in.Now); err != nil {
		return Output{}, err
	}
	if !s.started {
		if err := s.await(ctx, s.kind.isReady); err != nil {
			return Output{}, err
		}
		s.started = true
		s.send(overlay.Listen, uint64(s.kind.Port), nil)
	}
	// A server with the virtual clock does not notice by itself that time has passed.
	if in.Tick && s.clock != nil {
		s.kind.checkTimeouts(s)
	}
	if err := s.deliver(ctx, in.Records); err != nil {
		return Output{}, err
	}
	if in.Stop && !s.hasExited() {
		if err := s.stop(ctx); err != nil {
			return Output{}, err
		}
	}
	return Output{Records: s.sent, NextTick: s.nextTick(), Exited: s.hasExited()}, nil
}

// deliver passes records to the server one at a time, so that requests that arrive together do not race. Without
// records it only collects what the server has done by itself.
func (s *Server) deliver(ctx context.Context, records []byte) error {
	for {
		if len(records) > 0 {
			kind, id, body, rest := overlay.NextRecord(records)
			s.receive(kind, id, body)
			records = rest
		}
		if err := s.relay(ctx); err != nil || len(records) == 0 {
			return err
		}
	}
}

// stop shuts the server down, and relays its last words. A server may refuse, as Redis does if it cannot save its data.
func (s *Server) stop(ctx context.Context) error {
	const patience = 30 * time.Second
	s.processes[0].Signal(s.kind.stopSignal)
	began := time.Now()
	if err := s.await(ctx, func(*Server) bool { return time.Since(began) > patience }); err != nil {
		return err
	}
	return s.relay(ctx)
}

// await waits until the server is blocked and done is true, or until it has exited.
func (s *Server) await(ctx context.Context, done func(*Server) bool) error {
	for {
		if err := s.awaitIdle(ctx); err != nil || s.hasExited() || done(s) {
			return err
		}
		proctree.Pause(time.Millisecond)
	}
}

func (s *Server) awaitIdle(ctx context.Context) (err error) {
	s.processes, err = proctree.AwaitIdle(ctx, s.pid, s.processes)
	return err
}

func (s *Server) hasExited() bool { return len(s.processes) == 0 || s.processes[0].Exited }

func (s *Server) nextTick() (after time.Duration) {
	for _, c := range s.conns {
		if c.awaitsAnswer {
			return tickWhileAsked
		}
		after = tickWhileIdle
	}
	return after
}

func (s *Server) dial() (socket, error) {
	return dialUnix(fmt.Sprintf("/proc/self/fd/%d/%s", s.runDir.Fd(), s.kind.socket))
}

// acceptsConnection opens a connection to the server and closes it again. It reports whether that worked.
func (s *Server) acceptsConnection() bool {
	socket, err := s.dial()
	if err == nil {
		socket.close()
	}
	return err == nil
}
