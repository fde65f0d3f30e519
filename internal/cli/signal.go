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

// HandleSignals ends the program when somebody interrupts it.
func HandleSignals() {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	go func() {
		for range interrupted {
			Signal()
		}
	}()
}

// Signal does what a signal to end does.
func Signal() { (*onSignal.Swap(&interrupt))() }

// AtSignal replaces what the next signal to end does, for a command that has something to do first. A second signal
// always interrupts.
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

// Interruptible returns a context that the first Ctrl-C cancels. The second Ctrl-C ends the program. first and second
// say what that means; they are printed at that moment.
func Interruptible(w io.Writer, first, second string) (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signal.Reset(os.Interrupt, syscall.SIGTERM) // HandleSignals would otherwise end the program at the first Ctrl-C
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		if _, ok := <-signals; !ok {
			return
		}
		fmt.Fprintf(w, "\ngyre: interrupted: %s (again to stop at once)\n", first)
		cancel()
		if _, ok := <-signals; ok {
			fmt.Fprintf(w, "gyre: stopped: %s\n", second)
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
