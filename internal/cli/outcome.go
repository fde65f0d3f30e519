// Package cli holds what all commands share: outcomes and usage errors, signal handling, tables, progress lines and
// helpers for formatting text.
package cli

import (
	"errors"
	"fmt"
	"slices"
)

// An Outcome says how a command ended. Only the main package maps outcomes to exit codes.
type Outcome string

// These are the outcomes of a command.
const (
	Holds            Outcome = "holds"            // Every property holds, or everything is as expected.
	Violated         Outcome = "violated"         // A property is violated, or something is not as expected.
	BadUsage         Outcome = "bad usage"        // A flag or the input is invalid.
	Inconclusive     Outcome = "inconclusive"     // A limit was reached before there was a verdict.
	InternalError    Outcome = "internal error"   // An assertion in Gyre itself failed.
	Nondeterministic Outcome = "nondeterministic" // Two runs with the same seed gave different results.
	Interrupted      Outcome = "interrupted"      // The user pressed Ctrl-C, or the process received SIGTERM.
	ClosedPipe       Outcome = "closed pipe"      // The reader of the output closed the pipe.
)

// An OutcomeError ends a command with an outcome. Err is nil if the command has already printed all there is to say.
type OutcomeError struct {
	Outcome Outcome
	Err     error
}

func (e OutcomeError) Error() string {
	if e.Err == nil {
		return string(e.Outcome)
	}
	return e.Err.Error()
}

// Unwrap returns the underlying error, which may be nil.
func (e OutcomeError) Unwrap() error { return e.Err }

// Exit returns an error that ends the command with the given outcome. Pass a nil err if there is nothing left to print.
func Exit(outcome Outcome, err error) error { return OutcomeError{outcome, err} }

// Usage returns an error that reports an invalid flag or invalid input.
func Usage(format string, args ...any) error { return Exit(BadUsage, fmt.Errorf(format, args...)) }

// OutcomeOf splits the error that a command returned into its outcome and the error that remains to be printed, if
// any. An error that carries no outcome counts as bad usage.
func OutcomeOf(err error) (Outcome, error) {
	if err == nil {
		return Holds, nil
	}
	if e, ok := errors.AsType[OutcomeError](err); ok {
		return e.Outcome, e.Err
	}
	return BadUsage, err
}

// Terminate ends the process at once with the given outcome. It is for code that cannot return an error to the command,
// such as a signal handler. The main package sets it at startup.
var Terminate = func(outcome Outcome) { panic("cli.Terminate is not set; the outcome is: " + outcome) }

// Worse returns the outcome of a command whose parts have ended with a and b.
func Worse(a, b Outcome) Outcome {
	worstFirst := []Outcome{
		ClosedPipe, InternalError, Nondeterministic, Violated, BadUsage, Interrupted, Inconclusive, Holds,
	}
	return worstFirst[max(0, min(slices.Index(worstFirst, a), slices.Index(worstFirst, b)))]
}

// Join returns the error of a command whose parts have ended with the given errors, which may be nil. It has the worst
// outcome and all messages, so a file that cannot be written hides neither a finding nor its own error.
func Join(errs ...error) error {
	worst, causes := Holds, []error(nil)
	for _, err := range errs {
		outcome, cause := OutcomeOf(err)
		worst, causes = Worse(worst, outcome), append(causes, cause)
	}
	if worst == Holds {
		return nil
	}
	return Exit(worst, errors.Join(causes...))
}
