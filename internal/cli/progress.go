package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"

	"gyre/internal/redact"
)

// eraseLine returns the cursor to the start of the line and erases it.
const eraseLine = "\r\x1b[2K"

// The pause between the lines in a log doubles from the first to the longest, so that progress does not bury the
// results. Some CI services end a job that has been silent for ten minutes.
const firstLogPause, longestLogPause = 10 * time.Second, 8 * time.Minute

// Live shows progress. On a terminal it rewrites one line. Elsewhere it shows nothing or, with log, prints a line from
// time to time.
type Live struct {
	w   io.Writer
	tty bool

	mu          sync.Mutex    // Busy writes from another goroutine.
	interval    time.Duration // 0 shows nothing
	lastShown   time.Time
	lastOutput  time.Time // through Beside
	isMidLine   bool      // that output has not ended its line
	isBusyShown bool
}

// NewLive returns a progress line that writes to w. If w is not a terminal, progress is printed ever more rarely
// if log is set, and otherwise not at all.
func NewLive(w io.Writer, log bool) *Live {
	l := &Live{w: w, lastShown: time.Now()}
	// A dumb terminal cannot rewrite a line, so it is treated like a file.
	if f, ok := Unfiltered(w).(*os.File); ok && term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb" {
		l.tty, l.interval = true, 200*time.Millisecond
	} else if log {
		l.interval = firstLogPause
	}
	return l
}

// Show displays the text that line returns, unless the last update was too recent, in which case line is not
// called. The text consists of parts that are two spaces apart. Parts that do not fit on the terminal are dropped
// from the end.
func (l *Live) Show(line func() string) { l.showAfter(0, line) }

// showAfter is Show with a pause that is longer by grace.
func (l *Live) showAfter(grace time.Duration, line func() string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if disabled := l.interval == 0; disabled || time.Since(l.lastShown) < l.interval+grace {
		return
	}
	l.lastShown = time.Now()
	if !l.tty {
		fmt.Fprintln(l.w, l.fit(line()))
		l.interval = min(2*l.interval, longestLogPause)
		return
	}
	l.rewrite(line())
}

// rewrite replaces the line on the terminal.
func (l *Live) rewrite(text string) { l.printNow(eraseLine + l.fit(text)) }

// fit returns text as one line that leaves the last column free, in which some terminals wrap. A log, and a terminal
// that does not tell its size, are taken to be a page wide.
func (l *Live) fit(text string) string {
	width := PageWidth
	if f, ok := Unfiltered(l.w).(*os.File); ok {
		if columns, _, err := term.GetSize(int(f.Fd())); err == nil && columns > 0 {
			width = columns
		}
	}
	// Masking a secret changes the length of the line, and cutting one would keep it from being masked.
	text = Printable(strings.NewReplacer("\n", " ", "\t", " ").Replace(redact.Variables(text)))
	return dropPartsToFit(text, width-1)
}

// printNow prints a text that does not end its line.
func (l *Live) printNow(text string) {
	fmt.Fprint(l.w, text)
	if o, ok := l.w.(*Output); ok {
		o.Flush()
	}
}

// ShowIfIdle is like Show, but only once an update is some seconds overdue.
func (l *Live) ShowIfIdle(line func() string) {
	const grace = 5 * time.Second
	l.showAfter(grace, line)
}

// dropPartsToFit shortens a progress line to width columns by dropping parts from its end. It truncates the first
// part if even that is too long.
func dropPartsToFit(line string, width int) string {
	for ansi.StringWidth(line) > width {
		cut := strings.LastIndex(line, "  ")
		if cut < 0 {
			return ansi.Truncate(line, width, "")
		}
		line = line[:cut]
	}
	return line
}

// Clear removes the line, so that something else can be printed.
func (l *Live) Clear() {
	if l.tty {
		l.printNow(eraseLine)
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
		l.Show(func() string {
			if done := share(); done < 0.995 { // From here on, a bar would show 100%.
				return Bar(done) + "  " + Remaining(done, time.Since(start))
			}
			return busyLine(start)
		})
	})
	return func() {
		stopShowing()
		l.Clear()
	}
}

// patience is how long a terminal may stay unchanged before Busy shows its line.
const patience = time.Second

func busyLine(start time.Time) string {
	return fmt.Sprintf("checking the result  %s so far", time.Since(start).Round(time.Second))
}

// Busy is for work whose length is not known. Until stop is called, a terminal shows the time spent whenever nothing
// else has been shown for a while. Meanwhile, other output must go through Beside.
func (l *Live) Busy() (stop func()) {
	if !l.tty {
		return func() {}
	}
	start := time.Now()
	stopShowing := Every(l.interval, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if !l.isMidLine && min(time.Since(start), time.Since(l.lastShown), time.Since(l.lastOutput)) >= patience {
			l.rewrite(busyLine(start))
			l.isBusyShown = true
		}
	})
	return func() {
		stopShowing()
		l.eraseBusyLine()
	}
}

func (l *Live) eraseBusyLine() {
	if l.isBusyShown {
		l.Clear()
	}
	l.isBusyShown = false
}

// Beside returns a writer to w that keeps the line of Busy out of the output, in case both go to one terminal.
func (l *Live) Beside(w io.Writer) io.Writer { return besideWriter{l, w} }

type besideWriter struct {
	live *Live
	w    io.Writer
}

func (b besideWriter) Write(p []byte) (int, error) {
	b.live.mu.Lock()
	defer b.live.mu.Unlock()
	if len(p) > 0 {
		b.live.eraseBusyLine()
		b.live.lastOutput, b.live.isMidLine = time.Now(), p[len(p)-1] != '\n'
	}
	return b.w.Write(p)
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
