package program

import (
	"os"
	"syscall"
)

// exitReason classifies how a process ended. Verdicts depend on it, not on the text in the trace.
type exitReason uint8

const (
	exitOther      exitReason = iota // killed by another signal, stuck, or unknown
	exitSuccess                      // exit status 0
	exitError                        // any other exit status
	exitTerminated                   // killed by SIGTERM
)

// classifyExit returns the reason for which a process ended. state is nil if waiting for it failed.
func classifyExit(state *os.ProcessState) exitReason {
	switch {
	case state == nil:
		return exitOther
	case state.Success():
		return exitSuccess
	case state.Exited():
		return exitError
	}
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signal() == syscall.SIGTERM {
		return exitTerminated
	}
	return exitOther
}
