package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"gyre/internal/safefile"
)

// HandleSignals installs the handler for Ctrl-C and SIGTERM. By default it finishes pending file writes and ends
// the process.
func HandleSignals() {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	go func() {
		for range interrupted {
			Signal()
		}
	}()
}

// Signal acts as if the process had received Ctrl-C or SIGTERM.
func Signal() { (*onSignal.Swap(&interrupt))() }

// AtSignal makes the next Ctrl-C or SIGTERM call end instead of ending the process, so that a command can shut
// down cleanly. A second signal always ends the process.
func AtSignal(end func()) { onSignal.Store(&end) }

var onSignal = func() *atomic.Pointer[func()] {
	p := &atomic.Pointer[func()]{}
	p.Store(&interrupt)
	return p
}()

var interrupt = func() {
	NewLive(os.Stderr, false).Clear()
	fmt.Fprintln(os.Stderr, "gyre: interrupted")
	safefile.FinishWrites() // so that no file is left half-written
	Terminate(Interrupted)
}

// Interruptible returns a context that the first Ctrl-C or SIGTERM cancels, and a function that stops listening for
// signals. A second signal ends the process. The two messages are printed to w at the respective signal, to say what
// happens to the work in progress.
func Interruptible(w io.Writer, firstMessage, secondMessage string) (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signal.Reset(os.Interrupt, syscall.SIGTERM) // HandleSignals would otherwise end the program at the first Ctrl-C
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		if _, ok := <-signals; !ok {
			return
		}
		fmt.Fprintf(w, "\ngyre: interrupted: %s (again to stop at once)\n", firstMessage)
		cancel()
		if _, ok := <-signals; ok {
			fmt.Fprintf(w, "gyre: stopped: %s\n", secondMessage)
			safefile.FinishWrites()
			Terminate(Interrupted)
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		close(signals)
		cancel()
	}
}
