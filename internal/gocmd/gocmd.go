// Package gocmd runs the go command, and reads its settings.
package gocmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"strings"

	"gyre/internal/cli"
)

// A Cmd is an invocation of the go command.
type Cmd struct{ *exec.Cmd }

// New returns a go command that runs in dir, or in the working directory if that is empty. It is killed when ctx ends
// and, on Linux, when this process does.
func New(ctx context.Context, dir string, args ...string) Cmd {
	c := exec.CommandContext(ctx, "go", args...)
	c.Dir, c.SysProcAttr = dir, dieWithParent()
	cli.WaitForOutput(c, func() error { return c.Process.Kill() })
	return Cmd{c}
}

// With adds variables, as in GOWORK=off, to the environment of c, and returns c.
func (c Cmd) With(variables ...string) Cmd {
	c.Env = append(c.Environ(), variables...)
	return c
}

// WithDefaults is like With, but the variables that are set already keep their values.
func (c Cmd) WithDefaults(variables ...string) Cmd {
	c.Env = append(variables[:len(variables):len(variables)], c.Environ()...)
	return c
}

// Run starts c and waits for it.
func (c Cmd) Run() error {
	runtime.LockOSThread() // The parent-death signal is tied to this thread.
	defer runtime.UnlockOSThread()
	return c.Cmd.Run()
}

// Output runs c and returns its standard output. If it fails, the text of the error is its standard error, which
// c.Stderr gets too.
func (c Cmd) Output() ([]byte, error) {
	var out, problems bytes.Buffer
	stderr := []io.Writer{&problems}
	if c.Stderr != nil {
		stderr = append(stderr, c.Stderr)
	}
	c.Stdout, c.Stderr = &out, io.MultiWriter(stderr...)
	err := c.Run()
	if text := bytes.TrimSpace(problems.Bytes()); err != nil && len(text) > 0 {
		err = fmt.Errorf("%s", text)
	} else if err != nil {
		err = fmt.Errorf("go %s: %w", c.Args[1], err)
	}
	return out.Bytes(), err
}

// FirstProblem returns the first line of a failed command's output that is neither a heading nor a report of progress.
func FirstProblem(output string) string {
	for line := range strings.Lines(output) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' && !strings.HasPrefix(line, "go: downloading ") {
			return cli.Printable(line)
		}
	}
	return cli.Printable(output)
}
