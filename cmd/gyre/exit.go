package main

import (
	"os"

	"gyre/internal/cli"
)

// These are the exit codes of gyre. Scripts rely on them, so they never change.
const (
	exitOK               = 0
	exitViolated         = 1
	exitBadUsage         = 2
	exitInconclusive     = 3
	exitInternalError    = 4
	exitNondeterministic = 5
	exitInterrupted      = 130 // 128 + SIGINT, as a shell reports it
	exitClosedPipe       = 141 // 128 + SIGPIPE
)

// exitText is the table of exit codes in the help.
const exitText = `Exit codes:
  0    every property holds, or everything is as expected
  1    a property is violated, a test fails, or something is not as expected
  2    bad usage or input
  3    inconclusive: for example, a limit was reached before a verdict
  4    internal error in Gyre
  5    nondeterminism: two runs with the same seed differ
  130  interrupted
  141  the reader of the output closed the pipe`

// exitCode maps the outcome of a command to the exit code of the process. No other code chooses an exit code. An
// outcome that is missing here is a bug in Gyre, and so counts as an internal error.
func exitCode(outcome cli.Outcome) int {
	switch outcome {
	case cli.Holds:
		return exitOK
	case cli.Violated:
		return exitViolated
	case cli.BadUsage:
		return exitBadUsage
	case cli.Inconclusive:
		return exitInconclusive
	case cli.Nondeterministic:
		return exitNondeterministic
	case cli.Interrupted:
		return exitInterrupted
	case cli.ClosedPipe:
		return exitClosedPipe
	}
	return exitInternalError
}

// outcomeOfExit is the inverse of exitCode, for a child process. One that a signal has killed was interrupted.
func outcomeOfExit(code int) cli.Outcome {
	for _, outcome := range []cli.Outcome{
		cli.Holds, cli.Violated, cli.BadUsage, cli.Inconclusive, cli.InternalError, cli.Nondeterministic, cli.ClosedPipe,
	} {
		if exitCode(outcome) == code {
			return outcome
		}
	}
	return cli.Interrupted
}

// terminate ends the process with the exit code of the outcome.
func terminate(outcome cli.Outcome) { os.Exit(exitCode(outcome)) }
