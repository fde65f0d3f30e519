package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
)

// CheckedStdout is standard output with error handling. If the reader closes the pipe, the process ends silently
// and without a verdict. Any other write error is reported once, and the command goes on without output, so that a full
// disk does not hide a finding from the exit code.
type CheckedStdout struct {
	File      *os.File
	hasFailed atomic.Bool
}

// Write writes to the file and handles its errors, so that callers need not check each write.
func (o *CheckedStdout) Write(b []byte) (int, error) {
	if o.hasFailed.Load() {
		return len(b), nil
	}
	_, err := o.File.Write(b)
	if isClosedPipe(err) {
		Terminate(cli.ClosedPipe)
	}
	if err != nil && !o.hasFailed.Swap(true) {
		fmt.Fprintf(os.Stderr, "gyre: cannot write the output: %v\n", errors.Unwrap(err))
	}
	return len(b), nil
}

// ExitCode returns the exit code of a command that has ended with code. It is no success if output was lost.
func (o *CheckedStdout) ExitCode(code int) int {
	if o.hasFailed.Load() {
		return ExitCode(cli.Worse(OutcomeOfExit(code), cli.BadUsage))
	}
	return code
}

// RawStdout returns the standard output of cmd without its filter and its error handling.
func RawStdout(cmd *cobra.Command) io.Writer {
	w := cli.Unfiltered(cmd.OutOrStdout())
	if checked, ok := w.(*CheckedStdout); ok {
		return checked.File
	}
	return w
}

// isClosedPipe reports whether a write failed because the reader has closed the pipe. Windows has two error codes
// of its own for that.
func isClosedPipe(err error) bool {
	const brokenPipe, noData = syscall.Errno(109), syscall.Errno(232)
	return errors.Is(err, syscall.EPIPE) ||
		runtime.GOOS == "windows" && (errors.Is(err, brokenPipe) || errors.Is(err, noData))
}
