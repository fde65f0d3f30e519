// Package delve runs a test binary that replays a schedule under the debugger Delve, with breakpoints in the user's
// code at the steps of the schedule and at the failure. It also attaches Delve to the process of a simulated host.
//
// The stops in a test have these limits:
//
//   - Delve stops only at the last ten preemptions and delays. If a schedule has more than 300 steps, or its run more
//     than about 250,000 operations, Delve stops at none of them, and any edit can break the replay.
//   - If a line runs 1,000 times before its stop, Delve stops inside the standard library instead. Use stack and
//     frame there.
//   - restart loses a stop in the header of a loop.
package delve

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/install"
)

// ErrNotInstalled is the error of Find.
var ErrNotInstalled = errors.New("Delve is not installed. To install it:\n" +
	"on any system: go install github.com/go-delve/delve/cmd/dlv@latest" +
	install.Package{
		Fedora: "delve", MacOS: "brew install delve", Container: "it also needs --cap-add SYS_PTRACE",
	}.Advice())

// Find returns the path of dlv. It looks in the PATH and then where go install, and so VS Code, puts programs.
func Find() (string, error) {
	candidates := []string{"dlv"}
	if dir := gocmd.Getenv("GOBIN"); dir != "" {
		candidates = append(candidates, filepath.Join(dir, "dlv"))
	}
	for _, dir := range filepath.SplitList(gocmd.Getenv("GOPATH")) {
		candidates = append(candidates, filepath.Join(dir, "bin", "dlv"))
	}
	for _, name := range candidates {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", ErrNotInstalled
}

// A Program is a test binary into which an overlay.Replay is compiled, or a process that is running already.
type Program struct {
	Delve  string // the path of dlv
	Binary string
	Dir    string // its working directory
	Args   []string
	PID    int // if it is not 0, Delve attaches to this process and starts none
}

// A Breakpoint is a breakpoint in Delve's syntax.
type Breakpoint struct {
	Name      string
	Location  string
	Condition string // empty for none
}

// execArgs returns the arguments with which dlv starts the program, or attaches to it.
func (p *Program) execArgs(flags []string) []string {
	if p.PID != 0 {
		return slices.Concat([]string{"attach"}, flags, []string{strconv.Itoa(p.PID)})
	}
	return slices.Concat([]string{"exec", "--wd", p.Dir}, flags, []string{p.Binary, "--"}, p.Args)
}

// Interact runs the program up to its first breakpoint in Delve's terminal client, which has this process's standard
// input and output. It returns when the user quits or ctx is canceled.
func (p *Program) Interact(ctx context.Context, breakpoints []Breakpoint) error {
	var script strings.Builder
	for _, b := range breakpoints {
		fmt.Fprintf(&script, "break %s %s\n", b.Name, b.Location)
		if b.Condition != "" {
			fmt.Fprintf(&script, "condition %s %s\n", b.Name, b.Condition)
		}
	}
	return p.interact(ctx, script.String()+"continue\n")
}

// Look is like Interact, but leaves the program stopped where it is. It selects the frame f, unless that is nil.
func (p *Program) Look(ctx context.Context, f *Frame) error {
	if f == nil {
		return p.interact(ctx, "")
	}
	return p.interact(ctx, fmt.Sprintf("goroutine %d\nframe %d\n", f.Goroutine, f.Depth))
}

// interact runs Delve's terminal client, which begins with the commands of the script.
func (p *Program) interact(ctx context.Context, script string) error {
	file, err := os.CreateTemp("", "dlv")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	_, err = file.WriteString(script)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	// Without a terminal, the commands come from a pipe.
	flags := []string{"--init", file.Name(), "--allow-non-terminal-interactive"}
	c := exec.CommandContext(ctx, p.Delve, p.execArgs(flags)...)
	c.Stdin, c.Stdout, c.Stderr = os.Stdin, os.Stdout, os.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("dlv: %w", err)
	}
	return nil
}

// Serve runs the program in a headless Delve that listens at address, for clients of JSON-RPC or of the Debug Adapter
// Protocol. It sets the breakpoints and leaves the program stopped at its start, since editors resume a program when
// they attach. It then calls ready with the actual address, and returns when a client ends Delve or ctx is canceled.
// The output of Delve and the program goes to out.
func (p *Program) Serve(
	ctx context.Context, address string, breakpoints []Breakpoint, out io.Writer, ready func(address string),
) error {
	s, err := p.serve(ctx, out, "--listen", address, "--accept-multiclient")
	if err != nil {
		return err
	}
	for _, b := range breakpoints {
		if _, err := s.setBreakpoint(b); err != nil {
			s.kill()
			return fmt.Errorf("setting the breakpoint %s: %w", b.Name, err)
		}
	}
	// Close only this connection. Delve keeps running for the next client.
	if err := s.Close(); err != nil {
		return err
	}
	ready(s.address)
	return s.wait()
}
