package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/sandbox"
	"gyre/sim"
)

// runDir has the server's socket and the preloaded library, as the server sees it. It is emptied at each start.
const runDir = hostfs.Private + "/server"

// A Server is one life of a real server. The caller kills and reaps its process, and then calls Close.
type Server struct {
	kind       *Kind
	executable string
	pid        int
	home       string   // the real path of the host's working directory
	runDir     *os.File // the path of a socket must be short, so it goes through this descriptor
	started    bool     // it has become ready, or has exited
	polled     bool     // see Config.Polled
	scheduler

	conns      []*conn       // in the order of their arrival
	keepAlive  keepAlive     // of a new connection
	dialed     int32         // how many connections it has had, including those that only tested whether it is ready
	lastClient time.Duration // when it last had a connection
	sent       []byte        // records for the simulator
}

// Config has the settings for one life of a server.
type Config struct {
	Root *hostfs.Root // to which it is confined
	Seed uint64       // for its random numbers, and for the order in which its processes run
	// Polled makes it behave as in earlier releases, whose findings depend on that. Its timers fire only at fixed
	// intervals, and it cannot change the keep-alive of its connections.
	Polled bool
	Schema []Script // with which a new database of Postgres begins
}

// Clocks are the readings of a host's clocks.
type Clocks struct {
	Wall      time.Time
	Monotonic time.Duration
}

// Start starts cmd, which has the user's arguments, as a server of this kind.
func (k *Kind) Start(ctx context.Context, cmd *exec.Cmd, c Config, now Clocks) (s *Server, err error) {
	s = &Server{kind: k, executable: cmd.Path, home: c.Root.Own + hostfs.Home, polled: c.Polled}
	s.random, s.lastClient = sim.Seed(c.Seed).Stream("turn"), now.Monotonic
	s.keepAlive = k.keepAlive(cmd.Args[1:])
	if c.Polled {
		s.keepAlive = k.keepAlive(nil)
	}

	// Prepare the server's files. dir is the real path of the directory for its socket and its library.
	dir := c.Root.Own + runDir
	err = errors.Join(proctree.Available(), os.RemoveAll(dir), os.Mkdir(dir, 0o755))
	if err == nil && k.prepare != nil {
		err = k.prepare(ctx, cmd, s.home, c.Schema)
	}
	if err == nil {
		s.shared, err = preload(cmd, dir, runDir)
	}
	if err != nil {
		return nil, err
	}
	s.shared.seed, s.shared.actsAsTCP = c.Seed, flag(!c.Polled)
	s.setClocks(now)

	// Start it in namespaces of its own.
	cmd.Args = append([]string{cmd.Path}, k.arguments(cmd.Args[1:])...)
	cmd.SysProcAttr = isolate(cmd.SysProcAttr)
	if s.runDir, err = os.Open(dir); err == nil {
		err = explainRefusal(cmd.Start())
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	s.pid = cmd.Process.Pid
	return s, nil
}

// explainRefusal returns the error of a start in new namespaces, with advice if the system has refused them. The
// sandbox of root has no user namespace, so a server may be the first to need one.
func explainRefusal(err error) error {
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSPC) {
		return sandbox.Refused(err)
	}
	return err
}

// Close releases the resources of a server whose process has ended.
func (s *Server) Close() {
	for _, c := range s.conns {
		c.socket.close()
	}
	s.runDir.Close()
	unmapShared(s.shared)
}

// Faults are the faults that act inside a server.
type Faults struct {
	// Overlap is the longest time for which a request is delayed on its way through a server that has sessions.
	Overlap time.Duration
	// HaltOnCommit makes the server halt after its next commit that changes data, before it answers.
	HaltOnCommit bool
}

// An Input is what reaches a server at one moment of virtual time.
type Input struct {
	Now     Clocks
	Faults  Faults
	Records []byte // as a simulated program receives them
	Tick    bool   // the time that the last Output asked for has come
	Stop    bool   // the server is asked to shut down
}

// An Output is what a server has done in one step.
type Output struct {
	Records  []byte        // as a simulated program sends them; valid until the next step
	NextTick time.Duration // after how long it needs a step even without input; 0 if it does not
	Exited   bool
}

// Step passes an input to the server, and waits in real time until the server has done all that it can. The first step
// also waits until it is ready. An error of ctx means that it took too long.
func (s *Server) Step(ctx context.Context, in Input) (Output, error) {
	s.sent = s.sent[:0]
	s.setClocks(in.Now)
	s.firesTimers = in.Tick || !s.polled
	if !s.started {
		if err := s.await(ctx, s.kind.isReady); err != nil {
			return Output{}, err
		}
		s.started = true
		s.send(overlay.Listen, uint64(s.kind.Port), nil)
	}
	s.shared.overlap, s.shared.haltOnCommit = in.Faults.Overlap, flag(in.Faults.HaltOnCommit)
	if len(s.conns) > 0 {
		s.lastClient = in.Now.Monotonic
	}
	if len(in.Records) == 0 {
		s.runNext() // Nothing has run since the last step, so a timer can fire without another look at the processes.
	}
	if err := s.deliver(ctx, in.Records); err != nil {
		return Output{}, err
	}
	if in.Stop && !s.hasExited() && !s.HasHalted() {
		if err := s.stop(ctx); err != nil {
			return Output{}, err
		}
	}
	return Output{Records: s.sent, NextTick: s.nextTick(in.Now), Exited: s.hasExited()}, nil
}

// deliver passes records to the server one at a time, so that requests that arrive together do not race in real time.
// Without records it only collects what the server has done by itself.
func (s *Server) deliver(ctx context.Context, records []byte) error {
	const atomicWrite = 16 << 10 // A socket passes on this much in one piece.
	for {
		if len(records) > 0 {
			kind, id, body, rest := overlay.NextRecord(records)
			// A record wakes at most one process, which need not wait for its turn. That saves a third of a request's time.
			if len(body) <= atomicWrite {
				s.shared.turn.Store(anybody)
			}
			s.receive(kind, id, body)
			forward(s.conns, s.forwardRequests)
			records = rest
		}
		if err := s.relay(ctx); err != nil || len(records) == 0 || s.HasHalted() {
			return err
		}
	}
}

// stop shuts the server down, and relays its last words. A server may refuse, as Redis does if it cannot save its data.
func (s *Server) stop(ctx context.Context) error {
	const patience = 30 * time.Second
	s.shared.overlap, s.shared.haltOnCommit = 0, 0
	s.processes[0].Signal(s.kind.stopSignal)
	began, skipped := time.Now(), s.skipped
	refuses := func(*Server) bool { return max(time.Since(began), s.skipped-skipped) > patience }
	if err := s.await(ctx, refuses); err != nil {
		return err
	}
	return s.relay(ctx)
}

// await waits until the server is blocked and done is true, or until it has exited. Starting and stopping take no
// virtual time, so the server's timers fire early meanwhile.
func (s *Server) await(ctx context.Context, done func(*Server) bool) error {
	s.firesTimers = true
	for {
		if err := s.runUntilBlocked(ctx); err != nil || s.hasExited() || done(s) {
			return err
		}
		if !s.skipToNextTimer() {
			proctree.Pause(time.Millisecond)
		}
	}
}

// runUntilBlocked runs the server's processes, one at a time, until none can do anything more at this time.
func (s *Server) runUntilBlocked(ctx context.Context) (err error) {
	for {
		if s.processes, err = proctree.AwaitIdle(ctx, s.pid, s.processes); err != nil || !s.runNext() {
			return err
		}
	}
}

func (s *Server) hasExited() bool { return len(s.processes) == 0 || s.processes[0].Exited }

// The intervals at which the timers of a polled server fire. They are also those at which the simulator looks for
// answers of a server with real timers.
const (
	tickWhileAsked = 100 * time.Millisecond // a client waits for an answer
	tickWhileIdle  = time.Second            // clients are connected
)

// nextTick returns after how long the server needs a step even if nothing arrives, or 0 if it does not.
func (s *Server) nextTick(now Clocks) (after time.Duration) {
	if s.polled || !s.isPreloaded() {
		for _, c := range s.conns {
			if c.awaitsAnswer {
				return tickWhileAsked
			}
			after = tickWhileIdle
		}
		return after
	}
	after = s.untilNextTimer()
	// Redis has ten timers a second. While nobody can see them, they may be late by a part of the time for which that has
	// been so, which makes a long outage cheap.
	if after > 0 && len(s.conns) == 0 {
		after = max(after, (now.Monotonic-s.lastClient)/10)
	}
	return after
}

func (s *Server) dial() (socket, error) {
	socket, err := dialUnix(fmt.Sprintf("/proc/self/fd/%d/%s", s.runDir.Fd(), s.kind.socket))
	if err == nil {
		s.dialed++
	}
	return socket, err
}

// acceptsConnection opens a connection to the server and closes it again. It reports whether that worked.
func (s *Server) acceptsConnection() bool {
	socket, err := s.dial()
	if err == nil {
		socket.close()
	}
	return err == nil
}
