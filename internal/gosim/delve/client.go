package delve

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"net/rpc/jsonrpc"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// This file is a client of Delve's JSON-RPC API, version 2. Its types have only the fields that Gyre needs.

// A server is a headless Delve that has started a program and stopped it before its first instruction.
type server struct {
	*rpc.Client
	address string
	process *exec.Cmd
	copied  chan struct{} // closed when Delve's output has ended
}

// serve starts a headless Delve for the program and connects to it. The output of both goes to out. Canceling ctx
// ends them.
func (p *Program) serve(ctx context.Context, out io.Writer, flags ...string) (*server, error) {
	cmd := exec.CommandContext(ctx, p.Delve, p.execArgs(append([]string{"--headless", "--api-version=2"}, flags...))...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // Delve then kills the program
	cmd.WaitDelay = 5 * time.Second
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return nil, err
	}

	s, lines := &server{process: cmd, copied: make(chan struct{})}, bufio.NewReader(output)
	var diagnostics bytes.Buffer // what Delve prints before it accepts a client, which explains why it does not
	s.address, err = readAddress(lines, &diagnostics)
	if err == nil {
		err = s.connect()
	}
	if err != nil {
		_ = cmd.Cancel() // it has usually exited
		rest, _ := io.ReadAll(lines)
		fmt.Fprintf(&diagnostics, "%.2000s", rest)
		err = errors.Join(err, cmd.Wait())
		reason := cmp.Or(strings.TrimSpace(diagnostics.String()), err.Error())
		if p.PID != 0 {
			return nil, fmt.Errorf("dlv could not attach to the program: %s", reason)
		}
		return nil, fmt.Errorf("dlv could not start the test: %s", reason)
	}
	go func() {
		defer close(s.copied)
		_, _ = io.Copy(out, lines) // the end of the process shows any error
	}()
	return s, nil
}

// readAddress reads Delve's output up to the line that says where it listens, and copies the other lines to skipped.
func readAddress(lines *bufio.Reader, skipped *bytes.Buffer) (address string, err error) {
	const banner = "API server listening at: "
	for address == "" && err == nil {
		var line string
		line, err = lines.ReadString('\n')
		if rest, isBanner := strings.CutPrefix(line, banner); isBanner {
			address = strings.TrimSpace(rest)
		} else {
			skipped.WriteString(line)
		}
	}
	return address, err
}

// connect connects to Delve and checks that it has started the program.
func (s *server) connect() (err error) {
	s.Client, err = jsonrpc.Dial("tcp", s.address)
	if err != nil {
		return err
	}
	// Delve listens before it starts the program, so only a call shows that this has worked.
	return s.Call("RPCServer.ProcessPid", struct{}{}, new(any))
}

// wait waits until Delve has exited.
func (s *server) wait() error {
	<-s.copied
	return s.process.Wait()
}

// kill ends the program and Delve.
func (s *server) kill() {
	if err := s.Call("RPCServer.Detach", struct{ Kill bool }{true}, new(any)); err != nil {
		_ = s.process.Cancel() // the program has exited, or the connection is gone
	}
	_ = s.Close()
	_ = s.process.Wait() // nothing depends on how it ends
}

// anyGoroutine is the scope of the thread that has stopped.
var anyGoroutine = struct{ GoroutineID int }{-1}

// addresses returns the addresses that a location in Delve's syntax stands for.
func (s *server) addresses(location string) (all []uint64, err error) {
	var reply struct {
		Locations []struct {
			PC  uint64
			PCs []uint64
		}
	}
	err = s.Call("RPCServer.FindLocation", map[string]any{"Scope": anyGoroutine, "Loc": location}, &reply)
	for _, l := range reply.Locations {
		if len(l.PCs) == 0 {
			l.PCs = []uint64{l.PC}
		}
		all = append(all, l.PCs...)
	}
	return all, err
}

// An instruction is a machine instruction and its place in the source.
type instruction struct {
	PC   uint64
	File string
	Line int
}

// callBefore returns the call instruction that returns to returnPC.
func (s *server) callBefore(returnPC uint64) (instruction, error) {
	var reply struct {
		Disassemble []struct {
			Loc   instruction
			Bytes []byte
		}
	}
	// Without an end, Delve disassembles the whole function that contains the address.
	err := s.Call("RPCServer.Disassemble", map[string]any{"Scope": anyGoroutine, "StartPC": returnPC - 1}, &reply)
	if err != nil {
		return instruction{}, err
	}
	for _, candidate := range reply.Disassemble {
		if candidate.Loc.PC+uint64(len(candidate.Bytes)) == returnPC {
			return candidate.Loc, nil
		}
	}
	return instruction{}, fmt.Errorf("no instruction ends at %#x", returnPC)
}

// setBreakpoint sets a breakpoint and returns its ID. At each hit, Delve evaluates the integer expressions.
func (s *server) setBreakpoint(b Breakpoint, expressions ...string) (id int, err error) {
	addresses, err := s.addresses(b.Location)
	if err != nil {
		return 0, err
	}
	var reply struct{ Breakpoint struct{ ID int } }
	err = s.Call("RPCServer.CreateBreakpoint", map[string]any{
		"Breakpoint": map[string]any{"name": b.Name, "addrs": addresses, "Cond": b.Condition, "variables": expressions},
		"LocExpr":    b.Location, // with which Delve sets it again after a restart
	}, &reply)
	return reply.Breakpoint.ID, err
}

func (s *server) clearBreakpoint(id int) error {
	return s.Call("RPCServer.ClearBreakpoint", struct{ Id int }{id}, new(any))
}

// A hit is a stop at a breakpoint.
type hit struct {
	breakpoint int
	values     []uint64 // of the breakpoint's expressions
}

// resume runs the program until it hits a breakpoint of setBreakpoint. It returns nil if the program ends or crashes
// first.
func (s *server) resume() (*hit, error) {
	for {
		var reply struct {
			State struct {
				Exited        bool
				CurrentThread struct {
					BreakPoint     *struct{ ID int }
					BreakPointInfo struct{ Variables []struct{ Value string } }
				}
			}
		}
		if err := s.Call("RPCServer.Command", struct{ Name string }{"continue"}, &reply); err != nil {
			return nil, err
		}
		thread := reply.State.CurrentThread
		crashed := thread.BreakPoint != nil && thread.BreakPoint.ID < 0 // Delve's own breakpoints have negative IDs
		if reply.State.Exited || crashed {
			return nil, nil
		}
		if thread.BreakPoint == nil { // the test calls runtime.Breakpoint
			continue
		}
		h := &hit{breakpoint: thread.BreakPoint.ID}
		for _, v := range thread.BreakPointInfo.Variables {
			n, err := strconv.ParseUint(v.Value, 10, 64)
			if err != nil {
				return nil, fmt.Errorf("reading the state of the replay: %w", err)
			}
			h.values = append(h.values, n)
		}
		return h, nil
	}
}

// restart starts the program again.
func (s *server) restart() error { return s.Call("RPCServer.Restart", struct{}{}, new(any)) }
