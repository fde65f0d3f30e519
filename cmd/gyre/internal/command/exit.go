package command

import (
	"os"

	"gyre/internal/cli"
)

// These are the exit codes of gyre. Scripts rely on them, so they never change.
const (
	ExitOK               = 0
	ExitViolated         = 1
	ExitBadUsage         = 2
	ExitInconclusive     = 3
	exitInternalError    = 4
	exitNondeterministic = 5
	ExitInterrupted      = 130 // 128 + SIGINT, as a shell reports it
	ExitClosedPipe       = 141 // 128 + SIGPIPE
)

// ExitText is the table of exit codes in the help.
const ExitText = `Exit codes:
  0    no run that counts has failed, or everything is as expected
  1    a property is violated, a test fails, or something is not as expected
  2    bad usage or input
  3    inconclusive: for example, a limit was reached before a verdict
  4    internal error in Gyre
  5    nondeterminism: two runs with the same seed differ
  130  interrupted
  141  the reader of the output closed the pipe`

// ExitCode maps the outcome of a command to the exit code of the process. No other code chooses an exit code. An
// outcome that is missing here is a bug in Gyre, and so counts as an internal error.
func ExitCode(outcome cli.Outcome) int {
	switch outcome {
	case cli.Holds:
		return ExitOK
	case cli.Violated:
		return ExitViolated
	case cli.BadUsage:
		return ExitBadUsage
	case cli.Inconclusive:
		return ExitInconclusive
	case cli.Nondeterministic:
		return exitNondeterministic
	case cli.Interrupted:
		return ExitInterrupted
	case cli.ClosedPipe:
		return ExitClosedPipe
	}
	return exitInternalError
}

// OutcomeOfExit is the inverse of exitCode, for a child process. One that a signal has killed was interrupted.
func OutcomeOfExit(code int) cli.Outcome {
	for _, outcome := range []cli.Outcome{
		cli.Holds, cli.Violated, cli.BadUsage, cli.Inconclusive, cli.InternalError, cli.Nondeterministic, cli.ClosedPipe,
	} {
		if ExitCode(outcome) == code {
			return outcome
		}
	}
	return cli.Interrupted
}

// Terminate ends the process with the exit code of the outcome.
func Terminate(outcome cli.Outcome) { os.Exit(ExitCode(outcome)) }
