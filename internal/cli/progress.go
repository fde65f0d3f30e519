package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/term"
)

// eraseLine returns the cursor to the start of the line and erases it.
const eraseLine = "\r\x1b[2K"

// Live shows progress. On a terminal it rewrites one line. Elsewhere it shows nothing or, with log, prints a line from
// time to time.
type Live struct {
	w         io.Writer
	tty       bool
	interval  time.Duration // 0 shows nothing
	lastShown time.Time
}

// NewLive returns a progress line that writes to w. If w is not a terminal, progress is printed every ten seconds
// if log is set, and otherwise not at all.
func NewLive(w io.Writer, log bool) *Live {
	l := &Live{w: w, lastShown: time.Now()}
	// A dumb terminal cannot rewrite a line, so it is treated like a file.
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb" {
		l.tty, l.interval = true, 200*time.Millisecond
	} else if log {
		l.interval = 10 * time.Second
	}
	return l
}

// Show displays the text that line returns, unless the last update was too recent, in which case line is not
// called. The text consists of parts that are two spaces apart. Parts that do not fit on the terminal are dropped
// from the end.
func (l *Live) Show(line func() string) {
	if disabled := l.interval == 0; disabled || time.Since(l.lastShown) < l.interval {
		return
	}
	l.lastShown = time.Now()
	if !l.tty {
		fmt.Fprintln(l.w, line())
		return
	}
	text := line()
	if width, _, err := term.GetSize(int(l.w.(*os.File).Fd())); err == nil {
		text = dropPartsToFit(text, width-1)
	}
	fmt.Fprint(l.w, eraseLine+text)
}

// ShowIfIdle is like Show, but only once an update is some seconds overdue.
func (l *Live) ShowIfIdle(line func() string) {
	const grace = 5 * time.Second
	if time.Since(l.lastShown) >= l.interval+grace {
		l.Show(line)
	}
}

// dropPartsToFit shortens a progress line to width by dropping parts from its end. It truncates the first part if
// even that is too long.
func dropPartsToFit(line string, width int) string {
	for len(line) > width {
		cut := strings.LastIndex(line, "  ")
		if cut < 0 {
			return line[:max(width, 0)]
		}
		line = line[:cut]
	}
	return line
}

// Clear removes the line, so that something else can be printed.
func (l *Live) Clear() {
	if l.tty {
		fmt.Fprint(l.w, eraseLine)
	}
}

// Bar draws a progress bar; share is between 0 and 1.
func Bar(share float64) string {
	const width = 20
	filled := int(min(share, 1) * width)
	return fmt.Sprintf("[%s%s] %3.0f%%", strings.Repeat("#", filled), strings.Repeat(".", width-filled), 100*min(share, 1))
}

// Remaining estimates the remaining time from the share of the work that is done and the time that it took.
func Remaining(share float64, elapsed time.Duration) string {
	if share < 0.05 { // a cluster starts far slower than it runs, so an early estimate would be too long
		return "the cluster starts, which is the slowest part"
	}
	left := time.Duration(float64(elapsed) * (1 - min(share, 1)) / share)
	return fmt.Sprintf("about %s left", left.Round(time.Second))
}

// IsTerminal reports whether the progress is shown on a terminal.
func (l *Live) IsTerminal() bool { return l.tty }

// Watch shows a progress bar with the remaining time until stop is called. It polls share, the fraction of the
// work that is done, from another goroutine. stop waits until the bar is cleared.
func (l *Live) Watch(share func() float64) (stop func()) {
	l.lastShown = time.Now().Add(time.Second) // Show nothing for a second, so that short runs get no bar.
	start := time.Now()
	stopShowing := Every(l.interval, func() {
		l.Show(func() string { return Bar(share()) + "  " + Remaining(share(), time.Since(start)) })
	})
	return func() {
		stopShowing()
		l.Clear()
	}
}

// Every calls report in the background after each pause of the given length, until stop is called. No call is under
// way once stop has returned.
func Every(pause time.Duration, report func()) (stop func()) {
	done := make(chan bool)
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(pause):
				report()
			}
		}
	}()
	return func() { done <- true }
}
