package build

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// Go runs the go command and returns its standard output. If it fails, the error holds its standard error.
// Canceling ctx kills it.
func Go(ctx context.Context, args []string) ([]byte, error) {
	c := exec.CommandContext(ctx, "go", args...)
	cli.WaitForOutput(c, func() error { return c.Process.Kill() })
	c.Env = []string{"GOGC=300"} // It saves the go command and its tools a sixth of their time. The user's value wins.
	var out, problems bytes.Buffer
	c.Stdout, c.Stderr = &out, &problems
	if err := overlay.Go(c); err != nil {
		text := strings.TrimSpace(problems.String())
		if text == "" {
			return nil, fmt.Errorf("go %s: %w", args[0], err)
		}
		return nil, errors.New(text + overlay.CgoHint(text))
	}
	return out.Bytes(), nil
}

// firstBuildError returns the first error in the output of the go command.
func firstBuildError(err error) string {
	for line := range strings.Lines(err.Error()) {
		if !strings.HasPrefix(line, "#") {
			return source.Printable(strings.TrimSpace(line))
		}
	}
	return err.Error()
}
