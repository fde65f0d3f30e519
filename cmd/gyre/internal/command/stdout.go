package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
)

// CheckedStdout is standard output with error handling. If the reader closes the pipe, the process ends silently
// and without a verdict. Any other write error is reported and also ends the process.
type CheckedStdout struct{ File *os.File }

// Write writes to the file and ends the process if that fails, so that callers need not check each write.
func (o CheckedStdout) Write(b []byte) (int, error) {
	n, err := o.File.Write(b)
	if isClosedPipe(err) {
		Terminate(cli.ClosedPipe)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "gyre: cannot write the output: %v\n", errors.Unwrap(err))
		Terminate(cli.BadUsage)
	}
	return n, nil
}

// RawStdout returns the standard output of cmd without its filter and its error handling.
func RawStdout(cmd *cobra.Command) io.Writer {
	w := cli.Unfiltered(cmd.OutOrStdout())
	if checked, ok := w.(CheckedStdout); ok {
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
